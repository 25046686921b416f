package io.byssus.signals.topology;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.expressions.JsonValues;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.PartitionState;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key's events all count, however many there are, and no entry or step grows with them. */
final class BusyKeysTest {
  private static final long BEGIN = 1_700_000_000_000L;
  private static final long SECOND = 1_000;
  private static final int MAX_ENTRY_BYTES = 512;

  private static final String LATEST =
      """
      where: has(event.user)
      join: {topic: events, where: has(event.city), by: event.listing, to: event.listing, latest: true}
      value: joined[0].city
      """;

  private static final String WITHIN =
      """
      where: has(event.user)
      join: {topic: events, where: has(event.price), by: event.listing, to: event.listing, within: 1d}
      value: "[size(joined), sum(joined.map(j, j.price)), joined[size(joined) - 1].price]"
      """;

  @TempDir private Path state;

  private static void add(TopologyRun run, long second, String fields) {
    run.add("{\"user\":\"bot\",\"time\":%d%s}".formatted(BEGIN + second * SECOND, fields));
  }

  private static void assertSmallEntries(TopologyRun run) {
    run.state().forEach(entry -> assertTrue(entry.value.length < MAX_ENTRY_BYTES));
  }

  @Test
  void twoLongSessionsMergeInSeveralSteps() {
    String spec = "gap: 1s\nvalues: [{name: pages, compute: distinct, of: event.page}]";
    try (var run = new TopologyRun("Session", spec, state)) {
      for (int i = 0; i <= 8_000; i++) {
        add(run, i < 4_000 ? i : i + 1, ",\"page\":" + i % 6_000);
      }
      add(run, 4_000, "");
      assertTrue(run.trial().isBehind());
      run.reach(BEGIN);
      String end = SignalKey.time(BEGIN + 8_001 * SECOND);
      assertEquals(
          Map.of(
              "bot " + SignalKey.time(BEGIN),
              "{\"end\":\"" + end + "\",\"open\":true,\"count\":8002,\"pages\":6000}"),
          run.rows());
      assertEquals(List.of(), run.problems());
      assertSmallEntries(run);
    }
  }

  @Test
  void aLateListingReachesAllItsClicksInSeveralSteps() {
    try (var run = new TopologyRun("Signal", LATEST, state)) {
      for (int i = 0; i < 3_000; i++) {
        add(run, i, ",\"listing\":7");
      }
      run.add("{\"listing\":7,\"city\":\"Lisbon\",\"time\":\"1999-01-01T00:00:00Z\"}");
      assertTrue(run.rows().size() <= PartitionState.STEP_BUDGET);
      run.reach(Long.MIN_VALUE);
      assertEquals(3_000, run.rows().size());
      assertEquals(Set.of("{\"value\":\"Lisbon\"}"), Set.copyOf(run.rows().values()));
      assertSmallEntries(run);
    }
  }

  /** Prices from 1 to {@code count}, in events of 2 KB. */
  private static void addPrices(TopologyRun run, int listing, int count) {
    for (int price = 1; price <= count; price++) {
      run.add(
          "{\"listing\":%d,\"price\":%d,\"time\":%d,\"text\":\"%s\"}"
              .formatted(listing, price, BEGIN + price, "x".repeat(2_000)));
    }
  }

  @Test
  void aListOfMoreThanEightMebibytesIsJoinedWithoutDelayingOtherKeys() {
    try (var run = new TopologyRun("Signal", WITHIN, state)) {
      addPrices(run, 7, 5_000);
      addPrices(run, 8, 2);
      add(run, 1, ",\"listing\":7");
      add(run, 2, ",\"listing\":8");
      assertEquals(List.of("{\"value\":[2,3,2]}"), List.copyOf(run.rows().values()));
      run.trial().tick(BEGIN);
      run.add("{\"listing\":7,\"price\":0.5,\"time\":%d}".formatted(BEGIN));
      run.reach(BEGIN);
      assertEquals(
          List.of("{\"value\":[5001,12502500.5,5000]}", "{\"value\":[2,3,2]}"),
          List.copyOf(run.rows().values()));
      assertEquals(List.of(), run.problems());
    }
  }

  @Test
  void keysWithLongListsTakeTurns() {
    try (var run = new TopologyRun("Signal", WITHIN, state)) {
      for (int listing = 0; listing < 5; listing++) {
        addPrices(run, listing, 400);
        for (int click = 0; click < 3; click++) {
          add(run, 10 * listing + click, ",\"listing\":" + listing);
        }
      }
      run.reach(BEGIN);
      List<TopologyTrial.Change> changes = run.trial().changes(0);
      assertEquals(15, changes.size());
      Set<Long> listingsOfFirstTen =
          changes.stream()
              .limit(10)
              .map(change -> (String) JsonValues.readObject(change.key()).get("at"))
              .map(at -> (SignalKey.timeMs(at) - BEGIN) / SECOND / 10)
              .collect(Collectors.toSet());
      assertEquals(Set.of(0L, 1L, 2L, 3L, 4L), listingsOfFirstTen);
    }
  }

  @Test
  void aMemberWhoNeverPausesHasOneInterval() {
    try (var run = new TopologyRun("Segment", "enter: 'true'\nlasts: 1h", state)) {
      run.reach(BEGIN);
      for (int i = 0; i < 2_000; i++) {
        add(run, 60L * i, "");
      }
      String start = SignalKey.time(BEGIN);
      String end = SignalKey.time(BEGIN + (1_999 * 60 + 3_600) * SECOND);
      assertEquals(Map.of("bot " + start, "{\"end\":\"" + end + "\"}"), run.rows(0));
      assertEquals(
          Map.of("bot ", "{\"since\":\"" + start + "\",\"until\":\"" + end + "\"}"), run.rows(1));
      assertEquals(1, run.trial().changes(2).size());
      assertSmallEntries(run);
    }
  }
}
