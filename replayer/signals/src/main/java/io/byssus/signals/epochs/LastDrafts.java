package io.byssus.signals.epochs;

import com.google.protobuf.ByteString;
import io.byssus.engine.KeyIndexes;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The last record of each key in a range of the {@link Draft}. If they do not fit into memory, only
 * their offsets are kept, on disk if necessary, and the range is read again. Not thread-safe.
 */
final class LastDrafts implements AutoCloseable {
  private static final int RECORD_OVERHEAD_BYTES = 400;

  private final EpochLog log;
  private final Map<TopicPartition, Long> from;
  private final Map<TopicPartition, Long> ends;
  private final long maxBytes;
  private final KeyIndexes indexes;

  /** In the order in which they were read; empty once {@link #offsets} is used. */
  private final Map<ByteString, ConsumerRecord<byte[], byte[]>> records = new LinkedHashMap<>();

  /** Null while the records fit into memory. */
  private KeyIndexes.Index offsets;

  private long bytes;
  private long latestMs;

  /** Reads nothing yet. */
  LastDrafts(
      EpochLog log, Map<TopicPartition, Long> from, Map<TopicPartition, Long> ends, int maxBytes) {
    this.log = log;
    this.from = Map.copyOf(from);
    this.ends = Map.copyOf(ends);
    this.maxBytes = maxBytes;
    this.indexes = new KeyIndexes(maxBytes / RECORD_OVERHEAD_BYTES * 2);
  }

  /** Reads the range, and returns the latest timestamp in it. */
  long read() {
    log.read(from, ends, this::add);
    return latestMs;
  }

  private void add(ConsumerRecord<byte[], byte[]> record) {
    latestMs = Math.max(latestMs, record.timestamp());
    ByteString key = key(record);
    if (offsets != null) {
      offsets.put(key, record.offset());
      return;
    }
    ConsumerRecord<byte[], byte[]> earlier = records.remove(key);
    records.put(key, record);
    bytes += bytes(record) - (earlier == null ? 0 : bytes(earlier));
    if (bytes > maxBytes) {
      offsets = indexes.open();
      records.forEach((each, last) -> offsets.put(each, last.offset()));
      records.clear();
    }
  }

  /** Visits the last records after {@link #read}, those of each partition in their order. */
  void forEach(Consumer<ConsumerRecord<byte[], byte[]>> visitor) {
    if (offsets == null) {
      records.values().forEach(visitor);
      return;
    }
    log.read(
        from,
        ends,
        record -> {
          if (offsets.get(key(record)).orElseThrow() == record.offset()) {
            visitor.accept(record);
          }
        });
  }

  /** Rows have one partition, but every partition has the same control records. */
  private static ByteString key(ConsumerRecord<byte[], byte[]> record) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(1 + Integer.BYTES + record.key().length)
            .put((byte) Draft.table(record.headers()))
            .putInt(record.partition())
            .put(record.key())
            .flip());
  }

  /** An estimate of the heap that a record needs. */
  static int bytes(ConsumerRecord<byte[], byte[]> record) {
    int value = record.value() == null ? 0 : record.value().length;
    return RECORD_OVERHEAD_BYTES + 2 * record.key().length + value;
  }

  @Override
  public void close() {
    indexes.clear();
  }
}
