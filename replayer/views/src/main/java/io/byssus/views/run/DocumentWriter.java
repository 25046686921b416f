package io.byssus.views.run;

import io.byssus.engine.OffsetBackup;
import io.byssus.engine.streams.StreamsSettings;
import io.byssus.keys.RowKey;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TransactionalProducer;
import io.byssus.tables.ComputedTime;
import io.byssus.views.pipeline.EmittedDocuments;
import io.byssus.views.rows.FilterFailureStore;
import io.byssus.views.spec.ViewNames;
import java.time.Clock;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/**
 * Collects the notifications of one consumer, and writes their documents together with the offsets,
 * in one Kafka transaction. The group thus rejects the documents of a replaced member.
 *
 * <p>Several threads may {@link #commit} while the consumer's thread waits for them. All other
 * methods are for the consumer's thread.
 */
final class DocumentWriter implements AutoCloseable {
  /** How many documents a thread computes between two polls. */
  static final int BATCH = 2_000;

  private static final int MAX_DOCUMENTS = 20_000;
  private static final long MAX_NOTIFICATIONS = 500_000;

  private final ViewNames names;
  private final OffsetBackup backup;
  private final FilterFailureStore filterFailure;
  private final LongAdder written;
  private final TransactionalProducer producer;
  private final Map<TopicPartition, EmittedDocuments> emitted = new HashMap<>();
  private NotifiedDocuments notified = new NotifiedDocuments();

  /** {@code written} counts the committed documents. */
  DocumentWriter(
      KafkaClients kafka,
      ViewNames names,
      OffsetBackup backup,
      FilterFailureStore filterFailure,
      LongAdder written) {
    this.names = names;
    this.backup = backup;
    this.filterFailure = filterFailure;
    this.written = written;
    producer =
        kafka.transactionalProducer(
            names.prefix() + "documents",
            Map.ofEntries(
                Map.entry("max.request.size", StreamsSettings.MOST_RECORD_BYTES),
                Map.entry("batch.size", 1 << 16),
                // The commit sends what lingers.
                Map.entry("linger.ms", 50)));
  }

  /** Must precede the first commit. */
  void connect() {
    producer.initTransactions();
  }

  /** Takes the notifications' share of an assignment. */
  void assign(Consumer<?, ?> consumer, Collection<TopicPartition> all) {
    List<TopicPartition> added =
        all.stream().filter(p -> p.topic().equals(names.notifications())).toList();
    // Without its offsets a worker would write every document again, ahead of new changes.
    backup.restore(consumer, added);
    added.forEach(partition -> emitted.put(partition, new EmittedDocuments()));
  }

  void drop(Collection<TopicPartition> revoked) {
    emitted.keySet().removeAll(revoked);
    notified.drop(revoked);
  }

  Set<TopicPartition> partitions() {
    return emitted.keySet();
  }

  /** Whether it has the first partition, which one writer of all replayers has at a time. */
  boolean leads() {
    return emitted.containsKey(new TopicPartition(names.notifications(), 0));
  }

  /** Takes the notifications of a poll. */
  void take(ConsumerRecords<byte[], byte[]> records) {
    if (notified.isEmpty()) {
      notified = new NotifiedDocuments();
    }
    Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> own = new HashMap<>();
    records.partitions().stream()
        .filter(emitted::containsKey)
        .forEach(p -> own.put(p, records.records(p)));
    notified.add(
        new ConsumerRecords<>(own, records.nextOffsets()),
        (partition, id) -> emitted.get(partition).forget(id));
  }

  /** How many documents are left to compute. */
  int size() {
    return notified.size();
  }

  /** Whether the documents must be computed before more notifications are read. */
  boolean isFull() {
    return size() >= MAX_DOCUMENTS || (size() > 0 && notified.notifications() >= MAX_NOTIFICATIONS);
  }

  /** Some of the documents that are left. */
  List<RowKey> next(int max) {
    return notified.some(max);
  }

  /**
   * Writes those documents that have changed. After a {@link CommitFailedException}, all remain to
   * be computed.
   */
  synchronized void commit(Map<RowKey, Optional<byte[]>> built, ConsumerGroupMetadata group) {
    filterFailure.save();
    Map<TopicPartition, Map<RowKey, Optional<byte[]>>> changed = notified.byPartition(built);
    changed.replaceAll((partition, some) -> emitted.get(partition).changed(some));
    producer.inTransaction(
        () -> {
          changed.forEach(this::send);
          // Also without progress: a worker that was replaced cannot commit even this.
          backup.sendOffsets(producer, notified.offsetsAfter(built.keySet()), group);
        });
    notified.done(built.keySet());
    changed.forEach(
        (partition, some) -> {
          emitted.get(partition).remember(some);
          written.add(some.size());
        });
  }

  /** Writes another record, which the group rejects like the documents of a replaced member. */
  synchronized void commit(
      ProducerRecord<byte[], byte[]> record,
      Map<TopicPartition, OffsetAndMetadata> offsets,
      ConsumerGroupMetadata group) {
    producer.inTransaction(
        () -> {
          var _ = producer.send(record);
          producer.sendOffsetsToTransaction(offsets, group);
        });
  }

  private void send(TopicPartition from, Map<RowKey, Optional<byte[]>> documents) {
    String topic = names.topics().topic(names.documents());
    List<Header> computed = ComputedTime.headers(Clock.systemUTC().millis());
    documents.forEach(
        (id, document) -> {
          // If a send fails, so does the commit.
          var _ =
              producer.send(
                  new ProducerRecord<>(
                      topic,
                      from.partition(),
                      notified.notifiedMs(from),
                      DocumentRecords.key(id),
                      DocumentRecords.value(document),
                      computed));
        });
  }

  @Override
  public void close() {
    producer.close();
  }
}
