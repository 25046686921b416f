package io.byssus.controlplane.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.state.PropertySeed;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import org.junit.jupiter.api.Test;

@AddLifecycleHook(PropertySeed.class)
class RebalancerTest {
  private static final int ALL = Integer.MAX_VALUE;
  private static final GivenUpBuilds NONE = new GivenUpBuilds();

  /** A cluster of chance: zones, servers that are being emptied, and shards of any load. */
  private static final class Chance {
    final ClusterMap.Builder map = ClusterMap.newBuilder();
    final double[] loads;

    Chance(long seed) {
      Random random = new Random(seed);
      int factor = 1 + random.nextInt(3);
      int zones = 1 + random.nextInt(4);
      int servers = factor + random.nextInt(12);
      loads = new double[1 + random.nextInt(64)];
      map.setCluster(Cluster.newBuilder().setReplicationFactor(factor).setLogFormatVersion(2));
      for (int i = 0; i < servers; i++) {
        map.addNodes(server(i, "z" + random.nextInt(zones), random.nextInt(8) == 0));
      }
      for (int shard = 0; shard < loads.length; shard++) {
        List<Integer> all = new ArrayList<>(IntStream.range(0, servers).boxed().toList());
        Collections.shuffle(all, random);
        loads[shard] = random.nextInt(5) == 0 ? 0 : Math.exp(3 * random.nextGaussian()) * 100;
        map.addShards(
            ShardAssignment.newBuilder()
                .setShard(shard)
                .addAllReplicas(all.subList(0, factor).stream().map(i -> "s" + i).toList()));
      }
    }

    ClusterImage image() {
      return ClusterImage.of(map.build());
    }

    void apply(Rebalancer.Move move) {
      ShardAssignment.Builder shard = map.getShardsBuilder(move.shard());
      shard.setReplicas(shard.getReplicasList().indexOf(move.from()), move.to());
    }
  }

  private static Node.Builder server(int number, String zone, boolean draining) {
    return Node.newBuilder()
        .setNodeId("s" + number)
        .setRole(NodeRole.SERVER)
        .setUp(true)
        .setDraining(draining)
        .putLabels("zone", zone);
  }

  private static long zones(ClusterImage image, int shard) {
    return image.shard(shard).orElseThrow().getReplicasList().stream()
        .map(id -> image.node(id).orElseThrow().getLabelsOrThrow("zone"))
        .distinct()
        .count();
  }

  @Property(tries = 2_000)
  void aPlanIsSoundAndASecondOneIsEmpty(@ForAll long seed) {
    Chance cluster = new Chance(seed);
    ClusterImage before = cluster.image();
    List<Rebalancer.Move> plan =
        Rebalancer.plan(before, shard -> cluster.loads[shard], NONE, new SpaceReports(), ALL);
    assertEquals(
        plan,
        Rebalancer.plan(
            cluster.image(), shard -> cluster.loads[shard], NONE, new SpaceReports(), ALL));
    for (Rebalancer.Move move : plan) {
      Set<String> holders =
          Set.copyOf(cluster.image().shard(move.shard()).orElseThrow().getReplicasList());
      assertTrue(holders.contains(move.from()) && !holders.contains(move.to()), move.toString());
      assertFalse(before.node(move.to()).orElseThrow().getDraining(), move.toString());
      long zones = zones(cluster.image(), move.shard());
      cluster.apply(move);
      assertTrue(zones(cluster.image(), move.shard()) >= zones, "fewer zones: " + move);
    }
    List<Integer> moved = plan.stream().map(Rebalancer.Move::shard).toList();
    assertEquals(moved.size(), Set.copyOf(moved).size(), "a shard moves once");
  }

  @Test
  void aNewServerGetsItsPartAndNothingElseMoves() {
    ClusterMap.Builder map =
        ClusterMap.newBuilder()
            .setCluster(Cluster.newBuilder().setReplicationFactor(1).setLogFormatVersion(2));
    for (int i = 0; i < 4; i++) {
      map.addNodes(server(i, "z", false));
    }
    for (int shard = 0; shard < 30; shard++) {
      map.addShards(ShardAssignment.newBuilder().setShard(shard).addReplicas("s" + shard % 3));
    }
    List<Rebalancer.Move> plan =
        Rebalancer.plan(ClusterImage.of(map.build()), shard -> 0, NONE, new SpaceReports(), ALL);
    assertTrue(plan.stream().allMatch(move -> move.to().equals("s3")), plan.toString());
    Map<String, Long> gone =
        plan.stream().collect(Collectors.groupingBy(Rebalancer.Move::from, Collectors.counting()));
    assertTrue(plan.size() >= 6 && plan.size() <= 8, plan.toString());
    assertEquals(3, gone.size());
  }

  @Test
  void noiseInAnIdleClusterMovesNothing() {
    Map<Integer, Double> noise = new HashMap<>();
    Random random = new Random(1);
    ClusterMap.Builder map =
        ClusterMap.newBuilder()
            .setCluster(Cluster.newBuilder().setReplicationFactor(1).setLogFormatVersion(2));
    for (int i = 0; i < 4; i++) {
      map.addNodes(server(i, "z", false));
    }
    for (int shard = 0; shard < 64; shard++) {
      noise.put(shard, 3 * random.nextDouble());
      map.addShards(ShardAssignment.newBuilder().setShard(shard).addReplicas("s" + shard % 4));
    }
    assertEquals(
        List.of(),
        Rebalancer.next(ClusterImage.of(map.build()), noise::get, NONE, new SpaceReports(), false));
  }
}
