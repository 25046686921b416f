package io.byssus.engine.feed;

import io.byssus.keys.RowKey;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * What the next records of a partition ask of a target.
 *
 * @param steps what is to be done, one after the other
 * @param endsSnapshot whether the end of a snapshot of the whole table is among them
 */
public record PartitionBatch(List<Step> steps, boolean endsSnapshot) {
  /** One thing to do, once everything before it is acknowledged. */
  public sealed interface Step {}

  /** Rows to be written. */
  public record Write(RowChanges changes) implements Step {}

  /** Rows to be removed. */
  public record Remove(Sweep sweep) implements Step {}

  /** A record that cannot be read. */
  record Unreadable(long offset, String why) implements Step {}

  /**
   * Reads records.
   *
   * @param records of one partition, in its order
   * @throws IllegalArgumentException where a control record cannot be read: what it asks must not
   *     be passed over
   */
  public static PartitionBatch of(List<ConsumerRecord<byte[], byte[]>> records) {
    return of(records, UnaryOperator.identity());
  }

  /** As {@link #of(List)}, with a function that replaces the value of each record. */
  public static PartitionBatch of(
      List<ConsumerRecord<byte[], byte[]>> records, UnaryOperator<byte[]> values) {
    List<Step> steps = new ArrayList<>();
    Map<RowKey, RowChange> rows = new LinkedHashMap<>();
    List<RowChange> earlier = new ArrayList<>();
    boolean endsSnapshot = false;
    for (ConsumerRecord<byte[], byte[]> record : records) {
      TableRecord read;
      try {
        read = TableRecordReader.read(record.key(), values.apply(record.value()));
      } catch (IllegalArgumentException e) {
        if (ControlRecords.isKey(record.key())) {
          throw e;
        }
        steps.add(new Unreadable(record.offset(), e.getMessage()));
        continue;
      }
      Optional<RowChange> row = RowChange.of(read, record);
      if (row.isPresent()) {
        Optional.ofNullable(rows.put(row.get().key(), row.get())).ifPresent(earlier::add);
        continue;
      }
      addRows(steps, rows, earlier);
      if (read instanceof TableRecord.EndOfSnapshot end) {
        endsSnapshot |= end.partitionKeys().isEmpty();
        // Nothing is older than the beginning of a new topic. An empty table has a mirror, too.
        steps.add(
            end.begin() > 0
                ? new Remove(new Sweep(end.begin(), end.partitionKeys(), end.afterMigration()))
                : new Write(new RowChanges(List.of())));
      } else if (read instanceof TableRecord.Truncated && record.offset() > 0) {
        steps.add(new Remove(new Sweep(record.offset(), List.of())));
      }
    }
    addRows(steps, rows, earlier);
    return new PartitionBatch(List.copyOf(steps), endsSnapshot);
  }

  /** Whether rows are removed, for which everything before must be acknowledged. */
  boolean removes() {
    return steps.stream().anyMatch(Remove.class::isInstance);
  }

  private static void addRows(
      List<Step> steps, Map<RowKey, RowChange> rows, List<RowChange> earlier) {
    if (!rows.isEmpty()) {
      steps.add(new Write(new RowChanges(List.copyOf(rows.values()), earlier)));
      rows.clear();
      earlier.clear();
    }
  }
}
