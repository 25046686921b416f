package io.byssus.sinks.delivery;

import io.byssus.clustermap.Backoff;
import io.byssus.sinks.delivery.ReceiverHistory.Evidence;

/** The failures of a key since its last success. {@link RetryPlanner} maintains the fields. */
final class Retry {
  final long sinceMs;
  final Evidence ofKey;

  /** Null until the key's current change has failed. */
  Evidence ofChange;

  Backoff backoff;
  Outcome.Failed failure;

  /** The time of the last failure; the maximum if that failure cannot become a strike. */
  long failedMs = Long.MAX_VALUE;

  /** The time of the first strike since the last outage; the maximum if there is none. */
  long struckMs = Long.MAX_VALUE;

  long lastStruckMs;

  /** The earliest time that the response's {@code Retry-After} allows. */
  long notBeforeMs;

  /** The number of the key's changes that have failed. */
  int changes;

  /** The failures that count as faults of the receiver if it accepts the key. */
  int unexplained;

  /** The remaining immediate attempts. */
  int repeats;

  Retry(long sinceMs, Evidence ofKey, Backoff backoff) {
    this.sinceMs = sinceMs;
    this.ofKey = ofKey;
    this.backoff = backoff;
  }

  boolean isRejected() {
    return failure.kind() == Outcome.Kind.REJECTED;
  }
}
