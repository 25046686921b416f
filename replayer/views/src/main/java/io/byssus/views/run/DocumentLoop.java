package io.byssus.views.run;

import io.byssus.client.ByssusClientException;
import io.byssus.replayer.OffsetBackup;
import io.byssus.replayer.streams.StreamsSettings;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.sinks.GroupMember;
import io.byssus.tables.RowKey;
import io.byssus.tables.ViewNames;
import io.byssus.views.pipeline.DocumentBuilder;
import io.byssus.views.pipeline.EmittedDocuments;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Computes the documents of some partitions of the notifications, and writes them together with the
 * offsets, in one transaction: so one that was replaced and does not know it writes nothing. Owns
 * one thread, one consumer and one producer.
 */
final class DocumentLoop implements AutoCloseable {

  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration MORE = Duration.ofMillis(100);
  private static final Duration REST = Duration.ofMillis(20);
  private static final long LITTLE = 1_000;

  /** Between so many the group hears of this process. */
  private static final int AT_ONCE = 2_000;

  private static final int MOST_DOCUMENTS = 20_000;

  private static final long MOST_NOTIFICATIONS = 500_000;

  private final KafkaClients kafka;
  private final ViewNames names;
  private final OffsetBackup backup;
  private final DocumentBuilder builder;
  private final FilterFailureStore filterFailure;
  private final Map<TopicPartition, EmittedDocuments> emitted = new HashMap<>();

  /** What is worked off. */
  private NotifiedDocuments notified = new NotifiedDocuments();

  private final RoundPace pace = new RoundPace();
  private final GroupMember member;
  private final ServiceLoop loop;
  private volatile boolean leads;
  private final AtomicLong documents = new AtomicLong();

  DocumentLoop(
      KafkaClients kafka,
      ViewNames names,
      OffsetBackup backup,
      DocumentBuilder builder,
      FilterFailureStore filterFailure,
      int number) {
    this.kafka = kafka;
    this.names = names;
    this.backup = backup;
    this.builder = builder;
    this.filterFailure = filterFailure;
    String name = names.workers() + "-" + number;
    // Rebalances eagerly, so that a worker has nothing to compute while it joins its group. A
    // consumer sends no heartbeats during a join: one that computed meanwhile could be evicted, and
    // its return would do the same to the others. Members are sorted by their names, so each
    // replayer's first worker gets a partition before any second one.
    this.member = new GroupMember(kafka, names.workers(), name, RangeAssignor.class);
    this.loop =
        ServiceLoop.named(name)
            .backoff(Duration.ofMillis(100), Duration.ofSeconds(10))
            .unblockWith(member::wakeup)
            .build(this::consume);
  }

  void start() {
    loop.start();
  }

  /** Why it makes no progress; empty: it does. */
  String problem() {
    return loop.lastError();
  }

  /** How many documents it has written. */
  long documents() {
    return documents.get();
  }

  /**
   * Whether it has the first partition, which exactly one of all replayers' loops has at a time.
   */
  boolean leads() {
    return leads;
  }

  @Override
  public void close() {
    loop.close();
  }

  private void consume() {
    try (Consumer<byte[], byte[]> consumer = member.open();
        Producer<byte[], byte[]> producer = producer()) {
      producer.initTransactions();
      consumer.subscribe(List.of(names.notifications()), new Rebalances(consumer));
      while (loop.isOpen()) {
        step(consumer, producer);
      }
    } finally {
      emitted.clear();
      notified = new NotifiedDocuments();
      leads = false;
    }
  }

  private Producer<byte[], byte[]> producer() {
    return kafka.producer(
        names.prefix() + "documents",
        Map.ofEntries(
            // No other has it: the group fences a worker that was replaced.
            Map.entry("transactional.id", names.prefix() + UUID.randomUUID()),
            Map.entry("transaction.timeout.ms", kafka.transactionTimeoutMillis()),
            Map.entry("max.request.size", StreamsSettings.MOST_RECORD_BYTES),
            Map.entry("batch.size", 1 << 16),
            // The commit sends what lingers.
            Map.entry("linger.ms", 50)));
  }

