package io.byssus.simulation.graph;

import io.byssus.simulation.graph.MemoryTopic.Cursor;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.test.TestRecord;

/**
 * Runs a topology in Kafka's test driver, which has one partition for each topic and its own
 * offsets. A sweep is therefore translated: it gets the driver's offset, and if the topic has
 * several partitions, the partition keys of its own.
 */
final class StreamsTask implements AutoCloseable {
  private final GraphRun run;
  private final TopologyTestDriver driver;
  private final Map<String, Long> nextOffsets = new HashMap<>();
  private final Map<Cursor, Piped> piped = new HashMap<>();
  private long wallMs;

  /** The driver's offsets by those of a partition, and the partition keys of its rows. */
  private record Piped(NavigableMap<Long, Long> offsets, Set<String> keys) {}

  StreamsTask(Topology topology, GraphRun run) {
    this.run = run;
    var settings = new Properties();
    settings.put(StreamsConfig.APPLICATION_ID_CONFIG, "graph");
    settings.put(StreamsConfig.STATE_DIR_CONFIG, run.folder.toString());
    wallMs = run.nowMs();
    driver = new TopologyTestDriver(topology, settings, Instant.ofEpochMilli(wallMs));
  }

  void pipe(Cursor cursor, ConsumerRecord<byte[], byte[]> record) {
    Piped earlier =
        piped.computeIfAbsent(cursor, none -> new Piped(new TreeMap<>(), new TreeSet<>()));
    long offset = nextOffsets.getOrDefault(record.topic(), 0L);
    earlier.offsets().put(record.offset(), offset);
    byte[] key = record.key();
    byte[] value = record.value();
    if (ControlRecords.isKey(key)) {
      long before =
          TableRecordReader.read(key, value) instanceof TableRecord.EndOfSnapshot end
              ? end.begin()
              : record.offset();
      if (before > 0 && run.fault == Fault.LOST_SWEEP) {
        return;
      }
      boolean whole = cursor.topic().partitions() == 1;
      if (before > 0 && !(whole && Arrays.equals(key, ControlRecords.truncated()))) {
        List<String> keys = new ArrayList<>(whole ? Set.of() : earlier.keys());
        if (!whole) {
          // Without any key, it would sweep all partitions.
          keys.add("none");
        }
        key = ControlRecords.endOfSnapshotKey(keys);
        value =
            ControlRecords.endOfSnapshot(earlier.offsets().ceilingEntry(before).getValue(), keys);
      }
    } else if (key != null) {
      var row = (TableRecord.Deleted) TableRecordReader.read(key, null);
      earlier.keys().add(row.key().partitionKey());
    }
    nextOffsets.put(record.topic(), offset + 1);
    var bytes = new ByteArraySerializer();
    var headers = new RecordHeaders(record.headers().toArray());
    driver
        .createInputTopic(record.topic(), bytes, bytes)
        .pipeInput(new TestRecord<>(key, value, headers, record.timestamp()));
  }

  /** Sets the wall clock to the simulation's, which fires the timers that are due. */
  void advance() {
    driver.advanceWallClockTime(Duration.ofMillis(run.nowMs() - wallMs));
    wallMs = run.nowMs();
  }

  /** The records that the topology has written to a topic since the last call. */
  List<TestRecord<byte[], byte[]>> output(String topic) {
    var bytes = new ByteArrayDeserializer();
    return driver.producedTopicNames().contains(topic)
        ? driver.createOutputTopic(topic, bytes, bytes).readRecordsToList()
        : List.of();
  }

  /** Appends the new output to a table's topic; control records go to {@code partition}. */
  void flush(MemoryTopic to, int partition) {
    for (TestRecord<byte[], byte[]> record : output(to.name)) {
      to.append(
          ControlRecords.isKey(record.key()) ? partition : to.partitionOf(record.key()),
          record.key(),
          record.value(),
          record.timestamp(),
          record.headers());
    }
  }

  @Override
  public void close() {
    driver.close();
  }
}
