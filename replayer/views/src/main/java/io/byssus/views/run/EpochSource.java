package io.byssus.views.run;

import io.byssus.sinks.SinkFeed;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Cut;
import io.byssus.tables.TableName;
import io.byssus.views.spec.ViewSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;

/**
 * One input of an {@link EpochLoop}, and the offsets up to which the next epoch may index it. For a
 * SQL database, these are a {@link Cut} that covers all columns that the view uses. Other inputs
 * are indexed as far as they have been fetched. Not thread-safe.
 */
final class EpochSource {
  /** Capture answers each request with a cut, so a longer silence has a cause. */
  private static final long SILENCE_NANOS = 3 * Cut.REQUEST_INTERVAL.toNanos();

  private static final int MAX_UNREAD_CUTS = 2_000;

  final SinkFeed feed;
  private final ViewSource source;
  private final boolean hasCuts;
  private final Map<String, ColumnUse> uses = new HashMap<>();
  private final Set<String> topics = uses.keySet();
  private final TopicPartition cuts;

  private CutQueue queue = new CutQueue();
  private long announcedOffset = -1;

  private long usableAt = System.nanoTime();
  private long targetedAt = System.nanoTime();
  private String obstacle = "";

  EpochSource(ViewSource source, Map<TableName, ColumnUse> tables, boolean hasCuts, SinkFeed feed) {
    this.source = source;
    this.hasCuts = hasCuts;
    this.feed = feed;
    tables.forEach((table, use) -> uses.put(source.indexedTopics().topic(table), use));
    cuts = new TopicPartition(source.topics().cuts(), 0);
  }

  /** The topics that the owner reads. */
  Stream<String> topics() {
    return Stream.concat(topics.stream(), hasCuts ? Stream.of(cuts.topic()) : Stream.empty());
  }

  /** Requests cuts. A lost request is replaced by the next one. */
  void request(Producer<byte[], byte[]> producer, Predicate<String> exists) {
    // A producer would let the broker create the topic, with the broker's settings.
    if (hasCuts && exists.test(source.topics().probes())) {
      var unused = producer.send(Cut.request(source.topics(), topics));
    }
    if (!topics.stream().allMatch(exists)) {
      obstacle = "it has not yet captured " + tables(exists.negate());
    }
  }

  /** Starts at the predecessor's target, part of which may be in the store, or at a later cut. */
  void assign(Consumer<?, ?> consumer, Collection<TopicPartition> added) {
    queue = new CutQueue();
    announcedOffset = -1;
    usableAt = System.nanoTime();
    targetedAt = usableAt;
    obstacle = "";
    feed.assign(added);
    if (added.contains(cuts) && needsOnlyNewCuts(consumer, added)) {
      consumer.seekToEnd(Set.of(cuts));
    }
  }

  /**
   * After a sleep, many cuts may have been written for other views, while few rows have changed.
   */
  private boolean needsOnlyNewCuts(Consumer<?, ?> consumer, Collection<TopicPartition> added) {
    Set<TopicPartition> own =
        added.stream()
            .filter(one -> one.equals(cuts) || topics.contains(one.topic()))
            .collect(Collectors.toSet());
    Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(own);
    if (committed.get(cuts) == null) {
      return true;
    }
    Map<TopicPartition, Long> unread = new HashMap<>(consumer.endOffsets(own));
    unread.replaceAll(
        (one, end) -> committed.get(one) == null ? end : end - committed.get(one).offset());
    return unread.remove(cuts) > MAX_UNREAD_CUTS
        && unread.values().stream().mapToLong(Long::longValue).sum() < CutQueue.EPOCH_RECORDS;
  }

  /** Takes this input's share of a poll. */
  void take(ConsumerRecords<byte[], byte[]> records) {
    feed.take(records);
    for (ConsumerRecord<byte[], byte[]> record : records.records(cuts)) {
      Cut cut = Cut.fromJson(record.value());
      Predicate<String> stale = topic -> !cut.covers(topic, uses.get(topic));
      if (topics.stream().anyMatch(stale)) {
        obstacle =
            "it is reading rows of "
                + tables(stale)
                + " for a first load, a migration, a cascade or updates with TOASTed values";
        continue;
      }
      Map<TopicPartition, Long> ends = new HashMap<>();
      for (String topic : topics) {
        List<Long> offsets = cut.offsets().get(topic);
        for (int p = 0; p < offsets.size(); p++) {
          ends.put(new TopicPartition(topic, p), offsets.get(p));
        }
      }
      queue.add(record.offset(), ends);
      usableAt = System.nanoTime();
      obstacle = "";
    }
  }

  private String tables(Predicate<String> topic) {
    return source.tables().stream()
        .filter(table -> topic.test(source.indexedTopics().topic(table)))
        .map(TableName::toString)
        .sorted()
        .collect(Collectors.joining(", "));
  }

  /** Whether the indexed rows will reach a commit. Without a target, they may be between two. */
  boolean hasTarget() {
    return !hasCuts || !queue.taken().ends().isEmpty();
  }

  /** Whether {@link #advanceTarget} has an effect. */
  boolean hasNews() {
    Map<TopicPartition, Long> next = queue.next().ends();
    return hasCuts
        ? !next.equals(queue.taken().ends()) && feed.partitions().containsAll(next.keySet())
        : !feed.held().isEmpty();
  }

  /** The offset that must be committed before {@link #advanceTarget}; empty if it is. */
  Map<TopicPartition, OffsetAndMetadata> announcement() {
    return announcedOffset == queue.next().offset()
        ? Map.of()
        : Map.of(cuts, new OffsetAndMetadata(queue.next().offset()));
  }

  /** Records that the {@link #announcement} is committed. */
  void announced() {
    announcedOffset = queue.next().offset();
  }

  /** Starts to index the next epoch. */
  void advanceTarget() {
    if (hasNews()) {
      queue.take();
      targetedAt = System.nanoTime();
      feed.raiseLimits(hasCuts ? queue.taken().ends() : feed.held());
      feed.advance();
    }
  }

  /** Describes why this input has kept documents unchanged for some seconds. */
  Optional<String> heldBy() {
    long now = System.nanoTime();
    if (now - targetedAt > SILENCE_NANOS && !feed.isAtLimits()) {
      return Optional.of(
          "all documents wait until a large or failing batch of changes from %s is processed"
              .formatted(source.input()));
    }
    if (now - usableAt < SILENCE_NANOS || (!hasCuts && obstacle.isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        "waiting for %s, because %s; see 'byssus describe %1$s'"
            .formatted(
                source.input(),
                obstacle.isEmpty()
                    ? "it is down, behind, or within a large transaction"
                    : obstacle));
  }
}
