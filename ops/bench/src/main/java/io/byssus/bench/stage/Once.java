package io.byssus.bench.stage;

import java.util.concurrent.Callable;

/**
 * A value that is created on first use. Creation can take minutes, so a failure is not retried:
 * every later use throws it again. Not thread-safe.
 */
public final class Once<T> {
  private T value;
  private Exception failure;

  /** Returns the value; only the first call runs {@code create}, which must not return null. */
  public T get(Callable<T> create) throws Exception {
    if (failure != null) {
      throw failure;
    }
    if (value == null) {
      try {
        value = create.call();
      } catch (Exception e) {
        failure = e;
        throw e;
      }
    }
    return value;
  }
}
