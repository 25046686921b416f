package io.byssus.kafka;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * A broker's directory, held under an exclusive lock until closed: {@code lock}, and {@code logs}
 * for everything that is Kafka's.
 */
final class BrokerDirectory implements AutoCloseable {
  private final Path logs;
  private final FileChannel channel;
  private final FileLock lock;

  private BrokerDirectory(Path logs, FileChannel channel, FileLock lock) {
    this.logs = logs;
    this.channel = channel;
    this.lock = lock;
  }

  /** Creates the directory if need be and locks it; refuses one that another broker holds. */
  static BrokerDirectory open(Path data) throws IOException {
    Files.createDirectories(data);
    var channel =
        FileChannel.open(data.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = null;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      // Held in this JVM: the same answer as from another process.
    } finally {
      if (lock == null) {
        channel.close();
      }
    }
    if (lock == null) {
      throw new IOException("another Kafka broker is using " + data.toAbsolutePath());
    }
    return new BrokerDirectory(data.resolve("logs"), channel, lock);
  }

  /** Whether a broker has used the directory, unlike an empty mount point. */
  static boolean isFormatted(Path data) {
    return Files.exists(data.resolve("logs").resolve("meta.properties"));
  }

  Path logs() {
    return logs;
  }

  /** Makes the next start check the end of every partition, as after a crash. */
  void requireRecovery() throws IOException {
    Files.deleteIfExists(logs.resolve(".kafka_cleanshutdown"));
  }

  /** Prepares a new directory for a broker that is a cluster of its own. */
  void formatOnce() throws IOException {
    format(
        logs,
        BrokerSettings.NODE_ID,
        Uuid.randomUuid().toString(),
        BrokerSettings.CONTROLLER_LISTENER);
  }

  /**
   * Gives a new directory its node and cluster id; does nothing to one that has them. Kafka writes
   * {@code meta.properties} last, so a formatting that was cut off is done again.
   */
  static void format(Path logs, int nodeId, String clusterId, String controllerListener)
      throws IOException {
    if (Files.exists(logs.resolve("meta.properties"))) {
      return;
    }
    Files.createDirectories(logs);
    var silent = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    try {
      new Formatter()
          .setPrintStream(silent)
          .setNodeId(nodeId)
          .setClusterId(clusterId)
          .addDirectory(logs.toString())
          .setMetadataLogDirectory(logs.toString())
          .setControllerListenerName(controllerListener)
          .setReleaseVersion(MetadataVersion.latestProduction())
          .run();
    } catch (Exception e) {
      throw new IOException("cannot prepare " + logs + " for Kafka", e);
    }
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      lock.release();
    }
  }
}
