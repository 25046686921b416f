package io.byssus.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.internal.v1.AwaitAppliedRequest;
import io.byssus.proto.internal.v1.AwaitAppliedResponse;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.DumpReplicaRequest;
import io.byssus.proto.internal.v1.DumpReplicaResponse;
import io.byssus.proto.internal.v1.NamespaceSizesRequest;
import io.byssus.proto.internal.v1.NamespaceSizesResponse;
import io.byssus.proto.internal.v1.ShardGetRequest;
import io.byssus.proto.internal.v1.ShardGetStreamRequest;
import io.byssus.proto.internal.v1.ShardGetStreamResponse;
import io.byssus.proto.internal.v1.ShardListVersionsRequest;
import io.byssus.proto.internal.v1.ShardListVersionsResponse;
import io.byssus.proto.internal.v1.ShardMultiGetRequest;
import io.byssus.proto.internal.v1.ShardMultiGetResponse;
import io.byssus.proto.internal.v1.ShardMultiScanRequest;
import io.byssus.proto.internal.v1.ShardMultiScanResponse;
import io.byssus.proto.internal.v1.ShardReadChangesRequest;
import io.byssus.proto.internal.v1.ShardReadChunkRequest;
import io.byssus.proto.internal.v1.ShardScanNamespaceRequest;
import io.byssus.proto.internal.v1.ShardScanNamespaceResponse;
import io.byssus.proto.internal.v1.ShardScanRequest;
import io.byssus.proto.internal.v1.ShardScanResponse;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.proto.internal.v1.WatchReplicasRequest;
import io.byssus.proto.internal.v1.WatchReplicasResponse;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.kv.v1.ReadChunkResponse;
import io.byssus.runtime.PaidCalls;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.CallerName;
import io.byssus.runtime.access.NamespaceIds;
import io.byssus.runtime.quotas.RequestCounter;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Answers reads of this server's replicas: checks the call, waits until the replica is as the read
 * wants it, reads, tells what the answer is worth.
 */
final class ReadService implements BindableService {
  private final Supplier<ClusterImage> map;
  private final ReplicaHost host;
  private final NamespaceGate namespaces;
  private final ReadViews views;
  private final PointReads points;
  private final ChangeReads changes;
  private final GetStreams gets;
  private final Supplier<? extends Executor> eventLoop;
  private final ReplicaFeed feed;
  private final Executor streams;

  /**
   * The service.
   *
   * @param gets what streamed reads of single records have in common
   * @param eventLoop tells the event loop that the asking thread is
   * @param streams where streams of records are read
   */
  ReadService(
      Supplier<ClusterImage> map,
      ReplicaHost host,
      NamespaceGate namespaces,
      ReadViews views,
      GetStreams gets,
      Supplier<? extends Executor> eventLoop,
      ReplicaFeed feed,
      Executor streams) {
    this.map = map;
    this.host = host;
    this.namespaces = namespaces;
    this.views = views;
    this.points = new PointReads(this::shardCount, host, namespaces, views);
    this.changes = new ChangeReads(views);
    this.gets = gets;
    this.eventLoop = eventLoop;
    this.feed = feed;
    this.streams = streams;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(ShardServiceGrpc.getServiceDescriptor())
        .async(ShardServiceGrpc.getGetMethod(), this::get)
        .bidiStream(ShardServiceGrpc.getGetStreamMethod(), this::getStream)
        .async(ShardServiceGrpc.getMultiGetMethod(), this::multiGet)
        .async(ShardServiceGrpc.getMultiScanMethod(), this::multiScan)
        .async(ShardServiceGrpc.getListVersionsMethod(), this::listVersions)
        .serverStream(ShardServiceGrpc.getScanMethod(), this::scan)
        .serverStream(ShardServiceGrpc.getScanNamespaceMethod(), this::scanNamespace)
        .async(ShardServiceGrpc.getReadChangesMethod(), this::readChanges)
        .async(ShardServiceGrpc.getReadChunkMethod(), this::readChunk)
        .unary(ShardServiceGrpc.getNamespaceSizesMethod(), this::namespaceSizes)
        .async(ShardServiceGrpc.getAwaitAppliedMethod(), this::awaitApplied)
        .serverStream(ShardServiceGrpc.getDumpReplicaMethod(), this::dumpReplica)
        .serverStream(ShardServiceGrpc.getWatchReplicasMethod(), this::watchReplicas)
        .build();
  }

