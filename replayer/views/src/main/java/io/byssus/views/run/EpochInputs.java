package io.byssus.views.run;

import com.google.common.collect.Maps;
import io.byssus.engine.feed.SinkFeed;
import io.byssus.keys.TableName;
import io.byssus.tables.cuts.CutInput;
import io.byssus.tables.cuts.CutPositions;
import io.byssus.tables.cuts.CutQueue;
import io.byssus.tables.cuts.CutTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The inputs of an {@link EpochLoop}, and the offsets up to which an epoch indexes them. Inputs
 * without cuts or marks are indexed as far as they have been fetched. Not thread-safe.
 */
final class EpochInputs {
  private final Map<CutInput, SinkFeed> feeds;
  private CutQueue queue;
  private long targetedAt = System.nanoTime();

  EpochInputs(Map<CutInput, SinkFeed> feeds) {
    this.feeds = new LinkedHashMap<>(feeds);
    queue = newQueue();
  }

  private CutQueue newQueue() {
    return new CutQueue(List.copyOf(feeds.keySet()), System::nanoTime);
  }

  Collection<SinkFeed> feeds() {
    return feeds.values();
  }

  CutQueue queue() {
    return queue;
  }

  /** The topics that the owner reads. */
  Stream<String> topics() {
    return Stream.concat(
        feeds.keySet().stream()
            .flatMap(one -> one.tables().keySet().stream().map(one.topics()::topic)),
        queue.topics().stream());
  }

  void assign(Consumer<?, ?> consumer, Collection<TopicPartition> added) {
    queue = newQueue();
    targetedAt = System.nanoTime();
    feeds().forEach(feed -> feed.assign(added));
    if (!added.isEmpty()) {
      CutPositions.seek(consumer, queue);
    }
  }

  /** Takes the inputs' share of a poll, and continues to index. */
  void take(ConsumerRecords<byte[], byte[]> records) {
    queue.add(records);
    for (SinkFeed feed : feeds()) {
      feed.take(records);
      feed.advance();
    }
  }

  /** Sends the requests for cuts and marks that are due. */
  void request(Producer<byte[], byte[]> producer) {
    Set<String> unread = new HashSet<>();
    for (SinkFeed feed : feeds()) {
      (feed.isAtLimits() ? feed.held().keySet() : feed.partitions())
          .forEach(partition -> unread.add(partition.topic()));
    }
    for (ProducerRecord<byte[], byte[]> request : queue.requests(unread::contains)) {
      var _ = producer.send(request);
    }
  }

  /** Requests a first cut, for which capture creates its topic. */
  void requestTopics(Producer<byte[], byte[]> producer, Set<String> existing) {
    for (ProducerRecord<byte[], byte[]> request : queue.requests(topic -> true)) {
      // A producer would let the broker create the topic, with the broker's settings.
      if (existing.contains(request.topic())) {
        var _ = producer.send(request);
      }
    }
  }

  /** Whether exactly the records before the current target are indexed. */
  boolean isAtLimits() {
    return feeds().stream().allMatch(SinkFeed::isAtLimits);
  }

  /** The next target of the inputs with cuts; see {@link CutQueue#next}. */
  Optional<CutTarget> next(boolean round) {
    Optional<CutTarget> next = queue.next(round);
    return next.filter(
        target ->
            target.limits().keySet().stream()
                .allMatch(
                    one -> feeds().stream().anyMatch(feed -> feed.partitions().contains(one))));
  }

  /** Starts to index up to the result of {@link #next}, whose offsets must be committed. */
  void advanceTo(CutTarget target) {
    queue.take();
    feeds()
        .forEach(
            feed -> raise(feed, Maps.filterKeys(target.limits(), feed.partitions()::contains)));
  }

  /** Starts to index what the inputs without cuts have fetched. */
  void advanceOthers() {
    feeds.forEach((input, feed) -> raise(feed, input.hasCuts() ? Map.of() : feed.held()));
  }

  private void raise(SinkFeed feed, Map<TopicPartition, Long> limits) {
    if (!limits.isEmpty()) {
      targetedAt = System.nanoTime();
      feed.raiseLimits(limits);
      feed.advance();
    }
  }

  /** Describes why the inputs have kept the documents unchanged for some seconds. */
  List<String> heldBy() {
    if (isAtLimits()) {
      return queue.obstacles();
    }
    return feeds.keySet().stream()
        .filter(input -> isSlow() && !feeds.get(input).isAtLimits())
        .map(
            input ->
                "all documents wait until a large or failing batch of changes from %s is processed"
                    .formatted(input.from()))
        .toList();
  }

  /** As {@link #heldBy}, while some of the {@link #topics} do not exist. */
  List<String> missing(Set<String> existing) {
    List<String> missing = new ArrayList<>();
    for (CutInput input : feeds.keySet()) {
      String tables =
          input.tables().keySet().stream()
              .filter(table -> !existing.contains(input.topics().topic(table)))
              .map(TableName::toString)
              .sorted()
              .collect(Collectors.joining(", "));
      if (!tables.isEmpty()) {
        missing.add(CutQueue.waitingFor(input.from(), "it has not yet captured " + tables));
      } else if (input.hasCuts() && !existing.contains(input.topics().cuts())) {
        missing.add(CutQueue.waitingFor(input.from(), "it is down or behind"));
      }
    }
    return isSlow() ? missing : List.of();
  }

  private boolean isSlow() {
    return System.nanoTime() - targetedAt > CutQueue.SILENCE_NANOS;
  }
}
