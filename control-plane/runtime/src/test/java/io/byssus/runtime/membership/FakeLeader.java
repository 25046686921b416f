package io.byssus.runtime.membership;

import io.byssus.ports.FreePorts;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.DeregisterNodeRequest;
import io.byssus.proto.internal.v1.DeregisterNodeResponse;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.RegisterNodeRequest;
import io.byssus.proto.internal.v1.RegisterNodeResponse;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;

/** A control-plane leader on loopback whose responses to lease calls are set by the test. */
final class FakeLeader extends ControlPlaneServiceGrpc.ControlPlaneServiceImplBase {
  volatile Function<RegisterNodeRequest, RegisterNodeResponse> onRegister =
      request -> RegisterNodeResponse.newBuilder().setLeaseMs(300).build();
  volatile Function<HeartbeatRequest, HeartbeatResponse> onHeartbeat =
      request -> HeartbeatResponse.newBuilder().setLeaseMs(300).build();

  final List<RegisterNodeRequest> registrations = new CopyOnWriteArrayList<>();
  final List<HeartbeatRequest> heartbeats = new CopyOnWriteArrayList<>();
  final List<DeregisterNodeRequest> deregistrations = new CopyOnWriteArrayList<>();

  private final int port = FreePorts.nextUntilExit();
  private Server server;

  /** Starts listening: always on the same port. */
  void start() throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    server = NettyServerBuilder.forAddress(address).addService(this).build().start();
  }

  void stop() throws InterruptedException {
    server.shutdownNow().awaitTermination();
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  @Override
  public void registerNode(
      RegisterNodeRequest request, StreamObserver<RegisterNodeResponse> caller) {
    registrations.add(request);
    respond(caller, () -> onRegister.apply(request));
  }

  @Override
  public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> caller) {
    heartbeats.add(request);
    respond(caller, () -> onHeartbeat.apply(request));
  }

  @Override
  public void deregisterNode(
      DeregisterNodeRequest request, StreamObserver<DeregisterNodeResponse> caller) {
    deregistrations.add(request);
    respond(caller, DeregisterNodeResponse::getDefaultInstance);
  }

  private static <T> void respond(StreamObserver<T> caller, Supplier<T> response) {
    try {
      caller.onNext(response.get());
      caller.onCompleted();
    } catch (RuntimeException e) {
      caller.onError(e);
    }
  }
}
