package io.byssus.client.internal.writes;

import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.CallbackWait;
import io.byssus.client.calls.Calls;
import io.byssus.model.ErrorCode;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Bounds open writes by count and by bytes. The writes of other namespaces count half, so a
 * throttled namespace leaves room for the rest.
 */
public final class OpenWrites {
  /**
   * Who waits for a place is woken when so large a part of them is free: else it would be woken for
   * each write that ends, to begin a single one.
   */
  private static final int GAP = 8;

  /** Who waits looks by itself after this time: the other writes may be stuck. */
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final int maxCount;
  private final long maxBytes;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Usage all = new Usage();
  private final Map<WriteTarget, Usage> namespaces = new IdentityHashMap<>();

  /** Of those, the writes that have ended and only wait for the callback executor. */
  private final Usage undelivered = new Usage();

  private static final class Usage {
    long count;
    long bytes;

    void add(int sign, int writeBytes) {
      count += sign;
      bytes += (long) sign * writeBytes;
    }
  }

  public OpenWrites(int maxCount, long maxBytes) {
    this.maxCount = maxCount;
    this.maxBytes = maxBytes;
  }

  /** Takes a place if there is one; a write larger than all bytes allowed gets one alone. */
  boolean tryEnter(WriteTarget target, int writeBytes) {
    lock.lock();
    try {
      return take(target, writeBytes);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Takes a place, waiting for it.
   *
   * @return false where none came free in time
   * @throws InterruptedException where the thread was interrupted; it has no place then
   */
  boolean enter(WriteTarget target, int writeBytes, long nanos) throws InterruptedException {
    long left = nanos;
    lock.lockInterruptibly();
    try {
      while (!take(target, writeBytes)) {
        if (left <= 0) {
          return false;
        }
        long patience = Math.min(left, LOOK_NANOS);
        long start = System.nanoTime();
        CallbackWait.run(() -> changed.awaitNanos(patience));
        left -= System.nanoTime() - start;
      }

      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Records that writes have ended, but keep their places until they are {@link #delivered}. */
  void keepUntilDelivered(List<OpenWrite> ended) {
    update(ended, 0, 1);
  }

  /** Frees the places of writes that were kept until their delivery. */
  void delivered(List<OpenWrite> ended) {
    update(ended, -1, -1);
  }

  /** Frees the places of ended writes. */
  void leave(List<OpenWrite> ended) {
    update(ended, -1, 0);
  }

  private void update(List<OpenWrite> ended, int openSign, int undeliveredSign) {
    lock.lock();
    try {
      boolean roomy = false;
      for (OpenWrite write : ended) {
        Usage own = namespaces.get(write.target);
        own.add(openSign, write.bytes);
        all.add(openSign, write.bytes);
        undelivered.add(undeliveredSign, write.bytes);
        roomy |=
            (own.count + all.count) / 2 <= maxCount - maxCount / GAP
                && (own.bytes + all.bytes) / 2 <= maxBytes - maxBytes / GAP;
      }
      if (roomy) {
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /** What a write fails with that found no place. */
  public CallFailure full() {
    return CallFailure.local(
        ErrorCode.OVERLOADED,
        "the client has reached its limit of writes in flight (maxOpenWrites): "
            + maxCount
            + " writes, "
            + maxBytes
            + " bytes");
  }

  /** A callback does not wait for undelivered writes, whose delivery may need its own thread. */
  private boolean take(WriteTarget target, int writeBytes) {
    Usage own = namespaces.computeIfAbsent(target, absent -> new Usage());
    long count = (own.count + all.count) / 2;
    long bytes = (own.bytes + all.bytes) / 2 + writeBytes;
    if (!fits(count, bytes)
        && !(Calls.isInCallback() && fits(count - undelivered.count, bytes - undelivered.bytes))) {
      return false;
    }
    own.add(1, writeBytes);
    all.add(1, writeBytes);
    return true;
  }

  private boolean fits(long otherWrites, long allBytes) {
    return otherWrites < maxCount && (otherWrites == 0 || allBytes <= maxBytes);
  }
}
