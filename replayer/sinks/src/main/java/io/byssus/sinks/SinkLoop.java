package io.byssus.sinks;

import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.replayer.OffsetBackup;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.sinks.tracking.MissedDeletions;
import io.byssus.tables.TableName;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the topics of a generation of a change source to a target: this process' part of it.
 *
 * <p>Owns one thread and one consumer of a group that all replayers are in; Kafka divides the
 * partitions among them. One batch of a partition is with the target at a time; what is read
 * meanwhile is the next one. An offset is committed only after everything before it is
 * acknowledged. A partition whose target refuses is paused, so that it delays no other, and is
 * tried again with growing pauses.
 *
 * <p>A partition may be taken away while a batch of it is with the target. The batch goes on, and
 * its successor carries it once more: see what {@link SinkTarget} promises.
 *
 * <p>Every committed offset is copied to an {@link OffsetBackup}. Kafka drops a stopped group's
 * offsets after a week, when targets also forget the versions of deleted rows: reading the topics
 * again would bring those rows back for a while, and repeat every dead letter.
 */
final class SinkLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SinkLoop.class);

  private static final long MOST_OPEN_BYTES = 16L << 20;
  static final Duration KAFKA_LIMIT = Duration.ofSeconds(5);

  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long READY_LOOK_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final int IDLE_POLL_MILLIS = 500;
  private static final int WAITING_POLL_MILLIS = 200;
  private static final int LONGEST_WORKING_POLL_MILLIS = 20;

  private final KafkaClients kafka;
  private final String group;
  private final OffsetBackup backup;
  private final GroupMember member;
  private final SinkTopics wanted;
  private final BatchCarrier carrier;
  private final MissedDeletions missed;
  private final ServiceLoop loop;
  private final Map<TopicPartition, SinkPartition> partitions = new HashMap<>();

  /** Partitions whose committed offsets are still to be read; paused until then. */
  private final Set<TopicPartition> assigned = new HashSet<>();

  private final CommittedOffsets offsets = new CommittedOffsets();
  private volatile SinkReport report = SinkReport.NOTHING_YET;
  private Consumer<byte[], byte[]> consumer;
  private Producer<byte[], byte[]> backupProducer;
  private final AtomicBoolean backupFailed = new AtomicBoolean();
  private CommitPace commits;
  private long lookAt = System.nanoTime();
  private int workingPollMillis = 1;

  /** A loop that is to be started. */
  SinkLoop(
      KafkaClients kafka,
      String group,
      OffsetBackup backup,
      SinkTopics wanted,
      BatchCarrier carrier,
      Clock clock) {
    this.kafka = kafka;
    this.group = group;
    this.backup = backup;
    // Partitions that stay where they are go on while others move.
    this.member = new GroupMember(kafka, group, group, CooperativeStickyAssignor.class);
    this.wanted = wanted;
    this.carrier = carrier;
    this.missed = new MissedDeletions(kafka, wanted.names(), clock);
    this.loop =
        ServiceLoop.named("sink-" + group)
            .backoff(Duration.ofMillis(500), Duration.ofSeconds(30))
            .onFailure(failure -> report = report.failed(failure))
            .unblockWith(member::wakeup)
            .closeTimeout(KAFKA_LIMIT.multipliedBy(3))
            .build(this::consume);
  }

  void start() {
    loop.start();
  }

  SinkReport report() {
    return report;
  }

  /** Commits what is done, and ends the thread. */
  @Override
  public void close() {
    loop.close();
  }

  private void consume() {
    // The consumer closes first: it commits once more, and the producer sends the copy.
    try (Producer<byte[], byte[]> producer = kafka.producer(group, KAFKA_LIMIT, Map.of());
        Consumer<byte[], byte[]> opened = member.open()) {
      backupProducer = producer;
      consumer = opened;
      commits = new CommitPace(System.nanoTime());
      lookAt = System.nanoTime();
      while (loop.isOpen()) {
        step();
      }
    } finally {
      partitions.clear();
      assigned.clear();
    }
  }

  private void step() {
    try {
      if (System.nanoTime() - lookAt >= 0) {
        lookAt = System.nanoTime() + (report.ready() ? READY_LOOK_NANOS : LOOK_NANOS);
        look();
      }
      openAssigned();
    } catch (TimeoutException e) {
      // What is being carried goes on meanwhile.
      log.info("Sink {} will retry a Kafka request: {}", group, e.toString());
    }
    if (consumer.subscription().isEmpty()) {
      loop.pause(Duration.ofNanos(LOOK_NANOS));
      return;
    }
    ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(pollMillis()));
    records.nextOffsets().forEach((source, next) -> take(source, records.records(source), next));
    long now = System.nanoTime();
    for (Map.Entry<TopicPartition, SinkPartition> entry : partitions.entrySet()) {
      settle(entry.getKey(), entry.getValue(), now);
    }
    pauseAndResume();
    if (commits.isDue(now)) {
      commit();
    }
  }

  /** While batches are with the target, the end of one is what is waited for. */
  private long pollMillis() {
    if (partitions.values().stream().noneMatch(SinkPartition::isWorking)) {
      workingPollMillis = 1;

      if (partitions.values().stream().anyMatch(one -> one.toCommit().isPresent())) {
        return Math.min(WAITING_POLL_MILLIS, commits.pollMillis(System.nanoTime()));
      }
      // Records end a poll early, but an assignment or the time for a retry does not.
      boolean waiting = partitions.isEmpty() || !consumer.paused().isEmpty();
      return waiting ? WAITING_POLL_MILLIS : IDLE_POLL_MILLIS;
    }
    int now = workingPollMillis;
    workingPollMillis = Math.min(2 * now, LONGEST_WORKING_POLL_MILLIS);
    return now;
  }

  /** Reads how far the group has come with partitions that are new here. */
  private void openAssigned() {
    if (assigned.isEmpty()) {
      return;
    }
    Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(assigned, KAFKA_LIMIT);
    for (TopicPartition source : assigned) {
      wanted
          .names()
          .table(source.topic())
          .map(table -> partition(source, table, committed.get(source)))
          .ifPresent(
              table -> partitions.put(source, new SinkPartition(table, committed.get(source))));
    }
    missed.opened(committed);
    assigned.clear();
    pauseAndResume();
    loop.succeeded();
  }

  private TablePartition partition(
      TopicPartition source, TableName table, OffsetAndMetadata committed) {
    return new TablePartition(
        table,
        source.partition(),
        consumer.partitionsFor(source.topic(), KAFKA_LIMIT).size(),
        committed != null && committed.offset() > 0,
        CommittedOffsets.isComplete(committed));
  }

  private void take(
      TopicPartition source, List<ConsumerRecord<byte[], byte[]>> records, OffsetAndMetadata next) {
    SinkPartition partition = partitions.get(source);
    if (partition == null) {
      return;
    }
    if (records.isEmpty()) {
      partition.passed(next);
    } else {
      partition.take(records, next, carrier);
    }
  }

  private void settle(TopicPartition source, SinkPartition partition, long now) {
    boolean working = partition.isWorking();
    Optional<Long> again = partition.settle(now, carrier);
    if (again.isPresent()) {
      log.warn(
          "Sink {} will retry {} from offset {}: {}",
          group,
          source,
          again.get(),
          partition.error());
      consumer.seek(source, again.get());
    }
    if (working && !partition.isWorking()) {
      workingPollMillis = 1;
    }
  }

  private void pauseAndResume() {
    long open = partitions.values().stream().mapToLong(SinkPartition::openBytes).sum();
    long now = System.nanoTime();
    boolean all = partitions.values().stream().anyMatch(one -> one.resumesSoon(now));
    Set<TopicPartition> paused = consumer.paused();
    List<TopicPartition> toPause = new ArrayList<>();
    List<TopicPartition> toResume = new ArrayList<>();
    partitions.forEach(
        (source, partition) -> {
          boolean rests = all || partition.rests() || open >= MOST_OPEN_BYTES;
          if (rests != paused.contains(source)) {
            (rests ? toPause : toResume).add(source);
          }
        });
    consumer.pause(toPause);
    consumer.resume(toResume);
  }

  private void commit() {
    Map<TopicPartition, OffsetAndMetadata> due = due(partitions.keySet());
    if (due.isEmpty()) {
      return;
    }
    commits.started(System.nanoTime());
    consumer.commitAsync(
        due,
        (committed, failure) -> {
          commits.ended(System.nanoTime(), failure == null);
          if (failure == null) {
            note(committed);
          } else {
            log.info("Sink {} will retry an offset commit: {}", group, failure.toString());
          }
        });
  }

  private void commitNow(Map<TopicPartition, OffsetAndMetadata> due) {
    try {
      consumer.commitSync(due, KAFKA_LIMIT);
    } catch (WakeupException e) {
      // The call that ends the loop came now, and is reported once.
      consumer.commitSync(due, KAFKA_LIMIT);
    }
    note(due);
  }

  private Map<TopicPartition, OffsetAndMetadata> due(Collection<TopicPartition> of) {
    if (backupFailed.getAndSet(false)) {
      partitions.values().forEach(partition -> partition.committed(null));
    }
    Map<TopicPartition, OffsetAndMetadata> due = new HashMap<>();
    for (TopicPartition source : of) {
      Optional.ofNullable(partitions.get(source))
          .flatMap(SinkPartition::toCommit)
          .ifPresent(offset -> due.put(source, offset));
    }
    missed.beforeCommit(consumer, due.keySet());
    return due;
  }

  /** Copies offsets only once they are committed, so that a fenced member copies none. */
  private void note(Map<TopicPartition, OffsetAndMetadata> committed) {
    missed.committed(committed);
    for (ProducerRecord<byte[], byte[]> copy : backup.records(group, committed)) {
      var unused = backupProducer.send(copy, this::copied);
    }
    committed.forEach(
        (source, offset) -> {
          SinkPartition partition = partitions.get(source);
          if (partition != null) {
            partition.committed(offset);
          }
        });
  }

  /** Runs on the producer's thread. After a failure all offsets are committed and copied again. */
  private void copied(RecordMetadata written, Exception failure) {
    if (failure != null && !backupFailed.getAndSet(true)) {
      log.warn(
          "Sink {} failed to back up its offsets and will retry: {}", group, failure.toString());
    }
  }

  private void look() {
    Set<TopicPartition> sources = findSources();
    offsets.look(sources, consumer, KAFKA_LIMIT);
    Set<TableName> complete =
        offsets.arrived().stream()
            .flatMap(topic -> wanted.names().table(topic).stream())
            .collect(Collectors.toSet());
    // A source makes the topics of all tables before it ends the first snapshot.
    boolean ready =
        !sources.isEmpty()
            && sources.stream().allMatch(source -> offsets.arrived().contains(source.topic()));
    List<PartStatus> parts = SinkReport.parts(partitions, consumer, missed::isUnrepaired);
    report = new SinkReport(parts, complete, report.ready() || ready, partitions.keySet());
  }

  /** Finds the tables' topics, and subscribes to those that are new. */
  private Set<TopicPartition> findSources() {
    Set<TopicPartition> sources = wanted.partitions(consumer);
    Set<String> found = new HashSet<>(consumer.subscription());
    sources.forEach(source -> found.add(source.topic()));
    if (!found.equals(consumer.subscription())) {
      consumer.subscribe(found, new Rebalances());
    }
    return sources;
  }

  private final class Rebalances implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> added) {
      backup.restore(consumer, added, saved -> missed.assigned(consumer, added, saved));
      assigned.addAll(added);
      consumer.pause(added);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
      try {
        commitNow(due(revoked));
      } catch (KafkaException e) {
        log.info(
            "Sink {} failed to commit {} and may repeat writes: {}", group, revoked, e.toString());
      }
      onPartitionsLost(revoked);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> lost) {
      assigned.removeAll(lost);
      partitions.keySet().removeAll(lost);
    }
  }
}
