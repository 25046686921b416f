package io.byssus.client.internal.loads;

import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.Calls;
import io.byssus.client.calls.TokenRetry;
import io.byssus.client.internal.Blocking;
import io.byssus.client.internal.Failures;
import io.byssus.clustermap.Backoff;
import io.byssus.model.ErrorCode;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Decides whether one step of a load from files is tried again. A load can hold hours of work, so
 * it outlasts outages that would fail a single call, including those of the store. Not thread-safe.
 */
final class LoadRetry {
  private static final long MAX_OUTAGE_NANOS = Duration.ofMinutes(2).toNanos();
  private static final long REPORT_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  private final Calls calls;
  private final String requestId;
  private final Consumer<String> progress;
  private final Backoff backoff;
  private final TokenRetry tokenRetry = new TokenRetry();
  private boolean failing;
  private long failingSince;
  private long reported;

  LoadRetry(Calls calls, String requestId, Consumer<String> progress) {
    this.calls = calls;
    this.requestId = requestId;
    this.progress = progress;
    this.backoff = calls.backoffs().get();
    this.reported = calls.now();
  }

  /** Waits before the next attempt, or throws the failure. */
  void after(CallFailure failure) {
    long now = calls.now();
    // Many loaders take turns, so a busy cluster is no outage.
    failingSince = failing && failure.code() != ErrorCode.OVERLOADED ? failingSince : now;
    failing = true;
    boolean passes =
        failure.retryable()
            || failure.code() == ErrorCode.STORE_UNAVAILABLE
            || tokenRetry.allows(failure);
    if (!passes || now - failingSince >= MAX_OUTAGE_NANOS || calls.live().isClosed()) {
      throw Failures.read(failure, requestId);
    }
    if (now - reported >= REPORT_INTERVAL_NANOS) {
      reported = now;
      progress.accept("waiting: " + failure.message());
    }
    try {
      backoff.sleep();
    } catch (InterruptedException e) {
      throw Blocking.interrupted(e);
    }
  }
}
