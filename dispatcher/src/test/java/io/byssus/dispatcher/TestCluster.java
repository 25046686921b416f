package io.byssus.dispatcher;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.byssus.fakes.InMemoryWal;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.model.GrpcErrors;
import io.byssus.model.WriteBlocks;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.PutRequest;
import io.byssus.proto.kv.v1.WriteOptions;
import io.byssus.proto.kv.v1.WriteResponse;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.node.NodeRuntime;
import io.byssus.wal.Wal;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.function.Executable;

/**
 * A real dispatcher on loopback, with a control plane and servers made by hand and a log in memory:
 * 4 shards, each on every server, and the namespace {@code places}.
 */
public final class TestCluster implements AutoCloseable {
  static final int SHARDS = 4;
  static final String NAMESPACE = "places";
  // Lazy, because creating it opens a socket and unit tests use the static methods of this class.
  private static final Supplier<HttpClient> HTTP = Suppliers.memoize(HttpClient::newHttpClient);

  final AtomicLong clockAheadMillis = new AtomicLong();
  final AtomicLong logAheadMillis = new AtomicLong();
  final InMemoryWal wal =
      new InMemoryWal(SHARDS, () -> System.currentTimeMillis() + logAheadMillis.get(), this::now);
  final FakeControlPlane controlPlane = new FakeControlPlane();
  final List<FakeServer> servers = new ArrayList<>();
  final NamespaceEntry namespace;
  final NodeRuntime dispatcher;
  private final ManagedChannel channel;

  TestCluster(int serverCount) throws IOException {
    for (int i = 1; i <= serverCount; i++) {
      servers.add(new FakeServer("server-" + i, wal, SHARDS));
    }
    controlPlane.change(map());
    namespace = controlPlane.create(NAMESPACE);
    dispatcher = startDispatcher(wal);
    // With gRPC's own limit of a message, as every client has it that sets none.
    channel =
        NettyChannelBuilder.forTarget("dns:///" + dispatcher.address()).usePlaintext().build();
    awaitReady();
  }

  private MapChange[] map() {
    List<MapChange> changes = new ArrayList<>();
    changes.add(MapChange.newBuilder().setCluster(cluster()).build());
    servers.forEach(server -> changes.add(node(server)));
    for (int shard = 0; shard < SHARDS; shard++) {
      changes.add(
          MapChange.newBuilder()
              .setShard(
                  ShardAssignment.newBuilder()
                      .setShard(shard)
                      .setIncarnation(FakeServer.INCARNATION)
                      .setEpoch(1)
                      .addAllReplicas(ids(servers)))
              .build());
    }
    return changes.toArray(MapChange[]::new);
  }

  /** The cluster itself, without nodes and shards. */
  public static Cluster cluster() {
    return Cluster.newBuilder()
        .setClusterId("c-1")
        .setName("test")
        .setShardCount(SHARDS)
        .setReplicationFactor(2)
        .setLog(LogIdentity.newBuilder().setTopic("test.wal"))
        .setLogFormatVersion(Formats.OLDEST_RUNNING)
        .build();
  }

  static MapChange node(FakeServer server) {
    return MapChange.newBuilder()
        .setNode(
            Node.newBuilder()
                .setNodeId(server.nodeId())
                .setRole(NodeRole.SERVER)
                .setAddress(server.address())
                .setUp(true))
        .build();
  }

  private NodeRuntime startDispatcher(Wal log) throws IOException {
    HostPort any = new HostPort("127.0.0.1", 0);
    DispatcherConfig config =
        new DispatcherConfig(
            "dispatcher-1",
            Map.of(),
            new ProcessConfig(any, any, any, Optional.empty()),
            List.of(controlPlane.address()),
            new KafkaClients("127.0.0.1:1"),
            Optional.empty(),
            Duration.ofSeconds(60),
            4_000,
            "",
            Optional.empty());
    return new NodeRuntime().start(new DispatcherAssembly(config, clock(), cluster -> log));
  }

  /** The clock of the dispatcher's machine, which a test moves by {@link #clockAheadMillis}. */
  private Clock clock() {
    return new Clock() {
      @Override
      public ZoneId getZone() {
        return ZoneOffset.UTC;
      }

      @Override
      public Clock withZone(ZoneId zone) {
        return this;
      }

      @Override
      public Instant instant() {
        return Instant.ofEpochMilli(now());
      }
    };
  }

  long now() {
    return System.currentTimeMillis() + clockAheadMillis.get();
  }

