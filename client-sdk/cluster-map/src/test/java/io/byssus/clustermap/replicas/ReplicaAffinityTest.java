package io.byssus.clustermap.replicas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.WatchReplicasResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicaAffinityTest {
  private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");
  private static final int SHARDS = 32;
  private static final long MILLI = 1_000_000;

  private long now;
  private final ClusterImage map = map();
  private final ReplicaBoard board = new ReplicaBoard(() -> now);
  private final ShardRouter router = new ShardRouter(() -> map, board, new Random(1));

  @BeforeEach
  void readEvenly() {
    SERVERS.forEach(server -> report(server, ReplicaState.CAUGHT_UP));
    for (int i = 0; i < ReplicaAffinity.WINDOW; i++) {
      assertEquals(SERVERS.size(), router.replicas(i % SHARDS, Position.NONE).size());
    }
  }

  @Test
  void eachShardIsReadFromOneServerAndAllServersAreUsed() {
    Set<String> used = new HashSet<>();
    for (int shard = 0; shard < SHARDS; shard++) {
      used.add(preferred(shard));
    }
    assertEquals(Set.copyOf(SERVERS), used);
  }

  @Test
  void aHotShardIsSpread() {
    assertEquals(Set.copyOf(SERVERS), chosen(7, ReplicaAffinity.WINDOW / 4));
    assertEquals(1, chosen(8, 50).size());
  }

  @Test
  void aSlowServerIsLeftAndTriedAgainLater() {
    String slow = preferred(7);
    SERVERS.forEach(
        server -> router.took(new Replica(server, ""), server.equals(slow) ? 20 * MILLI : MILLI));
    assertNotEquals(slow, preferred(7));
    now += 1_000 * MILLI;
    assertEquals(slow, preferred(7));
  }

  @Test
  void aReplicaThatLagsIsLeft() {
    String lagging = preferred(7);
    report(lagging, ReplicaState.CATCHING_UP);
    assertNotEquals(lagging, preferred(7));
  }

  private String preferred(int shard) {
    Set<String> chosen = chosen(shard, 50);
    assertEquals(1, chosen.size());
    return chosen.iterator().next();
  }

  private Set<String> chosen(int shard, int reads) {
    return IntStream.range(0, reads)
        .mapToObj(i -> router.replicas(shard, Position.NONE).get(0).nodeId())
        .collect(Collectors.toSet());
  }

  private void report(String server, ReplicaState state) {
    var reports = WatchReplicasResponse.newBuilder();
    for (int shard = 0; shard < SHARDS; shard++) {
      reports.addReplicasBuilder().setShard(shard).setState(state);
    }
    board.heard(server, reports.build(), false);
  }

  private static ClusterImage map() {
    var map = ClusterMap.newBuilder();
    for (int shard = 0; shard < SHARDS; shard++) {
      map.addShardsBuilder().setShard(shard).addAllReplicas(SERVERS);
    }
    SERVERS.forEach(server -> map.addNodesBuilder().setNodeId(server).setUp(true));
    return ClusterImage.of(map.build());
  }
}
