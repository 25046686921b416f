package io.byssus.tables;

import io.byssus.runtime.kafka.KafkaClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds out whether a group that rests before the end of a partition has records before it. A
 * partition may end with marks of transactions and with what was aborted, which no reader gets: a
 * group that was restarted there never commits the end. For one thread.
 */
final class RecordsAhead {
  /** A group commits more often where it has something to do. */
  private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Duration READ_LIMIT = Duration.ofSeconds(2);

  private final KafkaClients kafka;
  private final Map<TopicPartition, Rest> rests = new HashMap<>();

  /** Where a group rests. */
  private static final class Rest {
    private final long offset;

    /** Up to here there are no records. */
    private long emptyTo;

    /** Whether there is one right here. */
    private boolean before;

    private long lookNanos = System.nanoTime() + REST_NANOS;

    Rest(long offset) {
      this.offset = offset;
      this.emptyTo = offset;
    }
  }

  RecordsAhead(KafkaClients kafka) {
    this.kafka = kafka;
  }

  /**
   * Whether it is known that there are none.
   *
   * @param offset what the group reads next
   * @param end the partition's end, which is behind that
   */
  boolean none(TopicPartition partition, long offset, long end) {
    Rest rest = rests.get(partition);
    if (rest == null || rest.offset != offset) {
      rest = new Rest(offset);
      rests.put(partition, rest);
    }
    if (!rest.before && rest.emptyTo < end && System.nanoTime() - rest.lookNanos >= 0) {
      look(partition, rest, end);
      rest.lookNanos = System.nanoTime() + REST_NANOS;
    }
    return rest.emptyTo >= end;
  }

  private void look(TopicPartition partition, Rest rest, long end) {
    // Where a group rests, Kafka may have deleted everything since: then this starts at the
    // earliest.
    try (var consumer = kafka.consumer("byssus-progress", Map.of("max.poll.records", 1))) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, rest.emptyTo);
      long limit = System.nanoTime() + READ_LIMIT.toNanos();
      while (!rest.before && rest.emptyTo < end && System.nanoTime() - limit < 0) {
        rest.before = !consumer.poll(Duration.ofMillis(100)).isEmpty();
        rest.emptyTo = rest.before ? rest.emptyTo : consumer.position(partition);
      }
    }
  }
}
