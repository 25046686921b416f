package io.byssus.controlplane.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Replicas that cannot be built, or not be opened, keep nobody waiting. */
class FailedBuildsTest {
  private static final ReplicaReport BUILDING =
      ReplicaReport.newBuilder().setState(ReplicaState.CATCHING_UP).setBuilding(true).build();

  private static final ReplicaReport READY =
      ReplicaReport.newBuilder().setState(ReplicaState.CAUGHT_UP).build();
  private static final ReplicaReport NOT_OPEN =
      ReplicaReport.newBuilder().setState(ReplicaState.HALTED).build();

  private final GivenUpBuilds givenUp = new GivenUpBuilds();
  private long now;

  /** A shard stands on {@code old}, and may be on its way to {@code new}. */
  private static ClusterImage image(boolean moving) {
    ShardAssignment.Builder first = ShardAssignment.newBuilder().setShard(0).addReplicas("old");
    if (moving) {
      first.addReplicas("new").addLeaving("old");
    }
    return ClusterImage.of(
        ClusterMap.newBuilder()
            .setCluster(Cluster.newBuilder().setReplicationFactor(1).setLogFormatVersion(2))
            .addNodes(Node.newBuilder().setNodeId("old").setRole(NodeRole.SERVER).setUp(true))
            .addNodes(Node.newBuilder().setNodeId("new").setRole(NodeRole.SERVER).setUp(true))
            .addShards(first)
            .build());
  }

  /** Each server reports the same of every shard; {@code new} may keep a copy that it left. */
  private static NodeReports reports(ReplicaReport ofOld, ReplicaReport ofNew, boolean kept) {
    return new NodeReports() {
      @Override
      public Optional<Long> mapRevision(Node node) {
        return Optional.of(1L);
      }

      @Override
      public Optional<ReplicaReport> replica(Node node, int shard) {
        return Optional.of(node.getNodeId().equals("new") ? ofNew : ofOld);
      }

      @Override
      public boolean keepsWholeCopy(Node node, int shard) {
        return kept && node.getNodeId().equals("new");
      }
    };
  }

  /** Looks after another four minutes, as the old replica is ready. */
  private void look(ReplicaReport ofNew) {
    now += Duration.ofMinutes(4).toNanos();
    givenUp.look(image(true), reports(READY, ofNew, false), now);
  }

  private static ReplicaReport building(long lagRecords) {
    return BUILDING.toBuilder().setLagRecords(lagRecords).build();
  }

  @Test
  void aBuildThatWasSeenBeforeItKnewTheLogsEndGoesOn() {
    look(building(0));
    for (long left = 1_000; left > 990; left--) {
      look(building(left));
      assertFalse(givenUp.contains(0, "new"), left + " records to go");
    }
  }

  private static ReplicaReport downloading(ReplicaState state, long bytesLeft) {
    return BUILDING.toBuilder()
        .setState(state)
        .setInstallingSnapshot(1)
        .setDownloadBytesLeft(bytesLeft)
        .build();
  }

  @Test
  void aDownloadIsGivenUpOnlyIfItStopsAdvancing() {
    for (long left = 1_000; left >= 990; left--) {
      look(downloading(ReplicaState.CATCHING_UP, left));
      assertFalse(givenUp.contains(0, "new"), left + " bytes to go");
    }
    for (int i = 0; i < 3; i++) {
      look(downloading(ReplicaState.CATCHING_UP, 990));
    }
    assertTrue(givenUp.contains(0, "new"));
  }

  /** After a failed attempt, a replica downloads while it is halted with NEEDS_SNAPSHOT. */
  @Test
  void aRetriedDownloadThatAdvancesIsNotGivenUp() {
    look(BUILDING.toBuilder().setState(ReplicaState.HALTED).build());
    for (long left = 1_000; left >= 990; left--) {
      look(downloading(ReplicaState.HALTED, left));
      assertFalse(givenUp.contains(0, "new"), left + " bytes to go");
    }
  }

