package io.byssus.systemtests.capture;

import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads a change source's topics as any reader of committed records does. */
final class TopicReader {
  private static final Pattern ROW =
      Pattern.compile("\"op\":\"(.)\",\"before\":(.*?),\"after\":(.*?),\"source\":");
  private static final Pattern NUMBER = Pattern.compile("\"n\":\"(\\d+)\"");

  private final String kafka;
  private final ChangeTopics topics;
  private final String database;

  TopicReader(String kafka, ChangeTopics topics, String database) {
    this.kafka = kafka;
    this.topics = topics;
    this.database = database;
  }

  /**
   * A row's change as its topic has it.
   *
   * @param snapshot whether a snapshot read the row
   * @param before the row's number before it; 0: none
   * @param after its number after it; 0: it was deleted
   */
  record Seen(boolean snapshot, long before, long after, String where) {}

  /** Reads all changes of a table, each partition in its order. */
  void changes(String table, BiConsumer<Row, Seen> reader) {
    read(
        table,
        record -> {
          if (record.value() != null && !ControlRecords.isKey(record.key())) {
            TableRecord change = TableRecordReader.read(record.key(), record.value());
            var key =
                change instanceof TableRecord.Written written
                    ? written.key()
                    : ((TableRecord.Deleted) change).key();
            reader.accept(new Row(table, key), seen(record));
          }
        });
  }

  /** How many snapshots of a table have ended. */
  int snapshots(String table) {
    Set<Long> begins = new HashSet<>();
    read(
        table,
        record -> {
          if (record.partition() == 0
              && TableRecordReader.read(record.key(), record.value())
                  instanceof TableRecord.EndOfSnapshot end) {
            begins.add(end.begin());
          }
        });
    return begins.size();
  }

  private static Seen seen(ConsumerRecord<byte[], byte[]> record) {
    String value = new String(record.value(), StandardCharsets.UTF_8);
    Matcher row = ROW.matcher(value);
    if (!row.find()) {
      throw new IllegalStateException("no change: " + value);
    }
    return new Seen(
        row.group(1).equals("r"),
        number(row.group(2)),
        number(row.group(3)),
        record.topic() + "-" + record.partition() + " at " + record.offset());
  }

  private static long number(String row) {
    Matcher number = NUMBER.matcher(row);
    return number.find() ? Long.parseLong(number.group(1)) : 0;
  }

  private interface Reader {
    void take(ConsumerRecord<byte[], byte[]> record);
  }

  private void read(String table, Reader reader) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", kafka, "isolation.level", "read_committed");
    var bytes = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<byte[], byte[]>(settings, bytes, bytes)) {
      List<TopicPartition> partitions =
          consumer.partitionsFor(topics.topic(new TableName(database, table))).stream()
              .map(info -> new TopicPartition(info.topic(), info.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(p -> consumer.position(p) < ends.get(p))) {
        consumer.poll(Duration.ofMillis(200)).forEach(reader::take);
      }
    }
  }
}
