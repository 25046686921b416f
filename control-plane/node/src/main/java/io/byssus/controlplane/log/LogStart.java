package io.byssus.controlplane.log;

import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.controlplane.log.LogTopics.OffsetRange;
import io.byssus.controlplane.state.LogSwitch;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.log.v1.IncarnationStart;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.runtime.kafka.TopicReader;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The first record of every partition of the log: it names the cluster, so that a log is never
 * taken for another's. An empty partition is given one; a partition that begins otherwise is not
 * ours.
 *
 * <p>An attempt that was cut short may have left a record that shows up later; then the next
 * attempt adds a second one of the same incarnation, which readers take for a repeat.
 */
final class LogStart {
  private static final String NO_START =
      "does not begin with the record that identifies a Byssus log";

  private final Cluster cluster;
  private final Clock clock;

  LogStart(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  /**
   * Checks the partitions that hold something.
   *
   * @throws ByssusException {@link ErrorCode#LOG_REFUSED} where one does not begin with this
   *     cluster's record
   */
  void checkWritten(Map<TopicPartition, OffsetRange> ranges, TopicReader reader) {
    Set<TopicPartition> unread = new HashSet<>();
    ranges.forEach(
        (partition, range) -> {
          if (range.start() != 0) {
            throw refused(partition, "begins at offset " + range.start() + ", not at 0");
          }
          if (!range.wasNeverWritten()) {
            unread.add(partition);
          }
        });
    reader.read(
        Map.of(),
        unread.stream().collect(Collectors.toMap(partition -> partition, partition -> 1L)),
        first -> {
          var partition = new TopicPartition(first.topic(), first.partition());
          checkFirst(partition, first);
          unread.remove(partition);
        });
    if (!unread.isEmpty()) {
      // Compaction has removed the first record.
      throw refused(unread.iterator().next(), NO_START);
    }
  }

  /**
   * Whether a log was begun for this cluster and holds no data: it can go without a loss. Servers
   * may have left marks of time in it.
   */
  boolean isAllThereIs(Map<TopicPartition, OffsetRange> ranges, TopicReader reader) {
    Map<TopicPartition, Long> unread = new HashMap<>();
    for (Map.Entry<TopicPartition, OffsetRange> each : ranges.entrySet()) {
      if (each.getValue().start() != 0) {
        return false;
      }
      if (!each.getValue().wasNeverWritten()) {
        unread.put(each.getKey(), each.getValue().end());
      }
    }
    if (unread.isEmpty()) {
      // Nothing says whose it is.
      return false;
    }
    return reader.scan(
        Map.of(), unread, record -> isStart(record) || (record.offset() > 0 && isMark(record)));
  }

  private boolean isStart(ConsumerRecord<byte[], byte[]> record) {
    return read(record).map(LogRecord::getIncarnationStart).filter(this::isOurs).isPresent();
  }

  private static boolean isMark(ConsumerRecord<byte[], byte[]> record) {
    return read(record).filter(r -> r.hasTick() || r.hasBarrier() || r.hasDigest()).isPresent();
  }

  private boolean isOurs(IncarnationStart start) {
    return start.getClusterId().equals(cluster.getClusterId())
        && start.getIncarnation() == LogSwitch.incarnation(cluster);
  }

  /** Empty where it is no record of Byssus. */
  private static Optional<LogRecord> read(ConsumerRecord<byte[], byte[]> record) {
    try {
      byte[] value = record.value() == null ? new byte[0] : record.value();
      return Optional.of(LogRecord.parseFrom(value));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  private void checkFirst(TopicPartition partition, ConsumerRecord<byte[], byte[]> first) {
    IncarnationStart start =
        read(first)
            .orElseThrow(() -> refused(partition, "does not begin with a Byssus record"))
            .getIncarnationStart();
    if (start.getIncarnation() == 0) {
      throw refused(partition, NO_START);
    }
    if (!isOurs(start)) {
      throw refused(
          partition,
          "already holds a Byssus log (incarnation "
              + start.getIncarnation()
              + " of cluster "
              + start.getClusterId()
              + ")");
    }
  }

  private ByssusException refused(TopicPartition partition, String why) {
    return new ByssusException(
        ErrorCode.LOG_REFUSED,
        "partition "
            + partition
            + " exists and "
            + why
            + "; a new cluster needs an empty topic, so use another cluster name or another Kafka"
            + " cluster");
  }

  /** Begins the partitions that were never written; returns when all records are durable. */
  void beginEmpty(Map<TopicPartition, OffsetRange> ranges, Producer<byte[], byte[]> producer)
      throws ExecutionException, InterruptedException {
    byte[] start =
        LogRecord.newBuilder()
            .setFormatVersion(Formats.OLDEST_RUNNING)
            .setWriterTimeMs(clock.millis())
            .setIncarnationStart(
                IncarnationStart.newBuilder()
                    .setClusterId(cluster.getClusterId())
                    .setIncarnation(LogSwitch.incarnation(cluster)))
            .build()
            .toByteArray();
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    ranges.forEach(
        (partition, range) -> {
          if (range.wasNeverWritten()) {
            sent.add(
                producer.send(
                    new ProducerRecord<>(partition.topic(), partition.partition(), null, start)));
          }
        });
    producer.flush();
    for (Future<RecordMetadata> record : sent) {
      record.get();
    }
  }
}
