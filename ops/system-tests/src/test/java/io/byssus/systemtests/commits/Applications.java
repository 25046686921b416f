package io.byssus.systemtests.commits;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.clustermap.Threads;
import io.byssus.systemtests.Retryable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import org.awaitility.Awaitility;

/** Runs the applications of a test concurrently. */
final class Applications {
  interface Application {
    void run(int number) throws Exception;
  }

  private Applications() {}

  /** Waits until the key 0 is readable in some namespaces. */
  static void awaitServed(ByssusClient client, List<String> namespaces) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .until(
            () ->
                namespaces.stream()
                    .allMatch(name -> client.namespace(name).get(Key.of("0")).isPresent()));
  }

  /** Returns when all have ended, or throws the first failure. */
  static void run(int count, Application application) throws Exception {
    ExecutorService threads = Threads.perTask("application");
    try {
      var ended = new ExecutorCompletionService<Void>(threads);
      for (int i = 0; i < count; i++) {
        int number = i;
        var unused =
            ended.submit(
                () -> {
                  application.run(number);
                  return null;
                });
      }
      for (int i = 0; i < count; i++) {
        ended.take().get();
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
