package io.byssus.client.internal;

import io.byssus.client.Session;
import io.byssus.model.Position;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The state of a {@link Session}: the highest position per shard. Thread-safe. */
public final class SessionPositions {
  private final ConcurrentHashMap<Integer, AtomicLong> positions = new ConcurrentHashMap<>();

  /** A position of the earliest incarnation in the session. Written under this object's lock. */
  private volatile long earliest = Position.NONE;

  /**
   * The position that a read of a shard sends. One from before a split may concern any shard, so it
   * is sent for all.
   */
  public long required(int shard, int splitIncarnation) {
    long position = earliest;
    return isBefore(position, splitIncarnation) ? position : packed(shard);
  }

  private static boolean isBefore(long position, int incarnation) {
    return position != Position.NONE && Position.incarnation(position) < incarnation;
  }

  private boolean precedesEarliest(long position) {
    long known = earliest;
    return known == Position.NONE || isBefore(position, Position.incarnation(known));
  }

  private synchronized void lowerEarliest(long position) {
    if (precedesEarliest(position)) {
      earliest = position;
    }
  }

  /** Drops the positions of earlier incarnations, and returns whether the session had any. */
  public synchronized boolean lostBefore(int incarnation) {
    boolean any = isBefore(earliest, incarnation);
    earliest = Position.NONE;
    known()
        .forEach(
            (shard, position) -> {
              if (isBefore(position, incarnation)) {
                lost(shard, position);
              } else {
                lowerEarliest(position);
              }
            });
    return any;
  }

  /** The packed position of a shard; {@link Position#NONE} for none. */
  public long packed(int shard) {
    AtomicLong position = positions.get(shard);
    return position == null ? Position.NONE : position.get();
  }

  public boolean isEmpty() {
    for (AtomicLong position : positions.values()) {
      if (position.get() != Position.NONE) {
        return false;
      }
    }
    return true;
  }

  /** Notes a position that was written or seen. */
  public void saw(int shard, long position) {
    if (position == Position.NONE) {
      return;
    }
    if (precedesEarliest(position)) {
      lowerEarliest(position);
    }
    AtomicLong highest = positions.get(shard);
    if (highest == null) {
      highest = positions.computeIfAbsent(shard, unseen -> new AtomicLong(Position.NONE));
    }
    long known = highest.get();
    while (Long.compareUnsigned(known, position) < 0 && !highest.compareAndSet(known, position)) {
      known = highest.get();
    }
  }

  /**
   * Drops a position that the cluster refused.
   *
   * @return whether it was still there: false where another call has dropped it before
   */
  public boolean lost(int shard, long refused) {
    AtomicLong highest = positions.get(shard);
    return highest != null && highest.compareAndSet(refused, Position.NONE);
  }

  /** A copy of the positions, ordered by shard. */
  public Map<Integer, Long> known() {
    Map<Integer, Long> known = new TreeMap<>();
    positions.forEach(
        (shard, position) -> {
          long highest = position.get();
          if (highest != Position.NONE) {
            known.put(shard, highest);
          }
        });
    return known;
  }
}
