package io.byssus.controlplane.backups;

import static io.byssus.controlplane.backups.TestLeader.CLUSTER;
import static io.byssus.controlplane.backups.TestLeader.assertContains;
import static io.byssus.controlplane.backups.TestLeader.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.replayers.ReplayerWork;
import io.byssus.controlplane.state.ChangeHistory;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.RecoveredState;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ChangeBackupCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.StoreClaim;
import io.byssus.proto.operations.v1.OperationState;
import io.byssus.snapshots.BackupSurvey;
import io.byssus.snapshots.BackupVerification;
import io.byssus.snapshots.ClaimStore;
import io.byssus.snapshots.Progress;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies of one cluster on one store. */
class StoreFenceTest {
  private static final Duration A_WHILE = Duration.ofSeconds(20);
  private static final long NOT_LISTED = -1;

  @TempDir Path directory;
  private TestLeader original;
  private ClaimStore claims;

  @BeforeEach
  void start() throws IOException {
    original = new TestLeader(directory).withLog();
    claims = new ClaimStore(original.store, CLUSTER);
    original.round("a");
  }

  @Test
  void anExistingStoreIsAdoptedAndKeepsFewClaims() throws IOException {
    assertFalse(original.holds());

    run(A_WHILE.multipliedBy(3), original);

    assertTrue(original.holds());
    assertTrue(claims.list().last().sequence() > 5);
    assertTrue(claims.list().size() <= 3, claims.list().toString());
  }

  @Test
  void neitherARestartNorALateWriteOfAFormerLeaderFences() throws IOException {
    run(A_WHILE, original);
    StoreClaim former = original.state.catalog().claim();
    for (int seconds = 0; seconds < 15; seconds++) {
      original = original.copy();
      run(Duration.ofSeconds(seconds), original);
      claims.put(former);
    }
    run(A_WHILE, original);

    assertTrue(original.holds());
  }

  @Test
  void aClaimThatTheStoreRejectedIsWrittenByTheNextLeader() throws IOException {
    run(A_WHILE, original);
    Path away = Files.move(directory.resolve("store"), directory.resolve("away"));
    assertThrows(IOException.class, () -> run(A_WHILE, original));
    Files.move(away, directory.resolve("store"));

    original.newTerm();
    run(A_WHILE, original);

    assertTrue(original.holds());
  }

  @Test
  void aCloneThatStartsAtOnceIsFencedAndStaysFenced() throws IOException {
    run(A_WHILE, original);
    TestLeader clone = original.copy();

    for (int second = 0; second < A_WHILE.toSeconds(); second++) {
      run(Duration.ofSeconds(1), clone, original);
      assertFalse(clone.holds());
    }
    clone.newTerm();
    run(TakeOver.WATCH.multipliedBy(2), clone);

    assertTrue(original.holds());
    assertFalse(clone.holds());
    assertFalse(clone.lineage().owns(CLUSTER));
    assertContains("byssus admin take-over", clone.fence.reason(clone.state).orElseThrow());
    assertContains("stopped all its definitions", clone.fence.reason(clone.state).orElseThrow());
  }

  @Test
  void aLaggingSurvivorKeepsTheStoreDespiteTheLostLeadersLastWrite() throws IOException {
    run(A_WHILE, original);
    TestLeader survivor = original.copy();
    run(A_WHILE, original);
    recover(survivor);

    run(A_WHILE, survivor);
    claims.put(
        original.state.catalog().claim().toBuilder()
            .setSequence(claims.list().last().sequence() + 1)
            .build());
    run(TakeOver.WATCH.multipliedBy(2), survivor);
    run(A_WHILE, survivor, original);

    assertTrue(survivor.holds());
    assertTrue(original.lineage().fenced());
  }

