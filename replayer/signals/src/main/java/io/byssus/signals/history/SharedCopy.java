package io.byssus.signals.history;

import io.byssus.engine.GroupLoop;
import io.byssus.engine.streams.StreamsSettings;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Copies records into Kafka before a generation starts, together with the other replayers.
 *
 * <p>Kafka assigns the partitions of a topic to the replayers, and each part of the source belongs
 * to one partition. The progress is committed in one transaction with the records, as the metadata
 * of that partition's offset. A replayer that has lost the partition cannot commit, so nothing is
 * written after the copy is done.
 */
public final class SharedCopy implements AutoCloseable {
  private static final int BATCH_RECORDS = 5_000;
  private static final int BATCH_BYTES = 8 << 20;
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  /** A member does not poll while it skips the copied records of a large file. */
  private static final Duration MAX_POLL_INTERVAL = Duration.ofMinutes(30);

  private final Topics topics;
  private final String group;
  private final List<TopicPartition> partitions;
  private final Map<Integer, NavigableSet<String>> parts = new HashMap<>();
  private final Source source;
  private final LongConsumer copied;
  private final Consumer<byte[], byte[]> member;
  private final KafkaProducer<byte[], byte[]> producer;
  private final List<ProducerRecord<byte[], byte[]>> batch = new ArrayList<>();
  private long batchBytes;
  private long batchNewestMs;
  private long count;

  /** The progress of the partitions that this process has; emptied by each rebalance. */
  private final Map<TopicPartition, Progress> open = new HashMap<>();

  /** The records to copy. */
  public interface Source {
    /** The names of its parts, sorted as text. */
    List<String> parts();

    /** The number of the partition to which a part belongs. */
    default int partition(String part, int partitions) {
      return Math.floorMod(part.hashCode(), partitions);
    }

    /** The event time of a record's value; 0 if it is unknown. */
    default long timeMs(byte[] value) {
      return 0;
    }

    /**
     * Passes the records of a part to {@code visitor}, until it returns false.
     *
     * @param copied how many records of the part are committed already
     * @param partition the partition to which the part belongs
     * @return false if the visitor ended the read
     */
    boolean read(
        String part,
        long copied,
        TopicPartition partition,
        Predicate<ProducerRecord<byte[], byte[]>> visitor)
        throws IOException;

    /** Where to continue a partition that has no committed offset, which may have expired. */
    Progress recover(TopicPartition partition);
  }

  /**
   * How far the parts of a partition are copied.
   *
   * @param part the current or last one; empty if none was begun
   * @param records how many of its records are copied, or {@link #ALL}
   * @param done whether all parts are copied
   * @param newestMs the latest {@link Source#timeMs} of the copied records. Formats before 5 cannot
   *     read it, so it is stored only if it is not 0
   */
  record Progress(String part, long records, boolean done, long newestMs) {
    static final long ALL = -1;
    static final Progress NONE = new Progress("", ALL, false);

    Progress(String part, long records, boolean done) {
      this(part, records, done, 0);
    }

    static Progress of(OffsetAndMetadata committed) {
      String[] fields = committed.metadata().split(" ", 3);
      String[] state = fields[0].split("@", 2);
      long newestMs = state.length > 1 ? Long.parseLong(state[1]) : 0;
      return new Progress(fields[2], Long.parseLong(fields[1]), state[0].equals("done"), newestMs);
    }

    OffsetAndMetadata toOffset() {
      String state = (done ? "done" : "open") + (newestMs > 0 ? "@" + newestMs : "");
      return new OffsetAndMetadata(0, state + " " + records + " " + part);
    }

    private Progress at(String nextPart, long nextRecords) {
      return new Progress(nextPart, nextRecords, false, newestMs);
    }

    boolean isBefore(String other) {
      return other.compareTo(part) > 0 || (other.equals(part) && records != ALL);
    }
  }

  /**
   * Creates the Kafka clients.
   *
   * @param group the consumer group; several copies into one topic have one each
   * @param copied receives the number of records that this process has copied
   */
  public SharedCopy(
      Topics topics,
      KafkaClients kafka,
      String group,
      List<TopicPartition> partitions,
      Source source,
      LongConsumer copied) {
    this.topics = topics;
    this.group = group;
    this.partitions = List.copyOf(partitions);
    this.source = source;
    this.copied = copied;
    partitions.forEach(partition -> parts.put(partition.partition(), new TreeSet<>()));
    source.parts().forEach(part -> parts.get(source.partition(part, partitions.size())).add(part));
    this.member =
        new GroupLoop(kafka, group, group, RangeAssignor.class)
            .with("max.poll.interval.ms", (int) MAX_POLL_INTERVAL.toMillis())
            .open();
    this.producer = producer(kafka, group);
  }

