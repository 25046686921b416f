package io.byssus.definitions.family;

import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiGetResponse;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.kv.v1.ScanShardRequest;
import io.byssus.proto.kv.v1.ScanShardResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Store reads for the services of families. A read is cancelled with the current gRPC call. */
public interface StoreReads {
  /** Reads one record. Concurrent reads share their calls to a server. */
  CompletableFuture<GetResponse> get(GetRequest request);

  /** Reads several records. */
  CompletableFuture<MultiGetResponse> multiGet(MultiGetRequest request);

  /** Reads a page of each of several partition keys. */
  CompletableFuture<MultiScanResponse> multiScan(MultiScanRequest request);

  /**
   * Reads records of a shard. Returns all pieces of the answer, up to the first with which they
   * have 4 MiB or more.
   */
  CompletableFuture<List<ScanShardResponse>> scanShard(ScanShardRequest request);

  /** How many shards there are. */
  int shards();

  /** The first log incarnation with this number of shards; 0 if it has never changed. */
  default int splitIncarnation() {
    return 0;
  }
}
