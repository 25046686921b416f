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

  /** The change cannot be sent, or the receiver has explicitly asked for a dead letter. */
  record Rejected(String reason) implements Outcome {}

  /**
   * The request is to be repeated.
   *
   * @param retryAfterMs the minimum delay
   */
  record Failed(String reason, long retryAfterMs, Kind kind) implements Outcome {}

  /** What a failure indicates. No kind proves that the change is at fault. */
  enum Kind {
    /** The receiver, or the network, has failed. */
    ERROR,
    /** The request or its response is invalid. */
    REJECTED,
    /** A gateway's server has failed or is slow, so all requests pause. */
    OVERLOADED,
    /** The receiver asks all requests to pause. This never causes a dead letter. */
    THROTTLED,
    /** The URL is retired, so requests are sent one at a time, and rarely. */
    GONE
  }
}
