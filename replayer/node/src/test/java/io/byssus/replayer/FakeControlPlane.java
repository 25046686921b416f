package io.byssus.replayer;

import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc.ControlPlaneServiceImplBase;
import io.byssus.proto.internal.v1.DefinitionStoreServiceGrpc.DefinitionStoreServiceImplBase;
import io.byssus.proto.internal.v1.DeregisterNodeRequest;
import io.byssus.proto.internal.v1.DeregisterNodeResponse;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.RegisterNodeRequest;
import io.byssus.proto.internal.v1.RegisterNodeResponse;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.proto.internal.v1.WatchRequest;
import io.byssus.proto.internal.v1.WatchResponse;
import io.byssus.runtime.config.HostPort;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A control plane of one member that knows a dispatcher and stores definitions, over gRPC. */
final class FakeControlPlane implements AutoCloseable {
  /** What the last heartbeat reported, by generation. */
  final Map<Integer, GenerationReport> reported = new ConcurrentHashMap<>();

  private final Map<Integer, StoredDefinition> definitions = new ConcurrentSkipListMap<>();
  private final Server server;
  private final AtomicLong revision = new AtomicLong(1);

  FakeControlPlane() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Nodes())
            .addService(new Definitions())
            .build()
            .start();
  }

  HostPort address() {
    return new HostPort("127.0.0.1", server.getPort());
  }

  /** Stores a definition whose only generation has this number. */
  void store(String kind, int generation, GenerationState state, String yaml) {
    store(kind, "d" + generation, generation, state, yaml);
  }

  /** Stores a generation; a definition may have several. */
  void store(String kind, String name, int generation, GenerationState state, String yaml) {
    definitions.put(
        generation,
        StoredDefinition.newBuilder()
            .setKind(kind)
            .setName(name)
            .addGenerations(
                Generation.newBuilder().setNumber(generation).setState(state).setYaml(yaml))
            .build());
    revision.incrementAndGet();
  }

  private final class Nodes extends ControlPlaneServiceImplBase {
    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> caller) {
      Node dispatcher =
          Node.newBuilder()
              .setNodeId("dispatcher-1")
              .setRole(NodeRole.DISPATCHER)
              // Nobody calls it.
              .setAddress("127.0.0.1:1")
              .build();
      ClusterMap map =
          ClusterMap.newBuilder()
              .setCluster(
                  Cluster.newBuilder()
                      .setLogFormatVersion(Formats.OLDEST_RUNNING)
                      .setClusterId("id")
                      .setName("test"))
              .addNodes(dispatcher)
              .build();
      caller.onNext(WatchResponse.newBuilder().setRevision(1).setMap(map).build());
    }

    @Override
    public void registerNode(
        RegisterNodeRequest request, StreamObserver<RegisterNodeResponse> caller) {
      answer(caller, RegisterNodeResponse.newBuilder().setLeaseMs(300).build());
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> caller) {
      request.getGenerationsList().forEach(one -> reported.put(one.getGeneration(), one));
      answer(
          caller,
          HeartbeatResponse.newBuilder()
              .setLeaseMs(300)
              .setDefinitionsRevision(revision.get())
              .build());
    }

    @Override
    public void deregisterNode(
        DeregisterNodeRequest request, StreamObserver<DeregisterNodeResponse> caller) {
      answer(caller, DeregisterNodeResponse.getDefaultInstance());
    }
  }

  private final class Definitions extends DefinitionStoreServiceImplBase {
    /** One definition a page. */
    @Override
    public void listStoredDefinitions(
        ListStoredDefinitionsRequest request,
        StreamObserver<ListStoredDefinitionsResponse> caller) {
      // Read first, so that a page never has a newer revision than its definitions.
      long current = revision.get();
      List<StoredDefinition> all = List.copyOf(definitions.values());
      int at = request.getPageToken().isEmpty() ? 0 : Integer.parseInt(request.getPageToken());
      ListStoredDefinitionsResponse.Builder page =
          ListStoredDefinitionsResponse.newBuilder().setRevision(current);
      if (at < all.size()) {
        page.addDefinitions(all.get(at)).setNextPageToken(at + 1 < all.size() ? "" + (at + 1) : "");
      }
      answer(caller, page.build());
    }
  }

  private static <T> void answer(StreamObserver<T> caller, T answer) {
    caller.onNext(answer);
    caller.onCompleted();
  }

  @Override
  public void close() throws InterruptedException {
    server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
  }
}
