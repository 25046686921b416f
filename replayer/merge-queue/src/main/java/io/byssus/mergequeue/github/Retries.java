package io.byssus.mergequeue.github;

import io.byssus.client.ByssusClientException;
import io.byssus.clustermap.Backoff;
import io.byssus.mergequeue.github.GitHubException.Kind;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Backs off each failing task separately, so that it delays no other. Not thread-safe. */
final class Retries<K> {
  private static final Duration MAX_DELAY = Duration.ofMinutes(30);

  private final Map<K, Retry> failing = new HashMap<>();
  private final Duration firstDelay;
  private final Consumer<String> log;

  /** Work that calls GitHub. */
  interface Task {
    void run() throws GitHubException, InterruptedException;
  }

  private record Retry(Backoff backoff, long dueNanos) {}

  Retries(Duration firstDelay, Consumer<String> log) {
    this.firstDelay = firstDelay;
    this.log = log;
  }

  /** Runs a task unless it is backing off, and returns whether it succeeded. */
  boolean attempt(K key, Task task) throws InterruptedException {
    Retry retry = failing.get(key);
    if (retry != null && System.nanoTime() - retry.dueNanos() < 0) {
      return false;
    }
    try {
      task.run();
      failing.remove(key);
      return true;
    } catch (GitHubException | ByssusClientException e) {
      // The connection logs a rate limit once, and holds back all requests until it ends.
      if (!(e instanceof GitHubException failure && failure.kind() == Kind.RATE_LIMITED)) {
        log.accept(e.getMessage());
        Backoff backoff = retry == null ? new Backoff(firstDelay, MAX_DELAY) : retry.backoff();
        failing.put(key, new Retry(backoff, System.nanoTime() + backoff.nextNanos()));
      }
      return false;
    }
  }

  /** Ends the back-off of a task. */
  void reset(K key) {
    failing.remove(key);
  }

  /** Forgets all other tasks. */
  void retain(Collection<K> keys) {
    failing.keySet().retainAll(keys);
  }
}
