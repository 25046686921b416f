package io.byssus.parquet;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A file is not Parquet, is damaged, or uses an unsupported feature. The message is a predicate,
 * such as "is encrypted", to which the caller prepends the file's name.
 */
public final class UnreadableParquetException extends IOException {
  private static final long serialVersionUID = 1L;

  UnreadableParquetException(String problem) {
    super(problem);
  }

  /**
   * Apache Parquet reports invalid data with many exception types, and wraps them. An {@link
   * UncheckedIOException} among them is no fault of the file, so its cause is returned.
   */
  static IOException damaged(String part, Exception cause) {
    Throwable root = cause;
    while (root.getCause() != null) {
      if (root instanceof UncheckedIOException failure) {
        return failure.getCause();
      }
      root = root.getCause();
    }
    // The library's messages can contain a whole schema or page header.
    String detail =
        root.getMessage() == null
            ? root.getClass().getSimpleName()
            : root.getMessage().replaceFirst("(?s)(\n| Struct: ).*", "");
    var damaged =
        new UnreadableParquetException(
            "is damaged: cannot decode " + part + " (" + detail + "). Copy or write it again");
    damaged.initCause(cause);
    return damaged;
  }
}
