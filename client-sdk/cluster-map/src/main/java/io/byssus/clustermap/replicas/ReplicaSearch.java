package io.byssus.clustermap.replicas;

import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.health.HaltAdvice;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.proto.internal.v1.ShardView;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One read's way through a shard's replicas: each at most once per round, rounds without end. The
 * order is made anew for every step, since reports and failures come in meanwhile. Not thread-safe.
 */
public final class ReplicaSearch {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
  private static final Duration MAX_PAUSE = Duration.ofMillis(320);
  private static final int MAX_SHOWN_CHARS = 200;

  /** Which replicas a search returns. */
  public enum Scope {
    /** All of them. A halted replica still has the results of the writes that it has applied. */
    WRITE_RESULTS,
    /** Those that may return records: see {@link ShardRouter#forRecords}. */
    RECORDS,
    /** Only the best one, once, and only if it is known to serve reads. */
    ONE_SERVING
  }

  private final ShardRouter router;
  private final Scope scope;
  private final int shard;
  private final long atLeast;
  private final boolean patient;
  private final Runnable retried;
  private final Set<String> triedInRound = new HashSet<>();
  private final Map<String, ByssusException> failures = new LinkedHashMap<>();

  /** Created on demand, because nearly every read ends in its first round. */
  private Backoff backoff;

  private boolean others;
  private boolean halted;

  /**
   * A search for a replica of a shard.
   *
   * @param atLeast the position that it must have applied; 0: any
   * @param patient whether a replica that is behind is worth another round; else the read is over
   *     when all are
   * @param retried told of every replica that is named after another has failed
   */
  public ReplicaSearch(
      ShardRouter router, Scope scope, int shard, long atLeast, boolean patient, Runnable retried) {
    this.router = router;
    this.scope = scope;
    this.shard = shard;
    this.atLeast = atLeast;
    this.patient = patient;
    this.retried = retried;
  }

  public int shard() {
    return shard;
  }

  /** The next replica to ask; empty where this round has asked all. */
  public Optional<Replica> next() {
    if (scope == Scope.ONE_SERVING) {
      return failures.isEmpty() ? router.serving(shard, atLeast) : Optional.empty();
    }
    ShardRouter.Choice choice =
        scope == Scope.RECORDS
            ? router.forRecords(shard, atLeast)
            : new ShardRouter.Choice(router.replicas(shard, atLeast), false);
    List<Replica> replicas = choice.replicas();
    halted = choice.halted();
    for (Replica replica : replicas) {
      if (triedInRound.add(replica.nodeId())) {
        others = triedInRound.size() < replicas.size();
        if (!failures.isEmpty()) {
          retried.run();
        }
        return Optional.of(replica);
      }
    }
    return Optional.empty();
  }

  /** The view to request from the replica that {@link #next} returned last. */
  public ShardView view(ReadLevel level) {
    ShardView view = level.view(shard, atLeast);
    return halted ? view.toBuilder().setAllowHalted(true).build() : view;
  }

  /** Whether this round had more to name when {@link #next} named one. */
  public boolean hasOthers() {
    return others;
  }

  /**
   * A replica failed.
   *
   * @return whether another may do better
   */
  public boolean failed(Replica replica, ByssusException failure) {
    failures.put(replica.nodeId(), failure);
    switch (failure.code()) {
      case NO_REPLICA, SHUTTING_DOWN -> router.suspect(replica);
      case DEADLINE_PASSED -> {
        // While it waits for a position a healthy server is silent for as long as a hung one.
        if (scope != Scope.ONE_SERVING && router.reached(replica, shard, atLeast)) {
          router.suspect(replica);
        }
      }
      default -> {}
    }
    return mayHelpElsewhere(failure.code());
  }

  /** Records the latency of a short read. Thread-safe. */
  public void took(Replica replica, long nanos) {
    router.took(replica, nanos);
  }

  /** Starts another round; returns how long to wait before it. */
  public Duration newRound() {
    triedInRound.clear();
    if (backoff == null) {
      backoff = Backoff.withoutJitter(FIRST_PAUSE, MAX_PAUSE);
    }
    return Duration.ofNanos(backoff.nextNanos());
  }

