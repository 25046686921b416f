package io.byssus.controlplane.backups;

import static io.byssus.controlplane.backups.TestLeader.CLUSTER;
import static io.byssus.controlplane.backups.TestLeader.assertContains;
import static io.byssus.controlplane.backups.TestLeader.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.Backup;
import io.byssus.proto.admin.v1.ListBackupsResponse;
import io.byssus.proto.admin.v1.RestoreEarlierNamespaceRequest;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.StoreDefinitionsCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import io.byssus.snapshots.BackupVerification;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restored cluster, the original, and the original's backups. Each cluster has its own store. */
class TakeOverTest {
  private static final Duration A_WHILE = Duration.ofSeconds(20);
  private static final String RESTORED = "22222222-2222-4333-8444-555555555555";
  private static final String SECOND = "33333333-2222-4333-8444-555555555555";

  @TempDir Path directory;
  private TestLeader original;
  private TestLeader restored;

  @BeforeEach
  void start() throws IOException {
    original = new TestLeader(directory.resolve("original")).withLog();
    original.round("shared", "first");
    original.requestBackup();
    original.round("shared", "second");
    restored = restore(original, RESTORED);
  }

  private TestLeader restore(TestLeader source, String id) throws IOException {
    TestLeader cluster = new TestLeader(directory.resolve(id));
    cluster.restoreFrom(source, id);
    return cluster;
  }

  @Test
  void aRunningOriginalIsNotTakenOverAndAReturningOneIsFenced() throws IOException {
    run(A_WHILE, original);
    assertContains("is running", restored.takeOver(true, original).getError());
    assertFalse(restored.lineage().owns(CLUSTER));
    assertTrue(original.holds());

    assertEquals(OperationState.SUCCEEDED, restored.takeOver(false).getState());
    original.newTerm();
    run(A_WHILE, original, restored);

    assertTrue(restored.lineage().owns(CLUSTER));
    assertTrue(original.lineage().fenced());
    assertEquals(OperationState.SUCCEEDED, restored.takeOver(false, original).getState());
  }

  @Test
  void theSuccessorIsProtectedLikeTheOriginal() throws IOException {
    run(A_WHILE, original);
    restored.takeOver(false);
    run(A_WHILE, original);

    assertContains(RESTORED, original.takeOver(false, restored).getError());
    assertContains(RESTORED, restore(original, SECOND).takeOver(false, restored).getError());
    assertEquals(OperationState.SUCCEEDED, original.takeOver(false).getState());
    run(A_WHILE, original, restored);

    assertTrue(original.holds());
    assertFalse(restored.lineage().owns(CLUSTER));
  }

  @Test
  void anOriginalWithoutClaimsOrWithoutAStoreNeedsAConfirmation() throws IOException {
    assertContains("writes no claims", restored.takeOver(false).getError());
    Files.move(directory.resolve("original"), directory.resolve("lost"));
    assertContains("--original-is-gone", restored.takeOver(false).getError());
    assertFalse(restored.lineage().takenOver());

    assertContains("may not be fenced", restored.takeOver(true).getResult());
    assertTrue(restored.lineage().takenOver());
  }

  @Test
  void aClusterThatWasNeverRestoredIsNamedAndHasNothingToTakeOver() throws IOException {
    run(A_WHILE, original);

    String error = original.takeOver(false).getError();

    assertContains("cluster places (id " + CLUSTER + ")", error);
    assertContains("nothing to take over; check that --endpoint", error);
  }

  @Test
  void theAdviceForFrozenDefinitionsNamesTheDrillUntilTheTakeOver() throws IOException {
    var source = DefinitionText.newBuilder().setKind("Source").setName("db").setYaml("a");
    original.leader.submit(
        ControlCommand.newBuilder()
            .setStoreDefinitions(StoreDefinitionsCommand.newBuilder().addDefinitions(source)));
    original.requestBackup();
    original.round("shared", "third");
    TestLeader drill = restore(original, SECOND);

    String advice = drill.findings().get("definitions-frozen").getMessage();
    assertContains("; run 'byssus admin rebuild-definitions --drill' in a drill", advice);
    assertFalse(drill.findings().get("not-taken-over").getNeedsAction());

    drill.takeOver(true);
    advice = drill.findings().get("definitions-frozen").getMessage();
    assertContains("; run 'byssus admin rebuild-definitions'", advice);
    assertFalse(drill.findings().containsKey("not-taken-over"));
  }

  @Test
  void aCopyOfTheStoreDoesNotHideARunningOriginal() throws IOException {
    run(A_WHILE, original);
    TestLeader mirror = new TestLeader(directory.resolve("mirror"));
    for (String key : original.store.list(CLUSTER + "/").keySet()) {
      try (var in = original.store.get(CLUSTER + "/" + key)) {
        mirror.store.put(CLUSTER + "/" + key, in.readAllBytes());
      }
    }

    assertContains("is running", restore(mirror, SECOND).takeOver(false, original).getError());
  }

  @Test
  void endingTheFenceOfADrillDoesNotTakeOverTheOriginal() throws IOException {
    run(A_WHILE, original, restored);
    TestLeader clone = restored.copy();
    run(A_WHILE, clone, restored);

    assertEquals(OperationState.SUCCEEDED, clone.takeOver(false, original).getState());

    assertTrue(clone.lineage().owns(RESTORED));
    assertFalse(clone.lineage().owns(CLUSTER));
  }

