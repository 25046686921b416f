package io.byssus.dispatcher.operations;

import io.byssus.dispatcher.calls.LeaderCalls;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.internal.v1.CancelStoredOperationRequest;
import io.byssus.proto.internal.v1.CancelStoredOperationResponse;
import io.byssus.proto.internal.v1.ListStoredOperationsRequest;
import io.byssus.proto.internal.v1.ListStoredOperationsResponse;
import io.byssus.proto.internal.v1.OperationStoreServiceGrpc;
import io.byssus.proto.operations.v1.CancelOperationRequest;
import io.byssus.proto.operations.v1.CancelOperationResponse;
import io.byssus.proto.operations.v1.ListOperationsRequest;
import io.byssus.proto.operations.v1.ListOperationsResponse;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationServiceGrpc;
import io.byssus.proto.operations.v1.StartOperationRequest;
import io.byssus.proto.operations.v1.StartOperationResponse;
import io.byssus.proto.operations.v1.WatchOperationRequest;
import io.byssus.proto.operations.v1.WatchOperationResponse;
import io.byssus.runtime.Rpcs;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The operations API. */
public final class OperationService implements BindableService, AutoCloseable {
  private final LeaderCalls leader;
  private final OperationWatches watches;

  /** A service that keeps nothing itself. */
  public OperationService(LeaderCalls leader) {
    this.leader = leader;
    this.watches = new OperationWatches(leader);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(OperationServiceGrpc.getServiceDescriptor())
        .unary(OperationServiceGrpc.getStartOperationMethod(), this::startOperation)
        .unary(OperationServiceGrpc.getListOperationsMethod(), this::listOperations)
        .serverStream(OperationServiceGrpc.getWatchOperationMethod(), this::watchOperation)
        .unary(OperationServiceGrpc.getCancelOperationMethod(), this::cancelOperation)
        .build();
  }

  private StartOperationResponse startOperation(StartOperationRequest request) {
    var question =
        io.byssus.proto.internal.v1.StartOperationRequest.newBuilder()
            .setOperation(
                Operation.newBuilder()
                    .setKind(request.getKind())
                    .setDefinitionKind(request.getDefinitionKind())
                    .setDefinitionName(request.getDefinitionName())
                    .putAllArguments(request.getArgumentsMap()))
            .build();
    OperationAccess access = new OperationAccess(leader);
    access.requireToStart(question.getOperation());
    var answer = leader.call(OperationStoreServiceGrpc.getStartOperationMethod(), question);
    return StartOperationResponse.newBuilder().setOperation(answer.getOperation()).build();
  }

  private ListOperationsResponse listOperations(ListOperationsRequest request) {
    ListStoredOperationsRequest question =
        ListStoredOperationsRequest.newBuilder()
            .setPageSize(request.getPageSize())
            .setPageToken(request.getPageToken())
            .setRunningOnly(request.getRunningOnly())
            .build();
    ListStoredOperationsResponse page =
        leader.call(OperationStoreServiceGrpc.getListStoredOperationsMethod(), question);
    return ListOperationsResponse.newBuilder()
        .addAllOperations(new OperationAccess(leader).visible(page.getOperationsList()))
        .setNextPageToken(page.getNextPageToken())
        .build();
  }

  private void watchOperation(
      WatchOperationRequest request, ServerCallStreamObserver<WatchOperationResponse> caller) {
    OperationAccess access = new OperationAccess(leader);
    Optional<Operation> found = watches.find(request.getId());
    access.require(Level.DESCRIBE, request.getId(), found);
    watches.watch(
        request.getId(),
        access.view(found.orElseThrow(() -> OperationWatches.notFound(request.getId()))),
        caller);
  }

  private CancelOperationResponse cancelOperation(CancelOperationRequest request) {
    OperationAccess access = new OperationAccess(leader);
    Optional<Operation> found = watches.find(request.getId());
    access.require(Level.MANAGE, request.getId(), found);
    UnaryOperator<Operation> view =
        access.view(found.orElseThrow(() -> OperationWatches.notFound(request.getId())));
    CancelStoredOperationRequest question =
        CancelStoredOperationRequest.newBuilder().setId(request.getId()).build();
    CancelStoredOperationResponse answer =
        leader.call(OperationStoreServiceGrpc.getCancelStoredOperationMethod(), question);
    return CancelOperationResponse.newBuilder()
        .setOperation(view.apply(answer.getOperation()))
        .build();
  }

  /** Ends the streams; their callers go on elsewhere. */
  @Override
  public void close() {
    watches.close();
  }
}