  /**
   * Whether all replicas, each asked in this round, gave a reason that another round will not mend
   * soon: the log is away, all are older than the read allows, none knows the call, or none knows
   * the namespace, for which each has waited; or all are damaged. A search for one replica has no
   * second round.
   */
  public boolean hopeless() {
    return scope == Scope.ONE_SERVING
        || areAllDamaged()
        || (!triedInRound.isEmpty()
            && triedInRound.stream().allMatch(nodeId -> isLasting(failures.get(nodeId))));
  }

  private boolean areAllDamaged() {
    if (scope != Scope.RECORDS) {
      return false;
    }
    Map<String, String> reasons = new HashMap<>(router.haltReasons(shard));
    failures.forEach((nodeId, failure) -> reasons.putIfAbsent(nodeId, failure.getMessage()));
    List<Replica> all = router.replicas(shard, Position.NONE);
    return !all.isEmpty()
        && all.stream()
            .allMatch(replica -> HaltAdvice.isDamage(reasons.getOrDefault(replica.nodeId(), "")));
  }

  private boolean isLasting(ByssusException failure) {
    return failure != null
        && (failure.code() == ErrorCode.LOG_UNAVAILABLE
            || failure.code() == ErrorCode.NAMESPACE_NOT_FOUND
            || failure.code() == ErrorCode.NOT_SUPPORTED
            || (failure.code() == ErrorCode.REPLICA_BEHIND && !patient));
  }

  /** Whether a replica has failed. */
  public boolean hasFailures() {
    return !failures.isEmpty();
  }

  /** Why no replica answered in time. */
  public ByssusException exhausted() {
    boolean damaged = areAllDamaged();
    StringBuilder message =
        new StringBuilder(
            damaged
                ? "every replica of shard "
                    + shard
                    + " has a damaged file ('byssus status' shows whether it is being"
                    + " rebuilt)"
                : "no replica of shard " + shard + " answered in time");
    Map<String, ByssusException> reasons = new LinkedHashMap<>(failures);
    router
        .haltReasons(shard)
        .forEach(
            (nodeId, reason) ->
                reasons.putIfAbsent(nodeId, new ByssusException(ErrorCode.REPLICA_HALTED, reason)));
    reasons.forEach((nodeId, failure) -> message.append("; ").append(shown(nodeId, failure)));
    return new ByssusException(damaged ? ErrorCode.REPLICA_HALTED : code(), message.toString());
  }

  public static boolean mayHelpElsewhere(ErrorCode code) {
    return switch (code) {
      case NO_REPLICA,
          // One server may be cut off from the log, and another not.
          LOG_UNAVAILABLE,
          REPLICA_BEHIND,
          SHARD_NOT_HERE,
          REPLICA_HALTED,
          OVERLOADED,
          SHUTTING_DOWN,
          DEADLINE_PASSED,
          INTERNAL_FAULT,
          // Servers are upgraded one by one.
          NOT_SUPPORTED,
          // Who asks has found the namespace in its own map: this server's map is another.
          NAMESPACE_NOT_FOUND ->
          true;
      default -> false;
    };
  }

  private ErrorCode code() {
    if (failures.values().stream().anyMatch(f -> f.code() == ErrorCode.LOG_UNAVAILABLE)) {
      return ErrorCode.LOG_UNAVAILABLE;
    }
    boolean behind =
        failures.values().stream()
            .anyMatch(
                failure ->
                    failure.code() == ErrorCode.REPLICA_BEHIND
                        || (failure.code() == ErrorCode.DEADLINE_PASSED
                            && atLeast != Position.NONE));
    if (behind) {
      return ErrorCode.REPLICA_BEHIND;
    }
    Set<ErrorCode> codes =
        failures.values().stream().map(ByssusException::code).collect(Collectors.toSet());
    ErrorCode only = codes.size() == 1 ? codes.iterator().next() : ErrorCode.NO_REPLICA;
    return switch (only) {
      case OVERLOADED, INTERNAL_FAULT, DEADLINE_PASSED, NOT_SUPPORTED -> only;
      default -> ErrorCode.NO_REPLICA;
    };
  }

  private static String shown(String nodeId, ByssusException failure) {
    String text = nodeId + ": " + failure.code() + ", " + failure.getMessage();
    return text.length() <= MAX_SHOWN_CHARS ? text : text.substring(0, MAX_SHOWN_CHARS) + "…";
  }
}
