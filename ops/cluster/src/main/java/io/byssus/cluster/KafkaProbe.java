package io.byssus.cluster;

import io.byssus.runtime.kafka.KafkaClients;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;

/** Checks whether a Kafka broker responds. */
final class KafkaProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final KafkaClients kafka;

  KafkaProbe(String address) {
    this.kafka = new KafkaClients(address);
  }

  /** The number of live brokers that Kafka lists; 0 if it does not respond within a second. */
  int brokers() throws InterruptedException {
    Admin admin = kafka.admin("byssus-probe", TIMEOUT);
    try {
      return admin.describeCluster().nodes().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).size();
    } catch (ExecutionException | TimeoutException e) {
      return 0;
    } finally {
      admin.close(TIMEOUT);
    }
  }
}
