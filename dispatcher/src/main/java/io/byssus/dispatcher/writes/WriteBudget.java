package io.byssus.dispatcher.writes;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.proto.kv.v1.Criticality;
import io.byssus.runtime.CallCriticality;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory that writes in hand may hold together. The bound on calls alone would not: ten
 * thousand of them may be a few hundred KiB or tens of GiB.
 */
final class WriteBudget {
  private final long maxBytes;
  private final AtomicLong inHand = new AtomicLong();

  /** The bytes of the calls that write to a namespace with a quota. No value is 0. */
  private final Map<String, Long> byCaller = new ConcurrentHashMap<>();

  /** A budget of so many bytes, and no less than a few of the largest batches. */
  WriteBudget(long maxBytes) {
    this.maxBytes = Math.max(maxBytes, 4L * Limits.MAX_LOG_RECORD_BYTES);
  }

  /**
   * Takes a write in hand; to be followed by {@link #giveBack}. Less critical writes are refused
   * earlier.
   *
   * @throws ByssusException OVERLOADED where there is no room for it
   */
  void take(long bytes, Criticality criticality) {
    long allowed = allowed(criticality);
    if (inHand.addAndGet(bytes) > allowed) {
      inHand.addAndGet(-bytes);
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          "this write would take the dispatcher's writes in flight over their limit of "
              + allowed
              + " bytes; retry later");
    }
  }

  private long allowed(Criticality criticality) {
    return maxBytes * CallCriticality.share(criticality, 100) / 100;
  }

  /**
   * Checks a write that may have to wait for a quota. A caller may not hold more than remains free,
   * so that its waiting writes leave room for those of others.
   *
   * @throws ByssusException OVERLOADED
   */
  void checkShare(String caller, long bytes, Criticality criticality) {
    long held = byCaller.getOrDefault(caller, 0L);
    if (held > 0 && held + bytes > allowed(criticality) - inHand.get()) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          "caller '%s' already has %d bytes of writes in flight or waiting for a quota, which is its share of the dispatcher's memory; retry later"
              .formatted(caller, held));
    }
  }

  /** Adds bytes to those that {@link #checkShare} counts for a caller, or subtracts them. */
  void attribute(String caller, long bytes) {
    if (bytes != 0) {
      byCaller.merge(caller, bytes, (held, more) -> held + more == 0 ? null : held + more);
    }
  }

  /** A write is not in hand any more. */
  void giveBack(long bytes) {
    inHand.addAndGet(-bytes);
  }

  /** The bytes of all writes in hand. */
  long inHand() {
    return inHand.get();
  }
}
