package io.byssus.server;

import io.byssus.proto.internal.v1.ShardGetAnswer;
import io.byssus.proto.internal.v1.ShardGetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;

/**
 * Reads of single records, begun on gRPC's event loop, which must not wait for the disk: what
 * memory cannot tell is read by a thread that may.
 */
final class PointReads {
  private final IntSupplier shardCount;
  private final ReplicaHost host;
  private final NamespaceGate namespaces;
  private final ReadViews views;

  /**
   * Reads of the replicas that a host holds.
   *
   * @param shardCount the cluster's number of shards
   */
  PointReads(IntSupplier shardCount, ReplicaHost host, NamespaceGate namespaces, ReadViews views) {
    this.shardCount = shardCount;
    this.host = host;
    this.namespaces = namespaces;
    this.views = views;
  }

  /**
   * The replica of a read that need not wait for the map, a quota or the log; otherwise empty.
   *
   * @throws io.byssus.model.ByssusException if the read is refused
   */
  Optional<ReadableReplica> ready(ShardGetRequest request) {
    Replica replica = check(request);
    return namespaces.isOpen(request.getNamespaceId())
            && namespaces.isComplete(replica, request.getNamespaceId())
        ? views.atOnce(replica, request.getView())
        : Optional.empty();
  }

  /**
   * Reads a record, and waits for what has to be waited for, within the current gRPC context.
   *
   * @param loop the caller's event loop, where memory is read once there is no more to wait for
   * @throws io.byssus.model.ByssusException where the read is refused at once
   */
  CompletableFuture<GetResponse> read(ShardGetRequest request, Executor loop) {
    Replica replica = check(request);
    return namespaces.charged(
        request.getNamespaceId(),
        namespaces
            .pass(replica, request.getNamespaceId())
            .thenCompose(
                known ->
                    views.readFromMemory(
                        replica,
                        request.getView(),
                        loop,
                        readable -> RecordReads.getFromMemory(readable, request),
                        readable -> RecordReads.get(readable, request))));
  }

  /** Counts a streamed read that came directly from a client. */
  void count(ShardGetRequest request, String caller, ShardGetAnswer answer, long nanos) {
    namespaces
        .requests()
        .read(
            request.getNamespaceId(),
            caller,
            request.getKey().getPartitionKey(),
            answer.getRecord().getSerializedSize(),
            nanos,
            answer.hasError());
  }

  private Replica check(ShardGetRequest request) {
    Replica replica = host.replica(request.getView().getShard());
    ShardChecks.check(request, shardCount.getAsInt());
    return replica;
  }
}
