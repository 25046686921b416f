package io.byssus.engine.feed;

import io.byssus.testkit.Seed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One run of change capture without engines: a random schedule of transactions, tasks, takeovers,
 * purged binlogs and compactions, until everything rests. Then every mirror must equal its table.
 * At no time may a row show an older state after a newer one, in a mirror or in a topic; and a
 * reader of a topic sees each change since the last snapshot once, in the order of commits.
 */
final class CaptureModel {
  private static final int TRANSACTIONS = 8;
  private static final int FAULTS = 6;

  /** Something is not as promised. */
  static final class Wrong extends AssertionError {
    private static final long serialVersionUID = 1L;

    Wrong(String message) {
      super(message);
    }
  }

  final RandomGenerator random;
  final ModelDatabase database;
  final List<ModelTopic> topics = List.of(new ModelTopic(), new ModelTopic());
  final List<ModelMirror> mirrors = List.of(new ModelMirror(), new ModelMirror());

  /** The tables to be captured. */
  final TreeSet<Integer> captured = new TreeSet<>(Set.of(0));

  /** The source's position, as committed in Kafka. */
  ModelSource.Offset position = new ModelSource.Offset(-1, Map.of(), Map.of());

  /** Where the last snapshots began, for the variant that keeps it in one place. */
  List<List<Integer>> noted;

  /** What there is to verify; empty: nobody does. */
  final Optional<ModelVerification> verification;

  private final Set<CaptureRule> without;
  private final List<String> trace;
  private final List<ModelProcess> processes = new ArrayList<>();

  /** For each row: which of its states was seen last, by readers of the mirror and of the topic. */
  private final int[][] mirrored = new int[ModelDatabase.TABLES][ModelDatabase.KEYS + 1];

  private final int[][] published = new int[ModelDatabase.TABLES][ModelDatabase.KEYS + 1];
  private final List<List<ModelTopic.Event>> events = List.of(new ArrayList<>(), new ArrayList<>());
  private int epoch;
  private int fenced;
  private long now;

  /**
   * @param trace takes what happens; null: nobody wants to know
   */
  private CaptureModel(
      Seed seed,
      Set<CaptureRule> without,
      Optional<Set<VerificationRule>> verification,
      List<String> trace) {
    this.random = seed.random();
    this.verification = verification.map(ModelVerification::new);
    this.without = without;
    this.trace = trace;
    this.database = new ModelDatabase(random);
    if (random.nextBoolean()) {
      captured.add(1);
    }
    for (int table = 0; table < ModelDatabase.TABLES; table++) {
      for (int p = 0; p < ModelTopic.PARTITIONS; p++) {
        ModelSink sink = new ModelSink(this, table, p);
        sink.asleepUntil = random.nextInt(3) == 0 ? random.nextInt(600) : 0;
        processes.add(sink);
      }
    }
    noted = ends();
    processes.add(new ModelSource(this, ++epoch));
    for (int table = 0; table < ModelDatabase.TABLES && verification.isPresent(); table++) {
      processes.add(new ModelVerifier(this, this.verification.orElseThrow(), table));
    }
  }

  /**
   * Does one run.
   *
   * @param verification which rules of verification are left out; empty: nobody verifies
   * @throws Wrong if something is not as promised, with all that happened
   */
  static void run(
      Seed seed, Set<CaptureRule> without, Optional<Set<VerificationRule>> verification) {
    try {
      new CaptureModel(seed, without, verification, null).run();
    } catch (Wrong wrong) {
      List<String> trace = new ArrayList<>();
      try {
        new CaptureModel(seed, without, verification, trace).run();
      } catch (Wrong again) {
        trace.add(again.getMessage());
      }
      throw new Wrong(String.join("\n", trace));
    }
  }

  boolean keeps(CaptureRule rule) {
    return !without.contains(rule);
  }

