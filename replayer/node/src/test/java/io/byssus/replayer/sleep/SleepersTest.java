package io.byssus.replayer.sleep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.internal.v1.SleepRecord;
import io.byssus.proto.internal.v1.WatchedTopic;
import io.byssus.replayer.sleep.Sleepers.Cause;
import io.byssus.replayer.sleep.Sleepers.Sleeper;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class SleepersTest {
  private static final TopicPartition EVENTS = new TopicPartition("events", 0);
  private final Sleepers sleepers = new Sleepers(new SleepTimes(Duration.ofMinutes(5)), () -> {});

  private static SleepRecord.Builder record(int generation, long end) {
    return SleepRecord.newBuilder()
        .setGeneration(generation)
        .setDueMs(Long.MAX_VALUE)
        .addTopics(WatchedTopic.newBuilder().setName("events").setId("a").addEnds(end))
        .addTopics(WatchedTopic.newBuilder().setName("forgotten").setDeferrable(true));
  }

  private Cause afterListing(SleepRecord.Builder record, Map<String, String> ids, int partitions) {
    Sleeper sleeper = sleepers.add(record.build(), true);
    sleepers.compareTopics(List.of(sleeper), new TreeMap<>(ids), Map.of("events", partitions));
    return sleeper.cause();
  }

  @Test
  void generationsThatShareAPartitionWakeAtTheirOwnOffsets() {
    Sleeper first = sleepers.add(record(1, 5).build(), true);
    Sleeper earlier = sleepers.add(record(2, 4).build(), true);
    Sleeper later = sleepers.add(record(3, 7).build(), true);
    assertEquals(Map.of(EVENTS, 5L), sleepers.takeAssignment(false).orElseThrow().seeks());
    assertEquals(List.of(Cause.NONE, Cause.WORK), List.of(first.cause(), earlier.cause()));
    sleepers.reached(EVENTS, 7);
    assertEquals(List.of(Cause.WORK, Cause.NONE), List.of(first.cause(), later.cause()));
    sleepers.reached(EVENTS, 8);
    assertEquals(Cause.WORK, later.cause());
    assertTrue(sleepers.takeAssignment(false).orElseThrow().partitions().isEmpty());
  }

  @Test
  void aTopicThatIsCreatedDeletedOrExtendedWakesItsGenerations() {
    assertEquals(Cause.NONE, afterListing(record(1, 5), Map.of("events", "a", "other", "c"), 1));
    assertEquals(Cause.WORK, afterListing(record(2, 5), Map.of("events", "b"), 1));
    assertEquals(Cause.WORK, afterListing(record(3, 5), Map.of(), 0));
    assertEquals(Cause.WORK, afterListing(record(4, 5), Map.of("events", "a"), 2));
    assertEquals(
        Cause.DEFERRABLE, afterListing(record(5, 5), Map.of("events", "a", "forgotten", "c"), 1));
    var tables = record(6, 5).setTopicPrefix("s.").setPrefixDigest(Sleepers.digest(List.of("s.a")));
    assertEquals(
        Cause.NONE, afterListing(tables, Map.of("events", "a", "s.a", "c", "t.a", "d"), 1));
    assertEquals(
        Cause.WORK, afterListing(tables, Map.of("events", "a", "s.a", "c", "s.b", "d"), 1));
  }

  @Test
  void aRecordEndsTheWaitForAPermit() {
    Sleeper sleeper = sleepers.add(record(1, 5).build(), true);
    sleepers.advanceTime(SleepTimes.MAX_SLEEP.toMillis());
    assertEquals(Cause.DEFERRABLE, sleeper.cause());
    sleepers.reached(EVENTS, 6);
    assertEquals(Cause.WORK, sleeper.cause());
  }

  @Test
  void permitsAreLimitedAndExpire() {
    var queue = new StartLimiter(0);
    for (int number = 0; number < StartLimiter.MAX_PERMITS; number++) {
      assertEquals(number < StartLimiter.MAX_DEFERRABLE_PERMITS, queue.tryAcquire(number, true, 0));
      assertTrue(queue.tryAcquire(number, false, 0));
    }
    assertFalse(queue.tryAcquire(100, false, 0));
    assertTrue(queue.isContended(1));
    queue.release(0);
    assertTrue(queue.tryAcquire(100, false, 0));
    assertTrue(queue.tryAcquire(101, false, TimeUnit.MINUTES.toNanos(1)));
    assertFalse(queue.isContended(TimeUnit.MINUTES.toNanos(1)));
  }
}
