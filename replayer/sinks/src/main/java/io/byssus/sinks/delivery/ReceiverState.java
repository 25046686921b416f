package io.byssus.sinks.delivery;

/**
 * The state of a receiver, as one sender observes it.
 *
 * @param reason the failure that caused the condition; empty if the receiver is available
 * @param pausedUntilMs no request begins before this time
 */
public record ReceiverState(Condition condition, String reason, long pausedUntilMs) {
  /** The state before the first failure. */
  public static final ReceiverState AVAILABLE = new ReceiverState(Condition.AVAILABLE, "", 0);

  /** Each condition ends with the next accepted request. */
  public enum Condition {
    /** At most the requests of some keys fail. */
    AVAILABLE,
    /** No request has succeeded since requests began to fail. */
    DOWN,
    /** The receiver has asked for fewer requests. */
    THROTTLED,
    /** The receiver has responded with status 410. */
    GONE
  }
}
