package io.byssus.simulation.snapshots;

import io.byssus.testkit.Seed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** One run of the model of claims: a folder in the store, and the clusters that want it. */
final class ClaimRun {
  static final int FAULTS_END = 1_500;
  private static final int END = 2_500;

  /** What happens in a run. */
  enum Story {
    /** One cluster, with slow steps, leader changes and lost majorities. */
    ALONE,
    /** A copy of a healthy cluster starts, is recovered, or attempts take-overs. */
    HOT_COPY,
    /** A cluster stops, and two copies of it start. */
    COLD_COPY,
    /** The original stalls, a copy or a restored cluster takes over, and the original returns. */
    TAKE_OVER
  }

  /** The properties of every run. */
  enum Property {
    THE_REAL_CLUSTER_IS_NOT_FENCED,
    THE_REAL_CLUSTER_HOLDS_IN_THE_END,
    A_CLONE_NEVER_HOLDS,
    ONE_COPY_HOLDS,
    THE_LOSER_IS_FENCED,
    A_SUCCESSORS_OBJECTS_SURVIVE
  }

  record Claim(long sequence, int token) {}

  final World world;
  final Story story;
  final NavigableSet<Claim> claims =
      new TreeSet<>(Comparator.comparingLong(Claim::sequence).thenComparingInt(Claim::token));

  /** The uploader of each object. */
  final Map<Integer, ClaimingCluster> objects = new HashMap<>();

  final Set<Property> violated = new HashSet<>();
  private final Set<ClaimRule> without;
  private final List<ClaimingCluster> holders = new ArrayList<>();
  private final ClaimingCluster original;
  private ClaimingCluster copy;

  ClaimRun(Seed seed, Set<ClaimRule> without) {
    this.world = new World(seed, Set.of());
    this.without = without;
    story = Story.values()[Math.floorMod(seed.value(), Story.values().length)];
    original = new ClaimingCluster(this, ClaimingCluster.State.INITIAL);
  }

  boolean follows(ClaimRule rule) {
    return !without.contains(rule);
  }

  /** Returns the properties that the run has violated. Call it once. */
  Set<Property> run() {
    original.faulty = story == Story.ALONE;
    original.start();
    if (story == Story.ALONE) {
      repeat(200, original::loseMajority);
    } else {
      world.after(100 + world.below(100), this::copy);
    }
    world.runUntil(END);
    switch (story) {
      case ALONE -> requireHolder(original);
      case HOT_COPY -> {
        requireHolder(original);
        require(Property.A_CLONE_NEVER_HOLDS, !holders.contains(copy));
        require(Property.THE_LOSER_IS_FENCED, copy.state.fenced());
      }
      case COLD_COPY -> require(Property.ONE_COPY_HOLDS, holders.size() <= 1);
      case TAKE_OVER -> {
        requireHolder(copy);
        require(Property.THE_LOSER_IS_FENCED, original.state.fenced());
      }
    }
    return violated;
  }

  private void copy() {
    copy = new ClaimingCluster(this, original.state);
    switch (story) {
      case HOT_COPY -> {
        copy.faulty = true;
        world.after(world.below(30), world.oneIn(3) ? copy::loseMajority : copy::start);
        repeat(300, copy::takeOver);
      }
      case COLD_COPY -> {
        holders.clear();
        for (ClaimingCluster each : List.of(original, copy)) {
          each.stop();
          each.faulty = true;
          world.after(30 + world.below(5), each::start);
        }
      }
      default -> world.after(50, this::stallAndTakeOver);
    }
  }

  private void stallAndTakeOver() {
    copy.start();
    original.stalledUntil = world.now() + 300;
    world.after(50, copy::takeOver);
  }

  private void repeat(int meanTicks, Runnable action) {
    for (int time = 100; time < FAULTS_END - 300; time += 1 + world.below(2 * meanTicks)) {
      world.after(time, action);
    }
  }

  void holds(ClaimingCluster cluster) {
    if (!holders.contains(cluster)) {
      holders.add(cluster);
    }
  }

  void delete(int object, ClaimingCluster by) {
    ClaimingCluster uploader = objects.remove(object);
    if (story == Story.TAKE_OVER) {
      require(Property.A_SUCCESSORS_OBJECTS_SURVIVE, by != original || uploader != copy);
    }
  }

  private void requireHolder(ClaimingCluster real) {
    require(Property.THE_REAL_CLUSTER_IS_NOT_FENCED, !real.state.fenced());
    require(Property.THE_REAL_CLUSTER_HOLDS_IN_THE_END, real.holds());
  }

  private void require(Property property, boolean condition) {
    if (!condition) {
      violated.add(property);
    }
  }
}