  private void run() {
    int pace = 1 + random.nextInt(60);
    int lag = 1 + random.nextInt(30);
    int transactions = 1 + random.nextInt(TRANSACTIONS);
    int faults = random.nextInt(FAULTS + 1);
    for (int n = random.nextInt(4); n > 0; n--) {
      commit();
    }
    while (transactions > 0 || processes.stream().anyMatch(ModelProcess::isBusy) || captureAll()) {
      now++;
      if (transactions > 0 && random.nextInt(pace) == 0) {
        transactions--;
        commit();
      }
      if (random.nextInt(lag) == 0) {
        mirrors.get(random.nextInt(ModelDatabase.TABLES)).replicate(1 + random.nextInt(3));
      }
      ModelProcess process = next();
      if (process != null && faults > 0 && random.nextInt(20) == 0) {
        faults--;
        fault(process);
      } else if (process != null) {
        process.advance(random.nextInt(4) == 0 ? 1 + random.nextInt(10) : 1);
        if (process.ended) {
          processes.remove(process);
        } else if (random.nextInt(20) == 0) {
          process.asleepUntil = now + random.nextInt(200);
        }
      }
    }
    compareMirrors();
    compareTopics();
  }

  /** Any process that has something to do and is not asleep; null: there is none. */
  private ModelProcess next() {
    int start = random.nextInt(processes.size());
    for (int i = 0; i < processes.size(); i++) {
      ModelProcess process = processes.get((start + i) % processes.size());
      if (process.asleepUntil <= now && process.isBusy()) {
        return process;
      }
    }
    return null;
  }

  private void commit() {
    List<ModelDatabase.Change> changes = database.transaction();
    trace(() -> "the database commits " + database.end() + ": " + changes);
  }

  private void fault(ModelProcess process) {
    switch (random.nextInt(7)) {
      case 0 -> {
        database.purged = random.nextInt(database.end() + 1);
        trace(() -> "the binlog is purged up to " + database.purged);
      }
      case 1 -> compact();
      case 2 -> capture(!captured.contains(1));
      default -> takeOver(process);
    }
  }

  /** Captures table 1 at the latest when everything rests; whether that is something to do. */
  private boolean captureAll() {
    boolean less = captured.size() < ModelDatabase.TABLES;
    if (less) {
      capture(true);
    }
    return less;
  }

  /** Captures table 1 from now on, or no longer. The source starts again with its new list. */
  private void capture(boolean both) {
    if (both) {
      captured.add(1);
    } else {
      captured.remove(1);
    }
    trace(() -> "tables to be captured: " + captured);
    for (ModelProcess process : List.copyOf(processes)) {
      if (process instanceof ModelSource source && source.epoch == epoch) {
        takeOver(source);
      }
    }
  }

  private void compact() {
    int table = random.nextInt(ModelDatabase.TABLES);
    int number = random.nextInt(ModelTopic.PARTITIONS);
    ModelTopic.Partition partition = topics.get(table).partitions.get(number);
    // A sink that has not begun finds a topic of which only the newest records are left.
    boolean all = !keeps(CaptureRule.COMPACT_BEHIND_SINKS) || !partition.begun;
    int end = all ? partition.stable() : partition.committed;
    partition.compact(verification.map(v -> v.compactable(table, number, end)).orElse(end));
    trace(() -> "topic " + table + "/" + number + " is compacted");
  }

  /** Gives a task's work to a new one. The old one is dead, or only slow and does not know. */
  private void takeOver(ModelProcess old) {
    ModelProcess next;
    if (old instanceof ModelSink sink) {
      ModelTopic.Partition partition = topics.get(sink.table).partitions.get(sink.partition());
      if (partition.generation != sink.generation) {
        return;
      }
      partition.generation++;
      next = new ModelSink(this, sink.table, sink.partition());
    } else {
      if (!(old instanceof ModelSource source) || source.epoch != epoch) {
        return;
      }
      next = new ModelSource(this, ++epoch);
    }
    processes.add(next);
    boolean dead = random.nextBoolean();
    if (dead) {
      processes.remove(old);
    } else {
      old.asleepUntil = now + random.nextInt(200);
    }
    trace(() -> old.name + " is replaced, and " + (dead ? "dead" : "goes on"));
  }

  /** The ends of all partitions by topic. */
  List<List<Integer>> ends() {
    return topics.stream().map(ModelTopic::ends).collect(Collectors.toCollection(ArrayList::new));
  }

  <T> List<T> shuffled(List<T> items) {
    List<T> shuffled = new ArrayList<>(items);
    Collections.shuffle(shuffled, new Random(random.nextLong()));
    return shuffled;
  }

