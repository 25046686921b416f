package io.byssus.engine.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.KeyExpression;
import io.byssus.keys.TableName;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.MissingColumns;
import io.byssus.tables.TableRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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

  @Test
  void onlyAReaderOfCutsAppliesLoggedValues() {
    var table = new TableName("d", "t");
    var from = new TablePartition(table, 0, 1, true, true);
    String value = "{'op':'u','logged':{'row':null,'omitted':[]},'after':{'id':1}}";
    var records = List.of(new ConsumerRecord<>("topic", 0, 0, json("{'id':1}"), json(value)));

    var cache = new CacheInvalidation(null, new KeyExpression("key.id"), Duration.ZERO);
    assertInstanceOf(
        TableRecord.Written.class, row(new BatchCarrier(cache, null).read(from, records)));
    var atCuts = new BatchCarrier(null, null, Map.of(table, ColumnUse.WHOLE_ROWS));
    assertInstanceOf(TableRecord.Deleted.class, row(atCuts.read(from, records)));
  }

  @Test
  void aTargetGetsNoRecordOfATableThatLacksAColumnOfItsKeys() {
    var from = new TablePartition(new TableName("d", "t"), 0, 1, true, true);
    var cache = new CacheInvalidation(null, new KeyExpression("table + key.id"), Duration.ZERO);
    var carrier = new BatchCarrier(cache, null);
    for (String missing : List.of("id", "note")) {
      var row = new ConsumerRecord<>("topic", 0, 0, json("{'n':1}"), json("{'after':{'n':1}}"));
      var records = List.of(row, end(5));
      records.forEach(one -> one.headers().add(MissingColumns.HEADER, json(missing)));
      assertEquals(missing.equals("id") ? 0 : 2, carrier.read(from, records).steps().size());
    }
  }

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
  }

  private static TableRecord row(PartitionBatch batch) {
    return ((PartitionBatch.Write) batch.steps().get(0)).changes().latest().get(0).state();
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
