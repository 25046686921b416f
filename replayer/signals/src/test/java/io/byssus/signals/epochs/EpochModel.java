package io.byssus.signals.epochs;

import static io.byssus.signals.epochs.ModelTasks.bytes;
import static io.byssus.signals.epochs.ModelTasks.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.epochs.EpochOwner.Rule;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Cut;
import io.byssus.tables.TableInput;
import io.byssus.tables.cuts.CutInput;
import io.byssus.tables.cuts.CutQueue;
import io.byssus.tables.cuts.Mark;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs real {@link EpochOwner}s and gates between a database and {@link ModelTasks}. Other
 * processes take random steps around each of an owner's calls to Kafka, and a replaced owner
 * continues.
 */
final class EpochModel {
  /** The rules of the owner's surroundings. */
  enum Outer {
    GATE,
    FENCE,
    RESUME_TARGET
  }

  private static final ChangeTopics SOURCE = ChangeTopics.of("test", "shop", 1);
  private static final TableName TABLE = new TableName("shop", "bookings");
  private static final List<TopicPartition> INPUTS = Topics.partitions(SOURCE.topic(TABLE), 2);
  private static final TopicPartition CUTS = new TopicPartition(SOURCE.cuts(), 0);
  private static final String RESULTS = "test.signals.sums.2.results.sums";
  private static final String LOADED = "loaded";

  private final Random random;
  private final Set<? extends Enum<?>> off;
  private final EpochPlan plan;
  private final ModelLog log = new ModelLog();
  private final ModelTasks tasks;
  private final List<EpochGate> gates = List.of(new EpochGate(() -> {}), new EpochGate(() -> {}));
  private final List<Runnable> processes = new ArrayList<>();
  private final Map<TopicPartition, OffsetAndMetadata> group = new HashMap<>();

  private final Map<String, String> rows = new TreeMap<>();
  private final List<Map<String, String>> sums = new ArrayList<>(List.of(Map.of()));
  private final Map<List<Long>, Integer> commitAtCut = new HashMap<>();
  private final Deque<Runnable> uncaptured = new ArrayDeque<>();
  private final Map<String, Integer> shownCommit = new HashMap<>();
  private final Long[] captured = {0L, 0L};

  private int generation;
  private boolean cutsExpired;
  private long markedCut;
  private Mark lastMark;

  /** The process that takes no step for a while. */
  private Runnable stalled;

  EpochModel(Random random, Set<? extends Enum<?>> off) {
    this.random = random;
    this.off = off;
    var input =
        new CutInput(
            TableInput.parse("shop"),
            SOURCE,
            Map.of(TABLE, ColumnUse.WHOLE_ROWS),
            true,
            Set.of(SOURCE));
    plan =
        new EpochPlan(
            "test.signals.sums.2",
            List.of(input),
            "by-group",
            List.of(RESULTS),
            RESULTS,
            random.nextBoolean(),
            2);
    tasks = new ModelTasks(plan, log, random);
    for (int p = 0; p < 2; p++) {
      EpochGate gate = gates.get(p);
      processes.add(tasks.tracker(INPUTS.get(p), r -> off.contains(Outer.GATE) || gate.passes(r)));
      processes.add(tasks.folder(p));
      processes.add(() -> gate.follow(group, Set.copyOf(plan.inputTopics())));
      append(plan.toDraft(new ProducerRecord<>(RESULTS, p, bytes(LOADED), null)));
    }
    processes.add(() -> Optional.ofNullable(uncaptured.poll()).ifPresent(Runnable::run));
  }

  void run() {
    takeOver();
    for (int i = 0; i < 12; i++) {
      commit(i == 11 || random.nextInt(5) > 0);
      stalled = processes.get(random.nextInt(processes.size()));
      run(random.nextInt(200));
      if (random.nextInt(3) == 0) {
        takeOver();
      }
    }
    stalled = null;
    settle();
    assertTrue(lastMark != null, "no epoch ends");
    assertEquals(sums.size() - 1, commitOf(lastMark), "the last mark");
    long writes = log.writes();
    takeOver();
    settle();
    assertEquals(writes, log.writes(), "an idle generation writes");

    cutsExpired = true;
    takeOver();
    append(plan.toDraft(new ProducerRecord<>(RESULTS, 0, bytes("erased"), null)));
    lastMark = null;
    settle();
    assertTrue(lastMark != null, "an erasure waits for a cut");
    assertEquals(sums.size() - 1, commitOf(lastMark), "the mark after an erasure");
  }

