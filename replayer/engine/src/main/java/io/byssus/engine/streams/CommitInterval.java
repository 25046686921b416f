package io.byssus.engine.streams;

import com.google.common.collect.Sets;
import io.byssus.runtime.LibraryField;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.processor.internals.StreamThread;

/**
 * Lengthens the commit interval of a Kafka Streams thread while it has a backlog. On a saturated
 * host, the thread otherwise spends most of its time in commits and never catches up. Kafka Streams
 * has no API to change the interval; see decision 0078. Not thread-safe.
 */
final class CommitInterval {

  /** Well below the shortest transaction timeout, which is 8 seconds. */
  static final Duration WITH_BACKLOG = Duration.ofSeconds(1);

  private static final int BACKLOG_RECORDS = 1_000;

  /** A short backlog must not delay results further. */
  private static final long MIN_BACKLOG_NANOS = Duration.ofSeconds(2).toNanos();

  private static final LibraryField MILLIS = new LibraryField(StreamThread.class, "commitTimeMs");

  private final Map<TopicPartition, Long> behindSince = new HashMap<>();
  private final boolean batched;

  /** See {@link RecordGate#batched}. */
  CommitInterval(boolean batched) {
    this.batched = batched;
  }

  /**
   * Sets the interval with which the calling thread processes the records of a poll.
   *
   * @return the number of the consumer's partitions with a backlog; 0 if it is reading none
   */
  int adjust(Consumer<?, ?> consumer, ConsumerRecords<?, ?> polled) {
    if (!(Thread.currentThread() instanceof StreamThread thread)) {
      return 0;
    }
    Set<TopicPartition> read = polled.partitions();
    if (!behindSince.isEmpty()) {
      behindSince.keySet().retainAll(consumer.assignment());
      behindSince.keySet().removeIf(partition -> !isBehind(consumer, partition));
      // Kafka Streams pauses a partition while its buffer is full.
      read =
          Sets.union(read, Sets.intersection(behindSince.keySet(), consumer.paused()))
              .immutableCopy();
    }
    long now = System.nanoTime();
    boolean backlog = false;
    for (TopicPartition partition : read) {
      if (isBehind(consumer, partition)) {
        backlog |= now - behindSince.computeIfAbsent(partition, first -> now) >= MIN_BACKLOG_NANOS;
      }
    }
    Duration interval = backlog ? WITH_BACKLOG : StreamsSettings.COMMIT_INTERVAL;
    MILLIS.set(thread, batched && read.isEmpty() ? 0 : interval.toMillis());
    return read.isEmpty() ? 0 : behindSince.size();
  }

  private static boolean isBehind(Consumer<?, ?> consumer, TopicPartition partition) {
    return consumer.currentLag(partition).orElse(0) >= BACKLOG_RECORDS;
  }
}
