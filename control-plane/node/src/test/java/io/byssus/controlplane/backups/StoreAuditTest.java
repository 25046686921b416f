package io.byssus.controlplane.backups;

import static io.byssus.controlplane.backups.TestLeader.CLUSTER;
import static io.byssus.controlplane.backups.TestLeader.CONFIG;
import static io.byssus.controlplane.backups.TestLeader.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.controlplane.state.Catalog;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.proto.admin.v1.BackupFinding;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.RaiseFloorsCommand;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SnapshotTask;
import io.byssus.snapshots.BackupVerification;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreAuditTest {
  @TempDir Path directory;
  private TestLeader cluster;

  @BeforeEach
  void takeABackup() throws IOException {
    cluster = new TestLeader(directory);
    cluster.round("shared", "first");
  }

  /** The objects of shard 0, as SEQUENCE/NAME. */
  private Set<String> objects() throws IOException {
    return cluster.objects(0).list().keySet().stream()
        .map(object -> object.replaceFirst("-[0-9a-f]{16}/", "/"))
        .collect(Collectors.toSet());
  }

  /** Takes a backup that outlives all earlier ones. */
  private void replaceBackups(String... contents) throws IOException {
    cluster.advance(CONFIG.keep().plusSeconds(1));
    cluster.round(contents);
  }

  private void raiseFloor() {
    cluster.leader.submit(
        ControlCommand.newBuilder()
            .setRaiseFloors(
                RaiseFloorsCommand.newBuilder()
                    .setIncarnation(1)
                    .putSequences(0, cluster.newest(0).getSequence())));
  }

  private void uploadUnrecorded(long sequence, String content) throws IOException {
    cluster.upload(cluster.store, SnapshotTask.newBuilder().setSequence(sequence).build(), content);
  }

  @Test
  void aCatalogThatIsOlderThanABackupInTheStoreIsRefused() throws IOException {
    Catalog old = cluster.state.catalog();
    replaceBackups("second");

    IOException refused =
        assertThrows(
            IOException.class,
            () -> cluster.audit.requireCurrentCatalog(TestLeader.CLUSTER, () -> old));

    assertTrue(refused.getMessage().contains("/backups/2"), refused.getMessage());
    cluster.audit.requireCurrentCatalog(TestLeader.CLUSTER, () -> cluster.state.catalog());
  }

  @Test
  void anObjectIsDeletedOnlyWhenNoSnapshotRefersToIt() throws IOException {
    replaceBackups("shared", "second");
    cluster.auditDue();
    assertEquals(
        Set.of("1/manifest", "1/shared.sst", "1/first.sst", "2/manifest", "2/second.sst"),
        objects());

    raiseFloor();
    cluster.auditDue();

    assertEquals(Set.of("1/shared.sst", "2/manifest", "2/second.sst"), objects());
    assertEquals(Set.of(2L), cluster.files().numbers());
    assertEquals(Map.of(), cluster.health.damage());
  }

  @Test
  void everyBackupThatCannotBeRestoredIsNamedUntilItIsRepaired() throws IOException {
    for (String content : List.of("second", "third")) {
      cluster.requestBackup();
      cluster.round(content);
    }
    var file = cluster.files().read(1);
    cluster.files().delete(1);
    var second = cluster.state.catalog().backup(2).orElseThrow().getSnapshots(1);
    cluster.objects(1).delete(second.getFolder() + "/second.sst");

    cluster.auditDue();
    assertTrue(problem(1).endsWith("/backups/1 is missing"), problem(1));
    assertTrue(problem(2).endsWith("/second.sst is missing"), problem(2));
    assertEquals("", problem(3));

    cluster.files().write(file);
    cluster.advance(Duration.ofHours(1));
    cluster.auditDue();
    assertEquals("", problem(1));
  }

  @Test
  void theStatusNamesUnrestorableBackupsAndNeedsActionOnlyForTheNewest() throws IOException {
    cluster.requestBackup();
    cluster.round("second");
    cluster.auditDue();
    assertEquals(Optional.empty(), unrestorable());

    cluster.files().delete(1);
    cluster.advance(Duration.ofHours(1));
    cluster.auditDue();
    BackupFinding older = unrestorable().orElseThrow();
    assertContains("backup 1 cannot be restored", older.getMessage());
    assertContains("/backups/1 is missing", older.getMessage());
    assertFalse(older.getNeedsAction());

    cluster.objects(0).delete(cluster.newest(0).getFolder() + "/second.sst");
    cluster.advance(Duration.ofHours(1));
    cluster.auditDue();
    BackupFinding newest = unrestorable().orElseThrow();
    assertContains("backup 2 cannot be restored", newest.getMessage());
    assertContains("second.sst is missing), nor can 1 older backup(s)", newest.getMessage());
    assertTrue(newest.getNeedsAction());
  }

  private Optional<BackupFinding> unrestorable() {
    return Optional.ofNullable(cluster.findings().get("backup-unrestorable"));
  }

  private String problem(long number) {
    var backup = cluster.state.catalog().backup(number).orElseThrow();
    return BackupStatus.describe(cluster.files(), backup, cluster.health).getProblem();
  }

  @Test
  void aBackupKeepsItsObjectsBelowTheFloor() throws IOException {
    cluster.requestBackup();
    cluster.round("second");
    raiseFloor();

    cluster.auditDue();

    assertTrue(new BackupVerification(cluster.files(), 1, true).run(Progress.NONE));
  }

  @Test
  void abandonedUploadsAreDeletedButNeitherOpenOnesNorForeignObjects() throws IOException {
    uploadUnrecorded(1, "abandoned");
    uploadUnrecorded(2, "open");
    cluster.store.put(CLUSTER + "/shards/0/notes.txt", new byte[1]);

    cluster.auditDue();

    assertEquals(
        Set.of(
            "1/manifest", "1/shared.sst", "1/first.sst", "2/manifest", "2/open.sst", "notes.txt"),
        objects());
  }

  @Test
  void aDeposedLeaderDeletesNothingOfLaterBackups() throws IOException {
    ControlPlaneState outdated = cluster.state;
    replaceBackups("shared", "second");
    raiseFloor();
    cluster.auditDue();
    Set<String> before = objects();

    cluster.newTerm();
    cluster.audit.auditFiles(outdated);
    cluster.audit.audit(outdated, 0);

    assertEquals(before, objects());
    assertEquals(Set.of(2L), cluster.files().numbers());
  }

  @Test
  void nothingIsDeletedIfTheNewestManifestIsDamaged() throws IOException {
    uploadUnrecorded(1, "abandoned");
    String manifest = SnapshotStore.manifestOf(cluster.newest(0));
    cluster.store.put(CLUSTER + "/shards/0/" + manifest, new byte[1]);
    Set<String> before = objects();

    cluster.auditDue();

    assertEquals(before, objects());
    assertContains(manifest, cluster.health.damage().get(0));
  }

  @Test
  void anOlderBackupIsIntactAgainWhenItsManifestReturns() throws IOException {
    Path manifest =
        directory.resolve(
            "store/" + CLUSTER + "/shards/0/" + SnapshotStore.manifestOf(cluster.newest(0)));
    cluster.requestBackup();
    cluster.round("second");
    Files.move(manifest, directory.resolve("aside"));

    cluster.auditDue();
    Files.move(directory.resolve("aside"), manifest);

    assertTrue(new BackupVerification(cluster.files(), 1, true).run(Progress.NONE));
  }

  @Test
  void aMissingObjectDamagesOnlyTheSnapshotsThatUseIt() throws IOException {
    ShardSnapshot first = cluster.newest(0);
    replaceBackups("shared", "second");
    cluster.objects(0).delete(first.getFolder() + "/first.sst");

    cluster.auditDue();

    assertTrue(cluster.health.isDamaged(first));
    assertFalse(cluster.health.isDamaged(cluster.newest(0)));
    assertContains("first.sst is missing", cluster.health.damage().get(0));
    raiseFloor();
    cluster.auditDue();
    assertEquals(Map.of(), cluster.health.damage());
  }

  @Test
  void theNextLeaderKnowsOfADamagedObjectUntilItsMarkIsDeleted() throws IOException {
    String object = cluster.newest(0).getFolder() + "/first.sst";
    cluster.health.reported(0, object, true);
    cluster.auditDue();

    cluster.newTerm();
    cluster.auditDue();
    assertContains(
        "also delete " + cluster.objects(0).url(object) + ".damaged",
        cluster.health.damage().get(0));

    cluster.objects(0).delete(object + ".damaged");
    cluster.audit.audit(cluster.state, 0);
    assertEquals(Map.of(), cluster.health.damage());
  }

  @Test
  void aMarkIsDeletedWithItsObject() throws IOException {
    cluster.health.reported(0, cluster.newest(0).getFolder() + "/first.sst", true);
    cluster.audit.audit(cluster.state, 0);
    assertTrue(objects().contains("1/first.sst.damaged"));

    replaceBackups("second");
    raiseFloor();
    cluster.auditDue();
    assertEquals(Set.of("2/manifest", "2/second.sst"), objects());
  }

  @Test
  void anObjectThatOnlyOneServerLacksIsNoDamage() throws IOException {
    cluster.health.reported(0, SnapshotStore.manifestOf(cluster.newest(0)), false);

    cluster.auditDue();

    assertEquals(Map.of(), cluster.health.damage());
  }

  @Test
  void aShardIsAuditedHourlyAndSoonAfterAReport() throws IOException {
    cluster.auditDue();
    cluster.health.reported(0, "any", false);
    cluster.advance(Duration.ofSeconds(10));
    assertTrue(cluster.audit.isDue(cluster.state.catalog(), 0));
    assertFalse(cluster.audit.isDue(cluster.state.catalog(), 1));

    cluster.advance(Duration.ofHours(1));

    assertTrue(cluster.audit.isDue(cluster.state.catalog(), 1));
  }

  @Test
  void anUnavailableStoreIsNoDamage() throws IOException {
    Files.move(directory.resolve("store"), directory.resolve("unmounted"));

    assertThrows(IOException.class, () -> cluster.audit.auditFiles(cluster.state));
    assertThrows(IOException.class, () -> cluster.audit.audit(cluster.state, 0));

    assertEquals(Map.of(), cluster.health.damage());
    assertEquals(Optional.empty(), cluster.health.backupDamage(cluster.state.catalog()));
    assertTrue(cluster.audit.isDue(cluster.state.catalog(), 0));
  }
}
