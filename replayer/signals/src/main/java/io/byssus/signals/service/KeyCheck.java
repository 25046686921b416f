package io.byssus.signals.service;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Refuses the idempotency key of events if a retry could count twice. Thread-safe. */
final class KeyCheck {
  static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

  /** Longer, because a request to an unreachable control plane delays its caller. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

  private final Supplier<Set<String>> lookup;
  private final LongSupplier nanoTime;
  private final AtomicLong due;
  private volatile Set<String> unsafeTopics;

  /** Creates a check; {@code lookup} is {@link EventTopics#findCountingCopies}. */
  KeyCheck(Supplier<Set<String>> lookup, LongSupplier nanoTime) {
    this.lookup = lookup;
    this.nanoTime = nanoTime;
    due = new AtomicLong(nanoTime.getAsLong());
  }

  /**
   * Checks a request that has a key.
   *
   * @throws ByssusException FORMAT_NOT_RAISED; NOT_SUPPORTED; CONTROL_PLANE_UNAVAILABLE if no
   *     lookup has succeeded yet
   */
  void require(String topic, int clusterFormat) {
    if (clusterFormat < Formats.KEYED_EVENTS) {
      throw new ByssusException(
          ErrorCode.FORMAT_NOT_RAISED,
          "the header idempotency-key needs cluster format %d for events; run 'byssus admin finish-upgrade', or omit it"
              .formatted(Formats.KEYED_EVENTS));
    }
    if (unsafeTopics().contains(topic)) {
      throw new ByssusException(
          ErrorCode.NOT_SUPPORTED,
          ("the header idempotency-key is not supported for topic %s, because a definition"
                  + " identifies its events by kafka.timestamp, kafka.partition or kafka.offset,"
                  + " which a retry changes; use the events' own fields there, or omit the header")
              .formatted(topic));
    }
  }

  private Set<String> unsafeTopics() {
    long now = nanoTime.getAsLong();
    long next = due.get();
    boolean refreshes =
        now - next >= 0 && due.compareAndSet(next, now + REFRESH_INTERVAL.toNanos());
    if (refreshes || unsafeTopics == null) {
      try {
        unsafeTopics = lookup.get();
      } catch (ByssusException e) {
        if (unsafeTopics == null || e.code() != ErrorCode.CONTROL_PLANE_UNAVAILABLE) {
          throw e;
        }
        due.set(nanoTime.getAsLong() + RETRY_INTERVAL.toNanos());
      }
    }
    return unsafeTopics;
  }
}
