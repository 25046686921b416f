package io.byssus.engine.feed;

import com.google.common.collect.Comparators;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.letters.DeadLetterTopic;
import io.byssus.engine.tracking.MissedDeletions;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.runtime.PollInterval;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.LoggedRow;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the records of one generation's topics to a target, for a member of a consumer group. The
 * caller polls the consumer and commits the offsets. Only {@link #parts}, {@link #ready} and {@link
 * #onReady} are thread-safe.
 *
 * <p>An offset is due only after everything before it is acknowledged. A partition whose target
 * fails is paused, so that it delays no other, and is retried with growing pauses. If a partition
 * is revoked during a batch, the batch continues and the successor repeats it; see {@link
 * SinkTarget}.
 *
 * <p>Every committed offset is copied to an {@link OffsetBackup}. Kafka drops a stopped group's
 * offsets after a week, when targets also forget the versions of deleted rows: reading the topics
 * again would bring those rows back for a while, and repeat every dead letter.
 */
public final class SinkFeed {
  /** The timeout of blocking requests to Kafka. */
  public static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(5);

  private static final Logger log = LoggerFactory.getLogger(SinkFeed.class);
  private static final Duration MAX_WORKING_POLL = Duration.ofMillis(100);

  private final String group;
  private final OffsetBackup backup;
  private final SinkTopics wanted;
  private final BatchCarrier carrier;
  private final MissedDeletions missed;
  private final GroupLeases leases;
  private final Map<TopicPartition, SinkPartition> partitions = new HashMap<>();

  /** Partitions whose committed offsets are still to be read; paused until then. */
  private final Set<TopicPartition> assigned = new HashSet<>();

  private final CommittedOffsets offsets;
  private final PollInterval loading = new PollInterval(Duration.ofSeconds(2));
  private final AtomicBoolean backupFailed = new AtomicBoolean();
  private volatile SinkReport report = SinkReport.NOTHING_YET;
  private volatile Runnable onReady = () -> {};
  private boolean committedComplete;
  private long refreshedAt = System.nanoTime();
  private Consumer<byte[], byte[]> consumer;
  private CopySender backupProducer;
  private long firstLimit = Long.MAX_VALUE;

  /** Sends the copies of offsets, like {@link Producer#send}. */
  @FunctionalInterface
  public interface CopySender {
    Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> copy, Callback callback);
  }

  SinkFeed(
      KafkaClients kafka,
      String group,
      OffsetBackup backup,
      SinkTopics wanted,
      BatchCarrier carrier,
      Clock clock) {
    this.group = group;
    this.backup = backup;
    this.wanted = wanted;
    this.carrier = carrier;
    this.offsets = new CommittedOffsets(kafka);
    this.missed = new MissedDeletions(kafka, wanted.names(), clock, backup::addWarning);
    this.leases = new GroupLeases(kafka, group, clock);
  }

  /**
   * Creates a feed for a reader of cuts. It applies no record of an assigned partition before its
   * limit is raised, and applies {@linkplain LoggedRow#overlay logged values}.
   */
  public static SinkFeed limited(
      KafkaClients kafka,
      String group,
      OffsetBackup backup,
      ChangeTopics topics,
      Map<TableName, ColumnUse> tables,
      SinkTarget target,
      DeadLetterTopic deadLetters) {
    var feed =
        new SinkFeed(
            kafka,
            group,
            backup,
            SinkTopics.of(topics, tables.keySet()),
            new BatchCarrier(target, deadLetters, tables),
            Clock.systemUTC());
    feed.firstLimit = 0;
    return feed;
  }

  /** Continues with a new consumer, and a producer for the copies of its offsets. */
  public void attach(Consumer<byte[], byte[]> opened, CopySender producer) {
    consumer = opened;
    backupProducer = producer;
    leases.revoke(partitions.keySet());
    partitions.clear();
    assigned.clear();
  }

  /** Takes this feed's share of an assignment; call it in {@code onPartitionsAssigned}. */
  public void assign(Collection<TopicPartition> all) {
    List<TopicPartition> added = all.stream().filter(p -> wanted.includes(p.topic())).toList();
    backup.restore(consumer, added, saved -> missed.assigned(consumer, added, saved));
    assigned.addAll(added);
    consumer.pause(added);
  }

  /** Stops applying the records of some partitions. */
  public void drop(Collection<TopicPartition> lost) {
    leases.revoke(lost);
    assigned.removeAll(lost);
    partitions.keySet().removeAll(lost);
  }

  /** Reads the offsets of newly assigned partitions, and returns whether there were any. */
  public boolean openAssigned() {
    if (assigned.isEmpty()) {
      return false;
    }
    Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(assigned, KAFKA_TIMEOUT);
    for (TopicPartition source : assigned) {
      wanted
          .names()
          .table(source.topic())
          .map(table -> partition(source, table, committed.get(source)))
          .ifPresent(
              table ->
                  partitions.put(
                      source, new SinkPartition(table, committed.get(source), firstLimit)));
    }
    missed.opened(committed);
    assigned.clear();
    FetchBudget.apply(partitions, consumer);
    return true;
  }

  private TablePartition partition(
      TopicPartition source, TableName table, OffsetAndMetadata committed) {
    return new TablePartition(
        table,
        source.partition(),
        consumer.partitionsFor(source.topic(), KAFKA_TIMEOUT).size(),
        committed != null && committed.offset() > 0,
        CommittedOffsets.isComplete(committed),
        leases.grant(source, consumer.groupMetadata().memberId()));
  }

  /** Takes this feed's share of a poll. */
  public void take(ConsumerRecords<byte[], byte[]> records) {
    records
        .nextOffsets()
        .forEach(
            (source, next) -> {
              SinkPartition partition = partitions.get(source);
              if (partition == null) {
                return;
              }
              if (records.records(source).isEmpty()) {
                partition.passed(next);
              } else {
                partition.take(records.records(source), next, carrier);
              }
            });
  }

  /**
   * Collects finished batches and starts the next ones. Returns whether a partition became idle.
   */
  public boolean advance() {
    long now = System.nanoTime();
    boolean finished = false;
    for (Map.Entry<TopicPartition, SinkPartition> entry : partitions.entrySet()) {
      SinkPartition partition = entry.getValue();
      boolean working = partition.isWorking();
      Optional<Long> again = partition.settle(now, carrier);
      if (again.isPresent()) {
        log.warn(
            "Sink {} will retry {} from offset {}: {}",
            group,
            entry.getKey(),
            again.get(),
            partition.error());
        consumer.seek(entry.getKey(), again.get());
      }
      finished |= working && !partition.isWorking();
    }
    FetchBudget.apply(partitions, consumer);
    return finished;
  }

  /** Whether a batch is in flight. */
  public boolean isWorking() {
    return partitions.values().stream().anyMatch(SinkPartition::isWorking);
  }

  /**
   * How long to poll while batches are in flight. A slow target is checked rarely, so that on a
   * saturated host the checks do not take its processor time.
   */
  public Duration workingPoll(Duration min) {
    long now = System.nanoTime();
    long age =
        partitions.values().stream()
            .filter(SinkPartition::isWorking)
            .mapToLong(partition -> now - partition.beganAt())
            .min()
            .orElse(0);
    return Duration.ofNanos(Math.max(min.toNanos(), Math.min(age / 4, MAX_WORKING_POLL.toNanos())));
  }

  /** How long to wait while no batch is in flight: shorter early in the first load. */
  public Duration idlePoll(Duration max) {
    return ready() ? max : Comparators.min(max, loading.next());
  }

  /** Whether a commit may have ended the first load, so that {@link #refresh} is due early. */
  public boolean mayBeReady() {
    return committedComplete
        && !ready()
        && System.nanoTime() - refreshedAt >= loading.next().toNanos();
  }

  boolean hasUncommitted() {
    return partitions.values().stream().anyMatch(one -> one.toCommit().isPresent());
  }

  /** The partitions that are open. */
  public Set<TopicPartition> partitions() {
    return Collections.unmodifiableSet(partitions.keySet());
  }

  /** Lets {@link #advance} apply the records before some offsets of open partitions. */
  public void raiseLimits(Map<TopicPartition, Long> limits) {
    limits.forEach((source, limit) -> partitions.get(source).raiseLimit(limit));
  }

  /** Whether exactly the records before the limits are acknowledged. */
  public boolean isAtLimits() {
    return assigned.isEmpty() && partitions.values().stream().allMatch(SinkPartition::isAtLimit);
  }

  /** The limits that would release all records that are fetched and held. */
  public Map<TopicPartition, Long> held() {
    Map<TopicPartition, Long> ends = new HashMap<>();
    partitions.forEach(
        (source, partition) -> partition.heldEnd().ifPresent(end -> ends.put(source, end)));
    return ends;
  }

  /** The offsets to commit for some partitions. */
  public Map<TopicPartition, OffsetAndMetadata> due(Collection<TopicPartition> of) {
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
  public void committed(Map<TopicPartition, OffsetAndMetadata> committed) {
    missed.committed(committed);
    committedComplete |= committed.values().stream().anyMatch(CommittedOffsets::isComplete);
    for (ProducerRecord<byte[], byte[]> copy : backup.records(group, committed)) {
      var _ = backupProducer.send(copy, this::copied);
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

  /** Queries the partitions of the tables that have a topic. */
  public Set<TopicPartition> find() {
    committedComplete = false;
    return wanted.partitions(consumer);
  }

  /** Updates the report with the group's progress in the result of {@link #find}. */
  public void refresh(Set<TopicPartition> sources) {
    offsets.look(sources, consumer, KAFKA_TIMEOUT);
    Set<TableName> complete =
        offsets.arrived().stream()
            .flatMap(topic -> wanted.names().table(topic).stream())
            .collect(Collectors.toSet());
    // A source creates the topics of all tables before it ends the first snapshot.
    boolean ready =
        !sources.isEmpty()
            && sources.stream().allMatch(source -> offsets.arrived().contains(source.topic()));
    List<PartStatus> parts = SinkReport.parts(partitions, consumer, missed::isUnrepaired);
    boolean wasReady = report.ready();
    report = new SinkReport(parts, complete, wasReady || ready, partitions.keySet());
    refreshedAt = System.nanoTime();
    if (ready && !wasReady) {
      onReady.run();
    }
  }

  /** Sets the action that runs when {@link #ready} becomes true. It must not block. */
  public void onReady(Runnable action) {
    onReady = action;
  }

  /** Reports that the consumer has failed, until the next {@link #refresh}. */
  void failed(Throwable failure) {
    report = report.failed(failure);
  }

  SinkReport report() {
    return report;
  }

  /** The status of each table of which this process has partitions. */
  public List<PartStatus> parts() {
    return report.parts();
  }

  /** The tables whose first snapshot the group has applied. Thread-safe. */
  public Set<TableName> complete() {
    return report.complete();
  }

  /** Whether the group has applied the first snapshot of all tables. */
  public boolean ready() {
    return report.ready();
  }
}
