package io.byssus.dispatcher.reads;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.DelayedShards;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.kv.v1.RecordChange;
import io.byssus.proto.kv.v1.ResolveResponse;
import io.byssus.proto.kv.v1.TailChangesRequest;
import io.byssus.proto.kv.v1.TailChangesResponse;
import io.byssus.runtime.Rpcs;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One live tail: a long poll of each shard, merged into one stream.
 *
 * <p>A response that arrives while the caller is not reading is discarded and requested again
 * later, so a slow caller occupies no memory and misses no change. All state belongs to one thread.
 */
final class Tail {
  private static final int WAIT_MS = 4_000;
  private static final int MAX_BYTES = 64 * 1024;

  /** Collects the changes of a busy shard into fewer responses. */
  private static final long BATCH_DELAY_MS = 100;

  private static final long RETRY_DELAY_MS = 1_000;
  private static final int MAX_START_ATTEMPTS = 3;

  private final TailChangesRequest request;
  private final ServerCallStreamObserver<TailChangesResponse> caller;
  private final Function<ReadChangesRequest, CompletableFuture<ReadChangesResponse>> reads;
  private final ScheduledExecutorService thread;
  private final long keepAliveMs;

  /** The next read of each shard that waits for the stream to begin or for the caller to read. */
  private final List<ReadChangesRequest> paused = new ArrayList<>();

  /** The shards whose last read failed. */
  private final Set<Integer> delayed = new TreeSet<>();

  private Set<Integer> reportedDelayed = Set.of();
  private int shardsWithoutPosition;
  private volatile boolean failed;

  Tail(
      TailChangesRequest request,
      ServerCallStreamObserver<TailChangesResponse> caller,
      Function<ReadChangesRequest, CompletableFuture<ReadChangesResponse>> reads,
      ScheduledExecutorService thread,
      long keepAliveMs) {
    this.request = request;
    this.caller = caller;
    this.reads = reads;
    this.thread = thread;
    this.keepAliveMs = keepAliveMs;
  }

  boolean hasEnded() {
    return failed || caller.isCancelled();
  }

  /** Begins when the namespace has been resolved. */
  void start(CompletableFuture<ResolveResponse> namespace) {
    var unused =
        namespace.whenComplete(
            (found, failure) ->
                after(0, failure == null ? () -> begin(found) : () -> fail(failure)));
  }

  /** Continues because the caller can take more. */
  void resume() {
    after(0, this::readPaused);
    after(0, this::reportDelayed);
  }

  void stop(ByssusException reason) {
    after(0, () -> fail(reason));
  }

  private void begin(ResolveResponse namespace) {
    shardsWithoutPosition = namespace.getShardCount();
    var first =
        ReadChangesRequest.newBuilder()
            .setNamespace(request.getNamespace())
            .setNamespaceId(namespace.getNamespaceId());
    for (int shard = 0; shard < namespace.getShardCount(); shard++) {
      read(first.setShard(shard).build(), 1);
    }
  }

  private void read(ReadChangesRequest read, int attempt) {
    var unused =
        reads
            .apply(read)
            .whenComplete(
                (page, failure) ->
                    after(
                        0,
                        failure == null
                            ? () -> received(read, page)
                            : () -> retry(read, attempt, failure)));
  }

  private void received(ReadChangesRequest read, ReadChangesResponse page) {
    if (delayed.remove(read.getShard())) {
      after(BATCH_DELAY_MS, this::reportDelayed);
    }
    ReadChangesRequest next =
        read.toBuilder()
            .setAfter(page.getPosition())
            .setSkip(page.getSkip())
            .setWaitMs(WAIT_MS)
            .setMaxBytes(MAX_BYTES)
            .build();
    if (shardsWithoutPosition > 0) {
      paused.add(next);
      if (--shardsWithoutPosition == 0) {
        caller.onNext(TailChangesResponse.getDefaultInstance());
        after(keepAliveMs, this::keepAlive);
        readPaused();
      }
    } else if (caller.isReady()) {
      send(page.getChangesList());
      after(page.getCaughtUp() ? BATCH_DELAY_MS : 0, () -> read(next, 1));
    } else {
      paused.add(read);
    }
  }

  private void send(List<RecordChange> changes) {
    List<RecordChange> selected =
        changes.stream()
            .filter(
                each -> each.getKey().getPartitionKey().startsWith(request.getPartitionKeyPrefix()))
            .toList();
    if (!selected.isEmpty()) {
      caller.onNext(TailChangesResponse.newBuilder().addAllChanges(selected).build());
    }
  }

  private void reportDelayed() {
    if (!delayed.equals(reportedDelayed)) {
      sendDelayed();
    }
  }

  /** Keeps a proxy from closing an idle stream. */
  private void keepAlive() {
    sendDelayed();
    after(keepAliveMs, this::keepAlive);
  }

  private void sendDelayed() {
    if (caller.isReady()) {
      reportedDelayed = Set.copyOf(delayed);
      var shards = DelayedShards.newBuilder().addAllShards(delayed);
      caller.onNext(TailChangesResponse.newBuilder().setDelayed(shards).build());
    }
  }

  private void readPaused() {
    if (shardsWithoutPosition == 0) {
      paused.forEach(each -> read(each, 1));
      paused.clear();
    }
  }

  /** After the stream has begun, an unavailable shard only delays its own changes. */
  private void retry(ReadChangesRequest read, int attempt, Throwable failure) {
    boolean temporary =
        Rpcs.causeOf(failure) instanceof ByssusException e
            && (e.code().retryAfter().isPresent() || e.code() == ErrorCode.DEADLINE_PASSED);
    if (temporary && (shardsWithoutPosition == 0 || attempt < MAX_START_ATTEMPTS)) {
      if (shardsWithoutPosition == 0 && delayed.add(read.getShard())) {
        after(BATCH_DELAY_MS, this::reportDelayed);
      }
      // A retry does not wait for a change, so that a recovery is reported at once.
      after(RETRY_DELAY_MS, () -> read(read.toBuilder().clearWaitMs().build(), attempt + 1));
    } else {
      fail(failure);
    }
  }

  private void fail(Throwable failure) {
    failed = true;
    caller.onError(Rpcs.toGrpc(failure));
  }

  /** Runs a step on the thread, unless the tail has ended by then. */
  private void after(long delayMs, Runnable step) {
    Runnable guarded =
        () -> {
          try {
            if (!hasEnded()) {
              step.run();
            }
          } catch (RuntimeException e) {
            fail(e);
          }
        };
    try {
      var unused = thread.schedule(guarded, delayMs, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The service has stopped, and has ended every tail.
    }
  }
}
