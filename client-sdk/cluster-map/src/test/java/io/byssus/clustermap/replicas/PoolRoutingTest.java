package io.byssus.clustermap.replicas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.admin.v1.ShardMismatch;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.WatchReplicasResponse;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The servers a and b serve shard 0, and the pool "green" of g and h stands by with g. */
class PoolRoutingTest {
  private String down = "";
  private final ReplicaBoard board = new ReplicaBoard(() -> 0);
  private final ShardAssignment.Builder shard =
      ShardAssignment.newBuilder().addReplicas("a").addReplicas("b").addStandby("g");

  private List<String> order(String pool) {
    return ids(router(pool).replicas(0, Position.NONE));
  }

  private static List<String> ids(List<Replica> replicas) {
    return replicas.stream().map(Replica::nodeId).toList();
  }

  private ShardRouter router(String pool) {
    ClusterMap.Builder map =
        ClusterMap.newBuilder()
            .setCluster(Cluster.newBuilder().setStandbyPool("green"))
            .addShards(shard);
    Map.of("a", "", "b", "", "g", "green", "h", "green")
        .forEach(
            (id, its) ->
                map.addNodes(Node.newBuilder().setNodeId(id).setPool(its).setUp(!id.equals(down))));
    return new ShardRouter(() -> ClusterImage.of(map.build()), board, new Random(1), pool);
  }

  private void report(String server, boolean standby) {
    ReplicaReport.Builder report =
        ReplicaReport.newBuilder().setState(ReplicaState.CAUGHT_UP).setStandby(standby);
    board.heard(server, WatchReplicasResponse.newBuilder().addReplicas(report).build(), true);
  }

  @Test
  void theFallbackSkipsStandbyReplicasUntilTheyReportThatTheyServe() {
    report("g", true);
    assertEquals(Set.of("a", "b"), Set.copyOf(order("")));
    report("g", false);
    assertEquals("g", order("").get(0));
  }

  @Test
  void aRouterForTheStandbyPoolStaysInIt() {
    report("a", false);
    report("h", true);
    assertEquals(List.of("h", "g"), order("green"));
    assertEquals(List.of("a", "b"), order("retired"));
  }

  @Test
  void anOutvotedReplicaReturnsRecordsOnlyIfTheOthersAreDown() {
    report("a", false);
    shard.setMismatch(ShardMismatch.newBuilder().addServers("a"));
    assertEquals(List.of("a", "b"), order(""));
    shard.getMismatchBuilder().setIdentified(true);
    assertEquals(List.of("b"), ids(router("").forRecords(0, Position.NONE).replicas()));
    down = "b";
    assertTrue(ids(router("").forRecords(0, Position.NONE).replicas()).contains("a"));
  }
}
