package io.byssus.expressions;

/** An expression read a field that the value does not have. */
public final class MissingFieldException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  MissingFieldException(String message, Throwable cause) {
    super(message, cause);
  }
}
