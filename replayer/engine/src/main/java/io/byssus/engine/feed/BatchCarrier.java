package io.byssus.engine.feed;

import io.byssus.engine.letters.DeadLetters;
import io.byssus.keys.TableName;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.LoggedRow;
import io.byssus.tables.MissingColumns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Takes batches to a target step by step, and what can never be written to the dead letters. */
public final class BatchCarrier {
  private final SinkTarget target;
  private final DeadLetters deadLetters;
  private final Map<TableName, ColumnUse> atCuts;

  public BatchCarrier(SinkTarget target, DeadLetters deadLetters) {
    this(target, deadLetters, Map.of());
  }

  /** {@code atCuts} has the tables that are read up to cuts, and their used columns. */
  public BatchCarrier(
      SinkTarget target, DeadLetters deadLetters, Map<TableName, ColumnUse> atCuts) {
    this.target = target;
    this.deadLetters = deadLetters;
    this.atCuts = Map.copyOf(atCuts);
  }

  /** Reads the records of a partition. A reader of cuts is held by those, and skips none. */
  PartitionBatch read(TablePartition from, List<ConsumerRecord<byte[], byte[]>> records) {
    ColumnUse use = atCuts.get(from.table());
    if (use != null) {
      return PartitionBatch.of(records, value -> LoggedRow.overlay(value, use));
    }
    Set<String> named = target.namedColumns(from.table());
    return PartitionBatch.of(
        records.stream().filter(one -> !MissingColumns.holds(one.headers(), named)).toList());
  }

  /** How many batches of a partition may be carried at a time. */
  int batchesAtATime() {
    return target.batchesAtATime();
  }

  /**
   * Does what a batch asks.
   *
   * @param records what the batch was read from
   * @return completes when all is acknowledged; fails where the target or the dead letters refuse
   *     for now
   */
  public CompletableFuture<Void> carry(
      TablePartition from, PartitionBatch batch, List<ConsumerRecord<byte[], byte[]>> records) {
    List<RefusedRow> refused = new ArrayList<>();
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (PartitionBatch.Step step : batch.steps()) {
      if (step instanceof PartitionBatch.Remove remove) {
        done = done.thenCompose(earlier -> target.sweep(from, remove.sweep()));
      } else if (step instanceof PartitionBatch.Write write) {
        done =
            done.thenCompose(earlier -> target.write(from, write.changes()))
                .thenAccept(refused::addAll);
      }
    }
    // Dead letters come last, because every retry of a failed step would repeat them.
    return done.thenCompose(written -> bury(batch, refused, records))
        .thenCompose(buried -> discard(from, refused));
  }

  private CompletableFuture<Void> bury(
      PartitionBatch batch,
      List<RefusedRow> refused,
      List<ConsumerRecord<byte[], byte[]>> records) {
    List<CompletableFuture<Void>> letters = new ArrayList<>();
    for (PartitionBatch.Step step : batch.steps()) {
      if (step instanceof PartitionBatch.Unreadable unreadable) {
        letters.add(bury(records, unreadable.offset(), unreadable.why()));
      }
    }
    refused.forEach(one -> letters.add(bury(records, one.row().offset(), one.why())));
    return CompletableFuture.allOf(letters.toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Void> bury(
      List<ConsumerRecord<byte[], byte[]>> records, long offset, String why) {
    return deadLetters.append(
        records.stream().filter(record -> record.offset() == offset).findFirst().orElseThrow(),
        why);
  }

  /** Follows the dead letters, because a repeated write may lose against this deletion. */
  private CompletableFuture<Void> discard(TablePartition from, List<RefusedRow> refused) {
    List<RowChange> rejected =
        refused.stream().filter(RefusedRow::byTarget).map(RefusedRow::row).toList();
    return rejected.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : target.discard(from, rejected);
  }
}
