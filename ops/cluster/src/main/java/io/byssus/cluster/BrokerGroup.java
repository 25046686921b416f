package io.byssus.cluster;

import io.byssus.kafka.KafkaNodeMain;
import io.byssus.kafka.KafkaNodeSettings;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.Uuid;

/**
 * The Kafka of a throw-away cluster that has several brokers. Their controller is no node of the
 * cluster: nothing is to happen to it.
 */
final class BrokerGroup {
  private static final String MAIN = "io.byssus.kafka.KafkaNodeMain";
  private static final String CONTROLLER = "kafka-controller";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final String clusterId = Uuid.randomUuid().toString();
  private final List<ClusterNode> brokers;
  private final Path controllerSettings;
  private final ChildProcess controller;

  /** Writes the settings of the controller and of the brokers among the nodes; starts nothing. */
  BrokerGroup(ProcessesConfig config, List<ClusterNode> nodes) throws IOException {
    brokers = nodes.stream().filter(node -> node.role() == NodeRole.KAFKA).toList();
    Path directory = config.directory();
    Map<String, Object> more = config.settings().getOrDefault(NodeRole.KAFKA, Map.of());
    Path folder = Files.createDirectories(directory.resolve(CONTROLLER));
    controllerSettings = folder.resolve("kafka.properties");
    controller = new ChildProcess(CONTROLLER, directory.resolve(CONTROLLER + ".log"));
    List<KafkaNodeSettings.Broker> all = new ArrayList<>();
    for (ClusterNode broker : brokers) {
      KafkaNodeSettings.Broker settings =
          new KafkaNodeSettings.Broker(
              all.size() + 1,
              broker.port(),
              broker.advertised().port(),
              broker.loginPort(),
              broker.raftPort(),
              broker.advertised().raftPort());
      all.add(settings);
      var properties = new HashMap<>(KafkaNodeSettings.broker(logs(broker.data()), settings));
      more.forEach((name, value) -> properties.put(name, value.toString()));
      write(broker.configuration(), properties);
    }
    write(controllerSettings, KafkaNodeSettings.controller(logs(folder.resolve("data")), all));
  }

  private static Path logs(Path data) {
    return data.resolve("logs");
  }

  private static void write(Path file, Map<String, String> settings) throws IOException {
    Properties properties = new Properties();
    properties.putAll(settings);
    try (Writer writer = Files.newBufferedWriter(file)) {
      properties.store(writer, null);
    }
  }

  /** Their controller. */
  ChildProcess controller() {
    return controller;
  }

  /** Starts the controller where it does not run. */
  void startController(ProcessesConfig config, EmbeddedNodes embedded) throws IOException {
    if (controller.isAlive() || embedded.isRunning(CONTROLLER)) {
      return;
    }
    if (config.embedded().test(CONTROLLER)) {
      embedded.add(CONTROLLER, KafkaNodeMain.embed(controllerSettings, clusterId));
    } else {
      JavaCommand command = command(controllerSettings, config.jvm(NodeRole.KAFKA), Map.of());
      controller.start(command.words(), command.environment());
    }
  }

  /**
   * Waits until every broker lists all brokers. A broker serves before the others have registered,
   * and a cluster that is initialized then cannot have a copy of its log on each.
   */
  void awaitAllListed(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (ClusterNode broker : brokers) {
      KafkaProbe probe = new KafkaProbe(broker.listenAddress());
      Duration left = Duration.ofNanos(deadline - System.nanoTime());
      int listed = Await.value(left, POLL_INTERVAL, probe::brokers, n -> n == brokers.size());
      if (listed != brokers.size()) {
        throw new ClusterFailure(
            "%s lists %d of %d brokers after %d s; see the logs of the brokers"
                .formatted(broker.name(), listed, brokers.size(), timeout.toSeconds()));
      }
    }
  }

  /** Starts a broker in this JVM. It runs until the result is closed. */
  AutoCloseable embed(ClusterNode broker) throws IOException {
    return KafkaNodeMain.embed(broker.configuration(), clusterId);
  }

  /** How a broker is started. */
  JavaCommand command(ClusterNode broker, JvmShape jvm, Map<String, String> properties) {
    return command(broker.configuration(), jvm, properties);
  }

  private JavaCommand command(Path settings, JvmShape jvm, Map<String, String> properties) {
    return new JavaCommand(
        jvm, properties, MAIN, List.of(settings.toString(), clusterId, "--exit-with-stdin"));
  }
}
