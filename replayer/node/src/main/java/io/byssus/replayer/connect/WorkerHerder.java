package io.byssus.replayer.connect;

import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.InvalidSessionTimeoutException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.connector.policy.ConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.runtime.RestartRequest;
import org.apache.kafka.connect.runtime.Worker;
import org.apache.kafka.connect.runtime.distributed.DistributedConfig;
import org.apache.kafka.connect.runtime.distributed.DistributedHerder;
import org.apache.kafka.connect.runtime.rest.RestClient;
import org.apache.kafka.connect.storage.ConfigBackingStore;
import org.apache.kafka.connect.storage.PrivilegedWriteException;
import org.apache.kafka.connect.storage.StatusBackingStore;

/**
 * Kafka Connect's member of the worker group. Connect ends the JVM where its thread fails; here the
 * thread does nothing more, and {@link #fault} says why.
 */
final class WorkerHerder extends DistributedHerder {
  private static final Duration IDLE_INTERVAL = Duration.ofMillis(50);

  private volatile boolean leader;
  private volatile Throwable fault;

  WorkerHerder(
      DistributedConfig config,
      Worker worker,
      StatusBackingStore statuses,
      ConfigBackingStore configurations,
      String url,
      RestClient leaderCalls,
      ConnectorClientConfigOverridePolicy policy,
      AutoCloseable closedLast) {
    super(
        config,
        Time.SYSTEM,
        worker,
        config.kafkaClusterId(),
        statuses,
        configurations,
        url,
        leaderCalls,
        policy,
        List.of(),
        closedLast);
  }

  /** Whether it is the one in its group that may change connectors, as of the last rebalance. */
  boolean leads() {
    return leader && isReady() && fault == null;
  }

  /** What ended its work; empty while it goes on. */
  Optional<Throwable> fault() {
    return Optional.ofNullable(fault);
  }

  /**
   * Restarts the failed parts of a connector. After any other write to the configuration topic
   * fails, Connect claims the right to write again; after this one, all later writes would fail.
   */
  void restartFailed(String connector, Consumer<Throwable> done) {
    restartConnectorAndTasks(
        new RestartRequest(connector, true, true),
        (error, result) -> {
          if (error instanceof PrivilegedWriteException || error instanceof IllegalStateException) {
            fault = error;
          }
          done.accept(error);
        });
  }

  @Override
  protected void rebalanceSuccess() {
    leader = isLeader();
  }

  @Override
  protected void startServices() {
    try {
      super.startServices();
    } catch (RuntimeException | Error e) {
      fault = e;
    }
  }

  @Override
  public void tick() {
    try {
      if (fault == null) {
        super.tick();
      } else {
        // Until it is stopped.
        Await.pause(IDLE_INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (InvalidSessionTimeoutException e) {
      fault = KafkaClients.sessionTimeoutRejected();
    } catch (RuntimeException | Error e) {
      fault = e;
    }
  }

  @Override
  public void halt() {
    try {
      super.halt();
    } catch (RuntimeException | Error e) {
      fault = e;
    }
  }
}
