package io.byssus.systemtests.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.admin.ReplicaDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.Replicas;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.moves.SteadyCalls.Check;
import io.byssus.systemtests.moves.SteadyCalls.Loss;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plants a fault in a move, to show that the checks of this package's other tests detect it. */
@Tag("slow")
final class LossyMoveTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @Test
  void aMoveThatLosesOnlyEarlierRecordsIsDetected() throws Exception {
    TestCluster.with(
        "lossy-move",
        1,
        config -> config.withNodes(1, 3, 1).withEmbedded(NodeRole.values()),
        cluster -> {
          cluster.createNamespace("moving");
          try (ByssusClient client = cluster.client().build();
              SteadyCalls calls = new SteadyCalls(client, "moving")) {
            calls.start();
            calls.stopAndCompare();
            assertEquals(List.of(), calls.lost());

            List<String> holders =
                client.admin().listShards().get(0).replicas().stream()
                    .map(ReplicaDescription::nodeId)
                    .toList();
            moveWithoutRecords(cluster, client, holders);
            String difference =
                assertThrows(AssertionError.class, () -> Replicas.assertEqual(cluster))
                    .getMessage();
            assertTrue(difference.startsWith("shard 0"), difference);

            // Only the target of the move remains to serve reads.
            assertTrue(cluster.processes().stop(holders.get(1), TIMEOUT));
            calls.start();
            calls.stopAndCompare();
            assertEquals(
                Set.of(Check.BEFORE_WRITE, Check.AT_END),
                calls.lost().stream().map(Loss::check).collect(Collectors.toSet()));
            assertEquals(
                SteadyCalls.RECORDS, calls.lost().stream().map(Loss::key).distinct().count());
          }
        });
  }

  /** The target skips every write while it catches up, and applies all later ones. */
  private static void moveWithoutRecords(
      TestCluster cluster, ByssusClient client, List<String> holders) throws Exception {
    ClusterProcesses processes = cluster.processes();
    String target =
        processes.nodes(NodeRole.SERVER).stream()
            .filter(server -> !holders.contains(server))
            .findFirst()
            .orElseThrow();
    assertTrue(processes.stop(target, TIMEOUT));
    processes.setEmbedded(target, false);
    processes.start(target, Map.of("byssus.test.skip-every", "1"));
    processes.awaitServing(target, TIMEOUT);
    long move = client.admin().moveShard(0, holders.get(0), target).id();
    assertEquals(OperationState.SUCCEEDED, client.operations().await(move, step -> {}).state());
    // Otherwise the control plane can assign the shard to the source again, which has a good copy.
    assertTrue(processes.stop(holders.get(0), TIMEOUT));
    assertTrue(processes.stop(target, TIMEOUT));
    processes.startEmbedded(target);
    processes.awaitServing(target, TIMEOUT);
  }
}
