package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.CatalogCluster.assertRejected;
import static io.byssus.controlplane.state.CatalogCommands.NEW_LOG;
import static io.byssus.controlplane.state.CatalogCommands.at;
import static io.byssus.controlplane.state.CatalogCommands.nextSnapshot;
import static io.byssus.controlplane.state.CatalogCommands.raiseFloor;
import static io.byssus.controlplane.state.CatalogCommands.record;
import static io.byssus.controlplane.state.CatalogCommands.recover;
import static io.byssus.controlplane.state.CatalogCommands.restoreAt;
import static io.byssus.controlplane.state.CatalogCommands.switchLog;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.RecoveryPreference;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.RestoreClusterCommand;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LogSwitchTest {
  private final CatalogCluster cluster = new CatalogCluster();

  private void reassign(int shard) {
    cluster.live.granted(
        Commands.assign(
            List.of(
                PlannedShard.newBuilder()
                    .setShard(shard)
                    .setPlannedFromEpoch(cluster.shard(shard).getEpoch())
                    .addReplicas("s0")
                    .build())));
  }

  private ControlCommand.Builder restoreCluster(long backup) {
    return ControlCommand.newBuilder()
        .setRestoreCluster(
            RestoreClusterCommand.newBuilder()
                .setCluster(
                    Commands.settings(2, 1, 1).toBuilder()
                        .setClusterId("id-2")
                        .setLogFormatVersion(Formats.OLDEST_RUNNING))
                .setIncarnation(4)
                .setBackup(cluster.catalog().backup(backup).orElseThrow())
                .setState(cluster.state().toSnapshot().toBuilder().clearCatalog()));
  }

  @Test
  void oneEntryRaisesEveryShardBeforeItReplacesTheLog() {
    cluster.snapshotsAt(2_000, 10);
    long epoch = cluster.shard(1).getEpoch();
    long recovery = cluster.start(recover());

    List<MapChange> changes =
        cluster.live.granted(at(cluster.now, switchLog(cluster.state(), recovery)));

    assertEquals(List.of(true, true, false), changes.stream().map(MapChange::hasShard).toList());
    assertEquals(NEW_LOG, changes.get(2).getCluster().getLog());
    assertEquals(2, changes.get(2).getCluster().getIncarnation());
    assertEquals(2, cluster.shard(1).getIncarnation());
    assertEquals(epoch + 1, cluster.shard(1).getEpoch());
    assertEquals(OperationState.RUNNING, cluster.operation(recovery).getState());
    assertEquals(Optional.empty(), StoreOperations.recovery(cluster.state()));
  }

  @Test
  void theNewestSnapshotsBecomeTheOriginsAndABackupIsDue() {
    cluster.now = 1_000_000;
    cluster.storeBackup(10);
    cluster.grant(raiseFloor(1, 0, 1));
    cluster.snapshot(0, 20);

    cluster.replaceLog();

    assertEquals(List.of(2L), cluster.sequences(0));
    assertEquals(0, cluster.catalog().shard(0).getFloor());
    assertEquals(0, Catalog.offsetIn(2, cluster.catalog().newest(0).orElseThrow()));
    assertEquals(List.of(2L, 1L), CatalogCluster.sequences(cluster.catalog().referenced(0)));
    assertTrue(BackupRules.isDue(cluster.state(), Duration.ofSeconds(100), cluster.now));
  }

  @Test
  void commandsThatWerePlannedForTheOldLogHaveNoEffect() {
    cluster.snapshotsAt(2_000, 10);
    ShardSnapshot.Builder late = nextSnapshot(cluster.state(), 0, 20);
    cluster.replaceLog();
    Catalog before = cluster.catalog();

    cluster.grant(record(late));
    cluster.grant(raiseFloor(1, 0, 1));
    cluster.grant(raiseFloor(2, 0, 1));

    assertEquals(before, cluster.catalog());
  }

  @Test
  void theOriginStaysUntilASnapshotOfTheNewLogIsTheFloor() {
    cluster.snapshotsAt(2_000, 100);
    cluster.replaceLog();
    cluster.snapshot(0, 5);
    assertEquals(List.of(1L, 2L), cluster.sequences(0));

    cluster.grant(raiseFloor(2, 0, 2));

    assertEquals(List.of(2L), cluster.sequences(0));
    assertEquals(5, cluster.catalog().shard(0).getFloor());
  }

  @Test
  void aLaterAssignmentKeepsTheIncarnation() {
    cluster.snapshotsAt(2_000, 10);
    cluster.replaceLog();

    reassign(0);

    assertEquals(List.of("s0"), cluster.shard(0).getReplicasList());
    assertEquals(2, cluster.shard(0).getIncarnation());
  }

  @Test
  void aSwitchIsRejectedIfAnythingChangedSinceTheChoice() {
    cluster.snapshotsAt(2_000, 10);
    long recovery = cluster.start(recover());

    for (Runnable change :
        List.<Runnable>of(
            () -> reassign(1), () -> cluster.snapshot(1, 20), () -> cluster.cancel(recovery))) {
      ControlCommand.Builder chosen = switchLog(cluster.state(), recovery);
      change.run();
      assertEquals(ErrorCode.LOG_UNAVAILABLE, cluster.refuse(chosen).code());
    }
    cluster.start(recover());
    assertEquals(
        ErrorCode.LOG_UNAVAILABLE, cluster.refuse(switchLog(cluster.state(), recovery)).code());
  }

  @Test
  void aSwitchNeedsAnOriginOfEveryShardAndHappensOncePerRecovery() {
    cluster.snapshot(0, 10);
    long recovery = cluster.start(recover());
    assertEquals(
        ErrorCode.LOG_UNAVAILABLE, cluster.refuse(switchLog(cluster.state(), recovery)).code());

    cluster.snapshot(1, 10);
    cluster.grant(switchLog(cluster.state(), recovery));

    assertEquals(
        ErrorCode.LOG_UNAVAILABLE, cluster.refuse(switchLog(cluster.state(), recovery)).code());
  }

  @Test
  void anEqualRequestJoinsTheRunningRecoveryAndAnotherIsRejected() {
    cluster.snapshotsAt(2_000, 10);
    long recovery = cluster.start(recover(RecoveryPreference.PREFER_LOG));
    assertRejected(
        ErrorCode.INVALID_REQUEST,
        "byssus operations cancel " + recovery,
        cluster.refuse(recover(RecoveryPreference.PREFER_REPLICA)));

    cluster.grant(switchLog(cluster.state(), recovery));
    cluster.grant(recover(RecoveryPreference.PREFER_LOG));

    assertEquals(recovery, cluster.state().operations().last());
  }

  @Test
  void aSwitchFailsRunningRestoresAndNamesTheirNamespaces() {
    cluster.snapshotsAt(2_000, 10);
    long restore = cluster.start(restoreAt("films", "old", 2_000));

    cluster.replaceLog();

    Operation failed = cluster.operation(restore);
    assertEquals(OperationState.FAILED, failed.getState());
    assertTrue(failed.getError().contains("'old'"), failed.getError());
  }

  @Test
  void aRestoredClusterHasTheBackupAsItsOriginsAndNoBackupOfItsOwn() {
    cluster.storeBackup(10);
    ControlCommand.Builder restore = restoreCluster(cluster.storeBackup(20));
    LiveState restored = new LiveState();

    restored.granted(at(9_000, restore));
    assertFalse(restored.image().logReady());
    assertEquals(0, restored.image().nodes().size());
    restored.granted(Commands.logReady("other"));
    restored.granted(Commands.register("t0", 9_000));
    restored.place(9_000);

    Catalog catalog = restored.state().catalog();
    assertEquals("id-2", restored.image().clusterId());
    assertEquals(4, restored.image().shard(1).orElseThrow().getIncarnation());
    assertEquals(cluster.state().nextNamespaceId(), restored.state().nextNamespaceId());
    assertEquals(List.of(2L), CatalogCluster.sequences(catalog.referenced(1)));
    assertEquals(0, catalog.lastBackup());
    assertFalse(catalog.covers(1, 1));
    assertEquals(catalog, ControlPlaneState.of(restored.state().toSnapshot()).catalog());
  }

  @Test
  void anInitialisedClusterIsNotRestored() {
    assertRejected(
        ErrorCode.CLUSTER_EXISTS,
        "restore-namespace",
        cluster.refuse(restoreCluster(cluster.storeBackup(10))));
  }
}
