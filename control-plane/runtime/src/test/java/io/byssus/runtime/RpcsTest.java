package io.byssus.runtime;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.byssus.proto.admin.v1.ListNodesRequest;
import io.byssus.proto.admin.v1.ListNodesResponse;
import io.byssus.proto.admin.v1.ListShardsRequest;
import io.byssus.proto.admin.v1.ListShardsResponse;
import io.byssus.proto.kv.v1.TailChangesRequest;
import io.byssus.proto.kv.v1.TailChangesResponse;
import io.byssus.proto.kv.v1.TailServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RpcsTest {
  private static final ListNodesRequest NODES =
      ListNodesRequest.newBuilder().setPageToken("nodes").build();

  private final Rpcs admin = Rpcs.of(AdminServiceGrpc.getServiceDescriptor());
  private final List<String> forwarded = new ArrayList<>();
  private final Rpcs.Forwarder leader =
      (method, request) -> {
        forwarded.add(method.getBareMethodName());
        String token = ((ListShardsRequest) request).getPageToken();
        return completedFuture(ListShardsResponse.newBuilder().setNextPageToken(token).build());
      };
  private Server server;
  private ManagedChannel channel;

  @AfterEach
  void stop() {
    if (server != null) {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  @Test
  void onlyRpcsWithoutAHandlerAreForwarded() throws IOException {
    admin.unary(AdminServiceGrpc.getListNodesMethod(), request -> nodes(request.getPageToken()));
    AdminServiceBlockingStub stub = serveAdmin();
    assertEquals(nodes("nodes"), stub.listNodes(NODES));
    var shards = ListShardsRequest.newBuilder().setPageToken("shards").build();
    assertEquals("shards", stub.listShards(shards).getNextPageToken());
    assertEquals(List.of("ListShards"), forwarded);
  }

  @Test
  void anAsyncHandlerRespondsWhenItsFutureCompletes() throws Exception {
    var response = new CompletableFuture<ListNodesResponse>();
    admin.async(AdminServiceGrpc.getListNodesMethod(), request -> response);
    var call = AdminServiceGrpc.newFutureStub(serve(admin.forwardRest(leader))).listNodes(NODES);
    assertFalse(call.isDone());
    response.complete(nodes("later"));
    assertEquals(nodes("later"), call.get());
  }

  @Test
  void aFailedFutureReportsItsOwnErrorAndNotTheStatusOfItsCause() throws IOException {
    var error =
        new ByssusException(ErrorCode.OVERLOADED, "busy", Status.NOT_FOUND.asRuntimeException());
    admin.async(AdminServiceGrpc.getListNodesMethod(), request -> failedFuture(error));
    assertEquals(ErrorCode.OVERLOADED, listNodesError().code());
  }

  @Test
  void theErrorMappingReceivesTheCauseOfAFailedFuture() throws IOException {
    admin.async(
        AdminServiceGrpc.getListNodesMethod(),
        request -> failedFuture(new IOException("disk")),
        cause -> new ByssusException(ErrorCode.LOG_UNAVAILABLE, cause.getMessage()));
    ByssusException error = listNodesError();
    assertEquals(ErrorCode.LOG_UNAVAILABLE, error.code());
    assertEquals("disk", error.getMessage());
  }

  @Test
  void anUnexpectedFailureIsNotDisclosed() throws IOException {
    admin.async(
        AdminServiceGrpc.getListNodesMethod(), request -> failedFuture(new IOException("secret")));
    ByssusException error = listNodesError();
    assertEquals(ErrorCode.INTERNAL_FAULT, error.code());
    assertFalse(error.getMessage().contains("secret"), error::getMessage);
  }

  @Test
  void aStreamHandlerSendsSeveralResponses() throws IOException {
    var response = TailChangesResponse.getDefaultInstance();
    Rpcs tails =
        Rpcs.of(TailServiceGrpc.getServiceDescriptor())
            .serverStream(
                TailServiceGrpc.getTailChangesMethod(),
                (request, caller) -> {
                  caller.onNext(response);
                  caller.onNext(response);
                  caller.onCompleted();
                });
    List<TailChangesResponse> received = new ArrayList<>();
    TailServiceGrpc.newBlockingStub(serve(tails.build()))
        .tailChanges(TailChangesRequest.getDefaultInstance())
        .forEachRemaining(received::add);
    assertEquals(List.of(response, response), received);
  }

  @Test
  void anRpcWithoutAHandlerFailsTheBuild() {
    Rpcs tails = Rpcs.of(TailServiceGrpc.getServiceDescriptor());
    String message = assertThrows(IllegalStateException.class, tails::build).getMessage();
    assertTrue(message.contains("TailChanges"), message);
  }

  @Test
  void aStreamCannotBeForwarded() {
    Rpcs tails = Rpcs.of(TailServiceGrpc.getServiceDescriptor());
    String message =
        assertThrows(IllegalArgumentException.class, () -> tails.forwardRest(leader)).getMessage();
    assertTrue(message.contains("TailChanges is SERVER_STREAMING"), message);
  }

  private static ListNodesResponse nodes(String token) {
    return ListNodesResponse.newBuilder().setNextPageToken(token).build();
  }

  private ByssusException listNodesError() throws IOException {
    AdminServiceBlockingStub stub = serveAdmin();
    var failure = assertThrows(StatusRuntimeException.class, () -> stub.listNodes(NODES));
    return GrpcErrors.fromGrpc(failure, ErrorCode.CONTROL_PLANE_UNAVAILABLE);
  }

  private AdminServiceBlockingStub serveAdmin() throws IOException {
    return AdminServiceGrpc.newBlockingStub(serve(admin.forwardRest(leader)));
  }

  private ManagedChannel serve(ServerServiceDefinition service) throws IOException {
    String name = InProcessServerBuilder.generateName();
    server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .intercept(new ErrorInterceptor())
            .addService(service)
            .build()
            .start();
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    return channel;
  }
}
