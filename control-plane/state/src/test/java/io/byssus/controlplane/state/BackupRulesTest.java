package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.CatalogCluster.assertRejected;
import static io.byssus.controlplane.state.CatalogCommands.KEEP_MS;
import static io.byssus.controlplane.state.CatalogCommands.at;
import static io.byssus.controlplane.state.CatalogCommands.changeBackup;
import static io.byssus.controlplane.state.CatalogCommands.nextSnapshot;
import static io.byssus.controlplane.state.CatalogCommands.raiseFormat;
import static io.byssus.controlplane.state.CatalogCommands.record;
import static io.byssus.controlplane.state.CatalogCommands.restoreBackup;
import static io.byssus.controlplane.state.CatalogCommands.startBackup;
import static io.byssus.controlplane.state.CatalogCommands.verify;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.ChangeBackupCommand.Step;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StoredBackup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupRulesTest {
  private static final Duration EVERY = Duration.ofSeconds(100);

  private final CatalogCluster cluster = new CatalogCluster();

  private StoredBackup backup(long number) {
    return cluster.catalog().backup(number).orElseThrow();
  }

  private List<Long> obsolete(long nowMs) {
    return BackupRules.obsolete(cluster.state(), nowMs).stream()
        .map(StoredBackup::getNumber)
        .toList();
  }

  @Test
  void aBackupNeedsASnapshotOfEveryShardThatWasRequestedAfterItsStart() {
    cluster.snapshot(1, 5);
    cluster.grant(startBackup(true, KEEP_MS));
    cluster.snapshot(0, 10);

    cluster.grant(changeBackup(1, Step.COMPLETE));
    cluster.grant(changeBackup(1, Step.STORED));
    assertEquals(0, backup(1).getCompletedMs());
    assertFalse(backup(1).getStored());

    cluster.now = 2_000;
    cluster.snapshot(1, 20);
    cluster.grant(changeBackup(1, Step.COMPLETE));
    assertEquals(2_000, backup(1).getCompletedMs());
    assertEquals(List.of(1L, 2L), CatalogCluster.sequences(backup(1).getSnapshotsList()));
    assertEquals(Optional.empty(), cluster.catalog().lastStored());
  }

  @Test
  void aRepeatedCompletionKeepsTheSnapshots() {
    StoredBackup completed = backup(cluster.completeBackup(10));
    cluster.snapshotsAt(2_000, 20);

    cluster.grant(changeBackup(1, Step.COMPLETE));

    assertEquals(completed, backup(1));
  }

  @Test
  void scheduledBackupsDoNotPileUpBehindAStuckShardAndARequestedOneStays() {
    cluster.start(startBackup(false, KEEP_MS));

    for (int round = 0; round < 20; round++) {
      cluster.grant(startBackup(true, KEEP_MS));
      cluster.snapshot(0, round);
    }

    assertEquals(21, cluster.catalog().lastBackup());
    assertTrue(cluster.catalog().backups().size() <= 3, cluster.catalog().backups().toString());
    assertEquals(1, backup(1).getOperation());
  }

  @Test
  void aRoundThatOutlastsThePeriodStillCompletesABackup() {
    cluster.grant(startBackup(true, KEEP_MS));
    ShardSnapshot.Builder first = nextSnapshot(cluster.state(), 0, 10);
    ShardSnapshot.Builder second = nextSnapshot(cluster.state(), 1, 10);

    cluster.grant(startBackup(true, KEEP_MS));
    cluster.grant(startBackup(true, KEEP_MS));
    cluster.grant(record(first, second));

    assertEquals(
        List.of(1L),
        cluster.catalog().backups().stream()
            .filter(backup -> BackupRules.canComplete(cluster.state(), backup))
            .map(StoredBackup::getNumber)
            .toList());
  }

  @Test
  void aBackupExpiresOnlyAfterALaterOneIsStored() {
    long first = cluster.storeBackup(10);
    long expiresMs = cluster.now + KEEP_MS;
    long second = cluster.completeBackup(20);
    assertEquals(List.of(), obsolete(expiresMs * 100));

    cluster.grant(changeBackup(second, Step.STORED));

    assertEquals(List.of(), obsolete(expiresMs));
    assertEquals(List.of(first), obsolete(expiresMs + 1));
  }

  @Test
  void aCancelledBackupIsObsoleteAndItsNumberIsNotReused() {
    long operation = cluster.start(startBackup(false, KEEP_MS));
    assertEquals(List.of(), obsolete(cluster.now));

    cluster.cancel(operation);
    assertEquals(List.of(1L), obsolete(cluster.now));
    cluster.grant(changeBackup(1, Step.REMOVE));

    assertEquals(2, cluster.storeBackup(10));
  }

  @Test
  void aBackupInUseNeitherExpiresNorCanBeDeleted() {
    cluster.storeBackup(10);
    cluster.storeBackup(20);

    for (ControlCommand.Builder user : List.of(verify(1, true), restoreBackup("films", "old", 1))) {
      long operation = cluster.start(user);
      assertEquals(List.of(), obsolete(KEEP_MS * 100));
      assertRejected(
          ErrorCode.INVALID_REQUEST,
          "byssus operations cancel " + operation,
          cluster.refuse(changeBackup(1, Step.REMOVE)));
      cluster.cancel(operation);
      assertEquals(List.of(1L), obsolete(KEEP_MS * 100));
    }
  }

  @Test
  void theOnlyStoredBackupCannotBeDeleted() {
    cluster.storeBackup(10);
    cluster.completeBackup(20);

    assertRejected(
        ErrorCode.INVALID_REQUEST,
        "byssus backup create",
        cluster.refuse(changeBackup(1, Step.REMOVE)));
    assertRejected(
        ErrorCode.NOT_FOUND_IN_CLUSTER,
        "there is no backup 9",
        cluster.refuse(changeBackup(9, Step.REMOVE)));
  }

  @Test
  void aBackupIsDueAfterThePeriodAndAfterALeaderWhoseClockWasAhead() {
    cluster.now = 1_000_000;
    assertTrue(BackupRules.isDue(cluster.state(), EVERY, cluster.now));
    cluster.grant(startBackup(true, KEEP_MS));

    assertFalse(BackupRules.isDue(cluster.state(), EVERY, 1_099_999));
    assertTrue(BackupRules.isDue(cluster.state(), EVERY, 1_100_000));
    assertTrue(BackupRules.isDue(cluster.state(), EVERY, 900_000));
    assertFalse(BackupRules.isDue(LiveState.ready(1, 1, 1).state(), EVERY, cluster.now));
  }

  @Test
  void aBackupNeedsPlacedShardsAndAValidKeepTime() {
    LiveState unplaced = LiveState.ready(2, 1, 1);
    unplaced.granted(at(1, raiseFormat(Formats.OLDEST_RUNNING)));

    assertEquals(
        ErrorCode.CLUSTER_NOT_READY, unplaced.refused(at(1, startBackup(false, KEEP_MS))).code());
    for (long keepMs : List.of(999L, 3_155_760_000_001L, -1L)) {
      assertRejected(
          ErrorCode.INVALID_REQUEST, "keep_ms", cluster.refuse(startBackup(false, keepMs)));
    }
  }

  @Test
  void aVerificationNamesAStoredBackupAndIsNotStartedTwice() {
    assertRejected(
        ErrorCode.NOT_FOUND_IN_CLUSTER, "no complete backup", cluster.refuse(verify(0, false)));
    cluster.storeBackup(10);
    cluster.completeBackup(20);
    assertRejected(ErrorCode.NOT_FOUND_IN_CLUSTER, "in progress", cluster.refuse(verify(2, false)));

    long operation = cluster.start(verify(0, true));
    cluster.grant(verify(1, true));

    assertEquals(operation, cluster.state().operations().last());
    assertEquals(
        Map.of("number", "1", "deep", "true"), cluster.operation(operation).getArgumentsMap());
  }
}
