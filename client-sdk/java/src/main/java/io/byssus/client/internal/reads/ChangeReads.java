package io.byssus.client.internal.reads;

import static io.byssus.client.internal.Access.access;

import com.google.protobuf.ByteString;
import io.byssus.client.Criticality;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.Cancellations;
import io.byssus.client.calls.Durations;
import io.byssus.client.calls.ResolvedNamespace;
import io.byssus.client.calls.RetriedCall;
import io.byssus.client.internal.Blocking;
import io.byssus.client.internal.Failures;
import io.byssus.client.internal.ReadTerms;
import io.byssus.client.internal.admin.ResumedStream;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.kv.v1.ReadChunkRequest;
import io.byssus.proto.kv.v1.ReadChunkResponse;
import io.byssus.proto.kv.v1.TailChangesRequest;
import io.byssus.proto.kv.v1.TailChangesResponse;
import io.byssus.proto.kv.v1.TailServiceGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The calls behind {@code NamespaceChanges}. They go to dispatchers, also in direct mode. */
public record ChangeReads(ReadPath path, String name, ResolvedNamespace namespace) {
  /** How long a dispatcher may take to receive a change retention that was just set. */
  private static final long MAP_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Waiting reads are numerous and can be repeated, so they must not displace write streams. */
  private static final ReadOptions SHEDDABLE =
      ReadOptions.defaults().withCriticality(Criticality.SHEDDABLE);

  /**
   * Resolves a namespace; blocks.
   *
   * @param namespaceId the id that every call requires; 0: the name's current id
   */
  public static ChangeReads open(ReadPath path, String name, int namespaceId) {
    ResolvedNamespace current = Blocking.read(path.resolve(name));
    int id = namespaceId == 0 ? current.id() : namespaceId;
    return new ChangeReads(path, name, current.withId(id));
  }

  public CompletableFuture<ReadChangesResponse> position(int shard) {
    long mapArrived = path.calls().now() + MAP_DELAY_NANOS;
    CompletableFuture<ReadChangesResponse> result = new CompletableFuture<>();
    send(
        KvServiceGrpc.getReadChangesMethod(),
        request(shard).build(),
        ReadOptions.defaults(),
        0,
        failure ->
            failure.retryable()
                || (failure.code() == ErrorCode.CHANGES_NOT_RETAINED
                    && path.calls().now() - mapArrived < 0),
        result,
        result::complete);
    return result;
  }

  /** Reads whole positions, with several calls if the last position exceeds one response. */
  public CompletableFuture<ReadChangesResponse> changes(
      int shard, Position after, Duration wait, int maxBytes) {
    int waitMillis = (int) Math.min(Integer.MAX_VALUE, Math.max(0, Durations.millis(wait)));
    CompletableFuture<ReadChangesResponse> result = new CompletableFuture<>();
    read(
        request(shard).setAfter(after.packed()).setWaitMs(waitMillis).setMaxBytes(maxBytes).build(),
        ReadChangesResponse.newBuilder(),
        result);
    return result;
  }

  private void read(
      ReadChangesRequest request,
      ReadChangesResponse.Builder page,
      CompletableFuture<ReadChangesResponse> result) {
    send(
        KvServiceGrpc.getReadChangesMethod(),
        request,
        SHEDDABLE,
        TimeUnit.MILLISECONDS.toNanos(request.getWaitMs()),
        CallFailure::retryable,
        result,
        response -> {
          page.addAllChanges(response.getChangesList());
          if (response.getSkip() == 0) {
            result.complete(
                page.setPosition(response.getPosition())
                    .setCaughtUp(response.getCaughtUp())
                    .build());
            return;
          }
          ReadChangesRequest.Builder rest = request(request.getShard());
          try {
            read(
                rest.setAfter(response.getPosition()).setSkip(response.getSkip()).build(),
                page,
                result);
          } catch (RuntimeException e) {
            // The client was closed between the two calls.
            result.completeExceptionally(e);
          }
        });
  }

  public CompletableFuture<ReadChunkResponse> chunk(
      int shard, Optional<Key> after, Position atLeast, int maxBytes) {
    ReadChunkRequest.Builder request =
        ReadChunkRequest.newBuilder()
            .setNamespace(name)
            .setNamespaceId(namespace.id())
            .setShard(shard)
            .setAtLeast(atLeast.packed())
            .setMaxBytes(maxBytes);
    after.ifPresent(key -> request.setAfter(access().toProto(key)));
    CompletableFuture<ReadChunkResponse> result = new CompletableFuture<>();
    send(
        KvServiceGrpc.getReadChunkMethod(),
        request.build(),
        ReadOptions.defaults(),
        0,
        CallFailure::retryable,
        result,
        result::complete);
    return result;
  }

  public ResumedStream<TailChangesRequest, TailChangesResponse> tail(byte[] prefix) {
    TailChangesRequest request =
        TailChangesRequest.newBuilder()
            .setNamespace(name)
            .setPartitionKeyPrefix(ByteString.copyFrom(prefix))
            .build();
    return new ResumedStream<>(
        path.calls(),
        TailServiceGrpc.getTailChangesMethod(),
        () -> request,
        path.defaults().requestId(),
        Durations.nanos(path.defaults().readDeadline()));
  }

  private ReadChangesRequest.Builder request(int shard) {
    return ReadChangesRequest.newBuilder()
        .setNamespace(name)
        .setNamespaceId(namespace.id())
        .setShard(shard);
  }

  /**
   * Starts a call.
   *
   * @param waitNanos how long the cluster may hold the call; added to its deadlines
   * @param result fails with the call; cancelling it ends the call
   */
  private <Q, R> void send(
      MethodDescriptor<Q, R> method,
      Q request,
      ReadOptions options,
      long waitNanos,
      Predicate<CallFailure> retry,
      CompletableFuture<?> result,
      Consumer<R> onResponse) {
    ReadTerms terms = path.terms(options);
    RetriedCall<Q, R> call =
        new RetriedCall<>(
            path.calls().withLongerAttempts(waitNanos),
            method,
            () -> request,
            terms.tag(),
            terms.deadline() + waitNanos,
            retry,
            new RetriedCall.Outcome<>(
                onResponse,
                failure ->
                    result.completeExceptionally(Failures.read(failure, terms.requestId()))));
    Cancellations.passOn(result, call);
    call.start();
  }
}
