package io.byssus.controlplane.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Shard 0 is at the log's end on s0, and is being built on s1. */
class GivenUpBuildsTest {
  private final GivenUpBuilds givenUp = new GivenUpBuilds();
  private final Map<String, ReplicaReport> reports = new HashMap<>();
  private long nanos;

  private final NodeReports heard =
      new NodeReports() {
        @Override
        public Optional<Long> mapRevision(Node node) {
          return Optional.of(1L);
        }

        @Override
        public Optional<ReplicaReport> replica(Node node, int shard) {
          return Optional.ofNullable(reports.get(node.getNodeId())).filter(report -> shard == 0);
        }

        @Override
        public boolean keepsWholeCopy(Node node, int shard) {
          return false;
        }
      };

  /** Servers s0 and up, of which the later ones are being emptied. */
  private static ClusterMap.Builder servers(int number, int wanted, int staying) {
    ClusterMap.Builder map =
        ClusterMap.newBuilder()
            .setCluster(Cluster.newBuilder().setReplicationFactor(wanted).setLogFormatVersion(2));
    IntStream.range(0, number)
        .mapToObj(i -> Node.newBuilder().setNodeId("s" + i).setDraining(i >= staying))
        .forEach(node -> map.addNodes(node.setRole(NodeRole.SERVER).setUp(true)));
    return map;
  }

  private static ShardAssignment shard(int number, List<String> replicas) {
    return ShardAssignment.newBuilder().setShard(number).addAllReplicas(replicas).build();
  }

  private void looks(ClusterImage image, long lagRecords) {
    reports.put("s0", ReplicaReport.newBuilder().setState(ReplicaState.CAUGHT_UP).build());
    reports.put(
        "s1", ReplicaReport.newBuilder().setBuilding(true).setLagRecords(lagRecords).build());
    givenUp.look(image, heard, nanos);
    nanos += GivenUpBuilds.PATIENCE.dividedBy(2).toNanos();
  }

  @Test
  void aBuildThatDidNotKnowTheLogsEndAtFirstIsNotGivenUp() {
    ClusterImage image =
        ClusterImage.of(servers(2, 2, 2).addShards(shard(0, List.of("s0", "s1"))).build());
    looks(image, 0);
    looks(image, 9_000);
    looks(image, 5_000);
    looks(image, 1_000);
    assertFalse(givenUp.contains(0, "s1"));
  }

  @Test
  void aReplicaIsNotBalancedToWhereItsBuildWasGivenUp() {
    ClusterImage before =
        ClusterImage.of(servers(2, 1, 2).addShards(shard(0, List.of("s0", "s1"))).build());
    Stream.of(0, 0, 0).forEach(lag -> looks(before, lag));
    assertTrue(givenUp.contains(0, "s1"));
    ClusterMap.Builder map = servers(2, 1, 2);
    IntStream.range(0, 4).forEach(number -> map.addShards(shard(number, List.of("s0"))));
    assertEquals(
        List.of(1, 2),
        Rebalancer.plan(ClusterImage.of(map.build()), shard -> 0, givenUp, new SpaceReports(), 9)
            .stream()
            .map(Rebalancer.Move::shard)
            .toList());
  }

  @Test
  void aShardIsListedOnNoMoreServersThanAreTaken() {
    List<String> listed =
        IntStream.range(0, PlacementPlanner.MAX_LISTED).mapToObj(i -> "s" + (i + 1)).toList();
    ClusterMap.Builder map = servers(listed.size() + 1, 3, 3).addShards(shard(0, listed));
    ClusterImage image = ClusterImage.of(map.build());
    ShardReconciler reconciler =
        new ShardReconciler(
            image, heard, givenUp, id -> false, ServerLoads.of(image, Stream::empty));
    assertEquals(Optional.empty(), reconciler.step(image.shards().iterator().next()));
  }
}
