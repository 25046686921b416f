package io.byssus.runtime.quotas;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.QuotaDemand;
import io.byssus.proto.internal.v1.QuotaShare;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Stands before all that a process does for callers. A namespace without a quota costs a look at
 * its entry.
 *
 * <p>A read costs a unit for each 4 KiB of its answer, a write one for each KiB. The control plane
 * sends each process its share of the limit with the answer to its heartbeats, by what all of them
 * were asked for; who hears nothing takes the equal part. {@link CallerAccounts} divides the share
 * among the callers. A caller's own limit is a second budget, shared in the same way.
 */
public final class QuotaGate {
  static final CompletableFuture<Void> OPEN = CompletableFuture.completedFuture(null);

  /** Of what has begun already: longer than anything takes. */
  static final long ENDLESS_NANOS = TimeUnit.DAYS.toNanos(10_000);

  /** In place of a caller, selects the namespace's quota. */
  private static final String QUOTA = "";

  /** Bounds a heartbeat. The budgets divide this number equally. */
  private static final int MAX_REPORTED_CALLERS = 4_096;

  private static final int READ_BYTES = 4 * 1024;
  private static final int WRITE_BYTES = 1024;

  private final Supplier<ClusterImage> map;
  private final NodeRole role;
  private final NamespaceBudget.Shared shared;
  private final RequestCounter requests;
  private final Map<NamespaceBudget.Key, NamespaceBudget> budgets = new ConcurrentHashMap<>();
  private volatile long shareHoldsNanos = TimeUnit.SECONDS.toNanos(4);

  /**
   * A gate that everybody passes who needs no quota.
   *
   * @param role of this process: its likes share a limit equally where no other share was set
   * @param timer lets in those who wait; what they do then must not block
   * @param maxCalls the process's limit on open calls; at most half of them wait for a quota
   */
  public QuotaGate(
      Supplier<ClusterImage> map,
      NodeRole role,
      ScheduledExecutorService timer,
      LongSupplier nanoTime,
      RandomGenerator random,
      int maxCalls) {
    this.map = map;
    this.role = role;
    this.shared =
        new NamespaceBudget.Shared(
            timer, nanoTime, random, new WaitingPlaces(Math.max(1, maxCalls / 2)));
    this.requests = new RequestCounter(map, nanoTime);
  }

  /** Counts the requests of all namespaces, also of those without a quota. */
  public RequestCounter requests() {
    return requests;
  }

  /** What an answer costs, or a piece of it. */
  public static long readUnits(long bytes) {
    return Math.max(1, (bytes + READ_BYTES - 1) / READ_BYTES);
  }

  /** What a write costs. */
  public static long writeUnits(long bytes) {
    return Math.max(1, (bytes + WRITE_BYTES - 1) / WRITE_BYTES);
  }

  /** Whether a namespace has a throughput quota, or a limit for any caller. */
  public static boolean counts(NamespaceEntry namespace) {
    return namespace.getQuota().getUnitsPerSecond() != 0 || namespace.getCallerLimitsCount() != 0;
  }

  /** The units per second of a caller's own limit, or of the quota if it is empty; 0 for none. */
  public static long limit(NamespaceEntry namespace, String caller) {
    if (caller.isEmpty()) {
      return namespace.getQuota().getUnitsPerSecond();
    }
    for (int i = 0; i < namespace.getCallerLimitsCount(); i++) {
      if (namespace.getCallerLimits(i).getCaller().equals(caller)) {
        return namespace.getCallerLimits(i).getUnitsPerSecond();
      }
    }
    return 0;
  }

  /** The lower of the quota and a caller's own limit; {@code Long.MAX_VALUE} without either. */
  public static long lowestLimit(NamespaceEntry namespace, String caller) {
    long quota = limit(namespace, QUOTA);
    long own = limit(namespace, caller);
    return Math.min(quota == 0 ? Long.MAX_VALUE : quota, own == 0 ? Long.MAX_VALUE : own);
  }

  /**
   * Completes when a call may start, at once if it needs no quota; fails with OVERLOADED if it
   * would wait too long.
   *
   * @param caller from {@code CallerName}
   * @param units what it costs at least
   * @param listensNanos for how long the caller waits for the answer: it spends at most half of
   *     that in the queues
   */
  public CompletableFuture<Void> enter(
      NamespaceEntry namespace, String caller, long units, long listensNanos) {
    if (!counts(namespace)) {
      return OPEN;
    }
    long patience = Math.min(ENDLESS_NANOS, listensNanos / 2);
    long longest = Math.min(NamespaceBudget.LONGEST_WAIT.toNanos(), patience);
    return pass(namespace, caller, units, longest, patience);
  }

  /** As {@link #enter}, for what has begun already and must go on: it waits, and is not refused. */
  public CompletableFuture<Void> goOn(NamespaceEntry namespace, String caller, long units) {
    return counts(namespace) ? pass(namespace, caller, units, ENDLESS_NANOS, ENDLESS_NANOS) : OPEN;
  }

