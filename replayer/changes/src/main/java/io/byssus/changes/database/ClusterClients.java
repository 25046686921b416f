package io.byssus.changes.database;

import io.byssus.client.ByssusClient;
import io.byssus.definitions.family.LocalTasks;
import io.byssus.model.Formats;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.Map;
import java.util.function.IntSupplier;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Passes the replayer's client and the cluster's format to source tasks, which Kafka Connect
 * creates from their settings alone. The client has the replayer's certificate and follows its
 * dispatchers. Thread-safe.
 */
public final class ClusterClients {
  /** Kafka Connect can assign a task to a replayer that has not loaded its definition yet. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final Duration INTERVAL = Duration.ofMillis(20);
  private static final LocalTasks<Registration> CLIENTS = new LocalTasks<>();

  private ClusterClients() {}

  /** A client that the tasks of one connector can use until this is closed. */
  public static final class Registration implements AutoCloseable {
    private final String connector;
    private final ByssusClient client;
    private final IntSupplier format;

    private Registration(String connector, ByssusClient client, IntSupplier format) {
      this.connector = connector;
      this.client = client;
      this.format = format;
    }

    @Override
    public void close() {
      CLIENTS.remove(connector, this);
    }
  }

  /** Offers a client to the tasks of the connector with this configuration. */
  public static Registration register(
      Map<String, String> config, ByssusClient client, IntSupplier format) {
    var registration = new Registration(connector(config), client, format);
    CLIENTS.add(registration.connector, registration);
    return registration;
  }

  /** Returns the client that was registered last for a connector. */
  public static ByssusClient of(Map<String, String> config) {
    try {
      return Await.present(TIMEOUT, INTERVAL, () -> CLIENTS.get(connector(config)))
          .orElseThrow(
              () -> new ConnectException("this replayer has not loaded the change source yet"))
          .client;
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  /**
   * Returns the cluster's format, or the lowest possible one if nothing is registered. Does not
   * block.
   */
  public static int format(Map<String, String> config) {
    return CLIENTS
        .get(connector(config))
        .map(found -> found.format.getAsInt())
        .orElse(Formats.OLDEST_RUNNING);
  }

  private static String connector(Map<String, String> config) {
    return config.get("topic.prefix");
  }
}
