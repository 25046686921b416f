package io.byssus.tables.cuts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.tables.Cut;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** One run of a graph with two diamonds, two SQL sources and events, under faults. */
final class ModelGraph {
  /** The origin of events; see {@link ModelTable}. */
  static final int EVENTS = 2;

  private static final long STEP_NANOS = 10_000_000;
  private static final int QUIET_ROUNDS = 250;
  private static final int MAX_ROUNDS = 5_000;

  final Random random;
  final ModelKafka kafka = new ModelKafka();

  /** A table of the first source that no definition reads. */
  final ModelTable unrelated;

  long nanos;

  private final Set<CutRule> omitted;
  private final List<ModelSource> sources;
  private final List<ModelOwner> owners = new ArrayList<>();
  private final List<Runnable> processes = new ArrayList<>();

  ModelGraph(long seed, Set<CutRule> omitted) {
    this.random = new Random(seed);
    this.omitted = omitted;
    sources =
        List.of(
            new ModelSource(this, 0, 3, true),
            new ModelSource(this, 1, 1, true),
            new ModelSource(this, EVENTS, 1, false));
    ModelTable orders = sources.get(0).tables.get(0);
    ModelTable wallets = sources.get(0).tables.get(1);
    unrelated = sources.get(0).tables.get(2);
    ModelOwner sums = add("Aggregate/sums", orders);
    ModelOwner diamond = add("View/diamond", orders, sums, add("Segment/members", wallets));
    add("View/top", wallets, add("Aggregate/total", diamond));
    ModelOwner twoSources = add("View/two-sources", sums, sources.get(1).tables.get(0));
    add("Aggregate/of-two", twoSources);
    add("View/unaligned", orders, twoSources).checkOnlyAtRest();
    add("View/of-events", orders, add("View/events", wallets, sources.get(EVENTS).tables.get(0)));
    sources.forEach(source -> processes.add(source::step));
    owners.forEach(owner -> processes.add(owner::step));
  }

  private ModelOwner add(String name, ModelTable... inputs) {
    owners.add(new ModelOwner(this, name, inputs));
    return owners.get(owners.size() - 1);
  }

  boolean has(CutRule rule) {
    return !omitted.contains(rule);
  }

  /** The commits of an origin from one on. */
  IntStream commits(int origin, int first) {
    return IntStream.range(first, sources.get(origin).history.size());
  }

  /** Throws an {@link AssertionError} if a guarantee is broken. */
  void run() {
    ModelSource first = sources.get(0);
    for (int turn = 0; turn < 10; turn++) {
      for (int left = random.nextInt(4); left > 0; left--) {
        first.commit(0, 3);
      }
      sources.get(1 + random.nextInt(2)).commit(0, 1);
      first.withhold(random.nextInt(6) == 0);
      if (random.nextInt(4) == 0) {
        sources.get(random.nextInt(2)).forgetRequests();
      }
      owners.get(random.nextInt(owners.size())).takeOver(random.nextInt(4) == 0);
      runUnevenly(List.of(100, 500, 2_000).get(random.nextInt(3)));
    }
    first.withhold(false);
    settle();
    for (int table = 0; table < 2; table++) {
      // Most definitions sleep now, and only some of them have a reason to wake.
      first.forgetRequests();
      first.commit(table, table + 1);
      settle();
    }
    List<Integer> marks = owners.stream().map(owner -> owner.marks).toList();
    owners.forEach(owner -> owner.takeOver(false));
    kafka.send(Cut.request(unrelated.topics.probes(), Set.of(unrelated.topic())));
    first.commit(2, 3);
    settle();
    assertEquals(
        marks, owners.stream().map(owner -> owner.marks).toList(), "idle definitions write marks");
  }

  private void runUnevenly(int steps) {
    List<Runnable> weighted = new ArrayList<>(processes.subList(0, 1));
    for (Runnable process : processes) {
      int weight = List.of(0, 2, 2, 10).get(random.nextInt(4));
      IntStream.range(0, weight).forEach(any -> weighted.add(process));
    }
    for (int step = 0; step < steps; step++) {
      nanos += STEP_NANOS;
      weighted.get(random.nextInt(weighted.size())).run();
    }
  }

  /** Runs until no record is written for longer than requests are repeated. */
  private void settle() {
    int quiet = 0;
    for (int round = 0; quiet < QUIET_ROUNDS; round++) {
      assertTrue(round < MAX_ROUNDS, "an idle graph keeps writing");
      long writes = kafka.writes;
      nanos += 4 * STEP_NANOS;
      processes.forEach(Runnable::run);
      quiet = writes == kafka.writes ? quiet + 1 : 0;
    }
    owners.forEach(ModelOwner::checkAtRest);
  }
}