  private CompletableFuture<Void> pass(
      NamespaceEntry namespace, String caller, long units, long longest, long patience) {
    CompletableFuture<Void> entered =
        limit(namespace, caller) == 0
            ? passQuota(namespace, caller, units, longest, patience)
            : passBoth(namespace, caller, units, longest, patience);
    if (!entered.isDone() || entered.isCompletedExceptionally()) {
      requests.throttled(namespace.getRules().getNamespaceId(), caller);
    }
    return entered;
  }

  /** The caller's own limit comes first, so that what it refuses is no demand for the quota. */
  private CompletableFuture<Void> passBoth(
      NamespaceEntry namespace, String caller, long units, long longest, long patience) {
    boolean endless = longest == ENDLESS_NANOS;
    // A queue that is always full must leave time to wait in the second one.
    boolean halves = !endless && enforces(namespace);
    long start = shared.nanoTime().getAsLong();
    return budget(namespace, caller)
        .enter(caller, units, halves ? longest / 2 : longest, patience)
        .thenCompose(
            admitted -> {
              long spent = endless ? 0 : shared.nanoTime().getAsLong() - start;
              return passQuota(namespace, caller, units, longest - spent, patience - spent);
            });
  }

  private CompletableFuture<Void> passQuota(
      NamespaceEntry namespace, String caller, long units, long longest, long patience) {
    if (enforces(namespace)) {
      return budget(namespace, QUOTA).enter(caller, units, longest, patience);
    }
    countOnly(namespace, units);
    return OPEN;
  }

  private static boolean enforces(NamespaceEntry namespace) {
    return limit(namespace, QUOTA) != 0 && !namespace.getQuota().getCountOnly();
  }

  private void countOnly(NamespaceEntry namespace, long units) {
    if (limit(namespace, QUOTA) != 0) {
      budget(namespace, QUOTA).count(units);
    }
  }

  /** A call that was admitted has cost more than it said. */
  public void payMore(NamespaceEntry namespace, String caller, long units) {
    if (units <= 0 || !counts(namespace)) {
      return;
    }
    if (limit(namespace, caller) != 0) {
      budget(namespace, caller).payMore(caller, units);
    }
    if (enforces(namespace)) {
      budget(namespace, QUOTA).payMore(caller, units);
    } else {
      countOnly(namespace, units);
    }
  }

  private NamespaceBudget budget(NamespaceEntry namespace, String limitedCaller) {
    var key = new NamespaceBudget.Key(namespace.getRules().getNamespaceId(), limitedCaller);
    NamespaceBudget present = budgets.get(key);
    if (present != null) {
      return present;
    }
    long limit = limit(namespace, limitedCaller);
    String name = namespace.getRules().getName();
    return budgets.computeIfAbsent(
        key, any -> new NamespaceBudget(key, name, limit, equalShare(limit), shared));
  }

  private double equalShare(long limit) {
    long processes =
        map.get().nodes().stream().filter(node -> node.getRole() == role && node.getUp()).count();
    return (double) limit / Math.max(1, processes);
  }

  /** Adds the demand to a heartbeat, and drops the budgets that are no longer in use. */
  public void report(HeartbeatRequest.Builder heartbeat) {
    requests.report(heartbeat);
    ClusterImage image = map.get();
    int maxCallers = Math.max(2, MAX_REPORTED_CALLERS / Math.max(1, budgets.size()));
    budgets.forEach(
        (key, budget) -> {
          QuotaDemand demand = budget.report(maxCallers, shareHoldsNanos / 4);
          NamespaceEntry namespace =
              image.namespace(key.namespaceId()).orElse(NamespaceEntry.getDefaultInstance());
          long limit = limit(namespace, key.limitedCaller());
          if (key.limitedCaller().isEmpty() ? !enforces(namespace) : limit == 0) {
            budget.letAllIn();
          }
          if (limit == 0 || (demand.getAskedPerSecond() == 0 && budget.isAtRest())) {
            budgets.remove(key);
            return;
          }
          budget.limit(limit, equalShare(limit), shareHoldsNanos);
          heartbeat.addQuotaDemands(demand);
        });
  }

  /** Takes the shares that the control plane sends. */
  public void answered(HeartbeatResponse answer) {
    // Two heartbeats; a heartbeat comes with each third of the lease.
    shareHoldsNanos = TimeUnit.MILLISECONDS.toNanos(answer.getLeaseMs()) * 2 / 3;
    for (QuotaShare share : answer.getQuotaSharesList()) {
      NamespaceBudget budget =
          budgets.get(new NamespaceBudget.Key(share.getNamespaceId(), share.getLimitedCaller()));
      if (budget != null) {
        budget.share(share);
      }
    }
  }
}
