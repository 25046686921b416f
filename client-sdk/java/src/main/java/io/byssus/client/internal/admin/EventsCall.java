package io.byssus.client.internal.admin;

import io.byssus.client.ByssusClientException;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.CallTag;
import io.byssus.client.calls.Calls;
import io.byssus.client.internal.Failures;
import io.byssus.model.ErrorCode;
import io.byssus.proto.signals.v1.SendEventsRequest;
import io.byssus.proto.signals.v1.SignalServiceGrpc;
import java.time.Clock;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;

/** Sends events so that the SDK's own retries do not count them twice. */
public final class EventsCall {
  private EventsCall() {}

  /**
   * Retries with an idempotency key. If the dispatcher refuses the key, the call is made without
   * one, and is then repeated only after failures that stored nothing.
   *
   * @param deadline on the clock of {@code calls}
   */
  public static void run(
      Calls calls, Clock clock, SendEventsRequest request, String requestId, long deadline) {
    // The time comes first, so that simultaneous events are ordered by their calls.
    String key =
        clock.millis() + "-" + Integer.toUnsignedString(ThreadLocalRandom.current().nextInt());
    var call = AdminCall.of(calls, SignalServiceGrpc.getSendEventsMethod(), request);
    var uncertain = new AtomicReference<CallFailure>();
    try {
      call.run(
          CallTag.of(requestId).withIdempotencyKey(key),
          deadline,
          failure -> {
            if (mayBeStored(failure)) {
              uncertain.set(failure);
            }
            return true;
          });
    } catch (ByssusClientException e) {
      if (e.code() != ErrorCode.NOT_SUPPORTED && e.code() != ErrorCode.FORMAT_NOT_RAISED) {
        throw e;
      }
      if (uncertain.get() != null) {
        throw Failures.read(uncertain.get(), requestId);
      }
      call.run(CallTag.of(requestId), deadline, failure -> !mayBeStored(failure));
    }
  }

  private static boolean mayBeStored(CallFailure failure) {
    boolean refused =
        failure.code() == ErrorCode.OVERLOADED
            || failure.code() == ErrorCode.CONTROL_PLANE_UNAVAILABLE;
    return failure.sent() && !(failure.named() && refused);
  }
}
