package io.byssus.snapshots;

import java.io.IOException;
import java.io.InterruptedIOException;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;

/** Creates the exceptions of both stores, so that they use the same wording. */
final class StoreFailure {
  private StoreFailure() {}

  /**
   * Describes a failed call. If the thread is interrupted, the store is not at fault, and the
   * result is an {@link InterruptedIOException}.
   */
  static IOException of(String url, String action, String reason, Throwable cause) {
    IOException failure =
        Thread.currentThread().isInterrupted()
            ? new InterruptedIOException(
                "interrupted while trying to %s in store %s".formatted(action, url))
            : new IOException(
                "store %s is unavailable: failed to %s: %s".formatted(url, action, reason));
    failure.initCause(cause);
    return failure;
  }

  /** Whether a read has failed because the object is archived. */
  static boolean isArchived(IOException failure) {
    return failure.getCause() instanceof InvalidObjectStateException;
  }
}
