package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.admin.v1.RebuildReplicaRequest;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.PoolCommand;
import io.byssus.proto.internal.v1.RepairCommand;
import io.byssus.proto.operations.v1.OperationState;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Shard 0 is on s0 and s1. */
class RepairLimitsTest {
  private final CatalogCluster cluster = new CatalogCluster();

  private static ControlCommand.Builder repair(String server, boolean automatic) {
    return ControlCommand.newBuilder()
        .setPool(
            PoolCommand.newBuilder()
                .setRepair(RepairCommand.newBuilder().setNodeId(server).setAutomatic(automatic)));
  }

  private void rebuild(String server, int times, OperationState end) {
    for (int i = 0; i < times; i++) {
      cluster.grant(CatalogCommands.end(cluster.start(repair(server, true)), end));
    }
  }

  private String stop(String server) {
    return RepairLimits.stop(cluster.state(), cluster.shard(0), server, cluster.now).orElse("");
  }

  @Test
  void oneFailingDiskDoesNotStopRebuildsButAllReplicasDo() {
    rebuild("s0", 10, OperationState.SUCCEEDED);
    rebuild("s1", 2, OperationState.SUCCEEDED);
    assertEquals("", stop("s0") + stop("s1"));
    rebuild("s1", 1, OperationState.SUCCEEDED);
    assertTrue(stop("s0").startsWith("every replica"), stop("s0"));
    cluster.now += RepairLimits.WINDOW.toMillis() + 1;
    assertEquals("", stop("s0"));
  }

  @Test
  void failedRebuildsStopUntilTheOperatorRunsOne() {
    rebuild("s0", 2, OperationState.FAILED);
    assertEquals("", stop("s0"));
    rebuild("s0", 1, OperationState.FAILED);
    assertTrue(stop("s0").endsWith("'byssus admin rebuild-replica 0 s0'"), stop("s0"));
    assertEquals("", stop("s1"));
    cluster.grant(
        CatalogCommands.end(cluster.start(repair("s0", false)), OperationState.SUCCEEDED));
    assertEquals("", stop("s0"));
  }

  @Test
  void aCancelledRebuildIsNotStartedAgain() {
    rebuild("s0", 1, OperationState.CANCELLED);
    assertTrue(stop("s0").contains("cancelled"));
  }

  @Test
  void allReplicasCanBeRepairedAtOnceFromTheirOwnSnapshots() {
    cluster.start(repair("s0", true));
    long last = cluster.start(repair("s1", true));
    cluster.grant(repair("s0", false));
    cluster.grant(
        ControlCommand.newBuilder()
            .setPool(
                PoolCommand.newBuilder()
                    .setRebuild(RebuildReplicaRequest.newBuilder().setNodeId("s0"))));
    assertEquals(last, cluster.state().operations().last(), "a request joins the running rebuild");
    assertEquals(Map.of(), ComparisonRules.rebuilding(cluster.state()));
    assertFalse(ComparisonRules.runningRebuild(cluster.state(), 0, "s0").isEmpty());
  }
}
