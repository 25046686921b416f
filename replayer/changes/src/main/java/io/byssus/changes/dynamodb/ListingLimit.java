package io.byssus.changes.dynamodb;

import java.time.Duration;

/**
 * Limits the DescribeStream requests of all tables of a source. AWS allows 10 per second. At most
 * half as many are sent in each second of the server's clock, so no interval of one second has more
 * than 10. Not thread-safe.
 */
final class ListingLimit {
  private static final int MAX_REQUESTS = 5;
  private static final long WINDOW_NANOS = Duration.ofSeconds(1).toNanos();

  private long serverSecond;
  private long windowBegan = System.nanoTime();
  private int requests;

  /** Whether a request may be sent now. */
  boolean allowsRequest() {
    if (System.nanoTime() - windowBegan >= WINDOW_NANOS) {
      beginWindow(0);
    }
    return requests < MAX_REQUESTS;
  }

  /** Counts a request, whether or not it succeeds. */
  void sending() {
    requests++;
  }

  /** Records the server's time, in seconds, of the response to the last request. */
  void received(long time) {
    if (time > serverSecond) {
      serverSecond = time;
      beginWindow(1);
    }
  }

  private void beginWindow(int sent) {
    windowBegan = System.nanoTime();
    requests = sent;
  }
}
