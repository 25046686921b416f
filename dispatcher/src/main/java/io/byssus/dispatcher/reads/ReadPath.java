package io.byssus.dispatcher.reads;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.reads.CallDeadline;
import io.byssus.clustermap.reads.ReaderParts;
import io.byssus.clustermap.reads.RecordQuestion;
import io.byssus.clustermap.reads.ReplicaReader;
import io.byssus.clustermap.reads.ScanPlan;
import io.byssus.clustermap.reads.ScanRelay;
import io.byssus.clustermap.reads.ScanSink;
import io.byssus.clustermap.replicas.ReadLevel;
import io.byssus.clustermap.replicas.ServerCalls;
import io.byssus.clustermap.replicas.ServerChannels;
import io.byssus.clustermap.replicas.ShardRouter;
import io.byssus.dispatcher.calls.DispatcherMetrics;
import io.byssus.dispatcher.calls.NamespaceResolver;
import io.byssus.proto.internal.v1.AwaitAppliedResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.kv.v1.Criticality;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.ListVersionsRequest;
import io.byssus.proto.kv.v1.ListVersionsResponse;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiGetResponse;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.kv.v1.ReadChunkRequest;
import io.byssus.proto.kv.v1.ReadChunkResponse;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ResolveRequest;
import io.byssus.proto.kv.v1.ResolveResponse;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.proto.kv.v1.ScanResult;
import io.byssus.proto.kv.v1.ScanShardRequest;
import io.byssus.proto.kv.v1.ScanShardResponse;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.runtime.CallCriticality;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.CallerName;
import io.byssus.runtime.quotas.QuotaGate;
import io.byssus.runtime.quotas.RequestCounter;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A dispatcher's reads: resolves the namespace, charges its quota and calls the {@link
 * ReplicaReader}. Reads of single records may share a response; see {@link SharedReads} and {@link
 * HotRecords}.
 */
public final class ReadPath {

  /** Stands for the namespace of a name, whatever its id. */
  private static final int ANY = 0;

  private final NamespaceResolver namespaces;
  private final ReadAdmission admission;
  private final ReplicaReader reader;
  private final SharedReads shared;
  private final HotRecords hot;
  private final LongSupplier nanoTime;
  private final DispatcherMetrics metrics;
  private final Clock clock;

  /**
   * Creates the read path and registers its gauges.
   *
   * @param router orders the replicas of a shard
   * @param servers makes unary calls to servers
   * @param channels the connections to servers, for scans
   * @param timer fires pauses and deadlines; its tasks must not block
   * @param clock the dispatcher's clock, which is reported to callers
   * @param hotBytes the maximum size of all cached responses
   */
  public ReadPath(
      NamespaceResolver namespaces,
      Supplier<ClusterImage> map,
      QuotaGate quotas,
      ShardRouter router,
      ServerCalls servers,
      ServerChannels channels,
      ScheduledExecutorService timer,
      LongSupplier nanoTime,
      Clock clock,
      DispatcherMetrics metrics,
      long hotBytes) {
    this.namespaces = namespaces;
    this.admission = new ReadAdmission(namespaces, quotas);
    this.nanoTime = nanoTime;
    this.metrics = metrics;
    this.clock = clock;
    this.reader =
        new ReplicaReader(
            map,
            new ReaderParts(
                ReaderParts.Role.DISPATCHER,
                router,
                servers,
                address -> channels.forScans(address),
                timer,
                nanoTime,
                metrics));
    this.hot = new HotRecords(hotBytes, nanoTime, clock);
    this.shared =
        new SharedReads(this::fetch, new SharedReads.Tools(timer, nanoTime, metrics), hot);
    metrics.gauge(
        "byssus.dispatcher.answers.held",
        "Read responses in the dispatcher's cache",
        hot,
        HotRecords::size);
    metrics.gauge(
        "byssus.dispatcher.reads.under.way",
        "In-flight replica reads whose responses can be shared with concurrent identical reads",
        shared,
        SharedReads::underWay);
  }