  private void settle() {
    for (long writes = -1; writes != log.writes(); run(600)) {
      writes = log.writes();
      assertTrue(writes < 10_000, "it never comes to rest");
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private void run(int steps) {
    for (int i = 0; i < steps; i++) {
      Runnable process = processes.get(random.nextInt(processes.size()));
      if (process != stalled || random.nextInt(30) == 0) {
        process.run();
      }
    }
  }

  private long append(ProducerRecord<byte[], byte[]> record) {
    ModelLog.Transaction transaction = log.begin();
    long end = transaction.send(record);
    transaction.finish(true);
    return end;
  }

  private void capture(int partition, String key, String value) {
    var record = new ProducerRecord<>(SOURCE.topic(TABLE), partition, bytes(key), bytes(value));
    uncaptured.add(() -> captured[partition] = append(record));
  }

  private void commit(boolean hasCut) {
    if (random.nextInt(5) == 0) {
      rows.clear();
      INPUTS.forEach(input -> capture(input.partition(), ModelTasks.TRUNCATE, null));
    }
    for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
      String key = "r" + random.nextInt(6);
      String value =
          random.nextInt(5) == 0 ? null : random.nextInt(4) + " " + (1 + random.nextInt(999));
      rows.compute(key, (any, old) -> value);
      capture(ModelTasks.partition(key), key, value);
    }
    Map<String, Integer> totals = new HashMap<>();
    rows.values()
        .forEach(
            row ->
                totals.merge(row.substring(0, 1), Integer.valueOf(row.substring(2)), Integer::sum));
    sums.add(Maps.transformValues(totals, String::valueOf));
    int commit = sums.size() - 1;
    if (hasCut) {
      uncaptured.add(
          () -> {
            commitAtCut.put(List.of(captured), commit);
            byte[] cut = new Cut(Map.of(SOURCE.topic(TABLE), List.of(captured))).toJson();
            append(new ProducerRecord<>(CUTS.topic(), 0, null, cut));
          });
    }
  }

  private int commitOf(Mark mark) {
    return commitAtCut.get(mark.roots().get(SOURCE.topic(TABLE)).offsets());
  }

  private void checkResult(String key, String value) {
    int commit = shownCommit.getOrDefault(key, 0);
    while (commit < sums.size() && !Objects.equals(sums.get(commit).get(key), value)) {
      commit++;
    }
    assertTrue(commit < sums.size(), "a result shows no commit, or goes back");
    shownCommit.put(key, commit);
  }

  private void checkMark(Mark mark) {
    Map<String, String> table = new HashMap<>();
    for (TopicPartition partition : Topics.partitions(RESULTS, 2)) {
      log.records(partition, 0, mark.offsets().get(RESULTS).get(partition.partition()))
          .forEach(record -> table.compute(text(record.key()), (any, old) -> text(record.value())));
    }
    assertEquals(sums.get(commitOf(mark)), table, "a mark is not exact");
    lastMark = mark;
    markedCut = mark.number();
  }

  private void takeOver() {
    generation++;
    processes.add(new Member());
  }

  /** One assignment of the owner's group. */
  private final class Member implements Runnable, EpochLog {
    private final int own = generation;
    private final CutQueue queue = new CutQueue(plan.inputs(), () -> 0);
    private EpochOwner owner;
    private long position;
    private boolean running;

    @Override
    public void run() {
      if (running) {
        return;
      }
      running = true;
      try {
        if (owner == null) {
          position = group.containsKey(CUTS) ? group.get(CUTS).offset() : 0;
          position = off.contains(Outer.RESUME_TARGET) ? markedCut : position;
          position = cutsExpired ? log.end(CUTS) : position;
          Set<Rule> rules =
              Stream.of(Rule.values()).filter(off::contains).collect(Collectors.toSet());
          var settings =
              new EpochOwner.Settings(
                  1 << (9 + random.nextInt(6)), 1 << (8 + random.nextInt(4)), rules);
          owner = new EpochOwner(plan, queue, INPUTS, this, gates.get(own % 2), settings);
        }
        long end = Math.min(log.end(CUTS), position + random.nextInt(8));
        queue.add(
            new ConsumerRecords<>(
                Map.of(CUTS, log.records(CUTS, position, end).toList()), Map.of()));
        position = end;
        if (random.nextInt(4) == 0) {
          owner.observe(ends(plan.draft()));
        }
        owner.step();
        running = false;
        if (own != generation && random.nextInt(10) == 0) {
          processes.remove(this);
        }
      } catch (CommitFailedException e) {
        processes.remove(this);
      }
    }

    private <T> T call(java.util.function.Supplier<T> request) {
      EpochModel.this.run(random.nextInt(8) == 0 ? random.nextInt(40) : 0);
      T response = request.get();
      EpochModel.this.run(random.nextInt(8) == 0 ? random.nextInt(40) : 0);
      return response;
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> committed(Collection<TopicPartition> partitions) {
      return Map.copyOf(group);
    }

    @Override
    public Map<TopicPartition, Long> processed() {
      return call(() -> Map.copyOf(tasks.processed));
    }

    /** Different brokers respond at different times. */
    @Override
    public Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions) {
      return Maps.toMap(partitions, partition -> call(() -> log.end(partition)));
    }

    @Override
    public boolean isEmpty(TopicPartition partition, long from, long end) {
      return call(
          () ->
              log.stableEnd(partition) >= end
                  && log.records(partition, Math.max(from, start(partition)), end).count() == 0);
    }

    /** Kafka Streams deletes the records of a repartition topic that it has processed. */
    private long start(TopicPartition partition) {
      return partition.topic().equals(plan.repartition())
          ? tasks.processed.getOrDefault(partition, 0L)
          : 0;
    }

    @Override
    public void read(
        Map<TopicPartition, Long> from,
        Map<TopicPartition, Long> ends,
        Consumer<ConsumerRecord<byte[], byte[]>> visitor) {
      new TreeMap<>(Maps.uniqueIndex(ends.keySet(), TopicPartition::toString))
          .values()
          .forEach(
              partition -> {
                for (int waited = 0; log.stableEnd(partition) < ends.get(partition); waited++) {
                  if (waited == 1_000) {
                    // Another owner is suspended in a transaction, further up this stack.
                    timeOut();
                  }
                  EpochModel.this.run(1);
                }
                log.records(partition, from.getOrDefault(partition, 0L), ends.get(partition))
                    .forEach(visitor);
              });
    }

    private void timeOut() {
      if (own == generation) {
        takeOver();
      }
      throw new CommitFailedException();
    }

    @Override
    public void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
      call(() -> store(offsets));
    }

    private boolean store(Map<TopicPartition, OffsetAndMetadata> offsets) {
      if (random.nextInt(60) == 0 && own == generation && stalled != null) {
        takeOver();
      }
      if (own != generation && !off.contains(Outer.FENCE)) {
        throw new CommitFailedException();
      }
      group.putAll(offsets);
      return true;
    }

    @Override
    public void write(
        List<ProducerRecord<byte[], byte[]>> records,
        Map<TopicPartition, OffsetAndMetadata> offsets,
        Function<Map<TopicPartition, Long>, Optional<ProducerRecord<byte[], byte[]>>> last) {
      ModelLog.Transaction transaction = log.begin();
      Map<TopicPartition, Long> ends = new HashMap<>();
      records.forEach(
          one -> ends.put(new TopicPartition(RESULTS, one.partition()), transaction.send(one)));
      Optional<ProducerRecord<byte[], byte[]>> mark = last.apply(ends);
      mark.ifPresent(transaction::send);
      EpochModel.this.run(random.nextInt(10));
      try {
        store(offsets);
      } catch (CommitFailedException e) {
        transaction.finish(false);
        throw e;
      }
      transaction.finish(true);
      records.forEach(one -> checkResult(text(one.key()), text(one.value())));
      mark.flatMap(one -> Mark.of(new ConsumerRecord<>("", 0, 0, one.key(), one.value())))
          .ifPresent(EpochModel.this::checkMark);
    }
  }
}
