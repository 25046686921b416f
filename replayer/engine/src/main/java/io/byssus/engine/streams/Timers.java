package io.byssus.engine.streams;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** At most one timer for each key of a partition, stored as due time (8 bytes) and key. */
public final class Timers {
  /** The due time of a timer that is not set. */
  public static final long NEVER = Long.MAX_VALUE;

  private static final byte[] NO_VALUE = {};
  private static final int MAX_BATCH = 500;

  private final SortedStore store;

  /** No timer is due earlier. Scans start here, behind the tombstones of those that have fired. */
  private long firstMs = 0;

  /** Follows the timer that fired last; null if the next scan starts at the first timer. */
  private byte[] next;

  /** A timer. */
  @SuppressWarnings("ArrayRecordComponent") // Timers are never compared.
  public record Timer(long dueMs, byte[] key) {
    static Timer read(byte[] stored) {
      byte[] key = Arrays.copyOfRange(stored, Long.BYTES, stored.length);
      return new Timer(ByteBuffer.wrap(stored).getLong(), key);
    }

    byte[] toBytes() {
      return ByteBuffer.allocate(Long.BYTES + key.length).putLong(dueMs).put(key).array();
    }
  }

  public Timers(SortedStore store) {
    this.store = store;
    due(Long.MIN_VALUE);
  }

  /** A time at or before that of the first timer; {@link #NEVER} if there is none. */
  public long firstMs() {
    return firstMs;
  }

  /** Moves a key's timer; either time may be {@link #NEVER}. */
  public void move(byte[] key, long fromMs, long toMs) {
    if (fromMs != toMs && fromMs != NEVER) {
      store.put(new Timer(fromMs, key).toBytes(), null);
    }
    if (fromMs != toMs && toMs != NEVER) {
      store.put(new Timer(toMs, key).toBytes(), NO_VALUE);
      firstMs = Math.min(firstMs, toMs);
    }
  }

  /** Deletes a timer that {@link #due} returned. */
  public void fired(Timer timer) {
    move(timer.key(), timer.dueMs(), NEVER);
    next = Keys.after(timer.toBytes());
  }

  /**
   * Some timers that are due at a time. Those after the last one fired come first, so that keys
   * which are due again at once cannot starve the others.
   */
  public List<Timer> due(long nowMs) {
    List<Timer> due = next == null ? List.of() : scan(next, nowMs, timer -> {});
    next = null;
    if (!due.isEmpty()) {
      return due;
    }
    byte[] first = new Timer(firstMs, Keys.FIRST).toBytes();
    firstMs = NEVER;
    return scan(first, nowMs, timer -> firstMs = Math.min(firstMs, timer.dueMs()));
  }

  /** Some timers that are due at a time, in order from a position on. Changes nothing. */
  public List<Timer> dueFrom(Timer position, long nowMs) {
    return scan(position.toBytes(), nowMs, timer -> {});
  }

  private List<Timer> scan(byte[] from, long nowMs, Consumer<Timer> seen) {
    return store.scan(
        from,
        null,
        all -> {
          List<Timer> due = new ArrayList<>();
          while (due.size() < MAX_BATCH && all.hasNext()) {
            Timer timer = Timer.read(all.next().key);
            seen.accept(timer);
            if (timer.dueMs() > nowMs) {
              break;
            }
            due.add(timer);
          }
          return due;
        });
  }
}
