package io.byssus.dispatcher;

import static io.byssus.dispatcher.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.dispatcher.calls.LeaderCalls;
import io.byssus.dispatcher.operations.OperationService;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.internal.v1.ListStoredOperationsRequest;
import io.byssus.proto.internal.v1.ListStoredOperationsResponse;
import io.byssus.proto.internal.v1.OperationStoreServiceGrpc.OperationStoreServiceImplBase;
import io.byssus.proto.operations.v1.ListOperationsRequest;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.proto.operations.v1.OperationServiceGrpc;
import io.byssus.proto.operations.v1.OperationState;
import io.byssus.proto.operations.v1.WatchOperationRequest;
import io.byssus.proto.operations.v1.WatchOperationResponse;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.HostPort;
import io.byssus.testkit.Background;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Operations by way of a dispatcher, with a control plane that the test plays. */
@Timeout(60)
@Tag("integration")
class OperationsTest {
  private volatile Operation operation =
      Operation.newBuilder().setId(7).setState(OperationState.RUNNING).build();
  private volatile boolean away;
  private Server controlPlane;
  private GrpcListener dispatcher;
  private ControlPlaneClient leader;
  private OperationService service;
  private ManagedChannel channel;

  private final class Store extends OperationStoreServiceImplBase {
    @Override
    public void listStoredOperations(
        ListStoredOperationsRequest request, StreamObserver<ListStoredOperationsResponse> caller) {
      if (away) {
        caller.onError(
            GrpcErrors.toGrpc(new ByssusException(ErrorCode.CLUSTER_NOT_READY, "as it is wanted")));
        return;
      }
      ListStoredOperationsResponse.Builder answer = ListStoredOperationsResponse.newBuilder();
      if (request.getId() == 0 || request.getId() == operation.getId()) {
        answer.addOperations(operation);
      }
      caller.onNext(answer.build());
      caller.onCompleted();
    }
  }

  @BeforeEach
  void start() throws Exception {
    controlPlane =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Store())
            .build()
            .start();
    leader =
        new ControlPlaneClient(
            List.of("127.0.0.1:" + controlPlane.getPort()), PeerCredentials.PLAINTEXT);
    service = new OperationService(new LeaderCalls(leader, System::nanoTime));
    dispatcher =
        GrpcListener.on(new HostPort("127.0.0.1", 0), new Readiness(), new SimpleMeterRegistry())
            .service(service)
            .start();
    channel =
        Grpc.newChannelBuilder(dispatcher.address().toString(), InsecureChannelCredentials.create())
            .build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    service.close();
    dispatcher.close();
    leader.close();
    controlPlane.shutdownNow();
  }

  private Iterator<WatchOperationResponse> watch(long id) {
    return OperationServiceGrpc.newBlockingStub(channel)
        .watchOperation(WatchOperationRequest.newBuilder().setId(id).build());
  }

  private static ErrorCode failure(Iterator<?> stream) {
    try {
      stream.forEachRemaining(step -> {});
      throw new AssertionError("it did not fail");
    } catch (StatusRuntimeException e) {
      return GrpcErrors.fromGrpc(e, ErrorCode.INTERNAL_FAULT).code();
    }
  }

  @Test
  void aWatcherIsToldEachChangeUntilTheEndAlsoWhereTheControlPlaneIsAwayMeanwhile() {
    Iterator<WatchOperationResponse> steps = watch(7);
    assertEquals(operation, steps.next().getOperation());
    away = true;
    CompletableFuture<Operation> second = Background.supply(() -> steps.next().getOperation());
    assertEquals(ErrorCode.CLUSTER_NOT_READY, failure(watch(7)), "who begins now is told so");
    operation =
        operation.toBuilder().setProgress(OperationProgress.newBuilder().setDone(5)).build();
    away = false;
    assertEquals(5, second.join().getProgress().getDone());
    operation = operation.toBuilder().setState(OperationState.SUCCEEDED).build();
    assertEquals(OperationState.SUCCEEDED, steps.next().getOperation().getState());
    assertFalse(steps.hasNext());
  }

  @Test
  void anUnknownOperationIsNotFoundAndAStoppingDispatcherSendsItsWatchersAway() {
    assertEquals(ErrorCode.NOT_FOUND_IN_CLUSTER, failure(watch(8)));
    assertEquals(ErrorCode.NOT_FOUND_IN_CLUSTER, failure(watch(0)));
    Iterator<WatchOperationResponse> steps = watch(7);
    steps.next();
    service.close();
    assertEquals(ErrorCode.SHUTTING_DOWN, failure(steps));
    await()
        .until(
            () ->
                OperationServiceGrpc.newBlockingStub(channel)
                        .listOperations(ListOperationsRequest.getDefaultInstance())
                        .getOperationsCount()
                    == 1);
  }
}
