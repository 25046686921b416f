package io.byssus.cluster;

import io.byssus.ports.FreePorts;
import io.byssus.runtime.SecurityMode;
import java.nio.file.Path;
import java.util.OptionalInt;

/**
 * What a local cluster is asked to be.
 *
 * @param data where everything is kept; made where it is missing
 * @param servers how many servers, 1 to 9; empty: as many as before, at first 3. May grow with a
 *     later start
 * @param shards how many shards, 1 to 1,024; empty: as many as before, at first 16. Fixed by the
 *     first start
 * @param port the dispatcher's port; 0: any free one
 * @param kafkaPort Kafka's port; 0: any free one
 * @param backups the object store, the backup schedule, and the backup to start from
 * @param security the mode of every node
 * @param httpPort the port of the HTTP API and the console; 0: any free one; empty: off
 */
public record LocalClusterConfig(
    Path data,
    OptionalInt servers,
    OptionalInt shards,
    int port,
    int kafkaPort,
    LocalBackupConfig backups,
    SecurityMode security,
    OptionalInt httpPort) {
  private static final int MAX_SERVERS = 9;
  private static final int MAX_SHARDS = 1_024;
  private static final int HTTP_PORT_OFFSET = 5;

  /** Checks the ranges. */
  public LocalClusterConfig {
    if (servers.isPresent() && (servers.getAsInt() < 1 || servers.getAsInt() > MAX_SERVERS)) {
      throw new ClusterFailure(
          "--servers must be 1 to " + MAX_SERVERS + ", got " + servers.getAsInt());
    }
    if (shards.isPresent() && (shards.getAsInt() < 1 || shards.getAsInt() > MAX_SHARDS)) {
      throw new ClusterFailure(
          "--shards must be 1 to " + MAX_SHARDS + ", got " + shards.getAsInt());
    }
    for (int one : new int[] {port, kafkaPort}) {
      if (one < 0 || one > 65_535) {
        throw new ClusterFailure("--port and --kafka-port must be 0 to 65535, got " + one);
      }
    }
    if (port != 0 && port == kafkaPort) {
      throw new ClusterFailure("--port and --kafka-port must differ, but both are " + port);
    }
    int http = httpPort.orElse(0);
    if (http < 0 || http > 65_535) {
      throw new ClusterFailure("--http-port must be 0 to 65535, got " + http);
    }
    if (http != 0 && (http == port || http == kafkaPort)) {
      throw new ClusterFailure("--http-port must differ from --port and --kafka-port, got " + http);
    }
  }

  /** Without security. */
  public LocalClusterConfig(
      Path data,
      OptionalInt servers,
      OptionalInt shards,
      int port,
      int kafkaPort,
      LocalBackupConfig backups) {
    this(data, servers, shards, port, kafkaPort, backups, SecurityMode.OFF, OptionalInt.empty());
  }

  /** With Kafka on any free port, and the previous backup settings. */
  public LocalClusterConfig(Path data, OptionalInt servers, OptionalInt shards, int port) {
    this(data, servers, shards, port, 0, LocalBackupConfig.UNCHANGED);
  }

  /** The same with other backup settings. */
  public LocalClusterConfig withBackups(LocalBackupConfig backups) {
    return new LocalClusterConfig(
        data, servers, shards, port, kafkaPort, backups, security, httpPort);
  }

  /** The same with a security mode; the cluster creates its own certificates. */
  public LocalClusterConfig withSecurity(SecurityMode mode) {
    return new LocalClusterConfig(data, servers, shards, port, kafkaPort, backups, mode, httpPort);
  }

  /** The same with the HTTP API and the console on a port; 0: any free one. */
  public LocalClusterConfig withHttpPort(int http) {
    return new LocalClusterConfig(
        data, servers, shards, port, kafkaPort, backups, security, OptionalInt.of(http));
  }

  /**
   * The same with HTTP on the dispatcher's port plus 5, or on any free port if that is taken, so
   * that the default never prevents a start.
   */
  public LocalClusterConfig withUsualHttpPort() {
    int usual = port + HTTP_PORT_OFFSET;
    boolean free = port != 0 && usual <= 65_535 && usual != kafkaPort && FreePorts.isFree(usual);
    return withHttpPort(free ? usual : 0);
  }

  LocalClusterConfig withShards(int count) {
    return new LocalClusterConfig(
        data, servers, OptionalInt.of(count), port, kafkaPort, backups, security, httpPort);
  }
}
