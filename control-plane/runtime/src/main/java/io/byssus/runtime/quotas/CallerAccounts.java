package io.byssus.runtime.quotas;

import io.byssus.model.CallerNames;
import io.byssus.proto.internal.v1.CallerDemand;
import io.byssus.proto.internal.v1.CallerShare;
import io.byssus.proto.internal.v1.CallerShare.Standing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Divides a process's share of a limit among callers, by weighted processor sharing. Not
 * thread-safe.
 *
 * <p>An admitted request becomes a debt of its caller, and the caller's next request waits until
 * the debt is paid. The share pays all debts at the same time, in proportion to the callers'
 * weights; what remains is saved for all. A large request therefore delays only its own caller.
 *
 * <p>The share follows demand one heartbeat late. To bridge that time, a caller that uses little
 * may continue with a bounded debt; see {@link #hasCredit}.
 */
final class CallerAccounts {
  /** Further callers share the account {@link CallerNames#OTHER}. */
  static final int MAX_ACCOUNTS = 256;

  /**
   * New accounts are opened in bursts of this size, and then at a tenth of the equal share. Each
   * admits a request, so a client with a new name in every request would otherwise take it all.
   */
  private static final int OPENING_BURST = 32;

  /** The credit, in seconds of the whole limit. */
  private static final double CREDIT_SECONDS = 0.5;

  private static final double MIN_WEIGHT = 0.001;

  /** An idle account is closed when its {@link CallerAccount#recent} falls below this. */
  private static final double MIN_RECENT = 0.1;

  private final Map<String, CallerAccount> accounts = new HashMap<>();
  private final List<CallerAccount> active = new ArrayList<>();
  private final UnitBucket openings;
  private double perSecond;
  private double maxSaved;
  private double saved;
  private double limit;
  private long paidNanos;

  /** Starts with full savings. */
  CallerAccounts(double perSecond, double maxSaved, long nowNanos) {
    this.perSecond = perSecond;
    this.maxSaved = maxSaved;
    this.saved = maxSaved;
    this.paidNanos = nowNanos;
    this.openings = new UnitBucket(1, OPENING_BURST, nowNanos);
  }

  void setLimit(double newLimit, double equalShare, long nowNanos) {
    limit = newLimit;
    openings.set(Math.max(1, equalShare / 10), OPENING_BURST, nowNanos);
  }

  /** Sets the share. Callers that are not listed get the weight 1 and no standing. */
  void setShare(double newPerSecond, double newMaxSaved, List<CallerShare> callers, long nowNanos) {
    pay(nowNanos);
    perSecond = newPerSecond;
    maxSaved = newMaxSaved;
    saved = Math.min(saved, maxSaved);
    for (CallerAccount account : accounts.values()) {
      account.weight = 1;
      account.standing = Standing.STANDING_UNSPECIFIED;
    }
    for (CallerShare share : callers) {
      CallerAccount account = accounts.get(share.getCaller());
      if (account != null) {
        account.weight = Math.max(MIN_WEIGHT, share.getWeight());
        account.standing = share.getStanding();
      }
    }
  }

  /** Records a request, and returns the account that it belongs to. */
  CallerAccount request(String caller, double units, long nowNanos) {
    pay(nowNanos);
    CallerAccount account = accounts.get(caller);
    if (account == null) {
      boolean opens = accounts.size() < MAX_ACCOUNTS && openings.hasSome(nowNanos);
      openings.take(opens ? 1 : 0);
      account = accounts.computeIfAbsent(opens ? caller : CallerNames.OTHER, CallerAccount::new);
    }
    account.asked += units;
    account.recent += units;
    return account;
  }

  /** Changes an account's debt and waiting units. Savings cover what they can at once. */
  void add(CallerAccount account, double debt, double waitingUnits) {
    account.debt += debt;
    account.waitingUnits += waitingUnits;
    if (account.backlog() < 0) {
      // The share has paid for a request that was refused afterwards.
      saved -= account.backlog();
      account.debt = -account.waitingUnits;
    }
    if (!account.active) {
      account.active = true;
      active.add(account);
    }
    pay(paidNanos);
  }

  /** Divides the units that have accrued among the accounts with a backlog. */
  void pay(long nowNanos) {
    double units = saved + perSecond * (nowNanos - paidNanos) / 1e9;
    paidNanos = nowNanos;
    while (!active.isEmpty()) {
      double weights = 0;
      double untilFirstIsPaid = Double.MAX_VALUE;
      for (CallerAccount account : active) {
        weights += account.weight;
        untilFirstIsPaid = Math.min(untilFirstIsPaid, account.backlog() / account.weight);
      }
      boolean exhausted = untilFirstIsPaid * weights > units;
      payEach(exhausted ? units / weights : untilFirstIsPaid);
      if (exhausted) {
        units = 0;
        break;
      }
      units -= untilFirstIsPaid * weights;
    }
    saved = Math.min(maxSaved, units);
  }

  private void payEach(double unitsPerWeight) {
    for (int i = active.size() - 1; i >= 0; i--) {
      CallerAccount account = active.get(i);
      if (account.backlog() / account.weight <= unitsPerWeight) {
        account.debt = -account.waitingUnits;
        account.active = false;
        active.remove(i);
      } else {
        account.debt -= unitsPerWeight * account.weight;
      }
    }
  }

  /** Whether the next request of an account is admitted. */
  boolean admits(CallerAccount account) {
    if (account.debt > 0) {
      return hasCredit(account);
    }
    return account.debt < 0 || saved > 0 || active.size() > (account.active ? 1 : 0);
  }

  /**
   * Credit goes to a caller that the control plane reports as within its share. Without a report,
   * it goes to one that has requested little, if other callers may have used up the savings. The
   * larger debts of others divide it, which bounds the sum.
   */
  private boolean hasCredit(CallerAccount account) {
    boolean eligible =
        account.standing == Standing.STANDING_UNSPECIFIED
            ? accounts.size() > 1 && account.recent < limit
            : account.standing == Standing.WITHIN_SHARE;
    if (!eligible) {
      return false;
    }
    int larger = 0;
    for (CallerAccount other : active) {
      larger += other != account && other.debt >= account.debt ? 1 : 0;
    }
    return account.debt * Math.max(1, larger) < CREDIT_SECONDS * limit;
  }

  /** How long it takes to pay an account's debt and some more units, if no request arrives. */
  double secondsUntil(CallerAccount account, double moreUnits) {
    double own = Math.max(0, account.debt + moreUnits);
    double units = own;
    for (CallerAccount other : active) {
      units +=
          other == account ? 0 : Math.min(other.backlog(), own * other.weight / account.weight);
    }
    return units / perSecond;
  }

  /** Also without full savings once all accounts are closed: an idle share hardly refills them. */
  boolean isAtRest(long nowNanos) {
    pay(nowNanos);
    return active.isEmpty() && (saved >= maxSaved || accounts.isEmpty());
  }

  /** The demand of the busiest callers since the last report, and the sum of the others. */
  List<CallerDemand> report(double seconds, int maxCallers) {
    List<CallerAccount> busiest = new ArrayList<>(accounts.values());
    busiest.sort(Comparator.comparingDouble((CallerAccount each) -> -each.recent));
    List<CallerDemand> demands = new ArrayList<>();
    CallerDemand.Builder other = CallerDemand.newBuilder().setCaller(CallerNames.OTHER);
    for (CallerAccount account : busiest) {
      if (demands.size() < maxCallers && !account.caller.equals(CallerNames.OTHER)) {
        var own = CallerDemand.newBuilder().setCaller(account.caller);
        demands.add(addTo(own, account, seconds).build());
      } else {
        addTo(other, account, seconds);
      }
      account.reportedDebt = account.debt;
      account.asked = 0;
      account.recent /= 2;
    }
    if (busiest.size() > demands.size()) {
      demands.add(other.build());
    }
    closeIdle(busiest);
    return demands;
  }

  private static CallerDemand.Builder addTo(
      CallerDemand.Builder demand, CallerAccount account, double seconds) {
    // A caller that waits for an old debt sends nothing, but it uses the units that pay the debt.
    double repaid = account.queue.isEmpty() ? 0 : Math.max(0, account.reportedDebt - account.debt);
    return demand
        .setAskedPerSecond(demand.getAskedPerSecond() + (account.asked + repaid) / seconds)
        .setDebt(demand.getDebt() + Math.max(0, account.debt));
  }

  /** Also leaves room in a full table, so that a busy newcomer gets an account of its own. */
  private void closeIdle(List<CallerAccount> busiestFirst) {
    for (int i = 0; i < busiestFirst.size(); i++) {
      CallerAccount account = busiestFirst.get(i);
      if (account.isIdle() && (account.recent < MIN_RECENT || i >= MAX_ACCOUNTS - OPENING_BURST)) {
        accounts.remove(account.caller);
      }
    }
  }
}
