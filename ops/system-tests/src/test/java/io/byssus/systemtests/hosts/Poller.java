package io.byssus.systemtests.hosts;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/**
 * Waits for the cluster, whose calls may fail at any time on an overloaded machine. A wait ends at
 * once if a process has exited.
 *
 * @param timeout applies to each wait
 */
record Poller(HostProcesses processes, Duration timeout) {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Repeats a call until it does not throw, and returns its result. */
  <T> T retry(String what, Callable<T> call) throws InterruptedException, TimeoutException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      processes.requireAlive();
      try {
        return call.call();
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) {
        if (System.nanoTime() - deadline > 0) {
          var failure = new TimeoutException(what + " after " + timeout.toSeconds() + " s: " + e);
          failure.initCause(e);
          throw failure;
        }
      }
      Thread.sleep(INTERVAL.toMillis());
    }
  }

  /** Waits until a call returns no problems. The timeout's message names the last ones. */
  void untilEmpty(String what, Callable<List<String>> problems)
      throws InterruptedException, TimeoutException {
    retry(
        what,
        () -> {
          List<String> found = problems.call();
          if (!found.isEmpty()) {
            throw new IllegalStateException(found.toString());
          }
          return found;
        });
  }
}
