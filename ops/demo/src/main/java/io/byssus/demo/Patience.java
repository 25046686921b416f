package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.RetryPolicy;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * How long the demo waits. The whole takes as long as the machine needs; only where nothing moves
 * for {@link #STILL} is something wrong.
 */
final class Patience {
  /** For how long nothing may move: no process starts, no replica comes further, no call ends. */
  static final Duration STILL = Duration.ofMinutes(2);

  private Patience() {}

  /** A client whose calls may take that long each. */
  static ByssusClient client(List<String> dispatchers) {
    return ByssusClient.builder()
        .endpoints(dispatchers)
        .readDeadline(STILL)
        .writeDeadline(STILL)
        .adminDeadline(STILL)
        .retryPolicy(RetryPolicy.defaults().withAttemptTimeout(STILL.dividedBy(4)))
        .build();
  }

  /** Waits for an operation, and fails the demo unless it succeeds. */
  static OperationDescription awaitSuccess(ByssusClient client, OperationDescription started) {
    OperationDescription ended = client.operations().await(started.id(), now -> {});
    if (ended.state() != OperationState.SUCCEEDED) {
      throw new CheckFailed("the operation " + ended.kind() + " failed: " + ended.error());
    }
    return ended;
  }

  /**
   * Waits until a change can be read, polling often enough to measure its latency.
   *
   * @return the time waited, in nanoseconds
   */
  static long awaitReadable(String change, BooleanSupplier readable) throws InterruptedException {
    long begin = System.nanoTime();
    if (!Await.until(STILL, Duration.ofMillis(2), readable::getAsBoolean)) {
      throw new CheckFailed(
          "timed out after "
              + STILL.toSeconds()
              + " s waiting for "
              + change
              + " to become visible in Byssus");
    }
    return System.nanoTime() - begin;
  }

  /** Waits for clients; the first failure becomes a failed check that begins with {@code who}. */
  static void join(String who, List<Future<?>> running) throws InterruptedException {
    for (Future<?> client : running) {
      try {
        client.get();
      } catch (ExecutionException e) {
        throw new CheckFailed(who + " failed: " + e.getCause(), e.getCause());
      }
    }
  }
}