  /** Runs on gRPC's event loop. */
  private CompletableFuture<GetResponse> get(ShardGetRequest request) {
    Supplier<CompletableFuture<GetResponse>> read = () -> points.read(request, eventLoop.get());
    return PaidCalls.current()
        ? read.get()
        : namespaces
            .requests()
            .read(
                request.getNamespaceId(),
                CallerName.current(),
                request.getKey().getPartitionKey(),
                read);
  }

  /** Runs on gRPC's event loop. */
  private StreamObserver<ShardGetStreamRequest> getStream(
      ServerCallStreamObserver<ShardGetStreamResponse> caller) {
    return new GetStream(
        points, this::scanOnReader, new NamespaceIds(map), gets, eventLoop.get(), caller);
  }

  private CompletableFuture<ShardMultiGetResponse> multiGet(ShardMultiGetRequest request) {
    ShardChecks.check(request, shardCount());
    List<KeysOfShard> shards =
        request.getShardsList().stream()
            .map(keys -> new KeysOfShard(request.getNamespaceId(), keys))
            .toList();
    ByteString sampled =
        RequestCounter.anyKey(
            request.getShardsList(),
            shard -> RequestCounter.anyKey(shard.getKeysList(), key -> key.getPartitionKey()));
    return namespaces.metered(
        request.getNamespaceId(),
        sampled,
        () ->
            namespaces
                .pass(request.getNamespaceId())
                .thenCompose(known -> read(request.getNamespaceId(), request.getMaxBytes(), shards))
                .thenApply(
                    results -> ShardMultiGetResponse.newBuilder().addAllShards(results).build()));
  }

  private CompletableFuture<ShardMultiScanResponse> multiScan(ShardMultiScanRequest request) {
    ShardChecks.check(request, shardCount());
    List<ScansOfShard> shards =
        request.getShardsList().stream()
            .map(scans -> new ScansOfShard(request.getNamespaceId(), scans))
            .toList();
    ByteString sampled =
        RequestCounter.anyKey(
            request.getShardsList(),
            shard -> RequestCounter.anyKey(shard.getScansList(), scan -> scan.getPartitionKey()));
    return namespaces.metered(
        request.getNamespaceId(),
        sampled,
        () ->
            namespaces
                .pass(request.getNamespaceId())
                .thenCompose(known -> read(request.getNamespaceId(), request.getMaxBytes(), shards))
                .thenApply(
                    results -> ShardMultiScanResponse.newBuilder().addAllShards(results).build()));
  }

  private CompletableFuture<ShardMultiScanResponse> scanOnReader(ShardMultiScanRequest request) {
    return views.waits().onReader(() -> multiScan(request)).thenCompose(page -> page);
  }

  private <R, S> CompletableFuture<List<S>> read(
      int namespaceId, long maxBytes, List<? extends MultiRead.OfShard<R, S>> shards) {
    return new MultiRead<R, S>(
            shard -> namespaces.complete(host.replica(shard), namespaceId), views, maxBytes)
        .run(shards);
  }

  private CompletableFuture<ShardListVersionsResponse> listVersions(
      ShardListVersionsRequest request) {
    Replica replica = host.replica(request.getView().getShard());
    ShardChecks.check(request, shardCount());
    ByteString sampled = request.getKey().getPartitionKey();
    return namespaces.metered(
        request.getNamespaceId(),
        sampled,
        () ->
            namespaces
                .pass(replica, request.getNamespaceId())
                .thenCompose(
                    known ->
                        views.read(
                            replica,
                            request.getView(),
                            readable -> RecordReads.versions(readable, request))));
  }

