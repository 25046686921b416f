package io.byssus.changes.verify;

import com.google.protobuf.ByteString;
import io.byssus.engine.verify.Mirror;
import io.byssus.engine.verify.RowDigest;
import io.byssus.keys.RowKey;
import io.byssus.model.Limits;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.flow.SourceRows;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A sink that keeps one table in memory, and commits how far it is. */
final class FollowedTable implements Mirror, AutoCloseable {
  private record Row(int partition, long version, ByteString digest) {}

  private final Map<RowKey, Row> rows = new HashMap<>();
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final Thread thread = new Thread(this::run, "followed-table");
  private volatile boolean closed;

  FollowedTable(String kafka, String topic, String group) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            kafka,
            "group.id",
            group,
            "enable.auto.commit",
            false,
            "auto.offset.reset",
            "earliest");
    var bytes = new ByteArrayDeserializer();
    consumer = new KafkaConsumer<>(settings, bytes, bytes);
    consumer.assign(
        consumer.partitionsFor(topic).stream()
            .map(p -> new TopicPartition(topic, p.partition()))
            .toList());
    thread.start();
  }

  private void run() {
    while (!closed) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(50))) {
        apply(record);
      }
      consumer.commitSync();
    }
    consumer.close();
  }

  private synchronized void apply(ConsumerRecord<byte[], byte[]> record) {
    TableRecord read = TableRecordReader.read(record.key(), record.value());
    int partition = record.partition();
    if (read instanceof TableRecord.Written w) {
      rows.put(w.key(), new Row(partition, record.offset() + 1, RowDigest.of(w.row())));
    } else if (read instanceof TableRecord.TooLarge large) {
      rows.remove(large.key());
    } else if (read instanceof TableRecord.Deleted deleted) {
      rows.remove(deleted.key());
    } else if (read instanceof TableRecord.EndOfSnapshot end) {
      sweep(partition, end.begin(), end.partitionKeys());
    } else if (read instanceof TableRecord.Truncated) {
      sweep(partition, record.offset(), List.of());
    }
  }

  private void sweep(int partition, long until, List<String> partitionKeys) {
    rows.entrySet()
        .removeIf(
            row ->
                row.getValue().partition == partition
                    && row.getValue().version <= until
                    && (partitionKeys.isEmpty()
                        || partitionKeys.contains(row.getKey().partitionKey())));
  }

  /** Damages a row, as nobody should. */
  synchronized void damage(RowKey key) {
    rows.computeIfPresent(
        key, (k, row) -> new Row(row.partition, row.version, ByteString.copyFromUtf8("damage")));
  }

  @Override
  public synchronized Map<RowKey, ByteString> read(Collection<RowKey> keys, boolean exact) {
    Map<RowKey, ByteString> found = new HashMap<>();
    for (RowKey key : keys) {
      if (rows.containsKey(key)) {
        found.put(key, rows.get(key).digest);
      }
    }
    return found;
  }

  @Override
  public Optional<ByteString> expected(SourceRows.Row row) {
    int bytes = row.json().size();
    return row.key().bytes() > Limits.MAX_KEY_BYTES
        ? Optional.empty()
        : Optional.of(
            RowDigest.of(
                bytes > Limits.MAX_VALUE_BYTES ? TableRecord.TooLarge.marker(bytes) : row.json()));
  }

  @Override
  public synchronized Iterator<RowKey> keys() {
    return List.copyOf(rows.keySet()).iterator();
  }

  @Override
  public void close() throws InterruptedException {
    closed = true;
    thread.join();
  }
}
