package io.byssus.signals.topology;

import static io.byssus.signals.topology.SignalTopology.BY_USER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.signals.state.PartitionState;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The due times that end a first load follow all of its output, and do not need a pause. */
final class FirstLoadTest {
  private static final long BEGIN = Instant.parse("2024-03-29T02:30:00Z").toEpochMilli();
  private static final int MAX_TICKS = 5_000;
  private static final String SEGMENT = "enter: 'true'\nlasts: 1h";

  @TempDir private Path state;

  private static void enter(TopologyRun run, String user, long timeMs) {
    run.add("{\"user\":\"%s\",\"time\":%d}".formatted(user, timeMs));
  }

  /** Runs one round of work after each call of {@code flow}, until the probe has its response. */
  private static void awaitResponse(TopologyTrial trial, long timeMs, IntConsumer flow) {
    for (int tick = 0; !trial.responded(BY_USER, timeMs); tick++) {
      assertTrue(tick < MAX_TICKS, "no response");
      flow.accept(tick);
      trial.tick(timeMs + tick);
    }
  }

  @Test
  void aSegmentRespondsAfterItsLastMemberWhileEventsAndTimersContinue() {
    try (var run = new TopologyRun("Segment", SEGMENT, state)) {
      for (int i = 0; i < 3_000; i++) {
        enter(run, "member-" + i, BEGIN);
      }
      run.trial().probe(BY_USER, BEGIN);
      run.trial().tick(Long.MIN_VALUE);
      assertEquals(0, run.rows(1).size());
      assertFalse(run.trial().responded(BY_USER, BEGIN));

      long hourMs = Duration.ofHours(1).toMillis();
      awaitResponse(run.trial(), BEGIN, tick -> enter(run, "brief-" + tick, BEGIN - hourMs + tick));
      assertEquals(
          3_000, run.rows(1).keySet().stream().filter(k -> k.startsWith("member")).count());
    }
  }

  @Test
  void aBuiltSegmentRespondsOnlyToAProbeAndAfterTheExitsThatAreDue() {
    try (var run = new TopologyRun("Segment", SEGMENT, state)) {
      enter(run, "ada", BEGIN);
      enter(run, "bob", BEGIN + 1);
      run.reach(BEGIN + 1);
      assertFalse(run.trial().responded(BY_USER, 0));

      long exitMs = BEGIN + Duration.ofHours(1).toMillis();
      run.trial().probe(BY_USER, exitMs);
      run.reach(exitMs - 1);
      assertFalse(run.trial().responded(BY_USER, exitMs));
      run.reach(exitMs);
      assertTrue(run.trial().responded(BY_USER, exitMs));
      assertEquals(1, run.rows(1).size());
    }
  }

  @Test
  void aSegmentPublishesItsNextExitWithTheEventThatCausesIt() {
    try (var run = new TopologyRun("Segment", SEGMENT, state)) {
      long hourMs = Duration.ofHours(1).toMillis();
      run.reach(BEGIN);
      assertEquals(Long.MAX_VALUE, run.trial().dueMs(BY_USER));
      enter(run, "ada", BEGIN);
      assertEquals(BEGIN + hourMs, run.trial().dueMs(BY_USER));
      enter(run, "bob", BEGIN - 1);
      assertEquals(BEGIN + hourMs - 1, run.trial().dueMs(BY_USER));

      run.reach(BEGIN + hourMs - 1);
      assertEquals(BEGIN + hourMs, run.trial().dueMs(BY_USER));
      assertEquals(1, run.rows(1).size());
    }
  }

  @Test
  void aJoinRespondsAfterItsCorrectionsAlthoughItsKeyIsNeverIdle() {
    String yaml =
        """
        apiVersion: byssus/v1
        kind: Signal
        metadata: {name: test}
        spec:
          topic: clicks
          partitions: 256
          join: {topic: prices, by: event.item, to: event.item, latest: true}
          value: joined[0].price
        """;
    try (var run = new ChainRun(yaml, state, 2)) {
      TopologyTrial trial = run.trial("test");
      for (int i = 0; i < 1_000; i++) {
        run.add("clicks", "{\"user\":\"ada\",\"item\":7,\"time\":%d}".formatted(BEGIN + i));
      }
      IntConsumer correct =
          price ->
              run.add(
                  "prices",
                  "{\"item\":7,\"price\":%d,\"time\":%d}".formatted(price, BEGIN - 10_000 + price));
      correct.accept(0);
      assertEquals(0, trial.dueMs(BY_USER));
      trial.probe(BY_USER, BEGIN);
      assertFalse(trial.responded(BY_USER, BEGIN));

      awaitResponse(trial, BEGIN, tick -> correct.accept(tick + 1));
      assertEquals(
          1_000, trial.changes(0).stream().map(it -> TableRow.key(it.key())).distinct().count());
    }
  }

  @Test
  void aSweepIsDueUntilItsLastDeletion() {
    String yaml =
        """
        apiVersion: byssus/v1
        kind: Signal
        metadata: {name: test}
        spec: {from: shop, table: shop.rows, user: event.guest, changes: [delete]}
        """;
    try (var run = new ChainRun(yaml, state, PartitionState.STEP_BUDGET)) {
      TopologyTrial trial = run.trial("test");
      for (int id = 0; id < 1_000; id++) {
        trial.add("shop.rows", TableLog.change("r", id, "{\"guest\":\"ada\"}", BEGIN));
      }
      trial.add("shop.rows", TableLog.truncated(BEGIN));
      for (int tick = 0; !trial.dueTimes().passed(BEGIN); tick++) {
        assertTrue(tick < MAX_TICKS, "the sweep does not end");
        trial.rest(Duration.ofSeconds(1));
      }
      assertEquals(1_000, trial.changes(0).size());
    }
  }
}
