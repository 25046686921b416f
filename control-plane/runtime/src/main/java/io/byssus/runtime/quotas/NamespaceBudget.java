package io.byssus.runtime.quotas;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.internal.v1.QuotaDemand;
import io.byssus.proto.internal.v1.QuotaShare;
import io.byssus.runtime.quotas.CallerAccount.Waiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * One process's share of a namespace's quota, or of a caller's own limit. Each caller has a queue
 * for its requests that {@link CallerAccounts} does not admit yet. A request that would wait too
 * long is refused, with a time to retry after. Thread-safe.
 */
final class NamespaceBudget {
  static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

  /** The rate may rise while a request waits by the old one. */
  private static final double LONGEST_SLEEP_NANOS = 5e8;

  private static final long SHORTEST_SLEEP_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  /** So many seconds of its share a process may save. */
  private static final double SAVED_SECONDS = 2;

  /** Of a small share, so many units: calls come too unevenly for less. */
  private static final double LEAST_SAVED = 10;

  private final Key key;
  private final String name;
  private final Shared shared;

  private final CallerAccounts accounts;
  private final Set<CallerAccount> waiting = new LinkedHashSet<>();
  private double equalShare;
  private boolean waking;
  private long wakeNanos;
  private long answeredNanos;
  private long reportedNanos;
  private QuotaDemand reported;
  private double asked;
  private double taken;

  /** Identifies a budget; {@code limitedCaller} is empty for the namespace's quota. */
  record Key(int namespaceId, String limitedCaller) {}

  /** What all budgets of a process use. */
  record Shared(
      ScheduledExecutorService timer,
      LongSupplier nanoTime,
      RandomGenerator random,
      WaitingPlaces places) {}

  NamespaceBudget(Key key, String name, double limit, double equalShare, Shared shared) {
    this.key = key;
    this.name = name;
    this.shared = shared;
    long now = now();
    this.reportedNanos = now;
    this.answeredNanos = now;
    this.equalShare = equalShare;
    this.accounts = new CallerAccounts(equalShare, saved(equalShare), now);
    accounts.setLimit(limit, equalShare, now);
  }

  private long now() {
    return shared.nanoTime.getAsLong();
  }

  private double saved(double share) {
    return Math.max(SAVED_SECONDS * share, Math.min(LEAST_SAVED, LEAST_SAVED * equalShare));
  }

  /**
   * Sets the limit, and its equal part for each process, which applies while the control plane sets
   * no share.
   *
   * @param staleNanos how long a share holds that the control plane set
   */
  synchronized void limit(double limit, double share, long staleNanos) {
    long now = now();
    equalShare = share;
    accounts.setLimit(limit, share, now);
    if (now - answeredNanos > staleNanos) {
      accounts.setShare(share, saved(share), List.of(), now);
    }
  }

  /** The control plane has set a share. */
  synchronized void share(QuotaShare given) {
    long now = now();
    answeredNanos = now;
    double share = Math.max(given.getUnitsPerSecond(), equalShare / 100);
    accounts.setShare(share, saved(Math.max(share, equalShare)), given.getCallersList(), now);
  }

  /**
   * Completes when a request is admitted that costs so many units, or more: see {@link #payMore}.
   *
   * @param longestNanos a request that would wait longer is refused at once
   * @param patienceNanos a request that has waited longer is refused after all: shares change, and
   *     calls may cost more than they declare
   */
  synchronized CompletableFuture<Void> enter(
      String caller, double units, long longestNanos, long patienceNanos) {
    long now = now();
    asked += units;
    CallerAccount account = accounts.request(caller, units, now);
    if (account.queue.isEmpty() && accounts.admits(account)) {
      accounts.add(account, units, 0);
      taken += units;
      return QuotaGate.OPEN;
    }
    double wait = accounts.secondsUntil(account, account.waitingUnits);
    if (longestNanos != QuotaGate.ENDLESS_NANOS
        && (wait * 1e9 > longestNanos || !shared.places.hasRoom(account.queue.size()))) {
      return CompletableFuture.failedFuture(refusal(account, wait));
    }
    var turn = new CompletableFuture<Void>();
    shared.places.take();
    account.queue.add(new Waiter(turn, units, now + patienceNanos));
    accounts.add(account, 0, units);
    waiting.add(account);
    wakeFor(account, now);
    return turn;
  }

