package io.byssus.definitions.family;

/**
 * A generation cannot be started or removed yet, because that could change an outside object of the
 * cluster from which this one was restored. The replayer reports the message and tries again.
 */
public final class TakeOverRequiredException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The reason names the object that the original may still use. */
  public TakeOverRequiredException(String reason) {
    super(
        reason
            + "; if the original cluster is gone for good, run 'byssus admin take-over'. In a"
            + " drill, no action is needed");
  }
}
