package io.byssus.cluster;

import io.byssus.runtime.kafka.KafkaClients;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;

/** Asks a broker whether it is there. */
final class KafkaProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final KafkaClients kafka;

  KafkaProbe(String address) {
    this.kafka = new KafkaClients(address);
  }

  /** Whether it answers within a second. */
  boolean serving() throws InterruptedException {
    Admin admin = kafka.admin("byssus-probe", TIMEOUT);
    try {
      return !admin
          .describeCluster()
          .nodes()
          .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .isEmpty();
    } catch (ExecutionException | TimeoutException e) {
      return false;
    } finally {
      admin.close(TIMEOUT);
    }
  }
}
