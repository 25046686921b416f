package io.byssus.tables.cuts;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableInput;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * A definition with {@code atomicity: transaction}, around the real {@link CutQueue}. Each result
 * combines rows of all inputs, and must have the value of a commit of each source.
 */
final class ModelOwner extends ModelTable {
  private final ModelGraph graph;
  private final List<ModelTable> inputs;
  private final Map<ModelTable, long[][]> rows = new HashMap<>();
  private final Map<TopicPartition, Long> read = new HashMap<>();
  private final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
  private final long[][] published = new long[ORIGINS][KEYS];
  private final int[][] shownCommits = new int[ORIGINS][KEYS];
  private final TreeSet<Integer> notified = new TreeSet<>();

  /** The keys that a fan-out has yet to notify. */
  private final TreeSet<Integer> paged = new TreeSet<>();

  private String lastMark = "";
  private boolean checked = true;
  int marks;

  // A successor lacks the remaining fields.
  private CutQueue queue;
  private final Map<TopicPartition, Long> positions = new LinkedHashMap<>();
  private final Map<TopicPartition, Long> limits = new HashMap<>();
  private Optional<List<Long>> asleepAt = Optional.empty();

  ModelOwner(ModelGraph graph, String name, ModelTable... inputs) {
    super(TableInput.parse(name), TableInput.derived(TableInput.parse(name)).table());
    this.graph = graph;
    this.inputs = List.of(inputs);
    this.inputs.forEach(input -> rows.put(input, new long[ORIGINS][KEYS]));
    takeOver(false);
  }

  /** For a definition whose inputs are not aligned, and whose results are right only at rest. */
  void checkOnlyAtRest() {
    checked = false;
  }

  @Override
  Set<ChangeTopics> sources() {
    Set<ChangeTopics> sources = new HashSet<>();
    inputs.forEach(input -> sources.addAll(input.sources()));
    return sources;
  }

  @Override
  long[] expected(int origin, int commit) {
    return compute(inputs.stream().map(input -> input.expected(origin, commit)).toList());
  }

  /** A row's value decides to which result it belongs, so rows move between groups. */
  private static long[] compute(List<long[]> tables) {
    long[] results = new long[KEYS];
    for (int i = 0; i < tables.size(); i++) {
      for (long value : tables.get(i)) {
        results[(int) (value % KEYS)] += value * (2L * i + 3);
      }
    }
    return results;
  }

  List<CutInput> cutInputs() {
    List<CutInput> all = new ArrayList<>();
    for (ModelTable input : inputs) {
      boolean derived = input instanceof ModelOwner;
      Set<ChangeTopics> sources = derived && !graph.has(CutRule.ALIGN) ? Set.of() : input.sources();
      Map<TableName, ColumnUse> tables = new HashMap<>(Map.of(input.name, USE));
      if (!graph.has(CutRule.QUIET_EPOCHS) && input.topics.equals(graph.unrelated.topics)) {
        tables.put(graph.unrelated.name, USE);
      }
      all.add(new CutInput(input.from, input.topics, tables, !input.sources().isEmpty(), sources));
    }
    return all;
  }

  void takeOver(boolean offsetsLost) {
    if (offsetsLost) {
      committed.clear();
    }
    queue = new CutQueue(cutInputs(), () -> graph.nanos);
    positions.clear();
    limits.clear();
    asleepAt = Optional.empty();
    List<TopicPartition> cuts =
        queue.topics().stream().sorted().map(topic -> new TopicPartition(topic, 0)).toList();
    List<TopicPartition> all = new ArrayList<>(cuts);
    inputs.forEach(input -> all.addAll(input.partitions));
    try (var consumer = new MockConsumer<byte[], byte[]>("earliest")) {
      consumer.assign(all);
      for (TopicPartition partition : all) {
        consumer.updateBeginningOffsets(Map.of(partition, 0L));
        consumer.updateEndOffsets(Map.of(partition, graph.kafka.end(partition)));
      }
      consumer.commitSync(committed);
      CutPositions.seek(consumer, queue);
      for (TopicPartition one : cuts) {
        positions.put(one, graph.has(CutRule.RESUME_TARGET) ? consumer.position(one) : 0);
      }
    }
  }

