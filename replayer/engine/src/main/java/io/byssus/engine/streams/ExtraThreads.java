package io.byssus.engine.streams;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Divides a replayer's additional Kafka Streams threads among the applications that lag. Every
 * change causes a rebalance, so changes are rare; see decision 0114. Thread-safe.
 */
public final class ExtraThreads {
  /** How long an application lags before its threads are doubled. */
  static final Duration GROW_AFTER = Duration.ofSeconds(5);

  /** How long half of its threads would have been enough before it returns the others. */
  static final Duration MIN_HOLD = Duration.ofMinutes(1);

  /** The hold doubles, up to this, if the application lags again within this time. */
  static final Duration MAX_HOLD = Duration.ofMinutes(16);

  /** Replaces the hold while another application waits for a thread. */
  static final Duration CONTENDED_HOLD = Duration.ofSeconds(15);

  /** A single poll without records does not end a lag. */
  private static final Duration MAX_GAP = Duration.ofSeconds(2);

  private final int limit;
  private final LongSupplier nanos;
  private final Set<Share> shares = new HashSet<>();

  /** Grants at most {@code limit} threads, in addition to the first one of each application. */
  public ExtraThreads(int limit) {
    this(limit, System::nanoTime);
  }

  ExtraThreads(int limit, LongSupplier nanos) {
    this.limit = limit;
    this.nanos = nanos;
  }

  /** Adds an application that has one thread. */
  synchronized Share join() {
    var share = new Share();
    shares.add(share);
    return share;
  }

  private boolean hasPassed(Duration time, long sinceNanos) {
    return nanos.getAsLong() - sinceNanos >= time.toNanos();
  }

  /** The threads of one application. */
  final class Share implements AutoCloseable {
    private int threads = 1;
    private Duration hold = MIN_HOLD;
    private long changedAt = nanos.getAsLong();
    private long shrunkAt = changedAt - MAX_HOLD.toNanos();
    private long neededAt = changedAt;
    private long laggingSince = changedAt;
    private long laggedAt = changedAt - MAX_GAP.toNanos();

    /**
     * Returns the number of threads that the application should have. Call it about twice a second.
     *
     * @param lagging the number of its tasks that have a backlog
     */
    int update(int lagging) {
      synchronized (ExtraThreads.this) {
        long now = nanos.getAsLong();
        if (lagging > threads) {
          laggingSince = hasPassed(MAX_GAP, laggedAt) ? now : laggingSince;
          laggedAt = now;
        }
        int half = (threads + 1) / 2;
        neededAt = lagging > half ? now : neededAt;
        if (threads > 1 && hasPassed(hold, neededAt)) {
          shrunkAt = now;
          set(half);
        } else if (threads > 1 && mustYield()) {
          set(hasPassed(CONTENDED_HOLD, neededAt) ? half : threads - 1);
        } else if (lagging > threads && isWaiting()) {
          grow(Math.min(lagging, 2 * threads));
        }
        return threads;
      }
    }

    private boolean isWaiting() {
      return !hasPassed(MAX_GAP, laggedAt) && laggedAt - laggingSince >= GROW_AFTER.toNanos();
    }

    private boolean mustYield() {
      int poorer = hasPassed(CONTENDED_HOLD, neededAt) ? Integer.MAX_VALUE : threads - 1;
      return hasPassed(CONTENDED_HOLD, changedAt) && free() == 0 && isAwaitedWithFewer(poorer);
    }

    private boolean isAwaitedWithFewer(int count) {
      return shares.stream().anyMatch(one -> one != this && one.threads < count && one.isWaiting());
    }

    private void grow(int wanted) {
      if (free() == 0 || isAwaitedWithFewer(threads)) {
        return;
      }
      if (!hasPassed(MAX_HOLD, shrunkAt)) {
        hold = hold.equals(MAX_HOLD) ? hold : hold.multipliedBy(2);
        shrunkAt -= MAX_HOLD.toNanos();
      } else if (threads == 1) {
        hold = MIN_HOLD;
      }
      set(Math.min(wanted, threads + free()));
    }

    private int free() {
      return limit - shares.stream().mapToInt(one -> one.threads - 1).sum();
    }

    private void set(int count) {
      threads = count;
      changedAt = nanos.getAsLong();
      neededAt = changedAt;
      laggingSince = changedAt;
    }

    /** Returns all additional threads at once. */
    void release() {
      synchronized (ExtraThreads.this) {
        set(1);
      }
    }

    @Override
    public void close() {
      synchronized (ExtraThreads.this) {
        shares.remove(this);
      }
    }
  }
}
