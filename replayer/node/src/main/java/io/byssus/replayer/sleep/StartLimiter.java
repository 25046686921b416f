package io.byssus.replayer.sleep;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many generations without known input are awake at once, so that a thousand of them
 * never run together after a restart, a large apply or an erasure. A generation holds its permit
 * until it sleeps or proves to have input. Thread-safe.
 */
final class StartLimiter {
  static final int MAX_PERMITS = 16;

  /** Leaves permits for the generations that users are waiting for. */
  static final int MAX_DEFERRABLE_PERMITS = 8;

  /** A long build, or a generation that fails, must not keep the others from starting. */
  private static final long MAX_PERMIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Longer than the pause between two attempts of a waiting generation. */
  private static final long CONTENDED_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Map<Integer, Long> began = new HashMap<>();
  private long contendedUntil;

  StartLimiter(long nowNanos) {
    contendedUntil = nowNanos;
  }

  /** Returns whether a generation may start now. If not, it asks again later. */
  synchronized boolean tryAcquire(int generation, boolean deferrable, long nowNanos) {
    began.values().removeIf(since -> nowNanos - since > MAX_PERMIT_NANOS);
    if (began.containsKey(generation)
        || began.size() < (deferrable ? MAX_DEFERRABLE_PERMITS : MAX_PERMITS)) {
      began.putIfAbsent(generation, nowNanos);
      return true;
    }
    contendedUntil = nowNanos + CONTENDED_NANOS;
    return false;
  }

  synchronized void release(int generation) {
    began.remove(generation);
  }

  /** Whether a generation is waiting for its permit. */
  synchronized boolean isContended(long nowNanos) {
    return nowNanos - contendedUntil < 0;
  }
}
