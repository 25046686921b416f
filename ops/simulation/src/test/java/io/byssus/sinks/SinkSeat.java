package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.byssus.engine.feed.PartitionBatch;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.TablePartition;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Gives the simulation access to {@link PartitionBatch}. */
public final class SinkSeat {
  private SinkSeat() {}

  /** Applies consecutive records to a target; returns whether they end a snapshot. */
  public static boolean carry(
      List<ConsumerRecord<byte[], byte[]>> records, TablePartition from, SinkTarget target) {
    PartitionBatch batch = PartitionBatch.of(records);
    for (PartitionBatch.Step step : batch.steps()) {
      if (step instanceof PartitionBatch.Write write) {
        assertEquals(List.of(), target.write(from, write.changes()).join());
      } else if (step instanceof PartitionBatch.Remove remove) {
        target.sweep(from, remove.sweep()).join();
      } else {
        fail(step.toString());
      }
    }
    return batch.endsSnapshot();
  }
}