  /** Does one small piece of work. */
  void step() {
    if (asleepAt.isPresent()) {
      if (!asleepAt.get().equals(watchedEnds())) {
        takeOver(false);
      }
      return;
    }
    List<TopicPartition> cuts = List.copyOf(positions.keySet());
    TopicPartition polled = cuts.get(graph.random.nextInt(cuts.size()));
    queue.add(graph.kafka.poll(polled, positions, 1 + graph.random.nextInt(12)));
    queue.requests(this::hasUnread).forEach(graph.kafka::send);
    if (index()) {
      return;
    }
    if (!paged.isEmpty() && graph.random.nextInt(3) == 0) {
      notified.add(paged.pollFirst());
    } else if (!queue.hasTarget()) {
      startEpoch();
    } else if (!notified.isEmpty()) {
      publish(notified.pollFirst());
    } else if (paged.isEmpty() || !graph.has(CutRule.FINISH_FANOUT)) {
      mark();
      if (!startEpoch() && graph.random.nextInt(8) == 0 && isIdle()) {
        asleepAt = Optional.of(watchedEnds());
      }
    }
  }

  private boolean hasUnread(String topic) {
    return IntStream.range(0, 2)
        .mapToObj(p -> new TopicPartition(topic, p))
        .anyMatch(one -> read.getOrDefault(one, 0L) < graph.kafka.recordEnd(one));
  }

  private boolean isIdle() {
    return queue.isIdle()
        && paged.isEmpty()
        && inputs.stream().noneMatch(input -> hasUnread(input.topic()))
        && queue.marks().stream().allMatch(one -> positions.get(one) == graph.kafka.end(one));
  }

  private List<Long> watchedEnds() {
    List<TopicPartition> watched = new ArrayList<>();
    inputs.forEach(input -> watched.addAll(input.partitions));
    watched.addAll(graph.has(CutRule.WAKE_FOR_MARKS) ? queue.marks() : List.of());
    return watched.stream().map(graph.kafka::end).toList();
  }

  /** Applies one record before the limits; returns false if there is none. */
  private boolean index() {
    for (ModelTable input : inputs) {
      for (TopicPartition partition : input.partitions) {
        if (read.getOrDefault(partition, 0L) < limits.getOrDefault(partition, 0L)) {
          for (var record : graph.kafka.poll(partition, read, 1)) {
            apply(record, rows.get(input));
            IntStream.range(0, KEYS)
                .forEach(key -> (graph.random.nextInt(4) == 0 ? paged : notified).add(key));
          }
          return true;
        }
      }
    }
    return false;
  }

  private boolean startEpoch() {
    Map<TopicPartition, Long> before = Map.copyOf(limits);
    Optional<CutTarget> next = queue.next(true);
    if (next.isPresent()) {
      committed.putAll(next.get().resume());
      queue.take();
      limits.putAll(next.get().limits());
    }
    for (ModelTable input : inputs) {
      if (input.sources().isEmpty()
          || (input instanceof ModelOwner && !graph.has(CutRule.STOP_AT_MARK))) {
        input.partitions.forEach(one -> limits.put(one, graph.kafka.recordEnd(one)));
      }
    }
    return next.isPresent() || !limits.equals(before);
  }

  private void publish(int key) {
    long[] row = new long[ORIGINS];
    boolean changed = false;
    for (int origin = 0; origin < ORIGINS; origin++) {
      int of = origin;
      row[of] = compute(inputs.stream().map(input -> rows.get(input)[of]).toList())[key];
      changed |= row[of] != published[of][key];
      published[of][key] = row[of];
      if (checked && of != ModelGraph.EVENTS) {
        shownCommits[of][key] =
            graph
                .commits(of, shownCommits[of][key])
                .filter(commit -> expected(of, commit)[key] == row[of])
                .findFirst()
                .orElseThrow(() -> new AssertionError(from + " shows no commit, or goes back"));
      }
    }
    if (changed) {
      graph.kafka.send(record(key, row));
    }
  }

  private void mark() {
    Map<TopicPartition, Long> ends = new HashMap<>();
    partitions.forEach(one -> ends.put(one, graph.kafka.end(one)));
    Mark mark = queue.current().mark(ends);
    if (mark.digest().equals(lastMark)) {
      return;
    }
    for (int origin = 0; checked && origin < ModelGraph.EVENTS; origin++) {
      int of = origin;
      assertTrue(
          graph
              .commits(of, 0)
              .anyMatch(commit -> Arrays.equals(expected(of, commit), published[of])),
          () -> "a mark of " + from + " is not exact");
    }
    graph.kafka.commit(mark.toRecord(topics));
    lastMark = mark.digest();
    marks++;
  }

  void checkAtRest() {
    for (int origin = 0; origin < ORIGINS; origin++) {
      int last = graph.commits(origin, 0).max().orElseThrow();
      assertArrayEquals(expected(origin, last), published[origin], from + " is wrong at rest");
    }
    assertEquals(List.of(), queue.obstacles());
  }
}
