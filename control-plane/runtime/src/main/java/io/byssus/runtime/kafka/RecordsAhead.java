package io.byssus.runtime.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks whether a group whose offset stays before the end of a partition has records to read. A
 * partition may end with transaction markers and aborted records, which no consumer receives, so a
 * group that was restarted there never commits the end offset. Not thread-safe.
 */
public final class RecordsAhead {
  /** A group that has records to process commits more often than this. */
  private static final long SCAN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(2);

  private final KafkaClients kafka;
  private final Map<TopicPartition, Scan> scans = new HashMap<>();

  /** The search for the first record at or after a group's offset. */
  private static final class Scan {
    private final long offset;

    /** There are no records from the offset up to here, exclusive. */
    private long emptyTo;

    private boolean found;
    private long nextNanos = System.nanoTime() + SCAN_DELAY_NANOS;

    Scan(long offset) {
      this.offset = offset;
      this.emptyTo = offset;
    }
  }

  /** Opens a consumer only for the duration of a scan. */
  public RecordsAhead(KafkaClients kafka) {
    this.kafka = kafka;
  }

  /**
   * Returns true if there is certainly no committed record; false also while that is unknown.
   *
   * @param offset the offset that the group reads next
   * @param end the partition's end offset
   */
  public boolean none(TopicPartition partition, long offset, long end) {
    return scan(partition, offset, end).emptyTo >= end;
  }

  /** Like {@link #none}, but returns true if there certainly is a committed record. */
  public boolean some(TopicPartition partition, long offset, long end) {
    return scan(partition, offset, end).found;
  }

  private Scan scan(TopicPartition partition, long offset, long end) {
    Scan scan = scans.get(partition);
    if (scan == null || scan.offset != offset) {
      scan = new Scan(offset);
      scans.put(partition, scan);
    }
    if (!scan.found && scan.emptyTo < end && System.nanoTime() - scan.nextNanos >= 0) {
      read(partition, scan, end);
      scan.nextNanos = System.nanoTime() + SCAN_DELAY_NANOS;
    }
    return scan;
  }

  private void read(TopicPartition partition, Scan scan, long end) {
    // If Kafka has deleted the offset, the consumer starts at the earliest one.
    try (var consumer = kafka.consumer("byssus-progress", Map.of("max.poll.records", 1))) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, scan.emptyTo);
      long deadline = System.nanoTime() + SCAN_TIMEOUT.toNanos();
      while (!scan.found && scan.emptyTo < end && System.nanoTime() - deadline < 0) {
        scan.found = !consumer.poll(Duration.ofMillis(100)).isEmpty();
        scan.emptyTo = scan.found ? scan.emptyTo : consumer.position(partition);
      }
    }
  }
}
