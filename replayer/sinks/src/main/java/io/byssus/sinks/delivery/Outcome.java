package io.byssus.sinks.delivery;

import com.google.protobuf.ByteString;

/** The result of a {@link Task}. */
public sealed interface Outcome {
  /** The task is done, and has no response. */
  Outcome DONE = new Accepted(ByteString.EMPTY);

  /**
   * The receiver has accepted the request, now or earlier.
   *
   * @param response the JSON object to store; empty if there is none
   */
  record Accepted(ByteString response) implements Outcome {}

  /** The ledger or the cache does not have the delivery. */
  record Missing() implements Outcome {}

  /** Like {@link Missing}, but the first such lookup of an input is repeated after a delay. */
  record Deferred() implements Outcome {}

  /** Repeating the request would not help. */
  record Rejected(String reason) implements Outcome {}

  /**
   * The request is to be repeated.
   *
   * @param retryAfterMs the minimum delay
   * @param throttled whether the delay applies to all keys
   */
  record Failed(String reason, long retryAfterMs, boolean throttled) implements Outcome {}
}
