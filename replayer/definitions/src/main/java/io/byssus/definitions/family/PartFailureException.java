package io.byssus.definitions.family;

import io.byssus.proto.definitions.v1.PartStatus.Reason;

/** A failure to start or remove a generation that has its own code in the generation's status. */
public final class PartFailureException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private final Reason reason;

  /** The cause may be null. */
  public PartFailureException(Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
