package io.byssus.sinks;

import io.byssus.engine.feed.PartitionBatch;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.Sweep;
import io.byssus.keys.RowKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Reverses the batches of a partition that is read backwards, and drops the swept rows. */
final class LiveRowFilter {
  private final Predicate<RowKey> wanted;
  private final Map<String, Long> sweptByKey = new HashMap<>();
  private long swept;

  /**
   * Starts at the end of a partition.
   *
   * @param wanted tested with a row's later changes first
   */
  LiveRowFilter(Predicate<RowKey> wanted) {
    this.wanted = wanted;
  }

  /** No record before this offset is needed. */
  long swept() {
    return swept;
  }

  /** Converts the batch that precedes the last one. Unreadable records are dead letters already. */
  PartitionBatch of(PartitionBatch batch) {
    List<PartitionBatch.Step> steps = new ArrayList<>();
    for (int i = batch.steps().size() - 1; i >= 0; i--) {
      PartitionBatch.Step step = batch.steps().get(i);
      if (step instanceof PartitionBatch.Write write) {
        List<RowChange> rows = write.changes().latest().stream().filter(this::isLive).toList();
        steps.add(new PartitionBatch.Write(new RowChanges(rows)));
      } else if (step instanceof PartitionBatch.Remove remove) {
        Sweep sweep = remove.sweep();
        sweep.partitionKeys().forEach(key -> sweptByKey.merge(key, sweep.until(), Math::max));
        swept = sweep.partitionKeys().isEmpty() ? Math.max(swept, sweep.until()) : swept;
        steps.add(step);
      }
    }
    return new PartitionBatch(steps, false);
  }

  private boolean isLive(RowChange row) {
    return row.version() > Math.max(swept, sweptByKey.getOrDefault(row.key().partitionKey(), 0L))
        && wanted.test(row.key());
  }
}
