package io.byssus.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.feed.PartitionBatch;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;

/** A table and its topic, for the models that run a sink's own classes. */
public final class ModelTable {
  static final TableName NAME = new TableName("shop", "orders");

  final List<List<ConsumerRecord<byte[], byte[]>>> partitions = new ArrayList<>();

  /** The last change of each row that exists, by its id. */
  final Map<String, RowChange> rows = new TreeMap<>();

  private long timestampMs;

  public ModelTable(int count) {
    IntStream.range(0, count).forEach(number -> partitions.add(new ArrayList<>()));
  }

  static String json(RowChange row) {
    return row.state() instanceof TableRecord.Written written ? written.row().toStringUtf8() : "";
  }

  public TablePartition partition(int number) {
    return new TablePartition(NAME, number, partitions.size(), true, true);
  }

  /** Writes a row that has a field with this name, and a value that no other change has. */
  public RowChange put(int id, String field) {
    var record = change(id, "{\"op\":\"u\",\"after\":{\"" + field + "\":" + timestampMs + "}}");
    var write = (PartitionBatch.Write) PartitionBatch.of(List.of(record)).steps().get(0);
    RowChange row = write.changes().latest().get(0);
    rows.put("" + id, row);
    return row;
  }

  void delete(int id) {
    change(id, "{\"op\":\"d\",\"after\":null}");
    rows.remove("" + id);
  }

  void truncate() {
    for (int number = 0; number < partitions.size(); number++) {
      append(number, ControlRecords.truncated(), ControlRecords.truncated());
    }
    rows.clear();
  }

  /** At most {@code limit} records of a partition. */
  List<ConsumerRecord<byte[], byte[]>> read(int number, int from, int limit) {
    List<ConsumerRecord<byte[], byte[]>> all = partitions.get(number);
    return List.copyOf(all.subList(from, Math.min(all.size(), from + limit)));
  }

  private ConsumerRecord<byte[], byte[]> change(int id, String value) {
    return append(
        RowKey.of(List.of("" + id)).partition(partitions.size()),
        ("{\"id\":" + id + "}").getBytes(UTF_8),
        value.getBytes(UTF_8));
  }

  private ConsumerRecord<byte[], byte[]> append(int number, byte[] key, byte[] value) {
    var record =
        new ConsumerRecord<>(
            "orders",
            number,
            partitions.get(number).size(),
            timestampMs++,
            TimestampType.CREATE_TIME,
            key.length,
            value.length,
            key,
            value,
            new RecordHeaders(),
            Optional.empty());
    partitions.get(number).add(record);
    return record;
  }
}
