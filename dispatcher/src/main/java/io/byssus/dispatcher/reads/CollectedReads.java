package io.byssus.dispatcher.reads;

import io.byssus.clustermap.reads.CallDeadline;
import io.byssus.definitions.family.StoreReads;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiGetResponse;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.kv.v1.ScanShardRequest;
import io.byssus.proto.kv.v1.ScanShardResponse;
import io.grpc.Context;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Scans for other parts of this process. */
public final class CollectedReads implements StoreReads {

  private final ReadPath reads;
  private final LongSupplier nanoTime;

  /** Reads by the way of all reads. */
  public CollectedReads(ReadPath reads, LongSupplier nanoTime) {
    this.reads = reads;
    this.nanoTime = nanoTime;
  }

  @Override
  public CompletableFuture<GetResponse> get(GetRequest request) {
    ReadChecks.check(request);
    return reads.get(request, CallDeadline.of(Context.current(), nanoTime));
  }

  @Override
  public CompletableFuture<MultiGetResponse> multiGet(MultiGetRequest request) {
    ReadChecks.check(request);
    return reads.multiGet(request, CallDeadline.of(Context.current(), nanoTime));
  }

  @Override
  public CompletableFuture<MultiScanResponse> multiScan(MultiScanRequest request) {
    ReadChecks.check(request);
    return reads.multiScan(request, CallDeadline.of(Context.current(), nanoTime));
  }

  @Override
  public CompletableFuture<List<ScanShardResponse>> scanShard(ScanShardRequest request) {
    ReadChecks.check(request);
    CollectedScan reader = new CollectedScan();
    reads.scanShard(request, reader);
    return reader.result();
  }

  @Override
  public int shards() {
    return reads.shards();
  }

  @Override
  public int splitIncarnation() {
    return reads.splitIncarnation();
  }
}
