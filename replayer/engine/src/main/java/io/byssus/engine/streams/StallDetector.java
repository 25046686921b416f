package io.byssus.engine.streams;

import static java.util.stream.Collectors.joining;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.RecordsAhead;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.TaskMetadata;
import org.apache.kafka.streams.ThreadMetadata;
import org.apache.kafka.streams.processor.TaskId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects an active task that has committed input but commits nothing, a state that Kafka Streams
 * does not report. A commit in any partition is progress, because a task reads its partitions in
 * timestamp order. The timeout is counted in consecutive checks, so that a slow request or a pause
 * of this process does not use it up. Nor does the backlog of another task: the consumer returns
 * one partition's fetched records before the next one's, which can take minutes on an overloaded
 * host. Not thread-safe.
 */
final class StallDetector {
  private static final Logger log = LoggerFactory.getLogger(StallDetector.class);
  private static final int CHECKS_PER_TIMEOUT = 8;

  private final String group;
  private final Topics topics;
  private final RecordsAhead ahead;
  private final long intervalNanos;
  private Map<TaskId, Waiting> waiting = Map.of();
  private Map<TopicPartition, Long> lastCommitted = Map.of();
  private Map<TopicPartition, Long> lastEnds = Map.of();
  private long nextCheckNanos = System.nanoTime();

  /** A task with unprocessed input, and for how many intervals its offsets have not changed. */
  private record Waiting(Map<TopicPartition, Long> committed, int intervals) {}

  StallDetector(String group, Topics topics, KafkaClients kafka, Duration timeout) {
    this.group = group;
    this.topics = topics;
    this.ahead = new RecordsAhead(kafka);
    this.intervalNanos = timeout.toNanos() / CHECKS_PER_TIMEOUT;
  }

  /**
   * Returns diagnostics if a task has stalled. The timeout starts again after a rebalance, a state
   * restoration or a failed Kafka request.
   *
   * @param paused whether the application holds its input back on purpose
   * @param limits records at and after these offsets are no input yet
   */
  Optional<String> check(KafkaStreams streams, boolean paused, Map<TopicPartition, Long> limits) {
    if (paused || streams.state() != KafkaStreams.State.RUNNING) {
      waiting = Map.of();
      return Optional.empty();
    }
    if (System.nanoTime() - nextCheckNanos < 0) {
      return Optional.empty();
    }
    try {
      return check(List.copyOf(streams.metadataForLocalThreads()), limits);
    } catch (KafkaException e) {
      log.debug("Failed to check the progress of {}", group, e);
      waiting = Map.of();
      return Optional.empty();
    } finally {
      nextCheckNanos = System.nanoTime() + intervalNanos;
    }
  }

  private Optional<String> check(List<ThreadMetadata> threads, Map<TopicPartition, Long> limits) {
    List<TaskMetadata> tasks = threads.stream().flatMap(t -> t.activeTasks().stream()).toList();
    Map<TopicPartition, Long> ends = stableEnds(tasks);
    ends.replaceAll((partition, end) -> Math.min(end, limits.getOrDefault(partition, end)));
    Map<TopicPartition, Long> committed = topics.committed(group);
    Map<TaskId, Waiting> previous = waiting;
    boolean busy = isProcessingBacklog(committed);
    lastCommitted = committed;
    lastEnds = ends;
    waiting = new HashMap<>();
    for (TaskMetadata task : tasks) {
      Map<TopicPartition, Long> offsets = new HashMap<>();
      task.topicPartitions().forEach(p -> offsets.put(p, committed.getOrDefault(p, 0L)));
      if (offsets.keySet().stream().anyMatch(p -> ahead.some(p, offsets.get(p), ends.get(p)))) {
        Waiting before = previous.get(task.taskId());
        boolean unchanged = before != null && before.committed().equals(offsets);
        int intervals = unchanged ? before.intervals() + (busy ? 0 : 1) : 0;
        waiting.put(task.taskId(), new Waiting(offsets, intervals));
      }
    }
    List<TaskId> stalled =
        waiting.keySet().stream()
            .filter(task -> waiting.get(task).intervals() >= CHECKS_PER_TIMEOUT)
            .toList();
    return stalled.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "stalled tasks: %s\ncommitted offsets: %s\nend offsets: %s\nthreads and tasks: %s%s"
                .formatted(stalled, committed, ends, threads, stacks()));
  }

  /** Whether a partition has advanced since the last check, but not to the end that it had then. */
  private boolean isProcessingBacklog(Map<TopicPartition, Long> committed) {
    return lastEnds.entrySet().stream()
        .anyMatch(
            end -> {
              long next = committed.getOrDefault(end.getKey(), 0L);
              // The last offset can be a transaction marker.
              return next > lastCommitted.getOrDefault(end.getKey(), 0L)
                  && next < end.getValue() - 1;
            });
  }

  /** The end offsets without open transactions. */
  private Map<TopicPartition, Long> stableEnds(List<TaskMetadata> tasks) {
    Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
    tasks.forEach(task -> task.topicPartitions().forEach(p -> latest.put(p, OffsetSpec.latest())));
    var options = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
    Map<TopicPartition, Long> ends = new HashMap<>();
    Topics.get(topics.admin().listOffsets(latest, options).all(), "read the end offsets")
        .forEach((partition, end) -> ends.put(partition, end.offset()));
    return ends;
  }

  /** The names of stream threads, state updaters and their clients contain the application id. */
  private String stacks() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getName().contains(group + "-"))
        .map(
            thread ->
                Arrays.stream(thread.getValue())
                    .map(frame -> "\n\tat " + frame)
                    .collect(joining("", "\n" + thread.getKey().getName(), "")))
        .collect(joining());
  }
}
