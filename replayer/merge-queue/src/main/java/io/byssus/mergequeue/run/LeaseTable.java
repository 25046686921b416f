package io.byssus.mergequeue.run;

import io.byssus.mergequeue.state.Lines;
import io.byssus.proto.mergequeue.v1.Action;
import io.byssus.proto.mergequeue.v1.CheckStatus;
import io.byssus.proto.mergequeue.v1.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Who works on which action. No part of the queue's state: after a fail-over the table is empty,
 * and workers take their leases along by renewing them. Thread-safe; times are those of {@link
 * System#nanoTime}.
 */
final class LeaseTable {
  /** How long a lease lasts that is not renewed. */
  static final Duration LEASE = Duration.ofSeconds(8);

  private static final long LEASE_NANOS = LEASE.toNanos();
  private static final long REST_NANOS = Duration.ofSeconds(3).toNanos();
  private static final long MAX_BACKOFF_SECONDS = 120;

  private Map<String, Lease> leases = new LinkedHashMap<>();
  private boolean begun;
  private long lookedAt;

  private static final class Lease {
    private final Action action;
    private String worker = "";
    private boolean renewed;
    private long until;
    private List<CheckStatus> finished = List.of();

    /** It is given to nobody before. */
    private long restsUntil;

    private Lease(Action action, long restsUntil) {
      this.action = action;
      this.restsUntil = restsUntil;
    }

    private void end(long rest) {
      worker = "";
      renewed = false;
      finished = List.of();
      restsUntil = rest;
    }
  }

  private static String key(Action action) {
    Step last = Lines.last(action.getLineList());
    String key = last.getName() + "#" + action.getAttempt() + "#" + action.getVersion();
    // From another commit on, or of a candidate that was made anew, it is another push, but the
    // same check. A candidate's check does not become the tip's: its report would be ignored.
    return action.getAttempt() > 0
        ? key + (action.getLineCount() == 1 ? "#tip" : "")
        : key + "#" + action.getLine(0).getCommit() + "#" + last.getCommit();
  }

  /**
   * Takes note of what is to be done now.
   *
   * @param tipFailures how often in a row the branch itself has failed its checks
   */
  synchronized void follow(List<Action> actions, int tipFailures, long now) {
    Map<String, Lease> next = new LinkedHashMap<>();
    for (Action action : actions) {
      Lease known = leases.get(key(action));
      // What is there at first may be worked on already: its worker will report it.
      long rest = Math.max(begun ? 0 : LEASE_NANOS, backoffNanos(action, tipFailures));
      next.put(key(action), known == null ? new Lease(action, now + rest) : known);
    }
    leases = next;
    lookedAt = begun ? lookedAt : now;
    begun = true;
  }

  /**
   * A broken branch is checked until it passes. Each run adds an event to the history and can start
   * a CI job, so the pause between runs doubles from one second.
   */
  private static long backoffNanos(Action action, int tipFailures) {
    boolean checksTip = action.getAttempt() > 0 && action.getLineCount() == 1;
    return checksTip && tipFailures > 1
        ? TimeUnit.SECONDS.toNanos(
            Math.min(MAX_BACKOFF_SECONDS, 1L << Math.min(tipFailures - 2, 30)))
        : 0;
  }

  /** Gives the most urgent action that nobody works on to a worker. */
  synchronized Optional<Action> lease(String worker, boolean checks, long now) {
    for (Lease lease : leases.values()) {
      if (lease.action.getAttempt() > 0 == checks
          && lease.worker.isEmpty()
          && now - lease.restsUntil >= 0) {
        lease.worker = worker;
        lease.until = now + LEASE_NANOS;
        return Optional.of(lease.action);
      }
    }
    return Optional.empty();
  }

  /** Returns whether the worker is to go on. */
  synchronized boolean renew(String worker, Action action, long now) {
    Lease lease = leases.get(key(action));
    if (lease == null || (!lease.worker.isEmpty() && !lease.worker.equals(worker))) {
      return false;
    }
    lease.worker = worker;
    lease.renewed = true;
    lease.until = now + LEASE_NANOS;
    return true;
  }

  /** The worker cannot do it now; after a rest somebody else may. */
  synchronized void giveBack(String worker, Action action, long now) {
    Lease lease = leases.get(key(action));
    if (lease != null && lease.worker.equals(worker)) {
      lease.end(now + REST_NANOS);
    }
  }

  /**
   * Ends leases that were not renewed in time.
   *
   * @return the checks that have lost their worker. They are returned again later, unless the queue
   *     has heard of it by then
   */
  synchronized List<Action> expire(long now) {
    List<Action> lost = new ArrayList<>();
    // After a pause of this process nobody could renew anything.
    boolean slept = now - lookedAt > LEASE_NANOS / 2;
    lookedAt = now;
    for (Lease lease : leases.values()) {
      if (lease.worker.isEmpty()) {
        continue;
      }
      if (slept) {
        lease.until = now + LEASE_NANOS;
      } else if (now - lease.until >= 0) {
        if (lease.renewed && lease.action.getAttempt() > 0) {
          lost.add(lease.action);
          lease.until = now + LEASE_NANOS;
        } else {
          lease.end(now);
        }
      }
    }
    return lost;
  }

  /** Records the progress of a leased action, and returns whether it has changed. */
  synchronized boolean progress(Action action, List<CheckStatus> finished) {
    Lease lease = leases.get(key(action));
    if (lease == null || lease.finished.equals(finished)) {
      return false;
    }
    lease.finished = finished;
    return true;
  }

  /** The checks of an action that have a result, as its worker last reported. */
  synchronized List<CheckStatus> finishedChecks(Action action) {
    Lease lease = leases.get(key(action));
    return lease == null ? List.of() : lease.finished;
  }

  /** Who works on an action; empty: nobody. */
  synchronized String worker(Action action) {
    Lease lease = leases.get(key(action));
    return lease == null ? "" : lease.worker;
  }
}