  @Test
  void earlierBackupsAreListedWithTheirProblemsAndALostStoreIsNamed() throws Exception {
    original.objects(1).delete(object(1, "first.sst"));

    List<Backup> listed = list().getEarlierBackupsList();
    Files.move(directory.resolve("original"), directory.resolve("lost"));

    assertEquals(List.of(url(1), url(2)), listed.stream().map(Backup::getUrl).toList());
    assertContains("first.sst is missing", listed.get(0).getProblem());
    assertEquals("", listed.get(1).getProblem());
    assertContains("are not listed", list().getEarlierProblems(0));
  }

  @Test
  void damageInAnEarlierBackupIsNotBlamedOnTheClustersOwnCopy() throws IOException {
    original.objects(0).delete(object(0, "second.sst"));
    long id = restored.earlier.verify(url(2), true).getId();

    new BackupVerifier(
            restored.leader, restored.store, StoreConfig.of(restored.store.url()), restored.health)
        .turn(restored.state);

    assertContains("second.sst is missing", restored.operation(id).getError());
    assertFalse(restored.health.isSuspect(0));
  }

  @Test
  void onlyTheBackupsOfAncestorsAreAccepted() {
    for (String url :
        List.of(
            "",
            original.store.url(),
            url(1).replace(CLUSTER, SECOND),
            url(1).replace("original", "other"))) {
      assertRefused(ErrorCode.INVALID_REQUEST, () -> restored.earlier.verify(url, false));
    }
    assertRefused(ErrorCode.NOT_FOUND_IN_CLUSTER, () -> restored.earlier.verify(url(9), false));
  }

  @Test
  void earlierBackupsAreDeletedOnlyAfterATakeOverAndKeepSharedObjects() throws IOException {
    Map<String, Long> before = original.store.list(CLUSTER + "/");
    run(A_WHILE, restored);
    assertContains(
        "backup " + url(1) + " belongs to the original cluster",
        assertRefused(ErrorCode.INVALID_REQUEST, () -> restored.earlier.delete(url(1))));
    assertEquals(before, original.store.list(CLUSTER + "/"));
    restored.takeOver(true);

    assertEquals(OperationState.SUCCEEDED, delete(1).getState());
    assertEquals(3, original.objects(0).list().size());
    assertTrue(new BackupVerification(original.files(), 2, true).run(Progress.NONE));

    assertEquals(OperationState.SUCCEEDED, delete(2).getState());
    assertEquals(Set.of(), original.files().numbers());
    assertEquals(Map.of(), original.store.list(CLUSTER + "/shards/"));
  }

  @Test
  void aDamagedFileIsDeletedBeforeTheBackupsThatMayShareItsObjects() throws IOException {
    restored.takeOver(true);
    original.store.put(CLUSTER + "/backups/2", new byte[] {1});
    Map<String, Long> before = original.objects(0).list();

    assertContains("repair or delete it first", delete(1).getError());
    assertEquals(before, original.objects(0).list());
    assertEquals(OperationState.SUCCEEDED, delete(2).getState());
    assertTrue(new BackupVerification(original.files(), 1, true).run(Progress.NONE));
  }

  @Test
  void nothingIsDeletedAfterAnOriginalThatReadsNoClaimsHasReturned() throws IOException {
    restored.takeOver(true);
    original
        .files()
        .write(
            original.files().read(2).toBuilder()
                .setBackup(original.files().read(2).getBackup().toBuilder().setNumber(3))
                .build());

    assertContains("since the take-over", delete(1).getError());
    assertContains("--original-is-gone", restored.takeOver(false).getError());
    assertTrue(new BackupVerification(original.files(), 1, true).run(Progress.NONE));
  }

  @Test
  void aBackupIsNotDeletedWhileANamespaceIsRestoredFromIt() throws IOException {
    restored.takeOver(true);
    var request =
        RestoreEarlierNamespaceRequest.newBuilder()
            .setNamespace("films")
            .setInto("old")
            .setUrl(url(1))
            .build();

    Operation restore = restored.earlier.restoreNamespace(request);

    assertEquals(restore, restored.earlier.restoreNamespace(request));
    assertTrue(restored.state.image().namespace("old").isPresent());
    assertRefused(ErrorCode.INVALID_REQUEST, () -> restored.earlier.delete(url(1)));
    assertRefused(
        ErrorCode.NAMESPACE_NOT_FOUND,
        () -> restored.earlier.restoreNamespace(request.toBuilder().setNamespace("old").build()));
  }

  private Operation delete(long number) {
    long id = restored.earlier.delete(url(number)).getId();
    restored.earlier.turn(restored.state);
    return restored.operation(id);
  }

  private ListBackupsResponse list() throws InterruptedException {
    var list = new EarlierBackupList(StoreConfig.of(restored.store.url()), restored.leader::nanos);
    list.request(restored.state).cancel(false);
    list.turn(restored.state);
    // Without another turn, a request ends with the previous list and a note.
    return list.request(restored.state).join();
  }

  private String object(int shard, String file) throws IOException {
    return original.objects(shard).list().keySet().stream()
        .filter(name -> name.endsWith(file))
        .findAny()
        .orElseThrow();
  }

  private String url(long number) {
    return original.files().url(number);
  }

  /** Returns the error's message. */
  private static String assertRefused(ErrorCode code, Runnable call) {
    ByssusException refusal = assertThrows(ByssusException.class, call::run);
    assertEquals(code, refusal.code());
    return refusal.getMessage();
  }
}
