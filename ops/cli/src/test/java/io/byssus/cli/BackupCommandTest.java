package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.admin.v1.Backup;
import io.byssus.proto.admin.v1.CreateBackupRequest;
import io.byssus.proto.admin.v1.CreateBackupResponse;
import io.byssus.proto.admin.v1.DeleteBackupRequest;
import io.byssus.proto.admin.v1.DeleteBackupResponse;
import io.byssus.proto.admin.v1.DeleteEarlierBackupRequest;
import io.byssus.proto.admin.v1.DeleteEarlierBackupResponse;
import io.byssus.proto.admin.v1.ListBackupsResponse;
import io.byssus.proto.admin.v1.LogReplay;
import io.byssus.proto.admin.v1.RebuildNamedDefinitionsRequest;
import io.byssus.proto.admin.v1.RecoverLogRequest;
import io.byssus.proto.admin.v1.RecoverLogResponse;
import io.byssus.proto.admin.v1.RecoveryPreference;
import io.byssus.proto.admin.v1.RestoreClusterRequest;
import io.byssus.proto.admin.v1.RestoreClusterResponse;
import io.byssus.proto.admin.v1.RestoreEarlierNamespaceRequest;
import io.byssus.proto.admin.v1.RestoreNamespaceRequest;
import io.byssus.proto.admin.v1.RestoreNamespaceResponse;
import io.byssus.proto.admin.v1.TakeOverRequest;
import io.byssus.proto.admin.v1.TakeOverResponse;
import io.byssus.proto.admin.v1.VerifyBackupRequest;
import io.byssus.proto.admin.v1.VerifyBackupResponse;
import io.byssus.proto.admin.v1.VerifyEarlierBackupRequest;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.proto.operations.v1.OperationState;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The backup and recovery commands, from their words to the cluster's requests and back. */
@Tag("integration")
class BackupCommandTest {
  private static final long NOON = 1_795_348_800_000L;
  private static final Operation DONE =
      Operation.newBuilder().setId(5).setState(OperationState.SUCCEEDED).setResult("ok").build();

  private final CommandRun command = new CommandRun();
  private ScriptedDispatcher dispatcher;

  @BeforeEach
  void start() throws IOException {
    dispatcher = new ScriptedDispatcher();
    dispatcher.operations.steps.add(DONE);
  }

  @AfterEach
  void stop() {
    dispatcher.close();
  }

  private void run(int exit, String words, Object... responses) {
    dispatcher.backups.responses.addAll(List.of(responses));
    command.expect(exit, dispatcher.address(), words.split(" "));
  }

  @Test
  void backupsAreCreatedVerifiedAndDeleted() {
    var created = CreateBackupResponse.newBuilder().setOperation(DONE).build();
    run(0, "backup create --keep 90d", created);
    assertEquals(7_776_000_000L, dispatcher.last(CreateBackupRequest.class).getKeepMs());
    assertEquals("ok\n", command.text());
    run(0, "backup create --no-wait", created);
    assertEquals(0, dispatcher.last(CreateBackupRequest.class).getKeepMs());
    assertEquals("operation 5 has started\n", command.text());

    run(0, "backup verify 3 --deep", VerifyBackupResponse.newBuilder().setOperation(DONE).build());
    assertEquals(
        VerifyBackupRequest.newBuilder().setNumber(3).setDeep(true).build(),
        dispatcher.last(VerifyBackupRequest.class));

    run(0, "backup delete 3", DeleteBackupResponse.getDefaultInstance());
    assertEquals(3, dispatcher.last(DeleteBackupRequest.class).getNumber());
    assertEquals("backup 3 is deleted\n", command.text());
  }

