package io.byssus.bench.stage;

import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.proto.admin.v1.InitClusterRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** A cluster of processes, one of each role, in JVMs as in production. */
final class OwnCluster {
  /** Of all databases of one process, in the server and beside it. */
  static final long CACHE_MEBIBYTES = 512;

  /** The server's part of it for single rows, which databases alone do not have. */
  private static final long ROW_CACHE_MEBIBYTES = 256;

  static final long MEMTABLE_MEBIBYTES = 256;
  static final String NAME = "bench";
  static final int KAFKA_HEAP = 1024;

  /** The JVM of its server, unless it is told otherwise. */
  static final JvmShape SERVER = JvmShape.longLived(1024);

  private static final int CONTROL_PLANE_HEAP = 256;
  private static final int DISPATCHER_HEAP = 1024;
  private static final Duration READY_LIMIT = Duration.ofMinutes(5);

  private OwnCluster() {}

  /**
   * Starts a cluster and returns when it serves. If it fails to start, none of its processes
   * remain.
   *
   * @param owner receives the cluster before it starts, so that closing it also ends a start
   */
  static ClusterProcesses start(ProcessesConfig config, int shards, Closing owner)
      throws Exception {
    ClusterProcesses cluster = owner.add(new ClusterProcesses(config));
    try {
      cluster.startAll();
      cluster.init(
          InitClusterRequest.newBuilder()
              .setClusterName(NAME)
              .setShardCount(shards)
              .setReplicationFactor(config.servers())
              .setExpectedServers(config.servers())
              .setLogReplicationFactor(config.brokers())
              .build(),
          READY_LIMIT);
      cluster.awaitReady(READY_LIMIT);
      return cluster;
    } catch (Exception e) {
      try (cluster) {
        throw e;
      }
    }
  }

  /** The settings of a cluster whose files are in {@code folder}, which is created if missing. */
  static ProcessesConfig config(Path folder, String main) throws IOException {
    return ProcessesConfig.usual(Files.createDirectories(folder), main)
        .withNodes(1, 1, 1)
        .withJvm(NodeRole.KAFKA, JvmShape.longLived(KAFKA_HEAP))
        .withJvm(NodeRole.CONTROL_PLANE, JvmShape.longLived(CONTROL_PLANE_HEAP))
        .withJvm(NodeRole.SERVER, SERVER)
        .withJvm(NodeRole.DISPATCHER, JvmShape.longLived(DISPATCHER_HEAP))
        .withSetting(
            NodeRole.SERVER,
            "storage",
            Map.of(
                "block-cache",
                CACHE_MEBIBYTES - ROW_CACHE_MEBIBYTES + "MiB",
                "row-cache",
                ROW_CACHE_MEBIBYTES + "MiB",
                "memtables",
                MEMTABLE_MEBIBYTES + "MiB"));
  }
}
