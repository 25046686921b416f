package io.byssus.sinks.webhook;

import com.google.common.base.Ascii;
import io.byssus.sinks.delivery.DeliveryQueue;
import io.byssus.sinks.delivery.ReceiverState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Describes the failures of a webhook's requests, with the operator's next step. */
final class ReceiverProblem {
  private static final int MAX_SHOWN_KEY_LENGTH = 200;
  private static final String SKIP =
      "To skip a change, have the receiver respond to it with status 422 and the header '"
          + Receiver.DEAD_LETTER_HEADER
          + ": true'";

  private ReceiverProblem() {}

  /** Empty if no request fails. */
  static String of(DeliveryQueue.Status status) {
    return status.oldest().map(oldest -> describe(status, oldest)).orElse("");
  }

  private static String describe(DeliveryQueue.Status status, DeliveryQueue.Failure oldest) {
    ReceiverState receiver = status.receiver();
    String keys =
        "keys being retried: %d, the oldest is %s"
            .formatted(
                status.failingKeys(),
                Ascii.truncate(oldest.key().toStringUtf8(), MAX_SHOWN_KEY_LENGTH, "…"));
    Instant until = Instant.ofEpochMilli(receiver.pausedUntilMs()).truncatedTo(ChronoUnit.SECONDS);
    return switch (receiver.condition()) {
      case AVAILABLE ->
          ("%s; %s. Other requests succeed, so these changes become dead letters if they keep"
                  + " failing. Fix the receiver. %s")
              .formatted(oldest.reason(), keys, SKIP);
      case DOWN ->
          ("%s; %s. No request has succeeded since, so the sink assumes an outage and keeps all"
                  + " changes. Check the receiver, its secret and its clock. %s")
              .formatted(receiver.reason(), keys, SKIP);
      case THROTTLED ->
          ("%s; %s. All requests pause until %s, and the sink keeps all changes. If this"
                  + " continues, check the receiver's load, or lower 'concurrency'")
              .formatted(receiver.reason(), keys, until);
      case GONE ->
          ("%s; %s. The sink keeps all changes, and sends one request about every minute, the next"
                  + " at %s, until one succeeds. Restore the receiver, change 'url', or delete the"
                  + " sink")
              .formatted(receiver.reason(), keys, until);
    };
  }
}