  /** The delay is random, so that requests that were refused together do not return together. */
  private ByssusException refusal(CallerAccount account, double waitSeconds) {
    long millis = (long) (1_000 * waitSeconds * (0.5 + shared.random.nextDouble()));
    String cause =
        key.limitedCaller.isEmpty()
            ? "namespace '" + name + "' has used up its quota for caller '" + account.caller
            : "caller '" + account.caller + "' has used up its own quota in namespace '" + name;
    return new ByssusException(
        ErrorCode.OVERLOADED,
        cause + "'; retry in " + millis + " ms",
        List.of(),
        Map.of(GrpcErrors.RETRY_AFTER_MS, Long.toString(millis), GrpcErrors.QUOTA, name),
        null);
  }

  /** Counts units that need no budget, and are never owed. */
  synchronized void count(double units) {
    asked += units;
    taken += units;
  }

  /** Charges what an admitted request has cost beyond its declared units. */
  synchronized void payMore(String caller, double units) {
    count(units);
    accounts.add(accounts.request(caller, units, now()), units, 0);
  }

  /** Schedules {@link #wake} for an account's first request, unless an earlier one is due. */
  private void wakeFor(CallerAccount account, long now) {
    long nanos =
        (long) Math.min(accounts.secondsUntil(account, 0) * 1e9, LONGEST_SLEEP_NANOS)
            + SHORTEST_SLEEP_NANOS;
    long at = now + nanos;
    if (!waking || at + SHORTEST_SLEEP_NANOS - wakeNanos < 0) {
      waking = true;
      wakeNanos = at;
      shared.timer.schedule(() -> wake(at), nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void wake(long scheduledFor) {
    List<Runnable> completions = new ArrayList<>();
    synchronized (this) {
      if (!waking || wakeNanos != scheduledFor) {
        return;
      }
      waking = false;
      long now = now();
      accounts.pay(now);
      waiting.forEach(account -> serve(account, now, completions));
      waiting.removeIf(account -> account.queue.isEmpty());
      waiting.stream()
          .min((a, b) -> Double.compare(a.debt / a.weight, b.debt / b.weight))
          .ifPresent(first -> wakeFor(first, now));
    }
    completions.forEach(Runnable::run);
  }

  /**
   * Admits the first requests of a queue. One that has waited too long is refused and costs
   * nothing; otherwise the budget would go to requests whose clients have left.
   */
  private void serve(CallerAccount account, long now, List<Runnable> completions) {
    while (!account.queue.isEmpty()) {
      boolean late = account.queue.element().leavesNanos() - now < 0;
      if (!late && !accounts.admits(account)) {
        return;
      }
      Waiter next = account.queue.remove();
      shared.places.release();
      accounts.add(account, late ? 0 : next.units(), -next.units());
      if (late) {
        double wait = accounts.secondsUntil(account, account.waitingUnits);
        completions.add(() -> next.turn().completeExceptionally(refusal(account, wait)));
      } else {
        taken += next.units();
        completions.add(() -> next.turn().complete(null));
      }
    }
  }

  /** The limit was lifted: admits all waiting requests. */
  synchronized void letAllIn() {
    for (CallerAccount account : waiting) {
      List<Waiter> all = List.copyOf(account.queue);
      account.queue.clear();
      accounts.add(account, 0, -account.waitingUnits);
      all.forEach(each -> shared.places.release());
      shared.timer.execute(() -> all.forEach(next -> next.turn().complete(null)));
    }
    waiting.clear();
  }

  /** Whether nothing is owed and no request waits, so that a new budget would be the same. */
  synchronized boolean isAtRest() {
    return waiting.isEmpty() && accounts.isAtRest(now());
  }

  /**
   * The units per second that were requested and admitted since the last report.
   *
   * @param minNanos the shortest period to measure; in a shorter one, one request is a high rate
   */
  synchronized QuotaDemand report(int maxCallers, long minNanos) {
    long now = now();
    if (reported != null && now - reportedNanos < minNanos) {
      return reported;
    }
    double seconds = Math.max(1, Math.max(minNanos, now - reportedNanos)) / 1e9;
    accounts.pay(now);
    reported =
        QuotaDemand.newBuilder()
            .setNamespaceId(key.namespaceId)
            .setLimitedCaller(key.limitedCaller)
            .setAskedPerSecond((long) Math.ceil(asked / seconds))
            .setTakenPerSecond((long) Math.ceil(taken / seconds))
            .addAllCallers(accounts.report(seconds, maxCallers))
            .build();
    asked = 0;
    taken = 0;
    reportedNanos = now;
    return reported;
  }
}
