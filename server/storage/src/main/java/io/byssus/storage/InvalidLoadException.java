package io.byssus.storage;

import java.io.IOException;

/** The parts of a load break a rule, so that no replica can build its files. */
public final class InvalidLoadException extends IOException {
  private static final long serialVersionUID = 1L;

  InvalidLoadException(String problem) {
    super(problem);
  }
}
