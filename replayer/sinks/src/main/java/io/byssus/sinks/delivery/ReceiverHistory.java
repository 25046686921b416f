package io.byssus.sinks.delivery;

/** Summarizes the responses to one sender's requests. Not thread-safe. */
final class ReceiverHistory {
  /** A shorter time without a success does not end with a recovery. */
  static final long MIN_OUTAGE_MS = 5_000;

  private static final int MIN_CLEAN_CHANGES = 5;
  private static final int MIN_CLEAN_STRIKES = 3;
  private static final long NEVER = Long.MAX_VALUE;

  private long acceptedChanges;
  private long acceptedProbes;

  /** Failures that no change caused: those of probes, and of keys that were accepted later. */
  private long faults;

  private long acceptedStartMs = Long.MIN_VALUE;
  private long probedStartMs = Long.MIN_VALUE;
  private long downSinceMs = NEVER;
  private long streakSinceMs = NEVER;
  private int streak;

  /** The evidence against one change or key, from its first failure on. */
  final class Evidence {
    private final long changesBefore = acceptedChanges;
    private final long probesBefore = acceptedProbes;
    private final long faultsBefore = faults;

    /** The failed attempts after which another request began and succeeded. */
    int strikes;

    /** The failed attempts since the first strike. */
    int attempts;

    long acceptedChanges() {
      return acceptedChanges - changesBefore;
    }

    long faults() {
      return faults - faultsBefore;
    }

    /** Whether the receiver has accepted several changes meanwhile, and has shown no fault. */
    boolean isClean() {
      return strikes > 0 && faults() == 0 && acceptedChanges() >= MIN_CLEAN_CHANGES;
    }

    /** Whether a receiver that fails at random is an implausible cause of the failures. */
    boolean isConclusive(BlameLimits limits) {
      return (strikes >= limits.minStrikes() && isImprobable(strikes, limits))
          || (strikes >= MIN_CLEAN_STRIKES && isClean() && isImprobable(attempts, limits));
    }

    /** Laplace's rule of succession gives each failure's probability from the other requests. */
    private boolean isImprobable(int failures, BlameLimits limits) {
      double requests = faults() + acceptedChanges() + acceptedProbes - probesBefore;
      double chance = 1;
      for (int i = 0; i < failures && chance > limits.maxChance(); i++) {
        chance *= (faults() + i + 1) / (requests + i + 2);
      }
      return chance <= limits.maxChance();
    }
  }

  Evidence newEvidence() {
    return new Evidence();
  }

  /** Records a success, and returns whether it ends an outage. */
  boolean accepted(long startMs, boolean probe) {
    if (probe) {
      acceptedProbes++;
      probedStartMs = Math.max(probedStartMs, startMs);
    } else {
      acceptedChanges++;
      acceptedStartMs = Math.max(acceptedStartMs, startMs);
      if (startMs >= streakSinceMs) {
        streak = 0;
        streakSinceMs = NEVER;
      }
    }
    if (startMs < downSinceMs) {
      return false;
    }
    boolean recovered = startMs - downSinceMs >= MIN_OUTAGE_MS;
    downSinceMs = NEVER;
    return recovered;
  }

  /** Records the first failure of a change. */
  void changeFailed(long nowMs) {
    streak++;
    streakSinceMs = Math.min(streakSinceMs, nowMs);
    downSinceMs = Math.min(downSinceMs, nowMs);
  }

  /** Consecutive failures count once, as those of a change do. */
  void probeFailed(long nowMs) {
    faults += isDown() ? 0 : 1;
    downSinceMs = Math.min(downSinceMs, nowMs);
  }

  void addFaults(int count) {
    faults += count;
  }

  /** Whether a request that began at this time or later has succeeded. */
  boolean acceptedSince(long timeMs, boolean probesCount) {
    return acceptedStartMs >= timeMs || (probesCount && probedStartMs >= timeMs);
  }

  /** Whether no request has succeeded since a change or a probe began to fail. */
  boolean isDown() {
    return downSinceMs != NEVER;
  }

  /** The number of changes that began to fail since the last change was accepted. */
  int streak() {
    return streak;
  }
}
