package io.byssus.replayer.connect;

import io.byssus.runtime.kafka.KafkaClients;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Whether Kafka answers. A worker that is started without it cannot be stopped for a minute, and so
 * could not its process.
 */
final class KafkaCheck {
  private static final long LIMIT_SECONDS = 10;

  private KafkaCheck() {}

  /** Returns when Kafka answers; throws where it does not within ten seconds, or is interrupted. */
  static void answers(KafkaClients kafka) {
    Admin admin = kafka.admin("byssus-connect-check");
    try {
      admin.describeCluster().clusterId().get(LIMIT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new ConnectException("Kafka does not answer: " + e.getCause().getMessage(), e);
    } catch (TimeoutException e) {
      throw new ConnectException("Kafka at " + kafka.bootstrapServers() + " does not answer", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConnectException("interrupted while Kafka was looked for", e);
    } finally {
      admin.close(Duration.ZERO);
    }
  }
}