  /** Tells what a namespace is known by here. */
  public CompletableFuture<ResolveResponse> resolve(ResolveRequest request, CallDeadline deadline) {
    return namespaces
        .resolve(request.getNamespace(), deadline)
        .thenApply(
            namespace ->
                ResolveResponse.newBuilder()
                    .setNamespaceId(namespace.getRules().getNamespaceId())
                    .setShardCount(reader.shards().count())
                    .setSplitIncarnation(reader.shards().splitIncarnation())
                    .setDispatcherTimeMs(clock.millis())
                    .build());
  }

  /** Reads a record. */
  public CompletableFuture<GetResponse> get(GetRequest request, CallDeadline deadline) {
    return admission.read(
        request.getNamespace(),
        request.getOptions().getNamespaceId(),
        request.getKey().getPartitionKey(),
        deadline,
        namespace ->
            ResultGuard.check(
                namespace,
                request.getOptions(),
                // A cached response can be older than the limit although the result is not.
                reader.get(
                    request,
                    namespace,
                    deadline,
                    request.getOptions().getMaxResultAgeMs() == 0
                        ? this::cachedOrShared
                        : shared::get),
                response -> List.of(response.getContext())));
  }

  private CompletableFuture<GetResponse> cachedOrShared(
      RecordQuestion question, ReadLevel level, long atLeast, CallDeadline deadline) {
    Optional<GetResponse> remembered =
        hot.find(question, level, atLeast, reader.shards().incarnation(question.shard()));
    if (remembered.isPresent()) {
      metrics.remembered();
      return CompletableFuture.completedFuture(remembered.get());
    }
    return shared.get(question, level, atLeast, deadline);
  }

  /**
   * Gets share one call to a server, so a criticality in the call's headers goes in the message.
   */
  private CompletableFuture<GetResponse> fetch(
      RecordQuestion question, ReadLevel level, long atLeast, CallDeadline deadline) {
    Criticality ofCall = CallCriticality.current();
    return reader.fetch(
        question,
        ofCall == Criticality.DEFAULT ? level : level.withCriticality(ofCall),
        atLeast,
        deadline);
  }

  /** Reads many records, those that cannot be read answered each by an error. */
  public CompletableFuture<MultiGetResponse> multiGet(
      MultiGetRequest request, CallDeadline deadline) {
    return admission.read(
        request.getNamespace(),
        request.getOptions().getNamespaceId(),
        RequestCounter.anyKey(request.getKeysList(), key -> key.getPartitionKey()),
        deadline,
        namespace ->
            ResultGuard.check(
                namespace,
                request.getOptions(),
                reader.multiGet(request, namespace, deadline),
                MultiGetResponse::getContextsList));
  }

  /** Reads a page of each of many scans, those that cannot be read answered each by an error. */
  public CompletableFuture<MultiScanResponse> multiScan(
      MultiScanRequest request, CallDeadline deadline) {
    boolean goesOn =
        request.getScansList().stream().anyMatch(scan -> !scan.getPageToken().isEmpty());
    return admission.read(
        request.getNamespace(),
        goesOn ? ANY : request.getOptions().getNamespaceId(),
        RequestCounter.anyKey(request.getScansList(), scan -> scan.getPartitionKey()),
        deadline,
        namespace ->
            ResultGuard.check(
                namespace,
                request.getOptions(),
                reader.multiScan(request, namespace, deadline),
                ReadPath::contexts));
  }

  private static List<ReadContext> contexts(MultiScanResponse response) {
    return response.getResultsList().stream()
        .filter(ScanResult::hasPage)
        .map(result -> result.getPage().getContext())
        .toList();
  }

  /** Lists a page of the versions of a record. */
  public CompletableFuture<ListVersionsResponse> listVersions(
      ListVersionsRequest request, CallDeadline deadline) {
    return admission.read(
        request.getNamespace(),
        expectedId(request.getPageToken(), request.getOptions()),
        request.getKey().getPartitionKey(),
        deadline,
        namespace ->
            ResultGuard.check(
                namespace,
                request.getOptions(),
                reader.listVersions(request, namespace, deadline),
                response -> List.of(response.getContext())));
  }

  /** Reads the changes of a namespace in one shard. */
  public CompletableFuture<ReadChangesResponse> readChanges(
      ReadChangesRequest request, CallDeadline deadline) {
    return admission.poll(
        request.getNamespace(),
        request.getNamespaceId(),
        deadline,
        namespace -> reader.changes().changes(request, namespace, deadline));
  }

