package io.byssus.runtime.quotas;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the requests that wait for any quota in a process. Each of them is an open call, and a
 * process with too many open calls refuses every caller. Thread-safe.
 */
final class WaitingPlaces {
  private final AtomicInteger free;

  WaitingPlaces(int places) {
    this.free = new AtomicInteger(places);
  }

  /** A queue may grow while it is shorter than the free places, so some remain for others. */
  boolean hasRoom(int queueLength) {
    return queueLength < free.get();
  }

  void take() {
    free.decrementAndGet();
  }

  void release() {
    free.incrementAndGet();
  }
}