  @Test
  void theListShowsCompleteBackupsAndThoseInProgress() throws IOException {
    var listed =
        ListBackupsResponse.newBuilder()
            .addBackups(
                Backup.newBuilder()
                    .setNumber(1)
                    .setScheduled(true)
                    .setStartedMs(NOON + 123)
                    .setCompletedMs(NOON + 1_000)
                    .setExpiresMs(NOON + 60_000)
                    .setBytes(3 << 19)
                    .setNewDataBytes(100))
            .addBackups(Backup.newBuilder().setNumber(2).setStartedMs(NOON + 5_000))
            .build();
    run(0, "backup list", listed);
    assertEquals(
        """
        NUMBER  KIND       STARTED               EXPIRES                  SIZE    NEW
             1  scheduled  2026-11-22T12:00:00Z  2026-11-22T12:01:00Z  1.5 MiB  100 B
             2  manual     2026-11-22T12:00:05Z  (in progress)
        """,
        command.text());
    run(0, "backup list --json", listed);
    assertEquals("2026-11-22T12:00:01Z", command.json().get(0).get("completed").asText());
    assertFalse(command.json().get(1).has("completed"));
  }

  @Test
  void theListShowsEarlierBackupsWithoutANumberAndNamesProblems() throws IOException {
    var backup =
        Backup.newBuilder().setNumber(1).setStartedMs(NOON).setCompletedMs(NOON).setExpiresMs(NOON);
    var listed =
        ListBackupsResponse.newBuilder()
            .addEarlierBackups(backup.setUrl("s3://b/1").build())
            .addBackups(backup.setProblem("object x is missing").build())
            .addEarlierProblems("a store is lost")
            .build();
    run(0, "backup list", listed);
    assertEquals(
        """
        NUMBER  KIND     STARTED               EXPIRES               SIZE  NEW  URL       PROBLEM
             -  earlier  2026-11-22T12:00:00Z  -                      0 B  0 B  s3://b/1
             1  manual   2026-11-22T12:00:00Z  2026-11-22T12:00:00Z   0 B  0 B            cannot be restored: object x is missing
        """,
        command.text());
    assertEquals("note: a store is lost\n", command.errors());
    run(0, "backup list --json", listed);
    assertEquals("object x is missing", command.json().get(0).get("problem").asText());
    assertEquals(1, command.json().size());
    run(0, "backup list --json --earlier", listed);
    assertEquals("s3://b/1", command.json().get(0).get("url").asText());
  }

  @Test
  void anEarlierBackupIsNamedByItsUrl() {
    String url = "s3://bucket/f0000000-0000-0000-0000-000000000001/backups/3";
    run(0, "backup verify " + url, VerifyBackupResponse.newBuilder().setOperation(DONE).build());
    assertEquals(url, dispatcher.last(VerifyEarlierBackupRequest.class).getUrl());
    run(
        0,
        "backup restore-namespace a --into b --backup " + url,
        RestoreNamespaceResponse.newBuilder().setOperation(DONE).build());
    assertEquals(url, dispatcher.last(RestoreEarlierNamespaceRequest.class).getUrl());
    run(0, "admin take-over", TakeOverResponse.newBuilder().setOperation(DONE).build());
    assertFalse(dispatcher.last(TakeOverRequest.class).getOriginalIsGone());
    run(
        0,
        "backup delete " + url,
        DeleteEarlierBackupResponse.newBuilder().setOperation(DONE).build());
    assertEquals(url, dispatcher.last(DeleteEarlierBackupRequest.class).getUrl());
  }

  @Test
  void aNamespaceIsRestoredFromATimeOrABackup() {
    var started = RestoreNamespaceResponse.newBuilder().setOperation(DONE).build();
    var expected = RestoreNamespaceRequest.newBuilder().setNamespace("a").setInto("b");
    run(0, "backup restore-namespace a --at 2026-11-22T13:00:00+01:00 --into b", started);
    assertEquals(expected.setAtMs(NOON).build(), dispatcher.last(RestoreNamespaceRequest.class));
    run(0, "backup restore-namespace a --backup 4 --into b", started);
    assertEquals(expected.setBackup(4).build(), dispatcher.last(RestoreNamespaceRequest.class));

    Throwable tooEarly = GrpcErrors.toGrpc(ByssusException.invalid("at_ms", "must be later"));
    run(2, "backup restore-namespace a --at 7d --into b", tooEarly);
    assertTrue(command.errors().startsWith("byssus: --at must be later"), command.errors());
  }

