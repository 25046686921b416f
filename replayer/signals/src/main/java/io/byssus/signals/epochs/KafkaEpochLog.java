package io.byssus.signals.epochs;

import io.byssus.engine.streams.StreamsSettings;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.RecordsAhead;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.TransactionalProducer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;

/** The clients of one owner. Its membership in the group fences all writes. Not thread-safe. */
final class KafkaEpochLog implements EpochLog, AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final String application;
  private final Topics topics;
  private final Consumer<byte[], byte[]> member;
  private final BooleanSupplier running;
  private final RecordsAhead ahead;
  private final RecordsAhead beyondLimits;
  private final TopicReader reader;
  private final TransactionalProducer producer;
  private boolean initialized;

  /** The caller closes {@code topics} and {@code member}. A long read ends unless it is running. */
  KafkaEpochLog(
      String application,
      KafkaClients kafka,
      Topics topics,
      Consumer<byte[], byte[]> member,
      BooleanSupplier running) {
    this.application = application;
    this.topics = topics;
    this.member = member;
    this.running = running;
    String group = EpochPlan.group(application);
    ahead = new RecordsAhead(kafka);
    beyondLimits = new RecordsAhead(kafka);
    reader = new TopicReader(kafka, group + ".drafts");
    producer =
        kafka.transactionalProducer(
            group,
            Map.ofEntries(
                Map.entry("max.request.size", StreamsSettings.MOST_RECORD_BYTES),
                Map.entry("batch.size", 1 << 16),
                Map.entry("linger.ms", 50)));
  }

  @Override
  public Map<TopicPartition, OffsetAndMetadata> committed(Collection<TopicPartition> partitions) {
    var offsets = new HashMap<>(member.committed(Set.copyOf(partitions)));
    offsets.values().removeIf(Objects::isNull);
    return offsets;
  }

  @Override
  public Map<TopicPartition, Long> processed() {
    return topics.committed(application);
  }

  @Override
  public Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions) {
    return topics.ends(partitions);
  }

  @Override
  public boolean isEmpty(TopicPartition partition, long from, long end) {
    return ahead.none(partition, from, end);
  }

  /** Like the opposite of {@link #isEmpty}, for a range that the gate holds. */
  boolean mayHaveRecords(TopicPartition partition, long limit, long end) {
    return !beyondLimits.none(partition, limit, end);
  }

  @Override
  public void read(
      Map<TopicPartition, Long> from,
      Map<TopicPartition, Long> ends,
      java.util.function.Consumer<ConsumerRecord<byte[], byte[]>> visitor) {
    reader.read(
        from,
        ends,
        record -> {
          if (!running.getAsBoolean()) {
            throw new WakeupException();
          }
          visitor.accept(record);
        });
  }

  @Override
  public void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
    member.commitSync(offsets);
  }

  @Override
  public void write(
      List<ProducerRecord<byte[], byte[]>> records,
      Map<TopicPartition, OffsetAndMetadata> offsets,
      Function<Map<TopicPartition, Long>, Optional<ProducerRecord<byte[], byte[]>>> last) {
    if (!initialized) {
      producer.initTransactions();
      initialized = true;
    }
    producer.inTransaction(
        () -> {
          // If a send fails, so does the commit.
          var _ = last.apply(send(records)).map(producer::send);
          producer.sendOffsetsToTransaction(offsets, member.groupMetadata());
        });
  }

  /** Returns the offsets that follow the records in their partitions. */
  private Map<TopicPartition, Long> send(List<ProducerRecord<byte[], byte[]>> records) {
    List<Future<RecordMetadata>> sent = records.stream().map(producer::send).toList();
    producer.flush();
    Map<TopicPartition, Long> ends = new HashMap<>();
    for (Future<RecordMetadata> one : sent) {
      RecordMetadata at = Topics.get(one, "publish a result");
      ends.put(new TopicPartition(at.topic(), at.partition()), at.offset() + 1);
    }
    return ends;
  }

  @Override
  public void close() {
    try (reader) {
      producer.close(CLOSE_TIMEOUT);
    }
  }
}
