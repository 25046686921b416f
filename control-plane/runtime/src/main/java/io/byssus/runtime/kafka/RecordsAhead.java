package io.byssus.runtime.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Checks whether a group whose offset stays before the end of a partition has records to read. A
 * partition may end with transaction markers and aborted records, which no consumer receives, so a
 * group that was restarted there never commits the end offset. Unlike {@link
 * TopicReader#hasPassed}, it suits periodic checks: it scans rarely, and does not wait for open
 * transactions. Not thread-safe.
 */
public final class RecordsAhead {
  /** A group that has records to process commits more often than this. */
  private static final long SCAN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(2);
  private static final Map<String, Integer> SETTINGS = Map.of("max.poll.records", 1);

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

  /** Like {@link TopicReader#behind}, without the partitions that have {@link #none}. */
  public Map<TopicPartition, Long> behind(
      Topics topics, String group, Map<TopicPartition, Long> ends) {
    Map<TopicPartition, Long> behind = TopicReader.behind(topics, group, ends);
    behind
        .entrySet()
        .removeIf(next -> none(next.getKey(), next.getValue(), ends.get(next.getKey())));
    return behind;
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
    try (var reader = new TopicReader(kafka, "byssus-progress", SCAN_TIMEOUT, SETTINGS)) {
      scan.found = !reader.scan(partition, scan.emptyTo, end, record -> false);
      scan.emptyTo = scan.found ? scan.emptyTo : end;
    } catch (TimeoutException e) {
      // A transaction is open or the leader is lost, so the result stays unknown until a later
      // scan.
    }
  }
}
