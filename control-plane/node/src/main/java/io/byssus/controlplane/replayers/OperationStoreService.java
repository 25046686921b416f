package io.byssus.controlplane.replayers;

import io.byssus.controlplane.backups.BackupHost;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.pools.PoolHost;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.CancelStoredOperationRequest;
import io.byssus.proto.internal.v1.CancelStoredOperationResponse;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.EndOperationCommand;
import io.byssus.proto.internal.v1.ListStoredOperationsRequest;
import io.byssus.proto.internal.v1.ListStoredOperationsResponse;
import io.byssus.proto.internal.v1.OperationStoreServiceGrpc;
import io.byssus.proto.internal.v1.StartOperationCommand;
import io.byssus.proto.internal.v1.StartOperationRequest;
import io.byssus.proto.internal.v1.StartOperationResponse;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Collection;

/** Keeps operations for dispatchers. All of it is the leader's. */
public final class OperationStoreService
    extends OperationStoreServiceGrpc.OperationStoreServiceImplBase {
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);
  private static final int USUAL_PAGE = 100;

  private final Leadership leadership;
  private final ReplayerWork replayers;
  private final BackupHost backups;
  private final PoolHost pools;

  public OperationStoreService(
      Leadership leadership, ReplayerWork replayers, BackupHost backups, PoolHost pools) {
    this.leadership = leadership;
    this.replayers = replayers;
    this.backups = backups;
    this.pools = pools;
  }

  @Override
  public void startOperation(
      StartOperationRequest request, StreamObserver<StartOperationResponse> answer) {
    ControlCommand command =
        leadership
            .command()
            .setStartOperation(
                StartOperationCommand.newBuilder().setOperation(request.getOperation()))
            .build();
    ControlPlaneState after = leadership.submit(command, COMMIT_LIMIT);
    // The state right after this command: nothing can have ended the operation yet.
    answer.onNext(
        StartOperationResponse.newBuilder()
            .setOperation(after.operations().running(request.getOperation()).orElseThrow())
            .build());
    answer.onCompleted();
  }

  @Override
  public void listStoredOperations(
      ListStoredOperationsRequest request, StreamObserver<ListStoredOperationsResponse> answer) {
    ControlPlaneState state = leadership.require();
    ListPage<Operation> page =
        ListPage.of(
            listed(state, request).stream()
                .filter(
                    operation ->
                        !request.getRunningOnly() || operation.getState() == OperationState.RUNNING)
                .map(operation -> withProgress(state, operation))
                .iterator(),
            request.getPageSize() == 0 ? USUAL_PAGE : request.getPageSize(),
            operation -> Long.toString(operation.getId()));
    answer.onNext(
        ListStoredOperationsResponse.newBuilder()
            .addAllOperations(page.items())
            .setNextPageToken(page.token())
            .build());
    answer.onCompleted();
  }

  private Operation withProgress(ControlPlaneState state, Operation operation) {
    return pools.withProgress(
        backups.withProgress(state, replayers.withProgress(state.image(), operation)));
  }

  private static Collection<Operation> listed(
      ControlPlaneState state, ListStoredOperationsRequest request) {
    if (request.getId() != 0) {
      return state.operations().get(request.getId()).stream().toList();
    }
    if (request.getPageToken().isEmpty()) {
      return state.operations().newestFirst();
    }
    try {
      return state.operations().before(Long.parseLong(request.getPageToken()));
    } catch (NumberFormatException e) {
      throw ByssusException.invalid(
          "page_token",
          "is not a token from an operation listing; omit it to start from the beginning");
    }
  }

  @Override
  public void cancelStoredOperation(
      CancelStoredOperationRequest request, StreamObserver<CancelStoredOperationResponse> answer) {
    ControlPlaneState before = leadership.require();
    EndOperationCommand.Builder end =
        EndOperationCommand.newBuilder().setId(request.getId()).setState(OperationState.CANCELLED);
    before
        .operations()
        .get(request.getId())
        .map(running -> withProgress(before, running))
        .ifPresent(running -> end.setProgress(running.getProgress()));
    ControlPlaneState after =
        leadership.submit(leadership.command().setEndOperation(end).build(), COMMIT_LIMIT);
    answer.onNext(
        CancelStoredOperationResponse.newBuilder()
            .setOperation(
                after
                    .operations()
                    .get(request.getId())
                    .orElseThrow(
                        () ->
                            new ByssusException(
                                ErrorCode.NOT_FOUND_IN_CLUSTER,
                                "operation " + request.getId() + " is no longer retained")))
            .build());
    answer.onCompleted();
  }
}