  private void awaitReady() {
    await().ignoreException(StatusRuntimeException.class).until(() -> get("k", "").isInitialized());
    await()
        .until(() -> metric(dispatcher, "byssus_dispatcher_servers_reporting") == servers.size());
  }

  /** Waits until so many writes wait for room in a window. */
  void awaitWaiting(int writes) {
    await().until(() -> metric(dispatcher, "byssus_dispatcher_writes_waiting") == writes);
  }

  /** The first value of a metric. */
  static double metric(NodeRuntime node, String name) throws Exception {
    return http(node, "/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .findFirst()
        .orElseThrow();
  }

  /** What the dispatcher's HTTP port answers. */
  static HttpResponse<String> http(NodeRuntime node, String path) throws Exception {
    return HTTP.get()
        .send(
            HttpRequest.newBuilder(URI.create("http://" + node.metricsAddress() + path)).build(),
            HttpResponse.BodyHandlers.ofString());
  }

  /** Waits for a condition. */
  public static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(5));
  }

  FakeServer server(int number) {
    return servers.get(number - 1);
  }

  KvServiceGrpc.KvServiceBlockingStub kv() {
    return KvServiceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
  }

  KvServiceGrpc.KvServiceBlockingStub kv(Duration deadline) {
    return KvServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  ManagedChannel channel() {
    return channel;
  }

  GetResponse get(String partitionKey, String sortKey) {
    return kv().get(getRequest(partitionKey, sortKey));
  }

  static GetRequest getRequest(String partitionKey, String sortKey) {
    return GetRequest.newBuilder()
        .setNamespace(NAMESPACE)
        .setKey(key(partitionKey, sortKey))
        .build();
  }

  WriteResponse put(String partitionKey, String sortKey, String value) {
    return kv().put(putRequest(partitionKey, sortKey, value));
  }

  static PutRequest putRequest(String partitionKey, String sortKey, String value) {
    return PutRequest.newBuilder()
        .setNamespace(NAMESPACE)
        .setKey(key(partitionKey, sortKey))
        .setValue(bytes(value))
        .setOptions(WriteOptions.getDefaultInstance())
        .build();
  }

  /** A key of text. */
  public static Key key(String partitionKey, String sortKey) {
    return Key.newBuilder().setPartitionKey(bytes(partitionKey)).setSortKey(bytes(sortKey)).build();
  }

  /** The bytes of a text. */
  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** The writes of a shard's log, each as a record of its own. */
  List<LogRecord> log(int shard) {
    return wal.read(shard, 0).stream()
        .flatMap(entry -> ReplayedLog.writes(entry).stream())
        .toList();
  }

  /** The number of writes in the log. */
  long logged() {
    long writes = 0;
    for (int shard = 0; shard < SHARDS; shard++) {
      writes +=
          wal.read(shard, 0).stream().mapToInt(entry -> WriteBlocks.weight(entry.bytes())).sum();
    }
    return writes;
  }

  /** The error with which a call fails. */
  static ByssusException failure(Executable call) {
    return GrpcErrors.fromGrpc(
        Assertions.assertThrows(StatusRuntimeException.class, call), ErrorCode.NO_REPLICA);
  }

  /** Matches the failures of calls that have one of the codes. */
  static Predicate<Throwable> errors(ErrorCode... codes) {
    return e -> List.of(codes).contains(GrpcErrors.fromGrpc(e, ErrorCode.NO_REPLICA).code());
  }

  /** The error with which a call fails that is given so long. */
  ByssusException failureWithin(
      Duration deadline, Consumer<KvServiceGrpc.KvServiceBlockingStub> call) {
    return failureInTime(() -> call.accept(kv(deadline)));
  }

  /**
   * The error with which a call fails that has a short deadline. Asked again where this machine is
   * so busy that the caller's clock rang before the answer came.
   */
  static ByssusException failureInTime(Executable call) {
    ByssusException error = failure(call);
    for (int i = 0; i < 20 && error.code() == ErrorCode.DEADLINE_PASSED; i++) {
      error = failure(call);
    }
    return error;
  }

  @Override
  public void close() throws Exception {
    channel.shutdownNow();
    dispatcher.close();
    for (FakeServer server : servers) {
      server.close();
    }
    controlPlane.close();
  }

  static Collection<String> ids(Collection<FakeServer> servers) {
    return servers.stream().map(FakeServer::nodeId).toList();
  }
}
