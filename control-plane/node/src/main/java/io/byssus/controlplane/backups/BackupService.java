package io.byssus.controlplane.backups;

import com.google.protobuf.Message;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.DefinitionRecovery;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.RestoreRules;
import io.byssus.controlplane.state.StoreOperations;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.BackupServiceGrpc;
import io.byssus.proto.admin.v1.CreateBackupRequest;
import io.byssus.proto.admin.v1.CreateBackupResponse;
import io.byssus.proto.admin.v1.DeleteBackupRequest;
import io.byssus.proto.admin.v1.DeleteBackupResponse;
import io.byssus.proto.admin.v1.ListBackupsResponse;
import io.byssus.proto.admin.v1.RebuildDefinitionsResponse;
import io.byssus.proto.admin.v1.RebuildNamedDefinitionsRequest;
import io.byssus.proto.admin.v1.RecoverLogRequest;
import io.byssus.proto.admin.v1.RecoverLogResponse;
import io.byssus.proto.admin.v1.RestoreNamespaceRequest;
import io.byssus.proto.admin.v1.RestoreNamespaceResponse;
import io.byssus.proto.admin.v1.VerifyBackupRequest;
import io.byssus.proto.admin.v1.VerifyBackupResponse;
import io.byssus.proto.internal.v1.ChangeBackupCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.RebuildDefinitionsCommand;
import io.byssus.proto.internal.v1.StartBackupCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.runtime.Rpcs;
import io.byssus.snapshots.BackupStore;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The public API for backups and recovery. Only the leader serves it. */
public final class BackupService implements BindableService {
  private final Leadership leadership;
  private final BackupConfig config;
  private final Duration generationGrace;

  public BackupService(Leadership leadership, BackupConfig config, Duration generationGrace) {
    this.leadership = leadership;
    this.config = config;
    this.generationGrace = generationGrace;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(BackupServiceGrpc.getServiceDescriptor())
        .unary(BackupServiceGrpc.getCreateBackupMethod(), this::createBackup)
        .unary(BackupServiceGrpc.getListBackupsMethod(), request -> listBackups())
        .unary(BackupServiceGrpc.getDeleteBackupMethod(), this::deleteBackup)
        .unary(BackupServiceGrpc.getVerifyBackupMethod(), this::verifyBackup)
        .unary(BackupServiceGrpc.getRestoreNamespaceMethod(), this::restoreNamespace)
        .unary(BackupServiceGrpc.getRecoverLogMethod(), this::recoverLog)
        .unary(
            BackupServiceGrpc.getRestoreClusterMethod(),
            request -> task().work().restore().poll(known(request)))
        .unary(BackupServiceGrpc.getRebuildDefinitionsMethod(), request -> rebuildDefinitions())
        .unary(BackupServiceGrpc.getRebuildNamedDefinitionsMethod(), this::rebuildNamed)
        .unary(
            BackupServiceGrpc.getGetBackupStatusMethod(), request -> task().status(initialised()))
        .build();
  }

  private CreateBackupResponse createBackup(CreateBackupRequest request) {
    try {
      task().requireCurrentCatalog(initialised());
    } catch (IOException e) {
      throw new ByssusException(ErrorCode.STORE_UNAVAILABLE, e.getMessage(), e);
    }
    long keepMs = request.getKeepMs() == 0 ? config.keep().toMillis() : request.getKeepMs();
    ControlPlaneState after =
        submit(
            ControlCommand.newBuilder()
                .setStartBackup(StartBackupCommand.newBuilder().setKeepMs(keepMs)));
    return CreateBackupResponse.newBuilder()
        .setNumber(after.catalog().lastBackup())
        .setOperation(after.operations().get(after.operations().last()).orElseThrow())
        .build();
  }

  private ListBackupsResponse listBackups() {
    ControlPlaneState state = initialised();
    BackupStore store = task().backups(state);
    return ListBackupsResponse.newBuilder()
        .addAllBackups(state.catalog().backups().stream().map(store::describe).toList())
        .build();
  }

  private DeleteBackupResponse deleteBackup(DeleteBackupRequest request) {
    submit(
        ControlCommand.newBuilder()
            .setChangeBackup(
                ChangeBackupCommand.newBuilder()
                    .setNumber(request.getNumber())
                    .setStep(ChangeBackupCommand.Step.REMOVE)));
    return DeleteBackupResponse.getDefaultInstance();
  }

  private VerifyBackupResponse verifyBackup(VerifyBackupRequest request) {
    ControlPlaneState after = submit(ControlCommand.newBuilder().setVerifyBackup(known(request)));
    Operation operation =
        after.operations().running(StoreOperations.verification(after, request)).orElseThrow();
    return VerifyBackupResponse.newBuilder().setOperation(operation).build();
  }

  private RestoreNamespaceResponse restoreNamespace(RestoreNamespaceRequest request) {
    ControlPlaneState after =
        submit(ControlCommand.newBuilder().setRestoreNamespace(known(request)));
    Operation operation = RestoreRules.running(after, request).orElseThrow();
    return RestoreNamespaceResponse.newBuilder().setOperation(operation).build();
  }

  private RecoverLogResponse recoverLog(RecoverLogRequest request) {
    ControlPlaneState after = submit(ControlCommand.newBuilder().setRecoverLog(known(request)));
    Operation operation = OperationKind.RECOVER_LOG.running(after).get(0);
    return RecoverLogResponse.newBuilder().setOperation(operation).build();
  }

  private RebuildDefinitionsResponse rebuildDefinitions() {
    List<String> frozen = DefinitionRecovery.frozen(initialised());
    if (!frozen.isEmpty()) {
      submitRebuild(List.of());
    }
    return RebuildDefinitionsResponse.newBuilder().addAllDefinitions(frozen).build();
  }

  private RebuildDefinitionsResponse rebuildNamed(RebuildNamedDefinitionsRequest request) {
    List<String> names = request.getDefinitionsList();
    if (names.isEmpty()) {
      throw ByssusException.invalid("definitions", "must name at least one definition");
    }
    List<String> frozen = DefinitionRecovery.frozen(initialised());
    submitRebuild(names);
    return RebuildDefinitionsResponse.newBuilder()
        .addAllDefinitions(frozen.stream().filter(names::contains).toList())
        .build();
  }

  private void submitRebuild(List<String> names) {
    leadership.submit(
        ControlCommand.newBuilder()
            .setRebuildDefinitions(
                RebuildDefinitionsCommand.newBuilder()
                    .setKeepMs(generationGrace.toMillis())
                    .addAllDefinitions(names)));
  }

  private BackupTask task() {
    return leadership.term().task(BackupTask.class);
  }

  private ControlPlaneState initialised() {
    ControlPlaneState state = leadership.require();
    if (state.image().cluster().isEmpty()) {
      throw new ByssusException(
          ErrorCode.CLUSTER_NOT_READY, "the cluster is not initialised; run 'byssus admin init'");
    }
    return state;
  }

  private ControlPlaneState submit(ControlCommand.Builder command) {
    task().backups(initialised());
    return leadership.submit(command);
  }

  /** A member halts on a command with an unknown field, which a newer client may have set. */
  private static <M extends Message> M known(M request) {
    return Formats.asOf(Formats.HIGHEST, request);
  }
}
