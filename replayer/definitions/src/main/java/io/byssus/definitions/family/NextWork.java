package io.byssus.definitions.family;

/**
 * When a generation has work that no record announces, such as a timer.
 *
 * @param dueMs there is none before this time, in milliseconds since 1970 UTC
 * @param complete false if another replayer has some of the generation's timers, or its status
 */
public record NextWork(long dueMs, boolean complete) {
  /** Only records bring work. */
  public static final NextWork NONE = new NextWork(Long.MAX_VALUE, true);

  /** There is work now, or that is unknown. */
  public static final NextWork NOW = new NextWork(0, true);

  /** {@link #NOW} or {@link #NONE}. */
  public static NextWork nowIf(boolean busy) {
    return busy ? NOW : NONE;
  }

  /** {@link #NONE}, or the same without {@link #complete} if this replayer lacks the status. */
  public static NextWork elsewhereIf(boolean unknownHere) {
    return new NextWork(Long.MAX_VALUE, !unknownHere);
  }

  /** The next work of two parts of a generation. */
  public NextWork and(NextWork other) {
    return new NextWork(Math.min(dueMs, other.dueMs), complete && other.complete);
  }
}
