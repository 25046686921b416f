package io.byssus.simulation.graph;

import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;

/** A Kafka topic. Only the records of one partition have an order. */
final class MemoryTopic {
  final String name;
  private final List<NavigableMap<Long, ConsumerRecord<byte[], byte[]>>> logs = new ArrayList<>();
  private final long[] ends;
  private final List<Cursor> cursors = new ArrayList<>();

  /** A reader's position in one partition. */
  final class Cursor {
    final int partition;
    private long next;

    private Cursor(int partition) {
      this.partition = partition;
    }

    MemoryTopic topic() {
      return MemoryTopic.this;
    }

    boolean isAtEnd() {
      return logs.get(partition).ceilingKey(next) == null;
    }

    List<ConsumerRecord<byte[], byte[]>> poll(int max) {
      var records = logs.get(partition).tailMap(next).values().stream().limit(max).toList();
      records.forEach(record -> next = record.offset() + 1);
      return records;
    }

    void close() {
      cursors.remove(this);
    }
  }

  MemoryTopic(String name, int partitions) {
    this.name = name;
    ends = new long[partitions];
    for (int i = 0; i < partitions; i++) {
      logs.add(new TreeMap<>());
    }
  }

  int partitions() {
    return ends.length;
  }

  long written() {
    return Arrays.stream(ends).sum();
  }

  long end(int partition) {
    return ends[partition];
  }

  /** The partition of the row with a Kafka key. */
  int partitionOf(byte[] key) {
    return ((TableRecord.Deleted) TableRecordReader.read(key, null)).key().partition(ends.length);
  }

  /** Returns the record's offset. */
  long append(int partition, byte[] key, byte[] value, long timeMs, Headers headers) {
    long offset = ends[partition]++;
    logs.get(partition)
        .put(
            offset,
            new ConsumerRecord<>(
                name,
                partition,
                offset,
                timeMs,
                TimestampType.CREATE_TIME,
                0,
                0,
                key,
                value,
                headers,
                Optional.empty()));
    // The marker of a transaction takes an offset.
    ends[partition] += offset % 5 == 3 ? 1 : 0;
    return offset;
  }

  long append(int partition, byte[] key, byte[] value, long timeMs) {
    return append(partition, key, value, timeMs, new RecordHeaders());
  }

  /** Marks the end of a definition's first load. */
  void endFirstLoad(long timeMs) {
    for (int i = 0; i < ends.length; i++) {
      byte[] key = ControlRecords.endOfSnapshotKey(List.of());
      append(i, key, ControlRecords.endOfSnapshot(0, List.of()), timeMs);
    }
  }

  /** Opens a cursor at the start of each partition. */
  List<Cursor> subscribe() {
    int first = cursors.size();
    for (int i = 0; i < ends.length; i++) {
      cursors.add(new Cursor(i));
    }
    return List.copyOf(cursors.subList(first, cursors.size()));
  }

  List<ConsumerRecord<byte[], byte[]>> records() {
    return logs.stream().flatMap(log -> log.values().stream()).toList();
  }

  /**
   * Compacts a random prefix of each partition, and returns the removed records. It removes nothing
   * that an open cursor has not read, because the manual allows readers a lag of only a week.
   */
  List<ConsumerRecord<byte[], byte[]>> compact(Random random) {
    List<ConsumerRecord<byte[], byte[]>> removed = new ArrayList<>();
    for (int i = 0; i < ends.length; i++) {
      long until = ends[i] - (random.nextBoolean() ? 0 : random.nextLong(ends[i] + 1));
      for (Cursor cursor : cursors) {
        until = cursor.partition == i ? Math.min(until, cursor.next) : until;
      }
      boolean dropsTombstones = random.nextBoolean();
      Set<ByteBuffer> keys = new HashSet<>();
      for (var record : List.copyOf(logs.get(i).headMap(until, false).descendingMap().values())) {
        if (!keys.add(ByteBuffer.wrap(record.key()))
            || (dropsTombstones && record.value() == null)) {
          removed.add(logs.get(i).remove(record.offset()));
        }
      }
    }
    return removed;
  }
}
