package io.byssus.engine.feed;

import io.byssus.client.ByssusClientException;
import io.byssus.client.WriteListener;
import io.byssus.client.WriteResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Writes that are waited for together. Completes with the first failure where there is one. */
public final class PendingWrites implements WriteListener {
  /** One more than writes are open, until the last was begun. */
  private final AtomicInteger open = new AtomicInteger(1);

  private final AtomicReference<ByssusClientException> first = new AtomicReference<>();
  private final CompletableFuture<Void> all = new CompletableFuture<>();

  /** To be called before each write. */
  public void begin() {
    open.incrementAndGet();
  }

  @Override
  public void ended(WriteResult result, ByssusClientException failure) {
    if (failure != null) {
      first.compareAndSet(null, failure);
    }
    if (open.decrementAndGet() > 0) {
      return;
    }
    if (first.get() == null) {
      all.complete(null);
    } else {
      all.completeExceptionally(first.get());
    }
  }

  /** To be called once, after the last write was begun. Completes when all have ended. */
  public CompletableFuture<Void> allBegun() {
    ended(null, null);
    return all;
  }
}
