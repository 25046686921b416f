package io.byssus.sinks;

import io.byssus.replayer.PartitionScan;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.RowKey;
import io.byssus.tables.TableName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads a sink's topics backwards, in windows of offsets. Connects to Kafka for each call.
 *
 * @param assigned the partitions that this process's {@link SinkLoop} reads
 */
record TopicHistory(
    KafkaClients kafka,
    ChangeTopics topics,
    Predicate<TableName> wanted,
    Supplier<Set<TopicPartition>> assigned,
    DeadLetters deadLetters)
    implements TableHistory {
  private static final int MAX_RECORDS = 10_000;
  private static final long MAX_BYTES = 8L << 20;

  /** A seek waits for the previous fetch, which may find no records. */
  private static final Map<String, Integer> SETTINGS = Map.of("fetch.max.wait.ms", 10);

  @Override
  public List<TablePartition> all() {
    List<TablePartition> all = new ArrayList<>();
    try (Topics admin = kafka.topics(topics.cluster())) {
      for (String topic : new TreeSet<>(admin.names())) {
        Optional<TableName> table = topics.table(topic).filter(wanted);
        int count = table.isPresent() ? admin.partitions(topic).size() : 0;
        for (int number = 0; number < count; number++) {
          all.add(new TablePartition(table.orElseThrow(), number, count, true, true));
        }
      }
    }
    return all;
  }

  @Override
  public boolean isAssigned(TablePartition partition) {
    return assigned.get().contains(inKafka(partition));
  }

  TopicPartition inKafka(TablePartition partition) {
    return new TopicPartition(topics.topic(partition.table()), partition.partition());
  }

  @Override
  public void rewrite(TablePartition partition, SinkTarget target) {
    read(partition, target, new LiveRowFilter(row -> true), () -> true);
  }

  /** Writes the last record of each of some rows to a target. */
  void rewrite(TablePartition partition, SinkTarget target, Set<RowKey> rows) {
    Set<RowKey> left = new HashSet<>(rows);
    read(partition, target, new LiveRowFilter(left::remove), () -> !left.isEmpty());
  }

  private void read(
      TablePartition partition, SinkTarget target, LiveRowFilter filter, BooleanSupplier more) {
    TopicPartition source = inKafka(partition);
    var carrier = new BatchCarrier(target, deadLetters);
    try (var consumer = kafka.consumer("byssus-sink-rewrite", SETTINGS)) {
      long begin = consumer.beginningOffsets(List.of(source)).get(source);
      long end = consumer.endOffsets(List.of(source)).get(source);
      long size = MAX_RECORDS;
      while (end > Math.max(begin, filter.swept()) && more.getAsBoolean()) {
        var window = new Window(Math.max(begin, end - size));
        PartitionScan.scan(consumer, source, window.start, end, window::add);
        List<ConsumerRecord<byte[], byte[]>> records = List.copyOf(window.records);
        // An interrupt must end the wait, because a closed target may never complete the future.
        Topics.get(
            carrier.carry(partition, filter.of(PartitionBatch.of(records)), records),
            "write " + source + " again");
        // Compaction leaves long gaps between offsets, and rows can be large.
        size = (end - window.start) * (window.isSparse() ? 2 : 1);
        end = window.start;
      }
    }
  }

  /** The last records of a range of offsets, as many as the limits allow. */
  private static final class Window {
    private final Deque<ConsumerRecord<byte[], byte[]>> records = new ArrayDeque<>();
    private long start;
    private long bytes;

    Window(long start) {
      this.start = start;
    }

    boolean add(ConsumerRecord<byte[], byte[]> record) {
      records.add(record);
      bytes += Math.max(0, record.serializedValueSize());
      while (records.size() > MAX_RECORDS || (bytes > MAX_BYTES && records.size() > 1)) {
        ConsumerRecord<byte[], byte[]> dropped = records.remove();
        bytes -= Math.max(0, dropped.serializedValueSize());
        start = dropped.offset() + 1;
      }
      return true;
    }

    boolean isSparse() {
      return records.size() < MAX_RECORDS / 2 && bytes < MAX_BYTES / 2;
    }
  }
}
