package io.byssus.replayer;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Reads a range of offsets of one Kafka partition. */
public final class PartitionScan {
  private static final Duration POLL = Duration.ofMillis(50);

  /** Longer than a transaction of a dead replayer stays open. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

  private PartitionScan() {}

  /**
   * Passes each record from {@code from} up to, but not including, {@code end} to {@code visitor},
   * until it returns false. A read-committed consumer waits for open transactions in the range.
   *
   * @param consumer not subscribed to any topic; its assignment is replaced
   * @return false if the visitor ended the scan
   * @throws TimeoutException if the position does not advance for a minute
   */
  public static boolean scan(
      Consumer<byte[], byte[]> consumer,
      TopicPartition partition,
      long from,
      long end,
      Predicate<ConsumerRecord<byte[], byte[]>> visitor) {
    consumer.assign(List.of(partition));
    consumer.seek(partition, from);
    long advancedAt = System.nanoTime();
    for (long position = from; position < end; ) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        if (record.offset() < end && !visitor.test(record)) {
          return false;
        }
      }
      if (consumer.position(partition) > position) {
        position = consumer.position(partition);
        advancedAt = System.nanoTime();
      } else if (System.nanoTime() - advancedAt > STALL_TIMEOUT.toNanos()) {
        throw new TimeoutException("Reading " + partition + " is stuck at offset " + position);
      }
    }
    return true;
  }
}
