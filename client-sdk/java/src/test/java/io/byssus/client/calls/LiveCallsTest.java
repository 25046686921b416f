package io.byssus.client.calls;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.Background;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class LiveCallsTest {
  @Test
  void drainWaitsForAChainOfResultsAndCallbacks() throws InterruptedException {
    var live = new LiveCalls();
    var ended = new AtomicBoolean();
    live.results().add();
    var chain =
        Background.run(
            () -> {
              for (int i = 0; i < 1_000_000; i++) {
                // A result queues its callback, which starts the next write.
                live.all.add();
                live.results().remove(1);
                live.results().add();
                live.all.remove(1);
              }
              ended.set(true);
              live.results().remove(1);
            });
    live.drain(TimeUnit.MINUTES.toNanos(1));
    assertTrue(ended.get());
    chain.join();
  }
}