  private void scan(ShardScanRequest request, ServerCallStreamObserver<ShardScanResponse> caller) {
    Replica replica = host.replica(request.getView().getShard());
    ShardChecks.check(request, shardCount());
    stream(
        replica,
        request.getView(),
        request.getNamespaceId(),
        request.getPartitionKey(),
        new SortKeyWalk(request),
        caller);
  }

  private void scanNamespace(
      ShardScanNamespaceRequest request,
      ServerCallStreamObserver<ShardScanNamespaceResponse> caller) {
    Replica replica = host.replica(request.getView().getShard());
    ShardChecks.check(request, shardCount());
    stream(
        replica,
        request.getView(),
        request.getNamespaceId(),
        ByteString.EMPTY,
        new NamespaceWalk(request),
        caller);
  }

  private CompletableFuture<ReadChangesResponse> readChanges(ShardReadChangesRequest request) {
    Replica replica = host.replica(request.getView().getShard());
    ShardChecks.check(request);
    int id = request.getRead().getNamespaceId();
    namespaces.checkNotHidden(id);
    return namespaces.charged(
        id, namespaces.pass(replica, id).thenCompose(known -> changes.poll(replica, request)));
  }

  private CompletableFuture<ReadChunkResponse> readChunk(ShardReadChunkRequest request) {
    Replica replica = host.replica(request.getView().getShard());
    ShardChecks.check(request);
    int id = request.getRead().getNamespaceId();
    namespaces.checkNotHidden(id);
    return namespaces.charged(
        id,
        namespaces
            .pass(replica, id)
            .thenCompose(
                known ->
                    views.read(
                        replica,
                        request.getView(),
                        readable -> readable.shard().changes().chunk(request.getRead()))));
  }

  private <T extends MessageLite> void stream(
      Replica replica,
      ShardView view,
      int namespaceId,
      ByteString partitionKey,
      RecordWalk<T> walk,
      ServerCallStreamObserver<T> caller) {
    var chunks = namespaces.meteredScan(namespaceId, partitionKey);
    RecordStream<T> stream =
        new RecordStream<>(replica, view, views, walk, caller, chunks, streams);
    orError(namespaces.pass(replica, namespaceId).thenRun(stream::start), caller);
  }

  private NamespaceSizesResponse namespaceSizes(NamespaceSizesRequest request) {
    ShardChecks.check(request);
    return RecordReads.sizes(host, request);
  }

  private CompletableFuture<AwaitAppliedResponse> awaitApplied(AwaitAppliedRequest request) {
    Replica replica = host.replica(request.getView().getShard());
    ShardChecks.check(request);
    boolean split = map.get().cluster().map(Cluster::getSplitIncarnation).orElse(0) > 0;
    return views.readApplied(
        replica, request.getView(), shard -> RecordReads.outcomes(shard, request, split));
  }

  private void dumpReplica(
      DumpReplicaRequest request, ServerCallStreamObserver<DumpReplicaResponse> caller) {
    Replica replica = host.replica(request.getView().getShard());
    DumpStream stream = new DumpStream(replica, caller);
    // A dump shows this replica, not the shard, so a halted one is of interest too.
    ShardView view = request.getView().toBuilder().setAllowHalted(true).build();
    orError(views.await(replica, view).thenRun(stream::start), caller);
  }

  private void watchReplicas(
      WatchReplicasRequest request, ServerCallStreamObserver<WatchReplicasResponse> caller) {
    feed.add(caller, request.getIncludeStandby());
  }

  /** Replicas are held by a map that tells the count: where none does, none is held. */
  private int shardCount() {
    return map.get().cluster().map(Cluster::getShardCount).orElse(1);
  }

  private static void orError(CompletableFuture<Void> done, StreamObserver<?> caller) {
    done.exceptionally(
        failure -> {
          caller.onError(Rpcs.toGrpc(failure));
          return null;
        });
  }
}