  @Test
  void aDownloadThatKeepsStartingOverIsGivenUp() {
    for (int i = 0; i < 8; i++) {
      look(downloading(ReplicaState.HALTED, i % 2 == 0 ? 1_000 : 500));
    }
    assertTrue(givenUp.contains(0, "new"));
  }

  @Test
  void aMoveKeepsItsSourceUntilTheTargetHasFlushed() {
    assertEquals(Optional.empty(), stepOfMove(READY.toBuilder().setFlushPending(true).build()));
    assertEquals(List.of("new"), stepOfMove(READY).orElseThrow().getReplicasList());
  }

  private Optional<PlannedShard> stepOfMove(ReplicaReport target) {
    ClusterImage image = image(true);
    return new ShardReconciler(
            image,
            reports(READY, target, false),
            givenUp,
            id -> false,
            ServerLoads.of(image, Stream::empty))
        .step(image.shard(0).orElseThrow());
  }

  @Test
  void aServerThatCannotOpenAShardIsNotWaitedForForever() {
    for (int i = 0; i < 4; i++) {
      look(NOT_OPEN);
    }
    assertTrue(givenUp.contains(0, "new"));
  }

  @Test
  void aServerThatDoesNotOpenWhatItHeldBeforeWaitsForAPerson() {
    for (int i = 0; i < 9; i++) {
      now += Duration.ofMinutes(4).toNanos();
      givenUp.look(image(true), reports(NOT_OPEN, READY, false), now);
    }
    assertFalse(givenUp.contains(0, "old"));
  }

  @Test
  void aBuildThatWasGivenUpIsNotPlannedAgainByBalancing() {
    ClusterImage image =
        image(false)
            .with(
                2,
                List.of(
                    MapChange.newBuilder()
                        .setShard(ShardAssignment.newBuilder().setShard(1).addReplicas("old"))
                        .build()));
    List<Rebalancer.Move> before =
        Rebalancer.plan(image, shard -> 1 - shard, givenUp, new SpaceReports(), 9);
    assertEquals(List.of(new Rebalancer.Move(0, "old", "new")), before);
    for (int i = 0; i < 4; i++) {
      look(building(1_000));
    }
    List<Rebalancer.Move> after =
        Rebalancer.plan(image, shard -> 1 - shard, givenUp, new SpaceReports(), 9);
    assertEquals(List.of(new Rebalancer.Move(1, "old", "new")), after);
  }

  @Test
  void aCopyThatWasLeftIsListedAgainWhereTheOnlyReplicaDoesNotOpen() {
    ClusterImage image = image(false);
    NodeReports reports = reports(NOT_OPEN, NOT_OPEN, true);
    ShardReconciler reconciler =
        new ShardReconciler(
            image, reports, givenUp, id -> false, ServerLoads.of(image, Stream::empty));
    PlannedShard next = reconciler.step(image.shard(0).orElseThrow()).orElseThrow();
    assertEquals(List.of("old", "new"), next.getReplicasList());
  }

  @Test
  void aShardThatNobodyCanBuildIsNotListedOnMoreServersThanMembersTake() {
    ClusterMap.Builder map =
        ClusterMap.newBuilder()
            .setCluster(Cluster.newBuilder().setReplicationFactor(1).setLogFormatVersion(2));
    ShardAssignment.Builder shard = ShardAssignment.newBuilder();
    for (int i = 0; i <= PlacementPlanner.MAX_LISTED; i++) {
      map.addNodes(Node.newBuilder().setNodeId("s" + i).setRole(NodeRole.SERVER).setUp(true));
      if (i < PlacementPlanner.MAX_LISTED) {
        shard.addReplicas("s" + i);
      }
    }
    ClusterImage image = ClusterImage.of(map.addShards(shard).build());
    ShardReconciler reconciler =
        new ShardReconciler(
            image,
            reports(building(9), building(9), false),
            givenUp,
            id -> true,
            ServerLoads.of(image, Stream::empty));
    assertEquals(Optional.empty(), reconciler.step(image.shard(0).orElseThrow()));
  }
}
