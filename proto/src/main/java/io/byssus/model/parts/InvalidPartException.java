package io.byssus.model.parts;

import java.io.IOException;

/** A part is damaged or breaks a rule. Reading it again gives the same result. */
public final class InvalidPartException extends IOException {
  private static final long serialVersionUID = 1L;

  InvalidPartException(String problem) {
    super(problem);
  }

  InvalidPartException(String problem, Throwable cause) {
    super(problem, cause);
  }
}
