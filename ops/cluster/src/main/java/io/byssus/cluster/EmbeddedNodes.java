package io.byssus.cluster;

import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.controlplane.node.ControlPlaneNode;
import io.byssus.dispatcher.DispatcherConfig;
import io.byssus.dispatcher.DispatcherMain;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.replayer.ReplayerConfig;
import io.byssus.replayer.ReplayerMain;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.ConfigReader;
import io.byssus.runtime.node.NodeProcess;
import io.byssus.server.ServerConfig;
import io.byssus.server.ServerMain;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The nodes that run in this JVM. Thread-safe. */
final class EmbeddedNodes implements AutoCloseable {
  private final ProcessLifecycle all = new ProcessLifecycle(new Readiness());
  private final Map<String, ProcessLifecycle> running = new ConcurrentHashMap<>();

  /** Takes ownership of a running node. */
  void add(String name, AutoCloseable node) {
    ProcessLifecycle one = new ProcessLifecycle(new Readiness());
    one.closeAtStop(name, node);
    running.put(name, one);
    all.closeAtStop(name, (AutoCloseable) one::stop);
  }

  boolean isRunning(String node) {
    return running.containsKey(node);
  }

  /** Stops a node, and returns whether it stopped within the timeout. */
  boolean stop(String node, Duration timeout) {
    long start = System.nanoTime();
    Optional.ofNullable(running.remove(node)).ifPresent(ProcessLifecycle::stop);
    return System.nanoTime() - start <= timeout.toNanos();
  }

  /** Stops the nodes in the reverse order of their starts. */
  @Override
  public void close() {
    all.stop();
    running.clear();
  }

  /**
   * Starts a node from its configuration file. It runs until the result is closed.
   *
   * @param onFault receives a fatal failure after the start
   */
  static AutoCloseable open(ClusterNode node, Consumer<Throwable> onFault) throws IOException {
    Path file = node.configuration();
    return switch (node.role()) {
      case KAFKA -> {
        EmbeddedKafka kafka =
            EmbeddedKafka.start(node.data(), node.port(), node.advertised().port());
        kafka.fault().thenAccept(onFault);
        yield kafka;
      }
      case CONTROL_PLANE ->
          ControlPlaneNode.start(ConfigReader.read(file, ControlPlaneConfig::read));
      case SERVER -> {
        ServerConfig config = ConfigReader.read(file, ServerConfig::read);
        yield NodeProcess.embed(node.name(), () -> ServerMain.start(config), onFault);
      }
      case DISPATCHER -> {
        DispatcherConfig config = ConfigReader.read(file, DispatcherConfig::read);
        yield NodeProcess.embed(node.name(), () -> DispatcherMain.start(config), onFault);
      }
      case REPLAYER -> {
        ReplayerConfig config = ConfigReader.read(file, ReplayerConfig::read);
        yield NodeProcess.embed(node.name(), () -> ReplayerMain.start(config), onFault);
      }
    };
  }
}
