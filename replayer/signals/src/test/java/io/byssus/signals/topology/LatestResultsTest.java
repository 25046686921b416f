package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.Step;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LatestResultsTest {
  private static final long BEGIN_MS = 1_700_000_000_000L;

  @TempDir private Path state;
  private boolean latest = true;
  private int id;

  private TopologyRun start(String kind, String spec) {
    var run = new TopologyRun(kind, spec + "\nid: event.id", state);
    run.trial().publish(() -> latest, () -> false);
    return run;
  }

  private void add(TopologyRun run, String user, long second) {
    run.add(
        "{\"user\":\"%s\",\"time\":%d,\"id\":%d}".formatted(user, BEGIN_MS + second * 1_000, id++));
  }

  /** Ends the transaction, and returns the user and the count of each result. */
  private static List<String> commit(TopologyRun run) {
    return run.trial().changes(0).stream()
        .map(
            change ->
                new String(change.key(), UTF_8).replaceAll(".*\"user\":\"(\\w+)\".*", "$1 ")
                    + (change.value() == null
                        ? "deleted"
                        : new String(change.value(), UTF_8)
                            .replaceAll(".*\"count\\w*\":(\\d+).*", "$1")))
        .toList();
  }

  @Test
  void eachCommitHasOneResultOfARowInTheOrderOfTheLastChanges() {
    try (var run = start("Session", "gap: 10s")) {
      List.of("a", "b", "a", "c", "b", "a").forEach(user -> add(run, user, 0));
      assertEquals(List.of("c 1", "b 2", "a 3"), commit(run));
      add(run, "a", 1);
      assertEquals(List.of("a 4"), commit(run));
    }
  }

  @Test
  void aPublishedRowThatChangesAndIsMergedAwayIsDeleted() {
    try (var run = start("Session", "gap: 10s")) {
      add(run, "a", 0);
      add(run, "a", 16);
      assertEquals(List.of("a 1", "a 1"), commit(run));
      add(run, "a", 17);
      add(run, "a", 8);
      assertEquals(List.of("a deleted", "a 4"), commit(run));
    }
  }

  @Test
  void aHeldResultPrecedesThoseAfterTheSettingIsRemoved() {
    try (var run = start("Aggregate", "over: [all]")) {
      run.reach(BEGIN_MS + 1_000);
      add(run, "a", 0);
      add(run, "a", 0);
      latest = false;
      add(run, "a", 0);
      add(run, "a", 0);
      assertEquals(List.of("a 2", "a 3", "a 4"), commit(run));
      assertEquals(4, run.rows(1).size(), "every item is published");
    }
  }

  @Test
  void theMemoryIsBounded() {
    List<Step.Row> sent = new ArrayList<>();
    var results = new LatestResults(10_000, (row, result, timeMs) -> sent.add(row));
    var value = new Step.Result("x".repeat(1_000), Step.NEVER);
    for (int i = 0; i < 100; i++) {
      results.put(new Step.Row(0, new SignalKey("a", "")), value, 0);
    }
    assertEquals(List.of(), sent);
    for (int i = 0; i < 100; i++) {
      results.put(new Step.Row(0, new SignalKey("user" + i, "")), value, 0);
      assertTrue(i - sent.size() < 10);
    }
    results.flush();
    assertEquals(101, sent.size());
  }
}
