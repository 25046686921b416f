package io.byssus.changes.dynamodb;

import io.byssus.clustermap.Backoff;
import io.byssus.tables.dynamodb.DynamoDbClients;
import java.time.Duration;
import java.util.function.IntSupplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * Schedules one recurring request without blocking, so that a throttled shard or scan does not
 * delay the others. Pauses are multiples of the source's poll interval. Not thread-safe.
 */
final class Pace {
  /** The pause between descriptions of tables and streams, and the longest back-off. */
  static final int LONG = 50;

  /** The pause between descriptions while capture waits for their result. */
  static final int SHORT = 5;

  private static final Logger log = LoggerFactory.getLogger(Pace.class);
  private static final int QUIET_FAILURES = 5;

  private final String subject;
  private final long interval;
  private final Backoff backoff;
  private long last = System.nanoTime();
  private long pause;
  private int failures;

  Pace(String subject, Duration interval) {
    this.subject = subject;
    this.interval = interval.toNanos();
    backoff = new Backoff(interval, interval.multipliedBy(LONG));
  }

  /** The nanoseconds until the request is due; not positive if it is due. */
  long remaining(long now) {
    return pause - (now - last);
  }

  /** The time since the last request as a multiple of the pause; at least 1 if it is due. */
  double urgency(long now) {
    return pause == 0 ? Double.MAX_VALUE : (double) (now - last) / pause;
  }

  /**
   * Sends the request if it is due, and schedules a retry if it fails.
   *
   * @param request returns the pause before the next request
   * @return whether the request was due
   * @throws ConnectException if the credentials are insufficient; only a new task reads them again
   */
  boolean run(IntSupplier request) {
    if (remaining(System.nanoTime()) > 0) {
      return false;
    }
    try {
      pause = request.getAsInt() * interval;
      failures = 0;
      backoff.reset();
    } catch (SdkException e) {
      if (DynamoDbClients.isLoginRefused(e) || DynamoDbClients.isDenied(e)) {
        throw new ConnectException(DynamoDbClients.text(e));
      }
      pause = backoff.nextNanos();
      if (++failures == QUIET_FAILURES) {
        log.warn("Retrying to read {}: {}", subject, DynamoDbClients.text(e));
      }
    }
    last = System.nanoTime();
    return true;
  }

  /** Limits the current pause to {@link #SHORT}, unless it is a back-off. */
  void hurry() {
    if (failures == 0) {
      pause = Math.min(pause, SHORT * interval);
    }
  }

  /** Whether the request has failed several times in a row. */
  boolean isFailing() {
    return failures >= QUIET_FAILURES;
  }
}
