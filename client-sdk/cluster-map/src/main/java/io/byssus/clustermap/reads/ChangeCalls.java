package io.byssus.clustermap.reads;

import io.byssus.clustermap.replicas.ReadLevel;
import io.byssus.clustermap.replicas.ReplicaSearch;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ShardReadChangesRequest;
import io.byssus.proto.internal.v1.ShardReadChunkRequest;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.Criticality;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.kv.v1.ReadChunkRequest;
import io.byssus.proto.kv.v1.ReadChunkResponse;
import io.byssus.proto.log.v1.NamespaceRules;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads the changes of a namespace, and chunks of its records, from any replica that has reached
 * the caller's position. The calls are not hedged, because they wait or return large responses.
 */
public final class ChangeCalls {
  private final ReaderParts parts;
  private final ShardLocator shards;

  ChangeCalls(ReaderParts parts, ShardLocator shards) {
    this.parts = parts;
    this.shards = shards;
  }

  /** Reads changes, or the shard's current position if the request has none. */
  public CompletableFuture<ReadChangesResponse> changes(
      ReadChangesRequest request, NamespaceEntry namespace, CallDeadline deadline) {
    NamespaceRules rules = namespace.getRules();
    ShardReadChangesRequest.Builder forwarded =
        ShardReadChangesRequest.newBuilder()
            .setRead(request.toBuilder().setNamespaceId(rules.getNamespaceId()))
            .setRetainingRulesVersion(rules.getChangeRetentionMs() == 0 ? 0 : rules.getVersion());
    return call(
        ShardServiceGrpc.getReadChangesMethod(),
        view -> forwarded.setView(view).build(),
        request.getShard(),
        request.getAfter() == Position.NONE ? Consistency.LINEARIZABLE : Consistency.SESSION,
        // The skipped changes belong to the next position. A replica without it would end them
        // early.
        request.getSkip() == 0 ? request.getAfter() : request.getAfter() + 1,
        deadline.withWait(Duration.ofMillis(request.getWaitMs())));
  }

  /** Reads a chunk of records. */
  public CompletableFuture<ReadChunkResponse> chunk(
      ReadChunkRequest request, NamespaceEntry namespace, CallDeadline deadline) {
    ShardReadChunkRequest.Builder forwarded =
        ShardReadChunkRequest.newBuilder()
            .setRead(request.toBuilder().setNamespaceId(namespace.getRules().getNamespaceId()));
    return call(
        ShardServiceGrpc.getReadChunkMethod(),
        view -> forwarded.setView(view).build(),
        request.getShard(),
        Consistency.SESSION,
        request.getAtLeast(),
        deadline);
  }

  private <Q, A> CompletableFuture<A> call(
      MethodDescriptor<Q, A> method,
      Function<ShardView, Q> request,
      int shard,
      Consistency consistency,
      long atLeast,
      CallDeadline deadline) {
    if (Integer.compareUnsigned(shard, shards.count()) >= 0) {
      throw ByssusException.invalid(
          "shard", "must be 0 to " + (shards.count() - 1) + ", got " + shard);
    }
    ReadLevel level = new ReadLevel(consistency, 0, 0, 0, Criticality.CRITICALITY_UNSPECIFIED);
    ReplicaSearch search = parts.search(shard, level, atLeast);
    return ReplicaCall.start(
            parts,
            search,
            deadline,
            Optional.empty(),
            method,
            () -> request.apply(search.view(level)),
            response -> Optional.empty())
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(lostIfReplaced(shard, failure)));
  }

  /** A position in a replaced log is reported like a position whose changes were trimmed. */
  private static Throwable lostIfReplaced(int shard, Throwable failure) {
    return failure instanceof ByssusException error && error.code() == ErrorCode.SESSION_LOST
        ? new ByssusException(
            ErrorCode.CHANGES_LOST,
            "the log of shard " + shard + " was replaced after this position; copy the shard again",
            error)
        : failure;
  }
}
