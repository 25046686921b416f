package io.byssus.systemtests.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.admin.ReplicaDescription;
import io.byssus.client.admin.ReplicaState;
import io.byssus.client.admin.ShardDescription;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.Replicas;
import io.byssus.systemtests.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every shard moves, a server is emptied and another dies, under steady reads and writes. */
@Tag("slow")
final class MovesUnderLoadTest {
  private static final int SHARDS = 16;
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @Test
  void nobodyNoticesThatShardsMove() throws Exception {
    TestCluster.with(
        "moves",
        SHARDS,
        config ->
            config
                .withNodes(3, 4, 2)
                .withEmbeddedExcept("server-2")
                .withSetting(NodeRole.CONTROL_PLANE, "replace-after", "10s"),
        cluster -> {
          cluster.createNamespace("moving");
          try (ByssusClient client = cluster.client().build();
              SteadyCalls calls = new SteadyCalls(client, "moving")) {
            calls.start();
            SteadyCalls.Times before = calls.times();
            int moves = moveEveryShard(client);
            assertEquals(
                OperationState.SUCCEEDED, await(client, client.admin().drainNode("server-1")));
            assertTrue(holders(client, "server-1").isEmpty());
            cluster.processes().process("server-2").kill();
            Awaitility.await("all replicas stand elsewhere")
                .atMost(LIMIT)
                .until(() -> holders(client, "server-2").isEmpty() && allCaughtUp(client));
            SteadyCalls.Times during = calls.times();
            calls.stopAndCompare();
            System.out.printf(
                "rebalance under load: moves=%d failed=%d lost=%d p99-ratio=%.1f"
                    + " calls=%d longest=%.0f ms p99=%.1f ms before=%.1f ms%n",
                moves,
                calls.failed().size(),
                calls.lost().size(),
                during.p99() / before.p99(),
                during.calls(),
                during.longest(),
                during.p99(),
                before.p99());
            assertEquals(List.of(), calls.failed());
            assertEquals(List.of(), calls.lost());
            assertEquals(SteadyCalls.RECORDS, Replicas.assertEqual(cluster));
          }
        });
  }

  private static int moveEveryShard(ByssusClient client) {
    List<OperationDescription> moves = new ArrayList<>();
    for (ShardDescription shard : client.admin().listShards()) {
      List<String> holders = shard.replicas().stream().map(ReplicaDescription::nodeId).toList();
      String to =
          List.of("server-1", "server-2", "server-3", "server-4").stream()
              .filter(server -> !holders.contains(server))
              .findFirst()
              .orElseThrow();
      moves.add(client.admin().moveShard(shard.shard(), holders.get(0), to));
    }
    moves.forEach(move -> assertEquals(OperationState.SUCCEEDED, await(client, move)));
    return moves.size();
  }

  private static OperationState await(ByssusClient client, OperationDescription operation) {
    return client.operations().await(operation.id(), step -> {}).state();
  }

  private static List<Integer> holders(ByssusClient client, String server) {
    return client.admin().listShards().stream()
        .filter(shard -> shard.replicas().stream().anyMatch(r -> r.nodeId().equals(server)))
        .map(ShardDescription::shard)
        .toList();
  }

  private static boolean allCaughtUp(ByssusClient client) {
    return client.admin().listShards().stream()
        .flatMap(shard -> shard.replicas().stream())
        .allMatch(replica -> replica.state() == ReplicaState.CAUGHT_UP);
  }
}
