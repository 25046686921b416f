package io.byssus.sinks.delivery;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.byssus.clustermap.Backoff;
import io.byssus.sinks.delivery.Lane.Row;
import io.byssus.sinks.delivery.ReceiverHistory.Evidence;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Decides when a failed request is repeated, and when its change becomes a dead letter.
 *
 * <p>No status proves that a change is at fault, because a receiver with a wrong secret rejects
 * every request. Only a <em>strike</em> counts: a failure after which another request began and
 * succeeded. An outage therefore causes at most one strike. A receiver that fails at random causes
 * more, but it also accepts keys that have failed, which raises the number of strikes required.
 *
 * <p>If no other change is being sent, a <em>probe</em> can repeat an accepted request instead.
 */
final class RetryPlanner {
  static final Duration FIRST_DELAY = Duration.ofMillis(500);
  static final Duration MAX_DELAY = Duration.ofMinutes(1);
  static final long MAX_RETRY_AFTER_MS = Duration.ofHours(1).toMillis();

  /** Applies to a key whose changes all become dead letters, so that it can keep up. */
  private static final Duration SHORT_DELAY = Duration.ofMillis(10);

  private static final long GIVE_UP_MS = Duration.ofHours(1).toMillis();
  private static final long GIVE_UP_REJECTED_MS = Duration.ofSeconds(5).toMillis();

  /** Applies if the failing keys stop the other keys of their partition. */
  private static final long GIVE_UP_WHEN_FULL_MS = Duration.ofMinutes(1).toMillis();

  /** The minimum if a large share of the keys fails, as it does while one shard is down. */
  private static final long GIVE_UP_MANY_MS = Duration.ofMinutes(10).toMillis();

  private static final long RECENT_MS = 1_000;
  private static final int FEW_KEYS = 20;
  private static final int MIN_ACCEPTED_PER_FAILING_KEY = 4;
  private static final int FEW_CHANGES = 3;

  /** Replaces {@link BlameLimits#maxStreak} in a first load and in a full partition. */
  private static final int MAX_BLOCKING_STREAK = 100;

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /** Applies if a change blocks no others. Its attempts in between save most of the probes. */
  private static final long SLOW_PROBE_INTERVAL_MS = 10_000;

  private final BlameLimits limits;
  private final RequestQueue requests;
  private final RandomGenerator random;
  private final ReceiverHistory history = new ReceiverHistory();
  private final Backoff probeBackoff;

  /** When the last outage of more than a few changes ended. */
  private long recoveredMs = Long.MIN_VALUE;

  private boolean wantsProbe;
  private long nextProbeMs = Long.MIN_VALUE;

  RetryPlanner(BlameLimits limits, RequestQueue requests, RandomGenerator random) {
    this.limits = limits;
    this.requests = requests;
    this.random = random;
    this.probeBackoff = new Backoff(PROBE_INTERVAL, MAX_DELAY, random);
  }

  ReceiverState receiverState() {
    return requests.state(history.isDown());
  }

  void accepted(Task task, long nowMs) {
    requests.accepted(task);
    Row row = task.item.row;
    if (!task.item.probe && row.retry != null) {
      history.addFaults(row.retry.unexplained);
      row.retry = null;
    }
    wantsProbe = false;
    probeBackoff.reset();
    nextProbeMs = nowMs + PROBE_INTERVAL.toMillis();
    boolean many = history.streak() > FEW_CHANGES;
    if (history.accepted(task.startMs, task.item.probe)) {
      recoveredMs = many ? nowMs : recoveredMs;
      requests.retryAll(nowMs);
    }
  }

  boolean needsProbe(long nowMs) {
    return wantsProbe && nowMs >= nextProbeMs && requests.hasSlot(nowMs);
  }

  void probeStarted() {
    wantsProbe = false;
    nextProbeMs = Long.MAX_VALUE;
  }

  /** Must follow each probe, also if its partition is closed. */
  void probeEnded(Task probe, Outcome outcome, long nowMs) {
    if (outcome instanceof Outcome.Accepted) {
      accepted(probe, nowMs);
      return;
    }
    history.probeFailed(nowMs);
    nextProbeMs = nowMs + NANOSECONDS.toMillis(probeBackoff.nextNanos());
    if (outcome instanceof Outcome.Failed failure) {
      requests.failed(probe, failure, false, nowMs);
    }
  }

