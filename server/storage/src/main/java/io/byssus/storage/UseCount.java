package io.byssus.storage;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Counts who is using something native, so that it is closed only when nobody is: after that a use
 * would crash the process.
 */
final class UseCount {
  /** The sign bit of the state; the other bits count the users. */
  private static final int CLOSING = Integer.MIN_VALUE;

  /** Every read passes here twice, from many threads, so there is no lock unless it is closing. */
  private final AtomicInteger state = new AtomicInteger();

  /** Begins a use; false once closing has begun. */
  boolean begin() {
    return state.getAndUpdate(users -> users < 0 ? users : users + 1) >= 0;
  }

  /**
   * Begins a use.
   *
   * @throws ByssusException SHARD_NOT_HERE once closing has begun
   */
  void require() {
    if (!begin()) {
      throw new ByssusException(ErrorCode.SHARD_NOT_HERE, "the shard is being closed");
    }
  }

  /** Runs a short read as one use; fails as {@link #require} does. */
  <T> T during(Supplier<T> read) {
    require();
    try {
      return read.get();
    } finally {
      end();
    }
  }

  /** As {@link #during}, without a result. */
  void run(Runnable action) {
    require();
    try {
      action.run();
    } finally {
      end();
    }
  }

  /** Begins a use for a new reader, which ends it when it is closed. */
  <T> T handOver(Supplier<T> reader) {
    require();
    try {
      return reader.get();
    } catch (RuntimeException e) {
      end();
      throw e;
    }
  }

  /** Ends a use. */
  void end() {
    if (state.decrementAndGet() == CLOSING) {
      synchronized (this) {
        notifyAll();
      }
    }
  }

  /** Lets nobody begin any more, and waits until all have ended. True for the first caller only. */
  synchronized boolean close() {
    boolean first = state.getAndUpdate(users -> users | CLOSING) >= 0;
    boolean interrupted = false;
    while (state.get() != CLOSING) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return first;
  }
}
