package io.byssus.controlplane.backups;

import com.google.protobuf.Message;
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
import io.byssus.proto.admin.v1.GetBackupStatusRequest;
import io.byssus.proto.admin.v1.GetBackupStatusResponse;
import io.byssus.proto.admin.v1.ListBackupsRequest;
import io.byssus.proto.admin.v1.ListBackupsResponse;
import io.byssus.proto.admin.v1.RebuildDefinitionsRequest;
import io.byssus.proto.admin.v1.RebuildDefinitionsResponse;
import io.byssus.proto.admin.v1.RecoverLogRequest;
import io.byssus.proto.admin.v1.RecoverLogResponse;
import io.byssus.proto.admin.v1.RestoreClusterRequest;
import io.byssus.proto.admin.v1.RestoreClusterResponse;
import io.byssus.proto.admin.v1.RestoreNamespaceRequest;
import io.byssus.proto.admin.v1.RestoreNamespaceResponse;
import io.byssus.proto.admin.v1.VerifyBackupRequest;
import io.byssus.proto.admin.v1.VerifyBackupResponse;
import io.byssus.proto.internal.v1.ChangeBackupCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.RebuildDefinitionsCommand;
import io.byssus.proto.internal.v1.StartBackupCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.snapshots.BackupStore;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The public API for backups and recovery. Only the leader serves it. */
final class BackupService extends BackupServiceGrpc.BackupServiceImplBase {
  private final Leader leader;
  private final BackupConfig config;
  private final BackupHost host;
  private final Duration generationGrace;

  BackupService(Leader leader, BackupConfig config, BackupHost host, Duration generationGrace) {
    this.leader = leader;
    this.config = config;
    this.host = host;
    this.generationGrace = generationGrace;
  }

  @Override
  public void createBackup(CreateBackupRequest request, StreamObserver<CreateBackupResponse> out) {
    try {
      host.requireCurrentCatalog(initialised());
    } catch (IOException e) {
      throw new ByssusException(ErrorCode.STORE_UNAVAILABLE, e.getMessage(), e);
    }
    long keepMs = request.getKeepMs() == 0 ? config.keep().toMillis() : request.getKeepMs();
    ControlPlaneState after =
        submit(
            ControlCommand.newBuilder()
                .setStartBackup(StartBackupCommand.newBuilder().setKeepMs(keepMs)));
    send(
        out,
        CreateBackupResponse.newBuilder()
            .setNumber(after.catalog().lastBackup())
            .setOperation(after.operations().get(after.operations().last()).orElseThrow())
            .build());
  }

  @Override
  public void listBackups(ListBackupsRequest request, StreamObserver<ListBackupsResponse> out) {
    ControlPlaneState state = initialised();
    BackupStore store = host.backups(state);
    send(
        out,
        ListBackupsResponse.newBuilder()
            .addAllBackups(state.catalog().backups().stream().map(store::describe).toList())
            .build());
  }

  @Override
  public void deleteBackup(DeleteBackupRequest request, StreamObserver<DeleteBackupResponse> out) {
    submit(
        ControlCommand.newBuilder()
            .setChangeBackup(
                ChangeBackupCommand.newBuilder()
                    .setNumber(request.getNumber())
                    .setStep(ChangeBackupCommand.Step.REMOVE)));
    send(out, DeleteBackupResponse.getDefaultInstance());
  }

  @Override
  public void verifyBackup(VerifyBackupRequest request, StreamObserver<VerifyBackupResponse> out) {
    ControlPlaneState after = submit(ControlCommand.newBuilder().setVerifyBackup(known(request)));
    Operation operation =
        after.operations().running(StoreOperations.verification(after, request)).orElseThrow();
    send(out, VerifyBackupResponse.newBuilder().setOperation(operation).build());
  }

  @Override
  public void restoreNamespace(
      RestoreNamespaceRequest request, StreamObserver<RestoreNamespaceResponse> out) {
    ControlPlaneState after =
        submit(ControlCommand.newBuilder().setRestoreNamespace(known(request)));
    Operation operation = RestoreRules.running(after, request).orElseThrow();
    send(out, RestoreNamespaceResponse.newBuilder().setOperation(operation).build());
  }

  @Override
  public void recoverLog(RecoverLogRequest request, StreamObserver<RecoverLogResponse> out) {
    ControlPlaneState after = submit(ControlCommand.newBuilder().setRecoverLog(known(request)));
    Operation operation = OperationKind.RECOVER_LOG.running(after).get(0);
    send(out, RecoverLogResponse.newBuilder().setOperation(operation).build());
  }

  @Override
  public void restoreCluster(
      RestoreClusterRequest request, StreamObserver<RestoreClusterResponse> out) {
    leader.required().get();
    send(out, host.term().restore().poll(request));
  }

  @Override
  public void rebuildDefinitions(
      RebuildDefinitionsRequest request, StreamObserver<RebuildDefinitionsResponse> out) {
    List<String> frozen = DefinitionRecovery.frozen(initialised());
    if (!frozen.isEmpty()) {
      leader.submit(
          ControlCommand.newBuilder()
              .setRebuildDefinitions(
                  RebuildDefinitionsCommand.newBuilder().setKeepMs(generationGrace.toMillis())));
    }
    send(out, RebuildDefinitionsResponse.newBuilder().addAllDefinitions(frozen).build());
  }

  @Override
  public void getBackupStatus(
      GetBackupStatusRequest request, StreamObserver<GetBackupStatusResponse> out) {
    send(out, host.status(initialised()));
  }

  private ControlPlaneState initialised() {
    ControlPlaneState state = leader.required().get();
    if (state.image().cluster().isEmpty()) {
      throw new ByssusException(
          ErrorCode.CLUSTER_NOT_READY, "the cluster is not initialised; run 'byssus admin init'");
    }
    return state;
  }

  private ControlPlaneState submit(ControlCommand.Builder command) {
    host.backups(initialised());
    return leader.submit(command);
  }

  /** A member halts on a command with an unknown field, which a newer client may have set. */
  private static <M extends Message> M known(M request) {
    return Formats.asOf(Formats.HIGHEST, request);
  }

  private static <T> void send(StreamObserver<T> out, T response) {
    out.onNext(response);
    out.onCompleted();
  }
}
