package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.KeptEvent;
import io.byssus.signals.state.SegmentRules;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.internals.InMemoryKeyValueBytesStoreSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows as release 262c6f7 stores them are converted. */
final class LegacyRowTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final long FUTURE = 4_102_444_800_000L;
  private static final long MINUTE = 60_000;
  private static final long NONE = Long.MIN_VALUE;
  private static final byte[] ANN = "ann".getBytes(UTF_8);
  private static final String SESSION = "id: event.id\ngap: 30m";

  @TempDir private Path state;

  private static byte[] row(long timerMs, long sealedMs, KeptEvent... events) {
    ByteBuffer row = ByteBuffer.allocate(1 << 10).putLong(NOW).putLong(timerMs).putLong(sealedMs);
    for (KeptEvent event : events) {
      row.putLong(event.timeMs()).put((byte) event.kind());
      row.putInt(event.id().length()).put(event.id().getBytes(UTF_8));
      row.putInt(event.value().length()).put(event.value().getBytes(UTF_8));
    }
    return Arrays.copyOf(row.array(), row.position());
  }

  private static KeptEvent event(long timeMs, String id) {
    return new KeptEvent(timeMs, id, 0, "");
  }

  /** Starts a topology whose state has one row. */
  private TopologyRun open(String kind, String spec, long sealedMs, KeptEvent... events) {
    var users =
        new InMemoryKeyValueBytesStoreSupplier(UserStep.USERS) {
          @Override
          public KeyValueStore<Bytes, byte[]> get() {
            KeyValueStore<Bytes, byte[]> store = super.get();
            store.put(Bytes.wrap(ANN), row(Long.MAX_VALUE, sealedMs, events));
            return store;
          }
        };
    return new TopologyRun(
        kind,
        spec,
        state,
        new EventPlugins(Optional.empty()),
        name -> name.equals(UserStep.USERS) ? users : TrialStores.of(name));
  }

  private static void add(TopologyRun run, long timeMs, int id) {
    run.add("{\"user\":\"ann\",\"time\":%d,\"id\":%d,\"size\":1}".formatted(timeMs, id));
  }

  /** Converts all rows without an event. */
  private static void finish(TopologyRun run) {
    run.reach(NOW);
    assertNull(run.trial().store(UserStep.USERS).get(ANN));
  }

  /** By sort key: the new value, or "deleted". */
  private static Map<String, String> changes(TopologyRun run, int table) {
    Map<String, String> changes = new TreeMap<>();
    for (TopologyTrial.Change change : run.trial().changes(table)) {
      changes.put(
          new String(change.key(), UTF_8).replaceAll(".*\"at\":\"|\"}", ""),
          change.value() == null
              ? "deleted"
              : new String(change.value(), UTF_8).replaceAll(".*\"after\":|}$", ""));
    }
    return changes;
  }

  @Test
  void aSessionInTheFutureIsDeletedAndNoOtherIsSentAgain() {
    try (var run = open("Session", SESSION, NONE, event(NOW - MINUTE, "1"), event(FUTURE, "2"))) {
      finish(run);
      assertEquals(Map.of(SignalKey.time(FUTURE), "deleted"), changes(run, 0));
      assertEquals(
          List.of("its time 2100-01-01T00:00:00.000Z is too far in the future"), run.problems());
    }
  }

  @Test
  void aMemberByAnEventInTheFutureLeaves() {
    KeptEvent booking = new KeptEvent(NOW - MINUTE, "2", SegmentRules.EXIT, "");
    try (var run =
        open(
            "Segment",
            "enter: 'true'\nlasts: 14d",
            NONE,
            event(NOW - 2 * MINUTE, "1"),
            booking,
            event(FUTURE, "3"))) {
      finish(run);
      assertEquals(Map.of(SignalKey.time(FUTURE), "deleted"), changes(run, 0));
      assertEquals(Map.of("", "deleted"), changes(run, 1));
    }
  }

  @Test
  void aMemberByTheOrderOfIdsAsTextLeaves() {
    try (var run =
        open(
            "Segment",
            "enter: 'true'\nlasts: 14d",
            NONE,
            new KeptEvent(NOW, "10", SegmentRules.EXIT, ""),
            event(NOW, "9"))) {
      finish(run);
      assertEquals(Map.of(SignalKey.time(NOW), "deleted"), changes(run, 0));
      assertEquals(Map.of("", "deleted"), changes(run, 1));
    }
  }

  @Test
  void anErrorThatAJoinStoredAsItsResultIsDeleted() {
    String spec = "join: {topic: events, within: 1m, unmatched: true}\nvalue: joined[0].city";
    try (var run =
        open("Signal", spec, NONE, new KeptEvent(NOW, "1", 0, "{\"user\":\"ann\",\"event\":{}}"))) {
      finish(run);
      assertEquals(Map.of(SignalKey.at(NOW, "1"), "deleted"), changes(run, 0));
      assertEquals(1, run.problems().size());
    }
  }

  @Test
  void numbersOfARowEqualLaterOnes() {
    String spec = SESSION + "\nvalues: [{name: sizes, compute: distinct, of: event.size}]";
    try (var run = open("Session", spec, NONE, new KeptEvent(NOW, "1", 0, "1.0"))) {
      add(run, NOW, 2);
      assertTrue(changes(run, 0).get(SignalKey.time(NOW)).endsWith("\"count\":2,\"sizes\":1}"));
    }
  }

  @Test
  void anEventThatNeedsDroppedOnesIsRefused() {
    try (var run = open("Session", SESSION, NOW - 60 * MINUTE, event(NOW, "1"))) {
      finish(run);
      add(run, NOW - 60 * MINUTE, 2);
      assertEquals(Map.of(), run.rows());
      assertTrue(run.problems().get(0).contains("apply a changed definition"));
    }
  }
}