  @Test
  void aCloneThatIsRecoveredFromOneMemberIsFenced() throws IOException {
    run(A_WHILE, original);
    TestLeader clone = original.copy();
    recover(clone);

    run(TakeOver.WATCH.multipliedBy(2), clone, original);

    assertTrue(original.holds());
    assertTrue(clone.lineage().fenced());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theReplayersOfACloneStartOnlyAfterItIsFenced(boolean recovered) throws IOException {
    run(A_WHILE, original);
    TestLeader clone = original.copy();
    run(A_WHILE, original);
    if (recovered) {
      recover(clone);
    }

    for (int second = 0; second < A_WHILE.toSeconds(); second++) {
      assertEquals(clone.lineage().fenced(), namesDefinitions(clone, NOT_LISTED));
      run(Duration.ofSeconds(1), clone, original);
    }
    assertTrue(clone.lineage().fenced());
  }

  @Test
  void aNewLeaderDelaysOnlyNewReplayersAndNotForAWholeOutageOfTheStore() throws IOException {
    run(A_WHILE, original);
    original.newTerm();
    assertTrue(namesDefinitions(original, 0));
    assertFalse(namesDefinitions(original, NOT_LISTED));
    run(Duration.ofSeconds(1), original);
    assertTrue(namesDefinitions(original, NOT_LISTED));

    original.newTerm();
    original.advance(Duration.ofSeconds(15));
    assertTrue(namesDefinitions(original, NOT_LISTED));
  }

  /** Whether a replayer that has a revision of the definitions receives the cluster's. */
  private static boolean namesDefinitions(TestLeader cluster, long revision) {
    var response = HeartbeatResponse.newBuilder();
    new ReplayerWork(
            cluster.leader,
            Duration.ofDays(1),
            cluster.fence::mayBeClone,
            new SimpleMeterRegistry())
        .heartbeat(
            new LeaderTask.Heartbeat(
                cluster.state,
                Node.newBuilder().setNodeId("r").setRole(NodeRole.REPLAYER).build(),
                HeartbeatRequest.newBuilder().setDefinitionsRevision(revision).build(),
                response));
    return response.getDefinitionsRevision() == cluster.state.definitions().revision();
  }

  @Test
  void aCloneTakesOverOnlyFromAStoppedClusterAndKeepsItsBackups() throws IOException {
    run(A_WHILE, original);
    TestLeader clone = original.copy();
    original.requestBackup();
    original.round("b");
    run(A_WHILE, clone, original);

    assertContains("is running", clone.takeOver(true, original).getError());
    assertTrue(original.holds());
    assertEquals(OperationState.SUCCEEDED, clone.takeOver(false).getState());

    assertTrue(clone.holds());
    assertEquals(1, clone.newest(0).getSequence());
    clone.round("c");
    clone.auditDue();
    assertEquals(3, clone.stored().size());
    for (long number : clone.stored()) {
      assertTrue(new BackupVerification(clone.files(), number, true).run(Progress.NONE));
    }
  }

  @Test
  void aStalledLeaderThatReturnsAfterATakeOverChangesNothing() throws IOException {
    run(A_WHILE, original);
    TestLeader clone = original.copy();
    original.requestBackup();
    original.round("b");
    original.leader.submit(
        ControlCommand.newBuilder()
            .setChangeBackup(
                ChangeBackupCommand.newBuilder()
                    .setNumber(1)
                    .setStep(ChangeBackupCommand.Step.REMOVE)));
    run(A_WHILE, clone, original);
    clone.takeOver(false);

    assertContains("has claimed", assertThrows(IOException.class, original::auditDue).getMessage());
    original.requestBackup();
    assertThrows(IOException.class, () -> original.round("c"));
    run(A_WHILE, original, clone);

    assertEquals(Set.of(1L, 2L), original.files().numbers());
    assertTrue(original.lineage().fenced());
    assertTrue(clone.holds());
  }

  @Test
  void aCopyThatLacksALaterBackupDoesNotAdoptTheStore() throws IOException {
    TestLeader clone = original.copy();
    original.requestBackup();
    original.round("b");

    assertThrows(IOException.class, () -> run(A_WHILE, clone));

    assertEquals(Set.of(), claims.list());
  }

  @Test
  void aTakeOverByACopyThatLacksALaterBackupFailsWithAStepThatWorks() throws IOException {
    TestLeader clone = original.copy();
    original.requestBackup();
    original.round("b");

    assertThrows(IOException.class, () -> clone.takeOver(true));
    clone.takeOver.turn(clone.state);

    String error = clone.operation(clone.state.operations().last()).getError();
    assertContains("older than backup " + original.files().url(2), error);
    assertContains("force-new-group", error);

    recover(clone);
    assertEquals(OperationState.SUCCEEDED, clone.takeOver(true).getState());
    assertTrue(clone.holds());
    assertEquals(List.of(1L, 2L), clone.stored());
  }

  private static void recover(TestLeader survivor) throws IOException {
    var files = survivor.files();
    var file = files.read(files.numbers().last());
    survivor.state =
        ControlPlaneState.of(
            new RecoveredState(survivor.state, new ChangeHistory(1, 0))
                .build(
                    GroupMember.newBuilder().setId("survivor").build(),
                    0,
                    BackupSurvey.read(files, files.numbers()).backups(),
                    Optional.of(file),
                    survivor.leader.millis()));
    survivor.newTerm();
  }
}