  @Test
  void aRecoveryDiscardsNothingUnlessTheOperatorChooses() {
    var started = RecoverLogResponse.newBuilder().setOperation(DONE).build();
    run(0, "admin recover-log", started);
    assertEquals(RecoverLogRequest.getDefaultInstance(), dispatcher.last(RecoverLogRequest.class));
    run(0, "admin recover-log --prefer replica --log-is-gone", started);
    RecoverLogRequest request = dispatcher.last(RecoverLogRequest.class);
    assertEquals(RecoveryPreference.PREFER_REPLICA, request.getPrefer());
    assertTrue(request.getLogIsGone());
    run(0, "admin recover-log --prefer log", started);
    assertEquals(
        RecoveryPreference.PREFER_LOG, dispatcher.last(RecoverLogRequest.class).getPrefer());

    run(1, "admin recover-log", GrpcErrors.toGrpc(new ByssusException(ErrorCode.NO_STORE, "none")));
  }

  @Test
  void aClusterIsRestoredWithTheBackupsSettingsByDefault() {
    run(0, "admin init --name shop");
    var copying =
        OperationProgress.newBuilder()
            .setDone(1 << 20)
            .setTotal(2 << 20)
            .setUnit("bytes")
            .setStep("copying");
    run(
        0,
        "admin init --from-backup s3://bucket/shop",
        RestoreClusterResponse.newBuilder().setProgress(copying).build(),
        RestoreClusterResponse.newBuilder()
            .setClusterId("new-id")
            .setDone(true)
            .setLogReplay(LogReplay.newBuilder().addNotes("Replayed 3 writes."))
            .build());
    assertTrue(command.errors().contains("note: Replayed 3 writes."), command.errors());
    assertEquals(
        RestoreClusterRequest.newBuilder()
            .setBackupUrl("s3://bucket/shop")
            .setLogReplicationFactor(3)
            .setLimitLogReplicasToBrokers(true)
            .build(),
        dispatcher.last(RestoreClusterRequest.class).toBuilder().clearRequestId().build());
    assertTrue(command.text().endsWith(" is restored, id new-id\n"), command.text());
    assertTrue(command.errors().contains("50 %, 1.0 MiB of 2.0 MiB, copying"), command.errors());
    assertTrue(command.errors().contains("rebuild-definitions --drill"), command.errors());
    assertFalse(command.errors().contains("changed nothing"), command.errors());

    run(
        0,
        "admin init --from-backup s3://bucket/shop",
        RestoreClusterResponse.newBuilder().setClusterId("new-id").setDone(true).build());
    assertFalse(command.errors().contains("changed nothing"), command.errors());
    run(
        0,
        "admin init --from-backup s3://bucket/shop",
        RestoreClusterResponse.newBuilder().setAlreadyRestored(true).build(),
        RestoreClusterResponse.newBuilder().setDone(true).build());
    assertTrue(command.errors().contains("changed nothing"), command.errors());
  }

  @Test
  void namesNeverLeadToARebuildOfAllDefinitions() {
    run(2, "admin rebuild-definitions orders");
    run(2, "admin rebuild-definitions view");
    run(2, "admin rebuild-definitions /");

    run(
        1,
        "admin rebuild-definitions cs/shop view orders",
        Status.UNIMPLEMENTED.asRuntimeException());

    assertEquals(
        List.of("ChangeSource/shop", "View/orders"),
        dispatcher.last(RebuildNamedDefinitionsRequest.class).getDefinitionsList());
    assertTrue(command.errors().contains("release"), command.errors());
  }

  @Test
  void operationsAreListedByWhatTheyWorkOn() {
    assertListed("verify-backup", Map.of("number", "3", "deep", "true"), "backup 3, deep");
    assertListed(
        "recover-log",
        Map.of("prefer", "log", "log_is_gone", "false", "incarnation", "1"),
        "the log, prefer log");
    assertListed(
        "restore-namespace",
        Map.of("namespace", "a", "into", "b", "into_id", "2", "at_ms", "" + NOON),
        "a at 2026-11-22T12:00:00Z into b");
  }

  private void assertListed(String kind, Map<String, String> arguments, String subject) {
    dispatcher.operations.steps.add(
        DONE.toBuilder().setKind(kind).putAllArguments(arguments).build());
    run(0, "operations list");
    assertTrue(command.text().contains("  " + subject + "  SUCCEEDED"), command.text());
  }
}
