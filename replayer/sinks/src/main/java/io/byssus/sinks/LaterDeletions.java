package io.byssus.sinks;

import io.byssus.engine.feed.PartitionBatch;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.Sweep;
import io.byssus.keys.RowKey;
import io.byssus.tables.TableRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Follows some rows through the later records of their partition, to find the deleted ones. */
final class LaterDeletions {
  private final Map<RowKey, RowChange> latest = new HashMap<>();

  LaterDeletions(List<RowChange> rows) {
    rows.forEach(row -> latest.put(row.key(), row));
  }

  /** Applies the next records of the partition. */
  void add(PartitionBatch batch) {
    for (PartitionBatch.Step step : batch.steps()) {
      if (step instanceof PartitionBatch.Write write) {
        write.changes().latest().forEach(row -> latest.replace(row.key(), row));
      } else if (step instanceof PartitionBatch.Remove remove) {
        Sweep sweep = remove.sweep();
        latest.replaceAll(
            (key, row) -> sweep.covers(key, row.version()) ? sweep.deletion(key) : row);
      }
    }
  }

  /** The changes that have removed rows, including those that made a row too large. */
  List<RowChange> deletions() {
    return latest.values().stream()
        .filter(row -> !(row.state() instanceof TableRecord.Written))
        .toList();
  }
}
