package io.byssus.views.run;

import io.byssus.sinks.SinkFeed;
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
 * SQL database, these are the newest {@link Cut} that has all of the view's tables. Other inputs
 * are indexed as far as they have been fetched. Not thread-safe.
 */
final class EpochSource {
  /** Capture answers each request with a cut, so a longer silence has a cause. */
  private static final long SILENCE_NANOS = 3 * Cut.REQUEST_INTERVAL.toNanos();

  final SinkFeed feed;
  private final ViewSource source;
  private final boolean hasCuts;
  private final Set<String> topics;
  private final TopicPartition cuts;

  /** The offsets of the newest usable cut; empty if this owner has none. */
  private final Map<TopicPartition, Long> newest = new HashMap<>();

  private long newestOffset;
  private long announcedOffset = -1;
  private Map<TopicPartition, Long> target = Map.of();
  private long usableAt = System.nanoTime();
  private long targetedAt = System.nanoTime();
  private String obstacle = "";

  EpochSource(ViewSource source, boolean hasCuts, SinkFeed feed) {
    this.source = source;
    this.hasCuts = hasCuts;
    this.feed = feed;
    topics =
        source.tables().stream().map(source.indexedTopics()::topic).collect(Collectors.toSet());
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
      obstacle = "it has not captured " + tables(exists.negate());
    }
  }

  /** Starts at the predecessor's target, part of which may be in the store, or at a later cut. */
  void assign(Consumer<?, ?> consumer, Collection<TopicPartition> added) {
    newest.clear();
    target = Map.of();
    announcedOffset = -1;
    usableAt = System.nanoTime();
    targetedAt = usableAt;
    obstacle = "";
    feed.assign(added);
    if (added.contains(cuts) && consumer.committed(Set.of(cuts)).get(cuts) == null) {
      consumer.seekToEnd(Set.of(cuts));
    }
  }

  /** Takes this input's share of a poll. */
  void take(ConsumerRecords<byte[], byte[]> records) {
    feed.take(records);
    for (ConsumerRecord<byte[], byte[]> record : records.records(cuts)) {
      Map<String, List<Long>> offsets = Cut.fromJson(record.value()).offsets();
      if (!offsets.keySet().containsAll(topics)) {
        obstacle =
            "it is reading rows of "
                + tables(topic -> !offsets.containsKey(topic))
                + " from the database";
        continue;
      }
      for (String topic : topics) {
        List<Long> ends = offsets.get(topic);
        for (int p = 0; p < ends.size(); p++) {
          newest.merge(new TopicPartition(topic, p), ends.get(p), Math::max);
        }
      }
      newestOffset = record.offset();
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
    return !hasCuts || !target.isEmpty();
  }

  /** Whether {@link #advanceTarget} has an effect. */
  boolean hasNews() {
    return hasCuts
        ? !newest.equals(target) && feed.partitions().containsAll(newest.keySet())
        : !feed.held().isEmpty();
  }

  /** The offset that must be committed before {@link #advanceTarget}; empty if it is. */
  Map<TopicPartition, OffsetAndMetadata> announcement() {
    return newest.isEmpty() || announcedOffset == newestOffset
        ? Map.of()
        : Map.of(cuts, new OffsetAndMetadata(newestOffset));
  }

  /** Records that the {@link #announcement} is committed. */
  void announced() {
    announcedOffset = newest.isEmpty() ? -1 : newestOffset;
  }

  /** Starts to index the next epoch. */
  void advanceTarget() {
    if (hasNews()) {
      target = hasCuts ? Map.copyOf(newest) : feed.held();
      targetedAt = System.nanoTime();
      feed.raiseLimits(target);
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
                source.input(), obstacle.isEmpty() ? "it has not reached a commit" : obstacle));
  }
}
