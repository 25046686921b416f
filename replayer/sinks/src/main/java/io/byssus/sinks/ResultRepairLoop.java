package io.byssus.sinks;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.engine.feed.CacheInvalidation;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.TablePartition;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes rows of a derived table to a sink's target again, because such a table has no snapshots.
 * It replays dead letters, and invalidates a cache after each switch and rollback.
 */
final class ResultRepairLoop implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final SinkNames names;
  private final TopicHistory history;
  private final SinkTarget target;
  private final Supplier<List<GenerationDescription>> generations;
  private final ReplayerContext context;
  private final ServiceLoop loop;
  private volatile String problem = "";
  private Topics topics;

  /**
   * Runs nothing before {@link #start}.
   *
   * @param generations asks the control plane for all generations of the sink
   */
  ResultRepairLoop(
      SinkNames names,
      TopicHistory history,
      SinkTarget target,
      Supplier<List<GenerationDescription>> generations,
      ReplayerContext context) {
    this.names = names;
    this.history = history;
    this.target = target;
    this.generations = generations;
    this.context = context;
    this.loop =
        ServiceLoop.named("sink-repair-" + names.group())
            .interval(INTERVAL)
            .backoff(INTERVAL, INTERVAL.multipliedBy(6))
            .onFailure(failure -> problem = String.valueOf(failure.getMessage()))
            .build(this::run);
  }

  private static String switches(SinkNames names) {
    return names.group() + ".switches";
  }

  void start() {
    loop.start();
  }

  /** Why the last round failed; empty if it did not. */
  String problem() {
    return problem;
  }

  private void run() {
    try (Topics opened = context.kafka().topics(context.clusterName())) {
      topics = opened;
      do {
        Set<TopicPartition> assigned = history.assigned().get();
        if (assigned.stream().anyMatch(partition -> partition.partition() == 0)) {
          replayLetters();
        }
        if (!assigned.isEmpty()) {
          target.invalidation().ifPresent(cache -> invalidateAfterSwitch(cache, assigned));
        }
        problem = "";
        loop.succeeded();
      } while (loop.pause(INTERVAL));
    }
  }

  private void replayLetters() {
    new SinkLetters(context.kafka())
        .replayRequested(
            names.deadLetters(),
            topics,
            (number, rows) -> history.rewrite(history.all().get(number), target, rows));
  }

  /**
   * Readers have cached the rows of the generation that served before. The serving and the kept
   * generations each delete their keys, because a row may exist in only one of them. Every switch
   * gives one generation a new {@code keptUntil}, which identifies it, and which is stored as the
   * offset of each finished partition.
   */
  private void invalidateAfterSwitch(CacheInvalidation cache, Set<TopicPartition> assigned) {
    Map<TopicPartition, OffsetAndMetadata> due = dueInvalidations(topics, assigned);
    if (due.isEmpty()) {
      return;
    }
    List<TablePartition> partitions =
        history.all().stream().filter(one -> due.containsKey(history.inKafka(one))).toList();
    partitions.forEach(one -> history.rewrite(one, cache.once()));
    if (loop.pause(cache.fillTime())) {
      partitions.forEach(one -> history.rewrite(one, cache.once()));
      Topics.get(
          topics.admin().alterConsumerGroupOffsets(switches(names), due).all(),
          "record that the cache was invalidated");
    }
  }

  /** The offsets that record the last switch, in those partitions in which it is not finished. */
  private Map<TopicPartition, OffsetAndMetadata> dueInvalidations(
      Topics opened, Collection<TopicPartition> partitions) {
    List<GenerationDescription> all = generations.get();
    long latest =
        all.stream()
            .flatMap(one -> one.keptUntil().stream())
            .mapToLong(Instant::toEpochMilli)
            .max()
            .orElse(0);
    boolean building =
        all.stream()
            .anyMatch(
                g -> g.number() == names.generation() && g.state() == GenerationState.BUILDING);
    if (latest == 0 || building) {
      return Map.of();
    }
    Map<TopicPartition, Long> finished = opened.committed(switches(names));
    Map<TopicPartition, OffsetAndMetadata> due = new HashMap<>();
    partitions.stream()
        .filter(one -> finished.getOrDefault(one, 0L) != latest)
        .forEach(one -> due.put(one, new OffsetAndMetadata(latest)));
    return Collections.unmodifiableMap(due);
  }

  /**
   * Whether a switch is unfinished, or there are dead letters. No record announces the request to
   * replay those. Any thread may call it.
   */
  boolean mayHaveWork(Topics opened) {
    List<TopicPartition> letters = opened.partitions(names.deadLetters());
    return !opened.offsets(letters, OffsetSpec.earliest()).equals(opened.ends(letters))
        || (target.invalidation().isPresent()
            && !dueInvalidations(opened, history.all().stream().map(history::inKafka).toList())
                .isEmpty());
  }

  @Override
  public void close() {
    loop.close();
  }
}