  /** Copies this process's share, and returns when all replayers have finished. */
  public void run() throws InterruptedException {
    copied.accept(0);
    try {
      producer.initTransactions();
      member.subscribe(List.of(partitions.get(0).topic()), new Rebalances());
      while (hasWork() || !isDone(topics, group, partitions)) {
        member.poll(hasWork() ? Duration.ZERO : POLL);
        readProgress();
        for (TopicPartition partition : partitions) {
          if (open.containsKey(partition) && !open.get(partition).done()) {
            copyNextPart(partition);
          }
        }
      }
    } catch (InterruptException e) {
      throw new InterruptedException(e.getMessage());
    } catch (IOException e) {
      throw new UncheckedIOException("a file of events cannot be read: " + e, e);
    }
  }

  /** Whether all parts are copied. */
  public static boolean isDone(Topics topics, String group, List<TopicPartition> partitions) {
    return committed(topics, group, partitions).stream().allMatch(Progress::done);
  }

  /** The committed progress of each partition. */
  static List<Progress> committed(Topics topics, String group, List<TopicPartition> partitions) {
    Map<TopicPartition, OffsetAndMetadata> committed =
        Topics.get(
            topics.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata(),
            "read the offsets of group " + group);
    return partitions.stream()
        .map(committed::get)
        .map(at -> at == null ? Progress.NONE : Progress.of(at))
        .toList();
  }

  private boolean hasWork() {
    return !open.values().stream().allMatch(Progress::done);
  }

  private void readProgress() {
    if (open.isEmpty()) {
      member
          .committed(member.assignment())
          .forEach(
              (partition, committed) ->
                  open.put(
                      partition,
                      committed == null ? source.recover(partition) : Progress.of(committed)));
    }
  }

  private void copyNextPart(TopicPartition partition) throws IOException {
    Progress from = open.get(partition);
    Optional<String> next =
        parts.get(partition.partition()).tailSet(from.part()).stream()
            .filter(from::isBefore)
            .findFirst();
    if (next.isEmpty()) {
      commit(partition, new Progress(from.part(), from.records(), true, from.newestMs()));
      return;
    }
    String part = next.get();
    long before = part.equals(from.part()) ? from.records() : 0;
    open.put(partition, from.at(part, before));
    if (source.read(part, before, partition, record -> add(partition, record))) {
      commit(partition, open.get(partition).at(part, Progress.ALL));
    }
  }

  /** Returns false after a rebalance, in which another process may have continued the part. */
  private boolean add(TopicPartition partition, ProducerRecord<byte[], byte[]> record) {
    batch.add(record);
    batchBytes += record.key().length + record.value().length;
    batchNewestMs = Math.max(batchNewestMs, source.timeMs(record.value()));
    if (batch.size() == BATCH_RECORDS || batchBytes >= BATCH_BYTES) {
      Progress last = open.get(partition);
      commit(partition, last.at(last.part(), last.records() + batch.size()));
      member.poll(Duration.ZERO);
    }
    return open.containsKey(partition);
  }

  /** The batch is read first, so that a slow source does not make the transaction time out. */
  private void commit(TopicPartition partition, Progress reached) {
    long newestMs = Math.max(reached.newestMs(), batchNewestMs);
    var progress = new Progress(reached.part(), reached.records(), reached.done(), newestMs);
    producer.beginTransaction();
    for (ProducerRecord<byte[], byte[]> record : batch) {
      // If the send fails, so does the commit.
      var _ = producer.send(record);
    }
    producer.sendOffsetsToTransaction(
        Map.of(partition, progress.toOffset()), member.groupMetadata());
    producer.commitTransaction();
    open.put(partition, progress);
    count += batch.size();
    batch.clear();
    batchBytes = 0;
    batchNewestMs = 0;
    copied.accept(count);
  }

  private final class Rebalances implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
      // The group only divides the work; the partitions' records are not needed.
      member.pause(assigned);
      open.clear();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
      open.clear();
    }
  }

  private static KafkaProducer<byte[], byte[]> producer(KafkaClients kafka, String group) {
    Map<String, Object> settings = new HashMap<>();
    settings.put(ProducerConfig.LINGER_MS_CONFIG, 5);
    settings.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "lz4");
    settings.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, StreamsSettings.MOST_RECORD_BYTES);
    return kafka.transactionalProducer(group, settings);
  }

  /** Aborts what is not committed. */
  @Override
  public void close() {
    // An interrupted thread would not leave the group, which then waits for its session to expire.
    boolean interrupted = Thread.interrupted();
    try (member) {
      producer.close(CLOSE_TIMEOUT);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
