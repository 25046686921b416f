package io.byssus.expressions;

import io.byssus.model.ErrorValue;

/** An expression read an {@link ErrorValue}, so its result is unknown too. */
public final class ErrorValueException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private final transient ErrorValue error;

  ErrorValueException(String expression, ErrorValue error) {
    super(expression + ": reads the error value " + error.code() + ": " + error.message());
    this.error = error;
  }

  /** The value that was read. */
  public ErrorValue error() {
    return error;
  }
}