  private void step(Consumer<byte[], byte[]> from, Producer<byte[], byte[]> to) {
    if (notified.isEmpty()) {
      readAll(from);
    } else {
      // Only so does the group hear of this process, and can go on without one that has died.
      from.pause(from.assignment());
      read(from, Duration.ZERO);
      from.resume(from.assignment());
    }
    if (notified.isEmpty()) {
      return;
    }
    try {
      builder.build(notified.some(AT_ONCE), part -> commit(from, to, part));
      loop.succeeded();
    } catch (ByssusClientException | CommitFailedException e) {
      // Such as a server that lags. What is left is tried again.
      loop.failed(e);
    }
  }

  private void readAll(Consumer<byte[], byte[]> from) {
    notified = new NotifiedDocuments();
    read(from, POLL);
    if (notified.isEmpty()) {
      return;
    }
    if (notified.size() < AT_ONCE) {
      pace.await();
    }
    // A poll returns what was fetched when the last round began; the rest takes another fetch.
    read(from, REST);
    pace.begin();
    while (isBehind(from)
        && notified.size() < MOST_DOCUMENTS
        && notified.notifications() < MOST_NOTIFICATIONS) {
      read(from, MORE);
    }
  }

  /** Partitions may be taken away meanwhile, or come. */
  private void read(Consumer<byte[], byte[]> from, Duration limit) {
    notified.add(from.poll(limit), (partition, id) -> emitted.get(partition).forget(id));
  }

  /**
   * Whether more has come than is worked off in a moment. Then many notifications name the same
   * documents, and the more are read at a time, the fewer documents are computed.
   */
  private static boolean isBehind(Consumer<byte[], byte[]> from) {
    return from.assignment().stream().mapToLong(each -> from.currentLag(each).orElse(0)).sum()
        > LITTLE;
  }

  private void commit(
      Consumer<byte[], byte[]> from,
      Producer<byte[], byte[]> to,
      Map<RowKey, Optional<byte[]>> built) {
    filterFailure.save();
    Map<TopicPartition, Map<RowKey, Optional<byte[]>>> changed = notified.byPartition(built);
    changed.replaceAll((partition, some) -> emitted.get(partition).changed(some));
    String topic = names.topics().topic(names.documents());
    to.beginTransaction();
    changed.forEach(
        (partition, some) ->
            some.forEach(
                (id, document) ->
                    send(
                        to,
                        new ProducerRecord<>(
                            topic,
                            partition.partition(),
                            notified.notifiedMs(partition),
                            DocumentRecords.key(id),
                            DocumentRecords.value(document)))));
    try {
      // Also without progress: a worker that was replaced cannot commit even this.
      backup.sendOffsets(to, notified.offsetsAfter(built.keySet()), from.groupMetadata());
    } catch (CommitFailedException e) {
      to.abortTransaction();
      throw e;
    }
    to.commitTransaction();
    notified.done(built.keySet());
    changed.forEach(
        (partition, some) -> {
          emitted.get(partition).remember(some);
          documents.addAndGet(some.size());
        });
  }

  private static void send(Producer<byte[], byte[]> to, ProducerRecord<byte[], byte[]> document) {
    // Where one fails, the transaction cannot be committed.
    var unused = to.send(document);
  }

  private final class Rebalances implements ConsumerRebalanceListener {
    private final Consumer<byte[], byte[]> consumer;

    Rebalances(Consumer<byte[], byte[]> consumer) {
      this.consumer = consumer;
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> added) {
      // Without its offsets a worker would write every document again, ahead of new changes.
      backup.restore(consumer, added);
      added.forEach(partition -> emitted.put(partition, new EmittedDocuments()));
      look();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
      emitted.keySet().removeAll(revoked);
      notified.drop(revoked);
      look();
    }

    private void look() {
      leads = emitted.keySet().stream().anyMatch(partition -> partition.partition() == 0);
    }
  }
}
