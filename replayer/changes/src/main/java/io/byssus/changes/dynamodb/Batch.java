package io.byssus.changes.dynamodb;

import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowChange;
import io.byssus.changes.database.TableNotice;
import io.byssus.keys.TableName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * The records of one poll. Kafka Connect commits them in one transaction, so they all get the
 * offset at the end of the poll.
 */
final class Batch {
  private static final int MAX_BYTES = 4 << 20;
  private static final Duration MAX_DURATION = Duration.ofMillis(250);

  private final Map<String, ?> partition;
  private final List<Function<Map<String, ?>, SourceRecord>> records = new ArrayList<>();
  private final long began = System.nanoTime();
  private long bytes;
  private boolean needsHeartbeat;

  Batch(Map<String, ?> partition) {
    this.partition = partition;
  }

  void change(
      TableName table, RowChange.Op op, Row row, byte[] before, StreamPosition at, long millis) {
    bytes += row.keyJson().length + length(row.columns()) + length(before);
    records.add(offset -> new RowChange(partition, offset, table, op, row, before, at, millis));
  }

  private static int length(byte[] json) {
    return json == null ? 0 : json.length;
  }

  void notice(TableNotice.Kind kind, TableName table, String reason) {
    storeOffset();
    records.add(
        offset -> new TableNotice(partition, offset, kind, table, reason, StreamPosition.NONE));
  }

  /** Adds a notice for a period whose changes were not read. Times are in seconds. */
  void gap(TableNotice.Kind kind, TableName table, String reason, long from, long to) {
    storeOffset();
    records.add(
        offset ->
            new TableNotice(partition, offset, kind, table, reason, StreamPosition.NONE)
                .skipping(from * 1000, (to + 1) * 1000));
  }

  /** Stores the offset even if the poll has no change. */
  void storeOffset() {
    needsHeartbeat = true;
  }

  boolean needsHeartbeat() {
    return needsHeartbeat;
  }

  boolean isEmpty() {
    return records.isEmpty() && !needsHeartbeat;
  }

  boolean isFull() {
    return bytes >= MAX_BYTES || System.nanoTime() - began >= MAX_DURATION.toNanos();
  }

  List<SourceRecord> records(Map<String, ?> offset) {
    return records.stream().map(record -> record.apply(offset)).toList();
  }
}
