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
import io.byssus.proto.admin.v1.DeleteEarlierBackupRequest;
import io.byssus.proto.admin.v1.DeleteEarlierBackupResponse;
import io.byssus.proto.admin.v1.ListBackupsResponse;
import io.byssus.proto.admin.v1.RebuildDefinitionsResponse;
import io.byssus.proto.admin.v1.RebuildNamedDefinitionsRequest;
import io.byssus.proto.admin.v1.RecoverLogRequest;
import io.byssus.proto.admin.v1.RecoverLogResponse;
import io.byssus.proto.admin.v1.RestoreEarlierNamespaceRequest;
import io.byssus.proto.admin.v1.RestoreNamespaceRequest;
import io.byssus.proto.admin.v1.RestoreNamespaceResponse;
import io.byssus.proto.admin.v1.TakeOverRequest;
import io.byssus.proto.admin.v1.TakeOverResponse;
import io.byssus.proto.admin.v1.VerifyBackupRequest;
import io.byssus.proto.admin.v1.VerifyBackupResponse;
import io.byssus.proto.admin.v1.VerifyEarlierBackupRequest;
import io.byssus.proto.internal.v1.ChangeBackupCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.RebuildDefinitionsCommand;
import io.byssus.proto.internal.v1.StartBackupCommand;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.runtime.Rpcs;
import io.byssus.snapshots.BackupStore;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
        .unary(BackupServiceGrpc.getTakeOverMethod(), this::takeOver)
        .unary(BackupServiceGrpc.getVerifyEarlierBackupMethod(), this::verifyEarlier)
        .unary(BackupServiceGrpc.getRestoreEarlierNamespaceMethod(), this::restoreEarlier)
        .unary(BackupServiceGrpc.getDeleteEarlierBackupMethod(), this::deleteEarlier)
        .unary(BackupServiceGrpc.getRebuildDefinitionsMethod(), request -> rebuildDefinitions())
        .unary(BackupServiceGrpc.getRebuildNamedDefinitionsMethod(), this::rebuildNamed)
        .unary(
            BackupServiceGrpc.getGetBackupStatusMethod(), request -> task().status(initialised()))
        .build();
  }

  private CreateBackupResponse createBackup(CreateBackupRequest request) {
    requireUnfenced();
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
    ListBackupsResponse.Builder list =
        task().work().earlierList().request(state).join().toBuilder();
    for (StoredBackup backup : state.catalog().backups()) {
      list.addBackups(BackupStatus.describe(store, backup, task().health()));
    }
    return list.build();
  }

  private DeleteBackupResponse deleteBackup(DeleteBackupRequest request) {
    requireUnfenced();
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
    requireUnfenced();
    ControlPlaneState after = submit(ControlCommand.newBuilder().setRecoverLog(known(request)));
    Operation operation = OperationKind.RECOVER_LOG.running(after).get(0);
    return RecoverLogResponse.newBuilder().setOperation(operation).build();
  }

  private TakeOverResponse takeOver(TakeOverRequest request) {
    Map<String, String> arguments =
        Map.of("original_is_gone", Boolean.toString(request.getOriginalIsGone()));
    Operation operation = earlier().start(OperationKind.TAKE_OVER.with(arguments));
    return TakeOverResponse.newBuilder().setOperation(operation).build();
  }

  private VerifyBackupResponse verifyEarlier(VerifyEarlierBackupRequest request) {
    Operation operation = earlier().verify(request.getUrl(), request.getDeep());
    return VerifyBackupResponse.newBuilder().setOperation(operation).build();
  }

  private RestoreNamespaceResponse restoreEarlier(RestoreEarlierNamespaceRequest request) {
    Operation operation = earlier().restoreNamespace(known(request));
    return RestoreNamespaceResponse.newBuilder().setOperation(operation).build();
  }

  private DeleteEarlierBackupResponse deleteEarlier(DeleteEarlierBackupRequest request) {
    requireUnfenced();
    Operation operation = earlier().delete(request.getUrl());
    return DeleteEarlierBackupResponse.newBuilder().setOperation(operation).build();
  }

  private EarlierBackups earlier() {
    initialised();
    return task().work().earlier();
  }

  private void requireUnfenced() {
    Optional<String> reason = task().fenced(initialised());
    if (reason.isPresent()) {
      throw new ByssusException(ErrorCode.STORE_UNAVAILABLE, reason.get());
    }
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
