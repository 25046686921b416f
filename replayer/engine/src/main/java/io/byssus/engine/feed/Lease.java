package io.byssus.engine.feed;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** Shows how recently the rows that were read from a partition could still be written safely. */
@FunctionalInterface
public interface Lease {
  /** The lease of a partition that is not being read. */
  Lease NONE =
      () -> CompletableFuture.failedFuture(new IllegalStateException("the rows have no lease"));

  /**
   * Returns a time such that every deletion that follows the rows in their partition is applied, or
   * applied again, after it. Fails if another reader may have replaced this one. Thread-safe.
   */
  CompletableFuture<Instant> confirm();

  /** The lease of rows that were the latest of their keys at this time. */
  static Lease at(Instant time) {
    return () -> CompletableFuture.completedFuture(time);
  }
}