  /** Reads a chunk of the records of a namespace in one shard. */
  public CompletableFuture<ReadChunkResponse> readChunk(
      ReadChunkRequest request, CallDeadline deadline) {
    return admission.poll(
        request.getNamespace(),
        request.getNamespaceId(),
        deadline,
        namespace -> reader.changes().chunk(request, namespace, deadline));
  }

  /**
   * Asks the replicas of a shard what became of writes; they answer once they have applied the
   * position.
   */
  public CompletableFuture<AwaitAppliedResponse> awaitApplied(
      int shard, long position, List<WriterStamp> stamps, CallDeadline deadline) {
    return reader.awaitApplied(shard, position, stamps, deadline);
  }

  /** Scans into a caller's stream, which this must be called on the way of setting up. */
  public void scan(ScanRequest request, ServerCallStreamObserver<ScanResponse> caller) {
    int expectedId = expectedId(request.getPageToken(), request.getOptions());
    stream(
        request.getNamespace(),
        request.getPartitionKey(),
        namespace -> {
          ClusterImage.checkId(namespace, expectedId);
          return reader.scan(request, namespace);
        },
        request.getOptions(),
        caller);
  }

  /** A page stays with the namespace of those before it, whatever the name leads to. */
  private static int expectedId(ByteString pageToken, ReadOptions options) {
    return pageToken.isEmpty() ? options.getNamespaceId() : ANY;
  }

  /** How many shards there are. */
  int shards() {
    return reader.shards().count();
  }

  int splitIncarnation() {
    return reader.shards().splitIncarnation();
  }

  /** As {@link #scan(ScanRequest, ServerCallStreamObserver)}. */
  public void scanShard(
      ScanShardRequest request, ServerCallStreamObserver<ScanShardResponse> caller) {
    stream(
        request.getNamespace(),
        ByteString.EMPTY,
        namespace -> reader.scanShard(request, namespace),
        request.getOptions(),
        caller);
  }

  /** Scans a shard for another part of this process. */
  void scanShard(ScanShardRequest request, CollectedScan sink) {
    ScanRelay<ScanShardResponse> relay = relay(sink, request.getOptions());
    sink.result().thenRun(relay::cancel);
    start(
        relay,
        request.getNamespace(),
        ByteString.EMPTY,
        namespace -> reader.scanShard(request, namespace));
  }

  private <A> void stream(
      String name,
      ByteString partitionKey,
      Function<NamespaceEntry, ScanPlan<?, ?, A>> plan,
      ReadOptions options,
      ServerCallStreamObserver<A> caller) {
    ScanRelay<A> relay = relay(new CallerSink<>(caller), options);
    caller.setOnCancelHandler(relay::cancel);
    caller.setOnReadyHandler(relay::readerReady);
    start(relay, name, partitionKey, plan);
  }

  private <A> ScanRelay<A> relay(ScanSink<A> sink, ReadOptions options) {
    Context context = Context.current();
    return reader
        .relay(
            sink,
            context.getDeadline() == null
                ? Optional.empty()
                : Optional.of(CallDeadline.of(context, nanoTime)))
        .refusing(new ResultGuard(options)::refusal);
  }

  private <A> void start(
      ScanRelay<A> relay,
      String name,
      ByteString partitionKey,
      Function<NamespaceEntry, ScanPlan<?, ?, A>> plan) {
    CallDeadline resolving = CallDeadline.of(Context.current(), nanoTime);
    String caller = CallerName.current();
    admission
        .scan(name, caller, partitionKey, resolving)
        .thenAccept(
            namespace -> relay.start(plan.apply(namespace), admission.toll(namespace, caller)))
        .exceptionally(
            failure -> {
              relay.fail(failure);
              return null;
            });
  }

  private record CallerSink<A>(ServerCallStreamObserver<A> caller) implements ScanSink<A> {
    @Override
    public boolean isReady() {
      return caller.isReady();
    }

    @Override
    public void onNext(A chunk) {
      caller.onNext(chunk);
    }

    @Override
    public void onError(Throwable failure) {
      caller.onError(Rpcs.toGrpc(failure));
    }

    @Override
    public void onCompleted() {
      caller.onCompleted();
    }
  }
}
