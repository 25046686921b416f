package io.byssus.client.internal.writes;

import java.util.concurrent.TimeUnit;

/**
 * Limits the unanswered streamed writes of a namespace on each stream, as TCP's congestion window
 * does. A cold or overloaded log would otherwise time out a full window, whose copies add to its
 * load. Confined to the thread of the {@link WriterLoop}.
 */
final class BulkWindow {
  private static final int MIN_WRITES = 256;
  private static final int MAX_WRITES = 1 << 14;

  /** Half of the time after which a dispatcher refuses a shard's writes. */
  private static final long PROMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private double writes = MIN_WRITES;
  private boolean shrunk;
  private long shrunkAt;

  int writes() {
    return (int) writes;
  }

  /** Each round trip doubles the window, or adds a quarter if the acknowledgements are slow. */
  void acknowledged(long sentAt, long now) {
    writes = Math.min(MAX_WRITES, writes + (now - sentAt < PROMPT_NANOS ? 1 : 0.25));
  }

  /** Halves the window because the log was late, at most once a second. */
  void congested(long now) {
    if (!shrunk || now - shrunkAt >= PROMPT_NANOS) {
      writes = Math.max(MIN_WRITES, writes / 2);
      shrunk = true;
      shrunkAt = now;
    }
  }
}
