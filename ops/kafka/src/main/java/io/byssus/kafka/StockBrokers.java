package io.byssus.kafka;

import io.byssus.ports.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;

/**
 * Three brokers in this JVM with Kafka's defaults for topics: one copy, and creation on first use.
 * Broker 1 is also the controller.
 */
public final class StockBrokers implements AutoCloseable {
  private static final int BROKERS = 3;

  private final List<KafkaRaftServer> servers = new ArrayList<>();
  // The controller's, then one for each broker.
  private final List<Integer> ports =
      Stream.generate(FreePorts::nextUntilExit).limit(BROKERS + 1).toList();

  /** Starts the brokers on free loopback ports, with their data below {@code directory}. */
  public StockBrokers(Path directory) throws Exception {
    String clusterId = Uuid.randomUuid().toString();
    for (int id = 1; id <= BROKERS; id++) {
      String logs = directory.resolve("broker-" + id).toString();
      BrokerDirectory.format(Path.of(logs), id, clusterId, "CONTROLLER");
      var server =
          new KafkaRaftServer(KafkaConfig.fromProps(settings(id, logs), false), Time.SYSTEM);
      servers.add(server);
      server.startup();
    }
  }

  private Properties settings(int id, String logs) {
    String clients = "PLAINTEXT://" + address(id);
    Properties settings = new Properties();
    settings.put("node.id", Integer.toString(id));
    settings.put("log.dirs", logs);
    settings.put("process.roles", id == 1 ? "broker,controller" : "broker");
    settings.put("listeners", id == 1 ? clients + ",CONTROLLER://" + address(0) : clients);
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("controller.quorum.voters", "1@" + address(0));
    settings.put("broker.heartbeat.interval.ms", "200");
    settings.put("log.cleaner.dedupe.buffer.size", Integer.toString(2 << 20));
    settings.put("log.index.size.max.bytes", Integer.toString(1 << 16));
    return settings;
  }

  private String address(int index) {
    return "127.0.0.1:" + ports.get(index);
  }

  /** The address of broker 1. */
  public String bootstrapServers() {
    return address(1);
  }

  /** Stops the running broker with the highest id. */
  public void stopLast() {
    KafkaRaftServer server = servers.remove(servers.size() - 1);
    server.shutdown();
    server.awaitShutdown();
  }

  @Override
  public void close() {
    while (!servers.isEmpty()) {
      stopLast();
    }
  }
}
