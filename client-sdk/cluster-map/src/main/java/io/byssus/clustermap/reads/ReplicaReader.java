package io.byssus.clustermap.reads;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.multireads.MultiGetPlan;
import io.byssus.clustermap.multireads.MultiScanPlan;
import io.byssus.clustermap.replicas.ReadLevel;
import io.byssus.clustermap.replicas.ReplicaSearch;
import io.byssus.model.Stamps;
import io.byssus.proto.internal.v1.AwaitAppliedRequest;
import io.byssus.proto.internal.v1.AwaitAppliedResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ShardListVersionsResponse;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.ListVersionsRequest;
import io.byssus.proto.kv.v1.ListVersionsResponse;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiGetResponse;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.proto.kv.v1.ScanShardRequest;
import io.byssus.proto.kv.v1.ScanShardResponse;
import io.byssus.proto.log.v1.WriterStamp;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves the reads of the key-value API from replicas, for a dispatcher or an SDK in direct mode.
 * The caller resolves the namespace. The reader finds the shard, the consistency level and the
 * position that a replica must have applied, and chooses the replica. Thread-safe.
 *
 * <p>A read belongs to the gRPC context in which it starts, and ends if that context or the
 * returned future is cancelled. Futures complete on event loops. Methods throw a {@link
 * ByssusException} if a token does not fit the request or the map has no shards.
 */
public final class ReplicaReader {
  private final ReaderParts parts;
  private final ShardLocator shards;
  private final PagePlanner pages;
  private final Hedges hedges = new Hedges();

  /** Creates a reader that follows the given map. */
  public ReplicaReader(Supplier<ClusterImage> map, ReaderParts parts) {
    this.parts = parts;
    this.shards = new ShardLocator(map);
    this.pages = new PagePlanner(map, shards);
  }

  /** Replaces the step that reads one record, for example to put a cache before it. */
  @FunctionalInterface
  public interface RecordSource {
    /**
     * Reads a record.
     *
     * @param atLeast the position that the replica must have applied; 0: any
     */
    CompletableFuture<GetResponse> get(
        RecordQuestion question, ReadLevel level, long atLeast, CallDeadline deadline);
  }

  /** The shards of the current map. */
  public ShardLocator shards() {
    return shards;
  }

  /** Reads a record. */
  public CompletableFuture<GetResponse> get(
      GetRequest request, NamespaceEntry namespace, CallDeadline deadline) {
    return get(request, namespace, deadline, this::fetch);
  }

  /** Reads a record from a source that calls {@link #fetch} if it needs a replica. */
  public CompletableFuture<GetResponse> get(
      GetRequest request, NamespaceEntry namespace, CallDeadline deadline, RecordSource source) {
    int namespaceId = namespace.getRules().getNamespaceId();
    int shard = shards.of(namespaceId, request.getKey().getPartitionKey());
    ReadLevel level = ReadLevel.of(request.getOptions(), namespace);
    return source.get(
        new RecordQuestion(namespaceId, shard, request.getKey(), request.getAtVersion()),
        level,
        shards.atLeast(shard, level, request.getOptions()),
        deadline);
  }

  /** The {@link RecordSource} that reads from a replica. */
  public CompletableFuture<GetResponse> fetch(
      RecordQuestion question, ReadLevel level, long atLeast, CallDeadline deadline) {
    return read(
        ShardServiceGrpc.getGetMethod(),
        question::request,
        GetResponse::getContext,
        parts.search(question.shard(), level, atLeast),
        level,
        deadline);
  }

  /** Lists a page of the versions of a record. */
  public CompletableFuture<ListVersionsResponse> listVersions(
      ListVersionsRequest request, NamespaceEntry namespace, CallDeadline deadline) {
    VersionList list = pages.versions(request, namespace);
    CompletableFuture<ShardListVersionsResponse> page =
        read(
            ShardServiceGrpc.getListVersionsMethod(),
            list::request,
            ShardListVersionsResponse::getContext,
            parts.search(list.shard(), list.level(), list.atLeast()),
            list.level(),
            deadline);
    CompletableFuture<ListVersionsResponse> response = page.thenApply(list::answer);
    response.whenComplete((value, failure) -> page.cancel(false));
    return response;
  }

  private <Q, A> CompletableFuture<A> read(
      MethodDescriptor<Q, A> method,
      Function<ShardView, Q> request,
      Function<A, ReadContext> context,
      ReplicaSearch search,
      ReadLevel level,
      CallDeadline deadline) {
    return ReplicaCall.start(
        parts,
        search,
        deadline,
        parts.isDirect()
            ? Optional.empty()
            : Optional.of(hedges.lane(method.getBareMethodName(), level.consistency())),
        method,
        () -> request.apply(search.view(level)),
        response -> level.objection(context.apply(response)));
  }

  /** The reads of a namespace's changes. */
  public ChangeCalls changes() {
    return new ChangeCalls(parts, shards);
  }

  /** Reads many records. */
  public CompletableFuture<MultiGetResponse> multiGet(
      MultiGetRequest request, NamespaceEntry namespace, CallDeadline deadline) {
    MultiGetPlan plan =
        new MultiGetPlan(namespace.getRules().getNamespaceId(), request.getKeysList());
    return MultiReadCall.start(parts, shards, plan, namespace, request.getOptions(), deadline);
  }

  /** Reads a page of each of many scans. */
  public CompletableFuture<MultiScanResponse> multiScan(
      MultiScanRequest request, NamespaceEntry named, CallDeadline deadline) {
    NamespaceEntry namespace = pages.ofPages(named, request);
    MultiScanPlan plan =
        new MultiScanPlan(namespace.getRules().getNamespaceId(), request.getScansList());
    return MultiReadCall.start(parts, shards, plan, namespace, request.getOptions(), deadline);
  }

  /** Plans a scan of one partition key. */
  public ScanPlan<?, ?, ScanResponse> scan(ScanRequest request, NamespaceEntry namespace) {
    return pages.scan(request, namespace);
  }

  /** Plans a scan of the records of a namespace in one shard. */
  public ScanPlan<?, ?, ScanShardResponse> scanShard(
      ScanShardRequest request, NamespaceEntry namespace) {
    return pages.scan(request, namespace);
  }

  /**
   * Creates the relay that runs a planned scan, in the current gRPC context.
   *
   * @param end when the whole scan fails; empty: never
   */
  public <A> ScanRelay<A> relay(ScanSink<A> sink, Optional<CallDeadline> end) {
    return new ScanRelay<>(parts, sink, end);
  }

  /** Returns the results of writes once a replica has applied the position. */
  public CompletableFuture<AwaitAppliedResponse> awaitApplied(
      int shard, long position, List<WriterStamp> stamps, CallDeadline deadline) {
    AwaitAppliedRequest request =
        AwaitAppliedRequest.newBuilder()
            .setView(ShardView.newBuilder().setShard(shard).setAtLeast(position))
            .addAllStamps(stamps.stream().map(Stamps::toCaller).toList())
            .build();
    ReplicaSearch search =
        new ReplicaSearch(
            parts.router(),
            ReplicaSearch.Scope.WRITE_RESULTS,
            shard,
            position,
            true,
            parts.events()::retried);
    return ReplicaCall.start(
        parts,
        search,
        deadline,
        Optional.empty(),
        ShardServiceGrpc.getAwaitAppliedMethod(),
        () -> request,
        response -> Optional.empty());
  }
}