  /** Aborts what earlier tasks left open, and refuses them from now on. */
  void fence(ModelSource source) {
    if (keeps(CaptureRule.FENCING)) {
      fenced = Math.max(fenced, source.epoch);
    }
    for (ModelTopic topic : topics) {
      for (ModelTopic.Partition partition : topic.partitions) {
        for (ModelTopic.Entry record : partition.records) {
          if (record != null
              && record.transaction().state == ModelTopic.State.OPEN
              && record.transaction().epoch < fenced) {
            record.transaction().state = ModelTopic.State.ABORTED;
          }
        }
      }
    }
  }

  ModelTopic.Transaction append(ModelSource source, List<ModelSource.Write> writes) {
    ModelTopic.Transaction transaction = new ModelTopic.Transaction(source.epoch);
    if (source.epoch < fenced) {
      transaction.state = ModelTopic.State.ABORTED;
      return transaction;
    }
    for (ModelSource.Write w : writes) {
      topics
          .get(w.table())
          .partitions
          .get(w.partition())
          .records
          .add(new ModelTopic.Entry(transaction, w.event()));
    }
    trace(() -> source.name + " writes " + writes);
    return transaction;
  }

  boolean commit(
      ModelSource source,
      ModelTopic.Transaction transaction,
      List<ModelSource.Write> writes,
      ModelSource.Offset next) {
    if (source.epoch < fenced) {
      trace(() -> source.name + " is fenced, and ends");
      source.ended = true;
      return false;
    }
    transaction.state = ModelTopic.State.COMMITTED;
    for (ModelSource.Write w : writes) {
      verification.ifPresent(v -> v.written(w));
      if (w.event().row() > 0) {
        see(published, "topic", w.table(), w.event().row(), w.event().revision());
        events.get(w.table()).add(w.event());
      }
    }
    if (keeps(CaptureRule.ONE_TRANSACTION)) {
      position = next;
    }
    trace(() -> source.name + " commits, and is at " + next);
    return true;
  }

  /** Writes a row to the mirror. */
  boolean mirror(String who, int table, int key, long version, int revision) {
    boolean changed =
        mirrors
            .get(table)
            .write(
                key,
                version,
                revision,
                keeps(CaptureRule.VERSION),
                keeps(CaptureRule.DELETES_REMEMBERED));
    trace(() -> who + " writes " + show(table, key, revision) + ", version " + version);
    if (changed) {
      see(mirrored, "mirror", table, key, revision);
    }
    return true;
  }

  /** No reader may see a state of a row that is older than one that was there before. */
  private void see(int[][] seen, String where, int table, int key, int revision) {
    List<ModelDatabase.Change> states = database.history(table, key);
    for (int i = seen[table][key]; i < states.size(); i++) {
      if (states.get(i).revision() == revision) {
        seen[table][key] = i;
        return;
      }
    }
    throw new Wrong(
        "the %s shows %s after %s"
            .formatted(where, show(table, key, revision), states.get(seen[table][key])));
  }

  private static String show(int table, int key, int revision) {
    return new ModelDatabase.Change(0, table, key, revision).toString();
  }

  private void compareMirrors() {
    for (int table = 0; table < ModelDatabase.TABLES; table++) {
      for (int key = 1; key <= ModelDatabase.KEYS; key++) {
        int row = database.row(table, key);
        int found = mirrors.get(table).get(key).revision();
        if (row != found) {
          throw new Wrong(
              "the mirror has %s, the database %s"
                  .formatted(show(table, key, found), show(table, key, row)));
        }
      }
    }
  }

  private void compareTopics() {
    for (int table = 0; table < ModelDatabase.TABLES; table++) {
      int t = table;
      int since = Math.max(0, position.since().get(table));
      for (int key = 1; key <= ModelDatabase.KEYS; key++) {
        int k = key;
        int[] seen =
            events.get(table).stream()
                .filter(e -> e.row() == k && e.position() > since)
                .mapToInt(ModelTopic.Event::revision)
                .toArray();
        int[] right =
            IntStream.rangeClosed(since + 1, database.end())
                .boxed()
                .flatMap(p -> database.changes(p).stream())
                .filter(c -> c.table() == t && c.key() == k)
                .mapToInt(ModelDatabase.Change::revision)
                .toArray();
        if (!Arrays.equals(seen, right)) {
          throw new Wrong(
              "since %d row %d of table %d became %s, and its topic has %s"
                  .formatted(since, key, table, Arrays.toString(right), Arrays.toString(seen)));
        }
      }
    }
  }

  void trace(Supplier<String> line) {
    if (trace != null) {
      trace.add(now + " " + line.get());
    }
  }
}
