package io.byssus.bench.inner;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.placement.GivenUpBuilds;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.placement.PlacementPlanner;
import io.byssus.controlplane.placement.Rebalancer;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** What the control plane's leader needs to plan for 1,024 shards of 3 replicas on 12 servers. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class PlacementBenchmark {
  private static final int SHARDS = 1_024;
  private static final int SERVERS = 12;
  private static final int REPLICAS = 3;

  private final PlacementPlanner planner = new PlacementPlanner(Duration.ofMinutes(10));
  private ClusterImage atRest;
  private ClusterImage withNewServer;

  /** Makes the cluster, and the same with one server more, which is empty. */
  @Setup
  public void place() {
    ClusterMap.Builder map =
        ClusterMap.newBuilder()
            .setCluster(
                Cluster.newBuilder()
                    .setShardCount(SHARDS)
                    .setReplicationFactor(REPLICAS)
                    .setLogFormatVersion(Formats.HIGHEST)
                    .setLog(LogIdentity.newBuilder().setTopic("shop.wal")));
    for (int i = 0; i < SERVERS; i++) {
      map.addNodes(server(i));
    }
    for (int shard = 0; shard < SHARDS; shard++) {
      ShardAssignment.Builder assignment = ShardAssignment.newBuilder().setShard(shard).setEpoch(1);
      for (int i = 0; i < REPLICAS; i++) {
        assignment.addReplicas("server-" + (shard + i * (1 + shard / SERVERS % 3)) % SERVERS);
      }
      map.addShards(assignment);
    }
    atRest = ClusterImage.of(map.build());
    withNewServer = ClusterImage.of(map.addNodes(server(SERVERS)).build());
  }

  private static Node server(int number) {
    return Node.newBuilder()
        .setNodeId("server-" + number)
        .setRole(NodeRole.SERVER)
        .setUp(true)
        .putLabels("zone", "z" + number % REPLICAS)
        .build();
  }

  /** A turn in which nothing is to be done. */
  @Benchmark
  public List<PlannedShard> turn() {
    return planner.plan(
        atRest,
        new PlacementPlanner.View(
            0,
            Duration.ofDays(1),
            new Ready(atRest),
            new GivenUpBuilds(),
            shard -> 0,
            PlacementPlanner.Balancing.BY_ITSELF));
  }

  /** All moves that give a new server its part. */
  @Benchmark
  public List<Rebalancer.Move> newServer() {
    return Rebalancer.plan(
        withNewServer,
        shard -> 0,
        new GivenUpBuilds(),
        new Ready(withNewServer),
        Integer.MAX_VALUE);
  }

  /** Every replica is at the log's end. */
  private record Ready(ClusterImage image) implements NodeReports {
    private static final ReplicaReport CAUGHT_UP =
        ReplicaReport.newBuilder().setEpoch(1).setState(ReplicaState.CAUGHT_UP).build();

    @Override
    public Optional<Long> mapRevision(Node node) {
      return Optional.of(image.revision());
    }

    @Override
    public Optional<ReplicaReport> replica(Node node, int shard) {
      return Optional.of(CAUGHT_UP);
    }

    @Override
    public boolean keepsWholeCopy(Node node, int shard) {
      return false;
    }
  }
}
