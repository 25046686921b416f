package io.byssus.cluster;

import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.controlplane.node.ControlPlaneNode;
import io.byssus.dispatcher.DispatcherConfig;
import io.byssus.dispatcher.DispatcherMain;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.replayer.ReplayerConfig;
import io.byssus.replayer.ReplayerMain;
import io.byssus.runtime.config.ConfigReader;
import io.byssus.runtime.node.NodeProcess;
import io.byssus.server.ServerConfig;
import io.byssus.server.ServerMain;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Starts a node in this JVM. */
final class EmbeddedNode {
  private EmbeddedNode() {}

  /**
   * Starts a node from its configuration file. The node runs until the result is closed.
   *
   * @param onFault receives a fatal failure after the start
   */
  static AutoCloseable start(ClusterNode node, Consumer<Throwable> onFault) throws IOException {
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
        DispatcherConfig config = DispatcherConfig.read(file);
        yield NodeProcess.embed(node.name(), () -> DispatcherMain.start(config), onFault);
      }
      case REPLAYER -> {
        ReplayerConfig config = ReplayerConfig.read(file);
        yield NodeProcess.embed(node.name(), () -> ReplayerMain.start(config), onFault);
      }
    };
  }
}