  /** Sets the row's {@link Row#retryMs}; returns false if its change is given up instead. */
  boolean retries(Task task, Outcome.Failed failure, long nowMs) {
    Row row = task.item.row;
    if (row.retry == null) {
      row.retry = new Retry(nowMs, history.newEvidence(), backoff(FIRST_DELAY));
    }
    Retry retry = row.retry;
    boolean struck = record(row, failure, nowMs);
    int failingKeys = requests.failingKeys() + 1;
    requests.failed(task, failure, retry.ofKey.strikes > 0 && failingKeys <= FEW_KEYS, nowMs);
    boolean overdue = isOverdue(row, failingKeys, nowMs);
    if (overdue && ((struck && isBlamed(retry)) || floodsPartition(row, nowMs))) {
      retry.ofChange = null;
      retry.unexplained = 0;
      retry.backoff = backoff(retry.changes < FEW_CHANGES ? FIRST_DELAY : SHORT_DELAY);
      return false;
    }
    if (overdue && struck) {
      // With a fixed rhythm, round-robin balancing could send every attempt to the same instance.
      retry.repeats = random.nextInt(limits.maxRepeats() + 1);
      retry.backoff.reset();
    }
    boolean untested = retry.ofKey.strikes == 0 || history.isDown();
    boolean outlasts = nowMs - retry.sinceMs >= ReceiverHistory.MIN_OUTAGE_MS;
    boolean urgent =
        row.lane.blocksOthers(row) || nowMs - retry.lastStruckMs >= SLOW_PROBE_INTERVAL_MS;
    wantsProbe |= (overdue || (untested && outlasts)) && urgent && probesCount(row);
    long delayMs = retry.repeats > 0 ? 0 : NANOSECONDS.toMillis(retry.backoff.nextNanos());
    retry.notBeforeMs = nowMs + Math.min(failure.retryAfterMs(), MAX_RETRY_AFTER_MS);
    row.retryMs = Math.max(nowMs + delayMs, retry.notBeforeMs);
    return true;
  }

  /**
   * Whether one more failure may make the row's change a dead letter. A storing sink then keeps
   * that input, or a row that keeps changing and failing would hold the cursor forever.
   */
  boolean awaitsLastAttempt(Row row) {
    Retry retry = row.retry;
    return retry != null
        && retry.ofChange != null
        && alwaysFails(retry)
        && history.acceptedSince(retry.failedMs, probesCount(row));
  }

  /** Returns whether the key's previous failure has become a strike. */
  private boolean record(Row row, Outcome.Failed failure, long nowMs) {
    Retry retry = row.retry;
    retry.failure = failure;
    boolean throttled = failure.kind() == Outcome.Kind.THROTTLED;
    boolean struck =
        !throttled && retry.repeats == 0 && history.acceptedSince(retry.failedMs, probesCount(row));
    retry.repeats = Math.max(0, retry.repeats - 1);
    retry.failedMs = throttled ? Long.MAX_VALUE : nowMs;
    if (struck) {
      retry.ofKey.strikes++;
      retry.lastStruckMs = nowMs;
      if (retry.struckMs == Long.MAX_VALUE || retry.struckMs < recoveredMs) {
        retry.struckMs = nowMs;
        retry.backoff.reset();
      }
    }
    if (retry.ofChange == null) {
      retry.ofChange = history.newEvidence();
      retry.changes++;
      history.changeFailed(nowMs);
    } else if (struck) {
      retry.ofChange.strikes++;
    }
    retry.ofChange.attempts += retry.ofChange.strikes > 0 && !throttled ? 1 : 0;
    retry.unexplained += struck || retry.unexplained == 0 ? 1 : 0;
    return struck;
  }

  private boolean isBlamed(Retry retry) {
    return retry.ofChange.isConclusive(limits)
        || (alwaysFails(retry) && retry.ofChange.strikes > 0 && retry.ofChange.faults() == 0);
  }

  /** A key that changes more often than all others together cannot wait for one strike each. */
  private boolean floodsPartition(Row row, long nowMs) {
    return row.lane.isFull()
        && row.retry.isRejected()
        && row.waiting.size() > row.lane.size() / 2
        && alwaysFails(row.retry)
        && history.acceptedSince(nowMs - RECENT_MS, false);
  }

  private boolean alwaysFails(Retry retry) {
    return retry.changes > FEW_CHANGES && retry.ofKey.isConclusive(limits);
  }

  private boolean isOverdue(Row row, int failingKeys, long nowMs) {
    Retry retry = row.retry;
    long limitMs = row.lane.isFull() ? GIVE_UP_WHEN_FULL_MS : GIVE_UP_MS;
    if (retry.isRejected()) {
      limitMs = GIVE_UP_REJECTED_MS;
    }
    if (failingKeys > FEW_KEYS
        && retry.ofKey.acceptedChanges() < (long) MIN_ACCEPTED_PER_FAILING_KEY * failingKeys) {
      limitMs = Math.max(limitMs, GIVE_UP_MANY_MS);
    }
    return retry.struckMs <= nowMs - limitMs;
  }

  /**
   * A probe is weak evidence, because a receiver that cannot write may still acknowledge a repeated
   * request. It is also a duplicate, so a notifying sink sends it only to unblock other changes, or
   * to confirm the evidence of other changes.
   */
  private boolean probesCount(Row row) {
    boolean rejected = row.retry.isRejected();
    if (row.lane.isLoading(row)) {
      return rejected || history.streak() <= MAX_BLOCKING_STREAK;
    }
    if (!row.lane.blocksOthers(row)) {
      Evidence evidence = row.retry.ofChange;
      return rejected && history.streak() == 0 && evidence != null && evidence.isClean();
    }
    int maxStreak = row.lane.isFull() ? MAX_BLOCKING_STREAK : limits.maxStreak();
    return rejected && history.streak() <= maxStreak;
  }

  private Backoff backoff(Duration first) {
    return new Backoff(first, MAX_DELAY, random);
  }
}
