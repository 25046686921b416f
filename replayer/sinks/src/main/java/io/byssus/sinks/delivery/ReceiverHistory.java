package io.byssus.sinks.delivery;

/** Summarizes the responses to one sender's requests. Not thread-safe. */
final class ReceiverHistory {
  /** A shorter time without a success does not end with a recovery. */
  static final long MIN_OUTAGE_MS = 5_000;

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

    long acceptedChanges() {
      return acceptedChanges - changesBefore;
    }

    long faults() {
      return faults - faultsBefore;
    }

    /**
     * Whether a receiver that fails at random is an implausible cause of the strikes. Laplace's
     * rule of succession gives the probability of each strike from the other requests' results.
     */
    boolean isConclusive(BlameLimits limits) {
      double requests = faults() + acceptedChanges() + acceptedProbes - probesBefore;
      double chance = 1;
      for (int i = 0; i < strikes && chance > limits.maxChance(); i++) {
        chance *= (faults() + i + 1) / (requests + i + 2);
      }
      return strikes >= limits.minStrikes() && chance <= limits.maxChance();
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

  /** Whether a request that began after this time has succeeded. */
  boolean acceptedAfter(long timeMs, boolean probesCount) {
    return acceptedStartMs > timeMs || (probesCount && probedStartMs > timeMs);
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
