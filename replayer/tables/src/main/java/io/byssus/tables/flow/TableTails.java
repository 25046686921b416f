package io.byssus.tables.flow;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.TopicClock.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Reads facts from the last records of topics. Every method blocks. */
public record TableTails(Topics topics, KafkaClients kafka) {
  private static final ByteString ENVELOPE = ByteString.copyFromUtf8("{\"op\":");
  private static final int TAIL_OFFSETS = 100;

  /** Bounds the search of {@link #lastCommitMs}; any captured change gives a valid time. */
  private static final int MAX_PARTITIONS = 256;

  /** A {@link ControlRecords#SCHEMA_DIGEST}, and when the last snapshot with it ended. */
  public record Schema(String digest, long sinceMs) {}

  /**
   * The schema of all rows of a captured table. Empty if its last snapshot has no digest, or one
   * with another digest has begun.
   */
  public Optional<Schema> schema(String topic) {
    if (topics.describe(topic).isEmpty()) {
      return Optional.empty();
    }
    var partition = new TopicPartition(topic, 0);
    Set<String> digests = new HashSet<>();
    try (var reader = reader()) {
      long end = topics.ends(List.of(partition)).get(partition);
      for (long length = TAIL_OFFSETS; end > 0; end -= length, length *= 2) {
        var window = new Window();
        reader.scan(partition, Math.max(0, end - length), end, window::add);
        digests.addAll(window.digests);
        if (window.endMs > 0) {
          return digests.stream()
              .filter(one -> digests.size() == 1 && !one.isEmpty())
              .map(one -> new Schema(one, window.endMs))
              .findFirst();
        }
      }
    }
    return Optional.empty();
  }

  /** The digests from the last end of a whole snapshot on. */
  private static final class Window {
    final Set<String> digests = new HashSet<>();
    long endMs;

    boolean add(ConsumerRecord<byte[], byte[]> record) {
      boolean ends =
          ControlRecords.isKey(record.key())
              && TableRecordReader.read(record.key(), record.value())
                  instanceof TableRecord.EndOfSnapshot end
              && end.partitionKeys().isEmpty();
      if (ends) {
        endMs = record.timestamp();
        digests.clear();
      }
      Envelope envelope = Envelope.read(record.value(), 0);
      if (ends || envelope.snapshot()) {
        digests.add(envelope.schemaDigest());
      }
      return true;
    }
  }

  /** The latest commit time among the last changes in partitions of captured tables. */
  Optional<Long> lastCommitMs(List<TopicPartition> partitions) {
    var times = new LongSummaryStatistics();
    List<TopicPartition> read = partitions.stream().limit(MAX_PARTITIONS).toList();
    try (var reader = reader()) {
      Map<TopicPartition, Long> ends = topics.ends(read);
      reader.read(
          Maps.transformValues(ends, end -> Math.max(0, end - TAIL_OFFSETS)),
          ends,
          record -> {
            Envelope envelope = Envelope.read(record.value(), 0);
            if (envelope.logged() && envelope.timeMs() > 0) {
              times.accept(envelope.timeMs());
            }
          });
    }
    return Optional.of(times.getMax()).filter(any -> times.getCount() > 0);
  }

  /** The time of the oldest record that one of some stages has not processed. */
  public Optional<Long> firstUnreadMs(List<Stage> stages) {
    List<Long> times = new ArrayList<>();
    try (var reader = reader()) {
      for (Stage stage : stages) {
        var next = new HashMap<>(topics.offsets(stage.partitions(), OffsetSpec.earliest()));
        topics.committed(stage.group()).forEach((at, offset) -> next.merge(at, offset, Math::max));
        topics
            .ends(stage.partitions())
            .forEach(
                (partition, end) ->
                    reader.scan(
                        partition, next.get(partition), end, record -> !times.add(timeMs(record))));
      }
    }
    return times.stream().min(Long::compare);
  }

  /** A captured change has the timestamp of its capture, which can be long after its commit. */
  private static long timeMs(ConsumerRecord<byte[], byte[]> record) {
    return record.value() != null && ByteString.copyFrom(record.value()).startsWith(ENVELOPE)
        ? Envelope.read(record.value(), record.timestamp()).timeMs()
        : record.timestamp();
  }

  private TopicReader reader() {
    return new TopicReader(kafka, "byssus-table-tails");
  }
}
