package io.byssus.sinks;

import io.byssus.engine.feed.BatchCarrier;
import io.byssus.engine.feed.LateWriteGuard;
import io.byssus.engine.feed.Lease;
import io.byssus.engine.feed.PartitionBatch;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.TablePartition;
import io.byssus.engine.letters.DeadLetters;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.OutageGuard.Witness;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableRecord;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads a sink's topics backwards, in windows of offsets. Connects to Kafka for each call.
 *
 * @param assigned the partitions that this process's {@code SinkLoop} reads
 * @param rejections shared by all writes of the sink
 * @param probes runs the probes of {@link OutageGuard}
 */
public record TopicHistory(
    KafkaClients kafka,
    ChangeTopics topics,
    Predicate<TableName> wanted,
    Supplier<Set<TopicPartition>> assigned,
    DeadLetters deadLetters,
    RejectionPlanner rejections,
    Executor probes,
    InstantSource clock)
    implements TableHistory {
  private static final int MAX_RECORDS = 10_000;
  private static final long MAX_BYTES = 8L << 20;
  private static final int MAX_WITNESSES = 32;

  /** Ends the search for witnesses in a partition whose last records are all deletions. */
  private static final int MAX_SKIPPED_ROWS = 100_000;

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

  /** Wraps a target, so that its outages cause no dead letters. */
  SinkTarget guard(SinkTarget target) {
    return new OutageGuard(target, this::newest, this::deletions, rejections, probes);
  }

  @Override
  public void rewrite(TablePartition partition, SinkTarget target) {
    var filter = new LiveRowFilter(row -> true);
    try (var reader = reader()) {
      readBackwards(
          reader,
          inKafka(partition),
          reader.end(inKafka(partition)),
          MAX_RECORDS,
          filter,
          records -> {
            carry(partition, target, filter.of(PartitionBatch.of(records)), records);
            return true;
          });
    }
  }

  /** Writes the last record of each of some rows to a target, under a {@link Lease}. */
  void rewrite(TablePartition partition, SinkTarget target, Set<RowKey> rows) {
    Set<RowKey> left = new HashSet<>(rows);
    var filter = new LiveRowFilter(left::remove);
    try (var reader = reader()) {
      var tail = new Tail(reader, inKafka(partition));
      readBackwards(
          reader,
          tail.source,
          tail.end,
          MAX_RECORDS,
          filter,
          records -> {
            Lease lease = tail.lease(filter);
            // The sink has its own sweeps, and a repeated one could outlast the lease.
            List<PartitionBatch.Step> writes =
                filter.of(PartitionBatch.of(records)).steps().stream()
                    .filter(PartitionBatch.Write.class::isInstance)
                    .toList();
            carry(partition.with(lease), target, new PartitionBatch(writes, false), records);
            return !left.isEmpty();
          });
    }
  }

  /** The end of a partition that is being read backwards. */
  private final class Tail {
    private final TopicReader reader;
    private final TopicPartition source;
    private Instant readAt = clock.instant();
    private long end;

    Tail(TopicReader reader, TopicPartition source) {
      this.reader = reader;
      this.source = source;
      this.end = reader.end(source);
    }

    /** To renew the lease, the filter skips the rows that have changed since; the sink has them. */
    Lease lease(LiveRowFilter filter) {
      if (LateWriteGuard.needsRenewal(readAt, clock.instant())) {
        readAt = clock.instant();
        end = readForwards(reader, source, end, filter::of);
      }
      return Lease.at(readAt);
    }
  }

  private void carry(
      TablePartition partition,
      SinkTarget target,
      PartitionBatch batch,
      List<ConsumerRecord<byte[], byte[]>> records) {
    // An interrupt must end the wait, because a closed target may never complete the future.
    Topics.get(
        new BatchCarrier(guard(target), deadLetters).carry(partition, batch, records),
        "write " + inKafka(partition) + " again");
  }

  /** The newest rows in all partitions of a partition's table, newest first. */
  List<Witness> newest(TablePartition of) {
    List<Witness> newest = new ArrayList<>();
    try (var reader = reader()) {
      for (int number = 0; number < of.partitions(); number++) {
        Lease lease = Lease.at(clock.instant());
        var partition = new TablePartition(of.table(), number, of.partitions(), true, true, lease);
        lastRows(reader, inKafka(partition))
            .forEach(row -> newest.add(new Witness(partition, row)));
        newest.sort(Witness.NEWEST_FIRST);
        newest.subList(Math.min(MAX_WITNESSES, newest.size()), newest.size()).clear();
      }
    }
    return newest;
  }

  private static List<RowChange> lastRows(TopicReader reader, TopicPartition source) {
    Set<RowKey> seen = new HashSet<>();
    var filter = new LiveRowFilter(seen::add);
    List<RowChange> rows = new ArrayList<>();
    readBackwards(
        reader,
        source,
        reader.end(source),
        MAX_WITNESSES,
        filter,
        records -> {
          for (PartitionBatch.Step step : filter.of(PartitionBatch.of(records)).steps()) {
            if (step instanceof PartitionBatch.Write write) {
              write.changes().latest().stream()
                  .filter(row -> row.state() instanceof TableRecord.Written)
                  .forEach(rows::add);
            }
          }
          return rows.size() < OutageGuard.OUTAGE_ROWS && seen.size() < MAX_SKIPPED_ROWS;
        });
    return rows;
  }

  /** The later changes that have removed some rows of a partition. */
  public List<RowChange> deletions(TablePartition partition, List<RowChange> rows) {
    var later = new LaterDeletions(rows);
    TopicPartition source = inKafka(partition);
    long first = rows.stream().mapToLong(RowChange::offset).min().orElse(Long.MAX_VALUE);
    try (var reader = reader()) {
      readForwards(reader, source, Math.max(first, reader.start(source)), later::add);
    }
    return later.deletions();
  }

  /** Passes each record from an offset on to a visitor, and returns the end. */
  private static long readForwards(
      TopicReader reader, TopicPartition source, long from, Consumer<PartitionBatch> visitor) {
    long end = reader.end(source);
    reader.read(source, from, end, record -> visitor.accept(PartitionBatch.of(List.of(record))));
    return end;
  }

  /** Passes windows of records to a visitor, until it returns false or the rest is swept. */
  private static void readBackwards(
      TopicReader reader,
      TopicPartition source,
      long from,
      long firstSize,
      LiveRowFilter filter,
      Predicate<List<ConsumerRecord<byte[], byte[]>>> visitor) {
    long begin = reader.start(source);
    long end = from;
    long size = firstSize;
    boolean more = true;
    while (more && end > Math.max(begin, filter.swept())) {
      var window = new Window(Math.max(begin, end - size));
      reader.scan(source, window.start, end, window::add);
      more = visitor.test(List.copyOf(window.records));
      // Compaction leaves long gaps between offsets, and rows can be large.
      size = (end - window.start) * (window.isSparse() ? 2 : 1);
      end = window.start;
    }
  }

  private TopicReader reader() {
    return new TopicReader(kafka, "byssus-sink-rewrite");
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
