package io.byssus.replayer.streams;

import java.lang.reflect.Field;
import java.time.Duration;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.processor.internals.StreamThread;

/**
 * Lengthens the commit interval of a Kafka Streams thread while it has a backlog. On a saturated
 * host, the thread otherwise spends most of its time in commits and never catches up. Kafka Streams
 * has no API to change the interval; see decision 0078.
 */
final class CommitInterval {

  /** Well below the shortest transaction timeout, which is 8 seconds. */
  static final Duration WITH_BACKLOG = Duration.ofSeconds(1);

  private static final int BACKLOG_RECORDS = 1_000;
  private static final Field MILLIS = field();

  private CommitInterval() {}

  /** Sets the interval with which the calling thread processes the records of a poll. */
  static void adjust(Consumer<?, ?> consumer, ConsumerRecords<?, ?> polled) {
    if (!(Thread.currentThread() instanceof StreamThread thread)) {
      return;
    }
    long waiting = polled.count();
    for (TopicPartition partition : polled.partitions()) {
      waiting += consumer.currentLag(partition).orElse(0);
    }
    Duration interval = waiting >= BACKLOG_RECORDS ? WITH_BACKLOG : StreamsSettings.COMMIT_INTERVAL;
    try {
      MILLIS.setLong(thread, interval.toMillis());
    } catch (IllegalAccessException e) {
      throw new LinkageError("Failed to set the commit interval of Kafka Streams", e);
    }
  }

  private static Field field() {
    try {
      Field field = StreamThread.class.getDeclaredField("commitTimeMs");
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new LinkageError("This version of Kafka Streams is not supported", e);
    }
  }
}
