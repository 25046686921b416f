package io.byssus.sinks;

import io.byssus.engine.feed.BatchCarrier;
import io.byssus.engine.feed.PartitionBatch;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.TablePartition;
import io.byssus.engine.letters.DeadLetters;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Writes records to a target with the engine's classes, and fails on a dead letter. */
public final class RecordCarrier implements DeadLetters {
  private final SinkTarget target;
  private final TablePartition partition;
  private final LiveRowFilter filter = new LiveRowFilter(row -> true);

  public RecordCarrier(SinkTarget target, TablePartition partition) {
    this.target = target;
    this.partition = partition;
  }

  /** Writes a batch, as the sink's loop does. */
  public void carry(List<ConsumerRecord<byte[], byte[]>> records) {
    new BatchCarrier(target, this).carry(partition, PartitionBatch.of(records), records).join();
  }

  /** Writes the next older window of a rewrite. */
  public void rewrite(List<ConsumerRecord<byte[], byte[]>> records) {
    new BatchCarrier(target, this)
        .carry(partition, filter.of(PartitionBatch.of(records)), records)
        .join();
  }

  /** The offset at which a rewrite can end. */
  public long swept() {
    return filter.swept();
  }

  @Override
  public CompletableFuture<Void> append(ConsumerRecord<byte[], byte[]> record, String why) {
    return CompletableFuture.failedFuture(new AssertionError(why));
  }

  @Override
  public void close() {}
}
