package io.byssus.kafka;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.utils.Time;

/**
 * A node of a Kafka cluster as a process of its own, as production runs it: {@code
 * SERVER.PROPERTIES CLUSTER-ID [--exit-with-stdin]}. Prepares its directory where that is new. The
 * file comes from {@link KafkaNodeSettings}; the cluster id is the same for all nodes.
 */
public final class KafkaNodeMain {
  private KafkaNodeMain() {}

  public static void main(String[] args) throws IOException {
    if (args.length < 2) {
      System.err.println("usage: KafkaNodeMain SERVER.PROPERTIES CLUSTER-ID [--exit-with-stdin]");
      System.exit(2);
    }
    BrokerLog.configure();
    if (List.of(args).contains("--exit-with-stdin")) {
      StandardInput.exitAtItsEnd();
    }
    prepare(Path.of(args[0]), args[1]);
    kafka.Kafka.main(new String[] {args[0]});
  }

  /**
   * Starts the node in this JVM, and returns when it serves. A broker's controller must run until
   * the broker is closed.
   */
  public static AutoCloseable embed(Path settingsFile, String clusterId) throws IOException {
    var server =
        new KafkaRaftServer(new KafkaConfig(prepare(settingsFile, clusterId), false), Time.SYSTEM);
    server.startup();
    return server::shutdown;
  }

  private static Properties prepare(Path settingsFile, String clusterId) throws IOException {
    Properties settings = new Properties();
    try (InputStream file = Files.newInputStream(settingsFile)) {
      settings.load(file);
    }
    BrokerDirectory.format(
        Path.of(settings.getProperty("log.dirs")),
        Integer.parseInt(settings.getProperty("node.id")),
        clusterId,
        settings.getProperty("controller.listener.names").split(",")[0]);
    return settings;
  }
}
