package io.byssus.cli.core;

import io.byssus.client.ByssusClientException;
import io.byssus.client.CallInterruptedException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Makes the status calls of one {@code --wait}, which an unavailable cluster must not end. */
public final class StatusPoll {
  private final Consumer<String> err;
  private Optional<ByssusClientException> failure = Optional.empty();

  /** Prints one warning for each series of failed calls. */
  public StatusPoll(Consumer<String> err) {
    this.err = err;
  }

  /** Returns empty if the cluster is temporarily unavailable, and throws any other failure. */
  public <T> Optional<T> call(Supplier<T> status) {
    try {
      T value = status.get();
      failure = Optional.empty();
      return Optional.of(value);
    } catch (ByssusClientException e) {
      if (e instanceof CallInterruptedException
          || ExitCodes.of(e.code()) != ExitCodes.UNAVAILABLE) {
        throw e;
      }
      if (failure.isEmpty()) {
        err.accept("warning: failed to get the status, and will retry: " + e.getMessage());
      }
      failure = Optional.of(e);
      return Optional.empty();
    }
  }

  /** Throws the failure of the last call, if any. Call it when the wait has timed out. */
  public void requireStatus() {
    if (failure.isPresent()) {
      err.accept("--wait has timed out while the status was unavailable; the work continues");
      throw failure.get();
    }
  }
}
