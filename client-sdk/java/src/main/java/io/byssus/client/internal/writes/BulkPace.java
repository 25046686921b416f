package io.byssus.client.internal.writes;

import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * The pause between two messages of a busy streamed writer, which lets its writes reach the log in
 * blocks. The pause ends with the last result, unless the caller kept writing without results. So a
 * caller that waits for its writes is not delayed. Confined to the thread of the {@link
 * WriterLoop}.
 */
final class BulkPace {
  /** From 10,000 writes a second on, messages grow until the pause is at its limit. */
  private static final long PAUSE_NANOS_PER_WRITE = TimeUnit.MICROSECONDS.toNanos(100);

  static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

  private long sentAt;
  private long pauseNanos;
  private long queuedAt;
  private boolean answered;
  private boolean steady;
  private boolean wakeUpRequested;

  void sent(int writes, long now) {
    sentAt = now;
    pauseNanos = Math.min(MAX_PAUSE_NANOS, writes * PAUSE_NANOS_PER_WRITE);
    answered = false;
    steady = false;
    wakeUpRequested = false;
  }

  void queued(long now) {
    queuedAt = now;
  }

  /** Writes that arrive late in the wait for the first result were not caused by a result. */
  void answered(long now) {
    if (!answered) {
      answered = true;
      steady = queuedAt - sentAt > (now - sentAt) / 2;
    }
  }

  /** Whether queued writes must wait. If so, {@code wakeUp} receives the pause's end, once. */
  boolean pauses(boolean inFlight, long now, LongConsumer wakeUp) {
    boolean pauses = (inFlight || steady) && now - sentAt < pauseNanos;
    if (pauses && !wakeUpRequested) {
      wakeUpRequested = true;
      wakeUp.accept(sentAt + pauseNanos);
    }
    return pauses;
  }
}
