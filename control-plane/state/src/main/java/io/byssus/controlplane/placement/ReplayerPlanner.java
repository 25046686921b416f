package io.byssus.controlplane.placement;

import io.byssus.proto.internal.v1.GenerationPlacement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Chooses the replayers of each generation. Nothing is stored: a new leader continues from the
 * placements that the replayers report. A wrong choice costs time only, because consumer groups
 * decide who does the work. It does no I/O. Not thread-safe.
 *
 * <p>A generation gets {@link #HOSTS} replayers, and more while it lags. Each change adds, removes
 * or replaces one of them, so that a copy of its state stays in place.
 */
public final class ReplayerPlanner {
  /** Each is the standby for the other's partitions. */
  static final int HOSTS = 2;

  /** How long a generation lags, after the last change, before it gets another replayer. */
  static final Duration SPREAD_AFTER = Duration.ofSeconds(15);

  /** How long it keeps up, after the last change, before it gives one back. */
  static final Duration SHRINK_AFTER = Duration.ofMinutes(2);

  /** Leaves time for a new replayer to copy the state, before the other one can be moved. */
  static final Duration MOVE_INTERVAL = Duration.ofMinutes(10);

  /** A replayer takes at most one generation from the others in this time. */
  static final Duration ARRIVAL_INTERVAL = Duration.ofMillis(500);

  /** The longest wait for replayers that have not yet reported a generation, or anything. */
  static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private final SortedMap<Integer, Placed> placed = new TreeMap<>();
  private final Map<String, Host> hosts = new TreeMap<>();
  private Optional<Long> beganNanos = Optional.empty();

  /**
   * A replayer that is up, and has reported the definitions to this leader.
   *
   * @param placement what it hosts; after its start, the generations whose state it has
   */
  public record Replayer(
      String nodeId, String instanceId, Set<Integer> eligible, GenerationPlacement placement) {}

  /** What the reports say about a generation. */
  public enum Activity {
    /** It sleeps, is paused or is frozen. It costs nothing, so moving it gains nothing. */
    INACTIVE,
    /** It is being built, or has an error. */
    STARTING_OR_FAILING,
    KEEPING_UP,
    /** It lags, but some of its replayers have no work, so another would have none either. */
    LAGGING,
    /** It lags, and all its replayers have work. */
    SATURATED,
    REMOVING
  }

  private static final class Host {
    Replayer replayer;
    int awake;
    int all;
    Optional<Long> arrivedNanos = Optional.empty();
  }

  private static final class Placed {
    /** The first is the primary one. */
    final List<String> hosts = new ArrayList<>();

    Activity activity = Activity.STARTING_OR_FAILING;

    /** Whether this leader has added a replayer. */
    boolean chosen;

    /** Whether the last of {@link #hosts} is the newest. After an upgrade they have no order. */
    boolean spread;

    long changedNanos;
    long laggedNanos;
    long unsaturatedNanos;

    /** When this leader gave it its first replayer; empty if it may have older state. */
    Optional<Long> startedNanos = Optional.empty();

    /** Until this time a new replayer may still be copying the state. */
    long copyingUntilNanos;

    Placed(long nowNanos) {
      changedNanos = nowNanos;
      laggedNanos = nowNanos;
      unsaturatedNanos = nowNanos;
      copyingUntilNanos = nowNanos;
    }

    /** Copying the state takes no longer than computing it did. */
    void startCopying(long nowNanos) {
      long ageNanos = startedNanos.map(at -> nowNanos - at).orElse(Long.MAX_VALUE);
      copyingUntilNanos = nowNanos + Math.min(ageNanos, MOVE_INTERVAL.toNanos());
    }

    /** A replayer that returns with the state goes before those that have replaced it. */
    void adopt(String nodeId, boolean primary) {
      spread = chosen;
      startedNanos = Optional.empty();
      hosts.add(primary || chosen ? 0 : hosts.size(), nodeId);
    }
  }

  /**
   * Updates the placement.
   *
   * @param generations all that exist
   * @param up the number of replayers that are up, including those that are not in {@code
   *     replayers}
   * @param complete whether every replayer that is up has reported the current definitions
   */
  public void update(
      Map<Integer, Activity> generations,
      Collection<Replayer> replayers,
      int up,
      boolean complete,
      long nowNanos) {
    beganNanos = beganNanos.or(() -> Optional.of(nowNanos));
    placed.keySet().retainAll(generations.keySet());
    generations.forEach(
        (number, activity) ->
            observe(
                placed.computeIfAbsent(number, any -> new Placed(nowNanos)), activity, nowNanos));
    follow(replayers);
    if (replayers.size() < up && !hasPassed(beganNanos.get(), MAX_WAIT, nowNanos)) {
      return;
    }
    placed.forEach(
        (number, generation) -> {
          if (complete
              || !generation.hosts.isEmpty()
              || eligible(number).count() == up
              || hasPassed(generation.changedNanos, MAX_WAIT, nowNanos)) {
            resize(number, generation, nowNanos);
          }
        });
    if (complete) {
      placed.forEach((number, generation) -> balance(number, generation, nowNanos));
    }
  }

  private static void observe(Placed generation, Activity activity, long nowNanos) {
    generation.activity = activity;
    if (activity == Activity.LAGGING || activity == Activity.SATURATED) {
      generation.laggedNanos = nowNanos;
    }
    if (activity != Activity.SATURATED) {
      generation.unsaturatedNanos = nowNanos;
    }
  }

  /** Drops the replayers that are lost or no longer eligible, and adopts what new ones host. */
  private void follow(Collection<Replayer> replayers) {
    Map<String, Host> before = new HashMap<>(hosts);
    hosts.clear();
    for (Replayer replayer : replayers) {
      Host host = before.get(replayer.nodeId());
      if (host == null) {
        host = new Host();
        adopt(replayer);
      }
      host.replayer = replayer;
      host.awake = 0;
      host.all = 0;
      hosts.put(replayer.nodeId(), host);
    }
    placed.forEach(
        (number, generation) -> {
          generation.hosts.removeIf(id -> !hosts.containsKey(id) || !isEligible(id, number));
          generation.hosts.forEach(id -> count(id, generation, 1));
        });
  }

  private void adopt(Replayer replayer) {
    for (int number : replayer.placement().getPrimaryList()) {
      Optional.ofNullable(placed.get(number)).ifPresent(one -> one.adopt(replayer.nodeId(), true));
    }
    for (int number : replayer.placement().getSecondaryList()) {
      Optional.ofNullable(placed.get(number)).ifPresent(one -> one.adopt(replayer.nodeId(), false));
    }
  }

  private void resize(int number, Placed generation, long nowNanos) {
    if (generation.hosts.isEmpty() && !generation.chosen) {
      generation.startedNanos = Optional.of(nowNanos);
    }
    while (generation.hosts.size() < HOSTS && add(number, generation, nowNanos)) {
      generation.startCopying(nowNanos);
    }
    if (hasPassed(generation.unsaturatedNanos, SPREAD_AFTER, nowNanos)
        && hasPassed(generation.changedNanos, SPREAD_AFTER, nowNanos)) {
      generation.spread |= add(number, generation, nowNanos);
    } else if (generation.hosts.size() > HOSTS
        && (generation.activity == Activity.KEEPING_UP || generation.activity == Activity.INACTIVE)
        && hasPassed(generation.laggedNanos, SHRINK_AFTER, nowNanos)
        && hasPassed(generation.changedNanos, SHRINK_AFTER, nowNanos)) {
      // The newest replayer is the most likely to lack the state.
      String newest = generation.hosts.get(generation.hosts.size() - 1);
      remove(generation.spread ? newest : busiest(generation), generation, nowNanos);
      generation.startCopying(nowNanos);
    }
  }

  private void balance(int number, Placed generation, long nowNanos) {
    if (generation.activity != Activity.KEEPING_UP
        || generation.hosts.size() != HOSTS
        || nowNanos - generation.copyingUntilNanos < 0) {
      return;
    }
    String from = busiest(generation);
    int load = hosts.get(from).awake;
    leastLoaded(number, generation)
        // Loads change whenever a generation sleeps or wakes, which must not cause moves.
        .filter(to -> load - hosts.get(to).awake >= 2 + load / 10)
        .filter(
            to ->
                hosts
                    .get(to)
                    .arrivedNanos
                    .map(at -> hasPassed(at, ARRIVAL_INTERVAL, nowNanos))
                    .orElse(true))
        .ifPresent(
            to -> {
              add(number, generation, nowNanos);
              remove(from, generation, nowNanos);
              hosts.get(to).arrivedNanos = Optional.of(nowNanos);
              generation.startCopying(nowNanos);
            });
  }

  private boolean add(int number, Placed generation, long nowNanos) {
    Optional<String> chosen = leastLoaded(number, generation);
    chosen.ifPresent(
        id -> {
          generation.hosts.add(id);
          generation.chosen = true;
          generation.changedNanos = nowNanos;
          count(id, generation, 1);
        });
    return chosen.isPresent();
  }

  private void remove(String id, Placed generation, long nowNanos) {
    generation.hosts.remove(id);
    generation.changedNanos = nowNanos;
    count(id, generation, -1);
  }

  private void count(String id, Placed generation, int change) {
    hosts.get(id).all += change;
    hosts.get(id).awake += generation.activity == Activity.INACTIVE ? 0 : change;
  }

  private Optional<String> leastLoaded(int number, Placed generation) {
    return eligible(number).filter(id -> !generation.hosts.contains(id)).min(byLoad(generation));
  }

  private String busiest(Placed generation) {
    return generation.hosts.stream().max(byLoad(generation)).orElseThrow();
  }

  private Comparator<String> byLoad(Placed generation) {
    Comparator<String> all = Comparator.comparingInt(id -> hosts.get(id).all);
    return generation.activity == Activity.INACTIVE
        ? all
        : Comparator.<String>comparingInt(id -> hosts.get(id).awake).thenComparing(all);
  }

  private boolean isEligible(String id, int number) {
    return hosts.get(id).replayer.eligible().contains(number);
  }

  /** The replayers that may host a generation. */
  public Stream<String> eligible(int generation) {
    return hosts.keySet().stream().filter(id -> isEligible(id, generation));
  }

  /** Whether a replayer offers to host a generation that has no replayer yet. */
  public boolean isPending(Collection<Integer> eligible) {
    return eligible.stream()
        .anyMatch(one -> !placed.containsKey(one) || placed.get(one).hosts.isEmpty());
  }

  /** Whether the last {@link #update} had a replayer's current offer. */
  public boolean hasOffer(String nodeId, String instanceId, Collection<Integer> eligible) {
    Host host = hosts.get(nodeId);
    return host != null
        && host.replayer.instanceId().equals(instanceId)
        && host.replayer.eligible().containsAll(eligible);
  }

  /** What a replayer is to host; empty until an {@link #update} has included it. */
  public Optional<GenerationPlacement> placement(String nodeId, String instanceId) {
    if (!hosts.containsKey(nodeId) || !hosts.get(nodeId).replayer.instanceId().equals(instanceId)) {
      return Optional.empty();
    }
    GenerationPlacement.Builder placement = GenerationPlacement.newBuilder();
    placed.forEach(
        (number, generation) -> {
          int index = generation.hosts.indexOf(nodeId);
          if (index == 0
              || (generation.activity == Activity.REMOVING && generation.hosts.isEmpty())) {
            placement.addPrimary(number);
          } else if (index > 0) {
            placement.addSecondary(number);
          }
        });
    return Optional.of(placement.build());
  }

  private static boolean hasPassed(long sinceNanos, Duration duration, long nowNanos) {
    return nowNanos - sinceNanos >= duration.toNanos();
  }
}
