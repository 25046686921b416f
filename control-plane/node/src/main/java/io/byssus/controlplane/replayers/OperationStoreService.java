package io.byssus.controlplane.replayers;

import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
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
import io.byssus.runtime.Rpcs;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.Collection;

/** Keeps operations for dispatchers. All of it is the leader's. */
public final class OperationStoreService implements BindableService {
  private static final int USUAL_PAGE = 100;

  private final Leadership leadership;

  public OperationStoreService(Leadership leadership) {
    this.leadership = leadership;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(OperationStoreServiceGrpc.getServiceDescriptor())
        .unary(OperationStoreServiceGrpc.getStartOperationMethod(), this::startOperation)
        .unary(
            OperationStoreServiceGrpc.getListStoredOperationsMethod(), this::listStoredOperations)
        .unary(
            OperationStoreServiceGrpc.getCancelStoredOperationMethod(), this::cancelStoredOperation)
        .build();
  }

  private StartOperationResponse startOperation(StartOperationRequest request) {
    ControlCommand.Builder command =
        ControlCommand.newBuilder()
            .setStartOperation(
                StartOperationCommand.newBuilder().setOperation(request.getOperation()));
    ControlPlaneState after = leadership.submit(command);
    // The state right after this command: nothing can have ended the operation yet.
    return StartOperationResponse.newBuilder()
        .setOperation(after.operations().running(request.getOperation()).orElseThrow())
        .build();
  }

  private ListStoredOperationsResponse listStoredOperations(ListStoredOperationsRequest request) {
    LeaderTerm term = leadership.term();
    ControlPlaneState state = term.state();
    ListPage<Operation> page =
        ListPage.of(
            listed(state, request).stream()
                .filter(
                    operation ->
                        !request.getRunningOnly() || operation.getState() == OperationState.RUNNING)
                .map(operation -> term.withProgress(state, operation))
                .iterator(),
            request.getPageSize() == 0 ? USUAL_PAGE : request.getPageSize(),
            operation -> Long.toString(operation.getId()));
    return ListStoredOperationsResponse.newBuilder()
        .addAllOperations(page.items())
        .setNextPageToken(page.token())
        .build();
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

  private CancelStoredOperationResponse cancelStoredOperation(
      CancelStoredOperationRequest request) {
    LeaderTerm term = leadership.term();
    ControlPlaneState before = term.state();
    EndOperationCommand.Builder end =
        EndOperationCommand.newBuilder().setId(request.getId()).setState(OperationState.CANCELLED);
    before
        .operations()
        .get(request.getId())
        .map(running -> term.withProgress(before, running))
        .ifPresent(running -> end.setProgress(running.getProgress()));
    ControlPlaneState after = term.submit(ControlCommand.newBuilder().setEndOperation(end));
    return CancelStoredOperationResponse.newBuilder()
        .setOperation(
            after
                .operations()
                .get(request.getId())
                .orElseThrow(
                    () ->
                        new ByssusException(
                            ErrorCode.NOT_FOUND_IN_CLUSTER,
                            "operation " + request.getId() + " is no longer retained")))
        .build();
  }
}
