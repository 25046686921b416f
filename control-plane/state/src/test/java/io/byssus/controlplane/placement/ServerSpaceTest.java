package io.byssus.controlplane.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.placement.PlacementPlanner.Balancing;
import io.byssus.controlplane.state.ClusterProgress;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Four shards with one replica each, and the servers a, b and c. */
final class ServerSpaceTest {
  private static final int SHARDS = 4;
  private static final long SIZE = 100;

  private final SpaceReports reports = new SpaceReports();
  private final ClusterMap.Builder map =
      ClusterMap.newBuilder()
          .setCluster(
              Cluster.newBuilder()
                  .setShardCount(SHARDS)
                  .setReplicationFactor(1)
                  .setLogFormatVersion(2)
                  .setLog(LogIdentity.newBuilder().setTopic("wal")));

  @BeforeEach
  void addServers() {
    for (String id : List.of("a", "b", "c")) {
      map.addNodes(Node.newBuilder().setNodeId(id).setRole(NodeRole.SERVER).setUp(true));
    }
  }

  private void placeAllOnA() {
    for (int shard = 0; shard < SHARDS; shard++) {
      map.addShards(ShardAssignment.newBuilder().setShard(shard).addReplicas("a"));
      reports.sizes.put(shard, SIZE);
      reports.replicas.put(
          "a/" + shard, ReplicaReport.newBuilder().setState(ReplicaState.CAUGHT_UP).build());
    }
  }

  private void drainA() {
    placeAllOnA();
    map.getNodesBuilder(0).setDraining(true);
  }

  /** The servers that the plan gives a replica to, sorted. */
  private List<String> targets(Balancing balancing) {
    var view =
        new PlacementPlanner.View(
            0, Duration.ZERO, reports, new GivenUpBuilds(), shard -> 0, balancing);
    return new PlacementPlanner(Duration.ofMinutes(10))
        .plan(ClusterImage.of(map.build()), view).stream()
            .map(step -> step.getReplicas(step.getReplicasCount() - 1))
            .sorted()
            .toList();
  }

  @Test
  void aDrainGivesEachServerOnlyWhatFits() {
    drainA();
    reports.writable.putAll(Map.of("b", SIZE, "c", 2 * SIZE + 1));
    assertEquals(List.of("c", "c"), targets(Balancing.OFF));
  }

  @Test
  void theRestOfARunningBuildIsReserved() {
    drainA();
    map.getShardsBuilder(0).addReplicas("c");
    reports.writable.putAll(Map.of("b", 0L, "c", SIZE + 70));
    reports.replicas.put(
        "c/0", ReplicaReport.newBuilder().setBuilding(true).setDiskBytes(30).build());
    assertEquals(List.of(), targets(Balancing.OFF));
    reports.writable.put("c", SIZE + 71);
    assertEquals(List.of("c"), targets(Balancing.OFF));
  }

  @Test
  void aShardOfUnknownSizeCountsAsAnAverageOne() {
    drainA();
    reports.sizes.remove(0);
    reports.writable.putAll(Map.of("b", SIZE, "c", SIZE));
    assertEquals(List.of(), targets(Balancing.OFF));
  }

  @Test
  void aNewLeaderWaitsForEveryServersReport() {
    placeAllOnA();
    reports.silent.add("a");
    assertEquals(List.of(), targets(Balancing.ASKED));
    assertFalse(
        PlacementPlanner.isBalanced(
            ClusterImage.of(map.build()), shard -> 0, new GivenUpBuilds(), reports));
  }

  @Test
  void balancingAvoidsAServerWithoutRoom() {
    placeAllOnA();
    assertTrue(targets(Balancing.ASKED).contains("b"));
    reports.writable.putAll(Map.of("b", SIZE, "c", SIZE + 1));
    assertEquals(List.of("c"), targets(Balancing.ASKED));
  }

  @Test
  void emptyShardsGoToAFullServerOnlyIfThereIsNoOther() {
    reports.writable.put("a", 0L);
    assertEquals(List.of("b", "b", "c", "c"), targets(Balancing.OFF));
    reports.writable.putAll(Map.of("b", 0L, "c", 0L));
    assertEquals(SHARDS, targets(Balancing.OFF).size());
  }

  @Test
  void aStandbyPoolGetsOnlyTheShardsThatFit() {
    for (int shard = 0; shard < SHARDS; shard++) {
      reports.sizes.put(shard, SIZE);
    }
    reports.writable.putAll(Map.of("a", SIZE, "b", SIZE + 1, "c", 2 * SIZE + 1));
    assertEquals(List.of("b", "c", "c"), targets(Balancing.OFF));
  }

  @Test
  void aDrainThatWaitsForSpaceReportsIt() {
    drainA();
    reports.writable.putAll(Map.of("b", 40L, "c", 0L));
    var drain = OperationKind.DRAIN_NODE.with(Map.of("node", "a"));
    assertEquals(
        "4 replica(s) left to move; waiting for disk space: a replica of shard 0 takes 100 B, but b"
            + " has room for only 40 B above its min-free-disk",
        ClusterProgress.of(ClusterImage.of(map.build()), reports, drain).getStep());
  }
}
