package io.byssus.tables.plan;

import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InterruptException;

/** Waits for a step of another process that usually takes less time than a run's back-off. */
public final class ShortWait {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration INTERVAL = Duration.ofMillis(40);

  private ShortWait() {}

  /**
   * Returns the first value of {@code poll}.
   *
   * @throws IllegalStateException with "waiting for" and {@code what}, if there is none in time
   */
  public static <T> T until(Supplier<Optional<T>> poll, String what) {
    try {
      return Await.present(TIMEOUT, INTERVAL, poll::get)
          .orElseThrow(() -> new IllegalStateException("waiting for " + what));
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }
}
