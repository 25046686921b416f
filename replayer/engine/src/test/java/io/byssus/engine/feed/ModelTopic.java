package io.byssus.engine.feed;

import io.byssus.keys.RowKey;
import io.byssus.tables.ControlRecords;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** The topic of one table, with records as a source writes them. */
final class ModelTopic {
  static final int PARTITIONS = 2;

  enum State {
    OPEN,
    COMMITTED,
    ABORTED
  }

  /** A Kafka transaction of a source task. */
  static final class Transaction {
    final int epoch;
    State state = State.OPEN;

    Transaction(int epoch) {
      this.epoch = epoch;
    }
  }

  /**
   * A record.
   *
   * @param row 0: none, but a control record
   * @param position where the binlog has the change; 0: a row of a snapshot; of a watermark its
   *     number
   */
  record Event(int row, int revision, int position, String key, String value) {
    static Event row(int row, int revision, int position) {
      String value =
          revision == 0
              ? "{\"op\":\"d\",\"after\":null}"
              : "{\"op\":\"u\",\"after\":{\"r\":" + revision + "}}";
      return new Event(row, revision, position, "{\"id\":" + row + "}", value);
    }

    static Event end(int begin) {
      return control(
          ControlRecords.endOfSnapshotKey(List.of()),
          ControlRecords.endOfSnapshot(begin, List.of()));
    }

    static Event truncated() {
      return control(ControlRecords.truncated(), ControlRecords.truncated());
    }

    /** A watermark, which is known by a number. */
    static Event watermark(int number) {
      Event mark =
          control(ControlRecords.watermarkKey(), ControlRecords.watermark(String.valueOf(number)));
      return new Event(0, 0, number, mark.key, mark.value);
    }

    boolean isWatermark() {
      return row == 0 && position > 0;
    }

    private static Event control(byte[] key, byte[] value) {
      return new Event(
          0,
          0,
          0,
          new String(key, StandardCharsets.UTF_8),
          new String(value, StandardCharsets.UTF_8));
    }

    private static byte[] bytes(String text) {
      return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
      return row == 0 ? value : row + (revision == 0 ? " deleted" : "=r" + revision);
    }
  }

  record Entry(Transaction transaction, Event event) {}

  /** One partition; a compacted record is null. */
  static final class Partition {
    final List<Entry> records = new ArrayList<>();

    /** The sink's offset, and how often the partition was given to another sink task. */
    int committed;

    int generation;

    /** Whether a sink has read from it. */
    boolean begun;

    /** Where readers of committed records stop: before the first open transaction. */
    int stable() {
      for (int i = 0; i < records.size(); i++) {
        Entry record = records.get(i);
        if (record != null && record.transaction.state == State.OPEN) {
          return i;
        }
      }
      return records.size();
    }

    /** Whether a record is there and its transaction was committed. */
    boolean isCommitted(int offset) {
      Entry record = records.get(offset);
      return record != null && record.transaction.state == State.COMMITTED;
    }

    ConsumerRecord<byte[], byte[]> at(int offset) {
      Event event = records.get(offset).event;
      return new ConsumerRecord<>(
          "topic", 0, offset, Event.bytes(event.key), Event.bytes(event.value));
    }

    /** Removes the records before an offset that have a newer one with the same key. */
    void compact(int end) {
      int stable = stable();
      for (int i = 0; i < end; i++) {
        Entry record = records.get(i);
        if (record != null && isObsolete(record, i, stable)) {
          records.set(i, null);
        }
      }
    }

    private boolean isObsolete(Entry record, int offset, int stable) {
      Event event = record.event;
      return record.transaction.state == State.ABORTED
          || (event.row > 0 && event.revision == 0)
          || records.subList(offset + 1, Math.max(offset + 1, stable)).stream()
              .anyMatch(
                  later ->
                      later != null
                          && later.transaction.state == State.COMMITTED
                          && later.event.key.equals(event.key));
    }
  }

  final List<Partition> partitions = List.of(new Partition(), new Partition());

  static int partition(int row) {
    return RowKey.of(List.of(String.valueOf(row))).partition(PARTITIONS);
  }

  List<Integer> ends() {
    return partitions.stream().map(p -> p.records.size()).toList();
  }

  static IntStream numbers() {
    return IntStream.range(0, PARTITIONS);
  }
}
