package io.byssus.engine.tracking;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.engine.streams.SortedStore;
import io.byssus.engine.tracking.TrackedChange.Cause;
import io.byssus.engine.tracking.TrackerModel.Rule;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.testkit.RandomRuns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RowTrackerTest {
  private static final int ENOUGH_TO_FIND = 2_000;

  @Test
  @Tag("random")
  void itReportsExactlyTheChangesOfATable() {
    RandomRuns.of("RowTrackerTest", 400, 10_000)
        .run(seed -> new TrackerModel(new Random(seed.random().nextLong()), Set.of()).run());
  }

  @ParameterizedTest
  @EnumSource
  void noRuleCanBeLeftOut(Rule rule) {
    Random random = new Random(1);
    AssertionError wrong =
        assertThrows(
            AssertionError.class,
            () -> {
              for (int run = 0; run < ENOUGH_TO_FIND; run++) {
                new TrackerModel(random, Set.of(rule)).run();
              }
            });
    System.out.println(
        "Tracker model: without " + rule + ": " + wrong.getMessage().replaceFirst(" ==>.*", ""));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRowThatReturnsIsDeletedFirstHoweverLateTheSweepOrTimerRuns(boolean truncated) {
    List<String> changes = new ArrayList<>();
    var tracker =
        new RowTracker(
            SortedStore.unbuffered(new MemoryStore()),
            false,
            (row, key, value) -> Optional.of(((TableRecord.Written) row).row()),
            change -> changes.add(change.cause() + " " + change.after().isPresent()));
    byte[] key = "{\"id\":1}".getBytes(UTF_8);
    tracker.apply(key, "{\"expires_ms\":10,\"after\":{}}".getBytes(UTF_8), 0, 0, 0);
    if (truncated) {
      tracker.apply(ControlRecords.truncated(), ControlRecords.truncated(), 1, 0, 0);
    }
    long nowMs = truncated ? 5 : 15;
    tracker.apply(key, "{\"after\":{}}".getBytes(UTF_8), 2, nowMs, nowMs);
    tracker.work(20, () -> true);
    assertEquals(
        List.of("CHANGE true", truncated ? "SWEEP false" : "EXPIRY false", "CHANGE true"), changes);
  }

  @Test
  void anUnknownRowOfASnapshotIsNewOnlyIfCompactionCannotHaveRemovedItsRecords() {
    List<Cause> causes = new ArrayList<>();
    var tracker =
        new RowTracker(
            SortedStore.unbuffered(new MemoryStore()),
            false,
            (row, key, value) -> Optional.of(((TableRecord.Written) row).row()),
            change -> causes.add(change.cause()));
    long nowMs = Duration.ofDays(8).toMillis();
    byte[] end = ControlRecords.endOfSnapshot(0, List.of(), "a");
    tracker.apply(ControlRecords.endOfSnapshotKey(List.of()), end, 0, 0, nowMs);
    String row = "{\"op\":\"r\",\"after\":{\"n\":%d},\"schema_digest\":\"a\"}";
    byte[] key = "{\"id\":1}".getBytes(UTF_8);
    tracker.apply(key, row.formatted(1).getBytes(UTF_8), 1, 0, nowMs);
    tracker.apply(key, row.formatted(2).getBytes(UTF_8), 2, 0, nowMs);
    tracker.apply("{\"id\":2}".getBytes(UTF_8), row.formatted(1).getBytes(UTF_8), 3, nowMs, nowMs);
    assertEquals(List.of(Cause.SNAPSHOT, Cause.CHANGE, Cause.CHANGE), causes);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRowWithAnotherSchemaIsAChangeOnlyAfterAGap(boolean gap) {
    List<Cause> causes = new ArrayList<>();
    var store = new MemoryStore();
    byte[] endKey = ControlRecords.endOfSnapshotKey(List.of());
    String text = gap ? new SkippedChanges(0, 1, "").summary() : "of a user";
    String row = "{\"op\":\"r\",\"after\":{\"n\":\"%s\"},\"schema_digest\":\"%1$s\"}";
    List<List<byte[]>> records =
        List.of(
            List.of("{\"id\":1}".getBytes(UTF_8), row.formatted("a").getBytes(UTF_8)),
            List.of(endKey, ControlRecords.endOfSnapshot(0, List.of(), "a")),
            List.of("{\"id\":1}".getBytes(UTF_8), row.formatted("b").getBytes(UTF_8)),
            List.of(ControlRecords.watermarkKey(), ControlRecords.watermark(text)),
            List.of("{\"id\":1}".getBytes(UTF_8), row.formatted("c").getBytes(UTF_8)),
            List.of("{\"id\":2}".getBytes(UTF_8), row.formatted("c").getBytes(UTF_8)),
            List.of(endKey, ControlRecords.endOfSnapshot(0, List.of(), "c")),
            List.of("{\"id\":3}".getBytes(UTF_8), row.formatted("d").getBytes(UTF_8)));
    for (int offset = 0; offset < records.size(); offset++) {
      // Each record meets a restarted tracker.
      new RowTracker(
              SortedStore.unbuffered(store),
              false,
              (read, key, value) -> Optional.of(((TableRecord.Written) read).row()),
              change -> causes.add(change.cause()))
          .apply(records.get(offset).get(0), records.get(offset).get(1), offset, 0, 0);
    }
    assertEquals(5, causes.size());
    assertEquals(gap ? 2 : -1, causes.indexOf(Cause.CHANGE));
    assertEquals(gap ? 3 : -1, causes.lastIndexOf(Cause.CHANGE));
  }

  @Test
  void onlyAFailureBeforeTheStateChangesCountsAsAnUnreadableRecord() {
    var store = new MemoryStore();
    var tracker =
        new RowTracker(
            SortedStore.unbuffered(store),
            false,
            (row, key, value) -> Optional.of(ByteString.copyFrom(value)),
            change -> {
              throw new IllegalArgumentException("of the output");
            });
    byte[] key = "{\"id\":1}".getBytes(UTF_8);
    assertThrows(
        RowTracker.UnreadableException.class,
        () -> tracker.apply(key, "{}".getBytes(UTF_8), 0, 0, 0));
    assertEquals(0, store.approximateNumEntries());
    assertThrowsExactly(
        IllegalArgumentException.class,
        () -> tracker.apply(key, "{\"after\":{}}".getBytes(UTF_8), 1, 0, 0));
  }
}
