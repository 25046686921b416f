package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.tables.ControlRecords;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class PartitionBatchTest {
  @Test
  void anEmptyTableHasATargetToo() {
    PartitionBatch batch = PartitionBatch.of(List.of(end(0)));

    assertTrue(batch.endsSnapshot());
    assertEquals(List.of(new PartitionBatch.Write(new RowChanges(List.of()))), batch.steps());
  }

  @Test
  void aLaterSnapshotRemovesWhatItDidNotFind() {
    assertEquals(
        List.of(new PartitionBatch.Remove(new Sweep(5, List.of()))),
        PartitionBatch.of(List.of(end(5))).steps());
  }

  private static ConsumerRecord<byte[], byte[]> end(long begin) {
    return new ConsumerRecord<>(
        "topic",
        0,
        begin,
        ControlRecords.endOfSnapshotKey(List.of()),
        ControlRecords.endOfSnapshot(begin, List.of()));
  }
}
