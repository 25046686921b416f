package io.byssus.engine.tracking;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.engine.OffsetBackup.Saved;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** A tracker's use of the check. {@code SinkLoopTest} runs it against Kafka. */
class MissedDeletionsTest {
  private static final TopicPartition INPUT = new TopicPartition("c.signals.s.1.segment.s", 0);
  private static final Instant NOW = Instant.EPOCH.plus(Duration.ofDays(30));
  private static final long END = 10;

  private final OldResults consumer = new OldResults();
  private final List<SkippedChanges> stored = new ArrayList<>();

  // Results have no snapshots to request, so nothing connects to this address.
  private final MissedDeletions missed =
      new MissedDeletions(
          new KafkaClients("127.0.0.1:1"),
          ChangeTopics.ofTable(INPUT.topic()),
          Clock.fixed(NOW, ZoneOffset.UTC),
          stored::add);

  @Test
  void aShortStopAndAnIdleTableCauseNoWarning() {
    assign(3, Duration.ofDays(6));
    assign(END, Duration.ofDays(8));
    assertEquals(List.of(), stored);
  }

  @Test
  void aLossIsHandledOnceAlthoughAStalledTrackerIsRestarted() {
    assign(3, Duration.ofDays(8));
    assign(3, Duration.ofDays(8));
    long sinceMs = NOW.minus(Duration.ofDays(8)).toEpochMilli();
    assertEquals(
        List.of(new SkippedChanges(sinceMs, NOW.toEpochMilli(), MissedDeletions.WARNING)), stored);
    assertEquals(1, consumer.searches);
  }

  private void assign(long offset, Duration age) {
    var saved = new Saved(new OffsetAndMetadata(offset), NOW.minus(age).toEpochMilli());
    missed.assigned(consumer, List.of(INPUT), Map.of(INPUT, saved));
  }

  /** A partition whose records are all more than a week old. */
  private static final class OldResults extends MockConsumer<byte[], byte[]> {
    int searches;

    OldResults() {
      super("earliest");
      updateEndOffsets(Map.of(INPUT, END));
    }

    @Override
    public synchronized Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(
        Map<TopicPartition, Long> times) {
      searches++;
      return Map.of();
    }
  }
}
