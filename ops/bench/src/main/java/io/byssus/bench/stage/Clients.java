package io.byssus.bench.stage;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import java.time.Duration;
import java.util.List;

/** Clients that measure. */
final class Clients {
  private Clients() {}

  static ByssusClient of(List<String> endpoints, boolean direct) {
    return of(ByssusClient.builder().endpoints(endpoints), direct);
  }

  /** What hangs on futures never blocks here, and so runs where the answer arrives. */
  static ByssusClient of(ByssusClientBuilder cluster, boolean direct) {
    return cluster
        .directReads(direct)
        // A saturated machine must yield a poor figure, not a failed case.
        .readDeadline(Duration.ofMinutes(1))
        .callbackExecutor(Runnable::run)
        .userAgent("byssus-bench")
        .build();
  }
}
