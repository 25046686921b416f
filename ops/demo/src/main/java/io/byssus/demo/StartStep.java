package io.byssus.demo;

import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.proto.admin.v1.InitClusterRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Starts the processes, initialises the cluster and creates the namespaces. */
final class StartStep {
  private static final int SHARDS = 16;
  private static final int REPLICAS = 2;

  private final DemoScreen screen;

  StartStep(DemoScreen screen) {
    this.screen = screen;
  }

  /** Returns when every process serves. */
  void start(ClusterProcesses cluster, int servers) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    int replicas = Math.min(REPLICAS, servers);
    startProcesses(cluster);
    cluster.init(
        InitClusterRequest.newBuilder()
            .setClusterName("demo")
            .setShardCount(SHARDS)
            .setReplicationFactor(replicas)
            .setExpectedServers(servers)
            .setLogReplicationFactor(1)
            .build(),
        Patience.STILL);
    cluster.awaitServing(cluster.nodes(), Patience.STILL);
    long nanos = System.nanoTime() - begin;
    screen.measured("starting " + cluster.nodes().size() + " nodes", nanos);
    screen.line(
        "ready after "
            + DemoScreen.seconds(nanos)
            + ": "
            + SHARDS
            + (servers == 1
                ? " shards on 1 server"
                : " shards, each on " + replicas + " of " + servers + " servers"));
  }

  /** Starts every process, and returns when the cluster can be initialised. */
  static void startProcesses(ClusterProcesses cluster) throws IOException, InterruptedException {
    cluster.startAll();
    List<String> first = new ArrayList<>(cluster.nodes(NodeRole.KAFKA));
    first.addAll(cluster.nodes(NodeRole.CONTROL_PLANE));
    cluster.awaitServing(first, Patience.STILL);
  }
}
