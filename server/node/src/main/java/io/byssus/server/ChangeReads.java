package io.byssus.server;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.proto.internal.v1.ShardReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.storage.ChangeReader;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Serves the long polls for a namespace's changes. A waiting call holds no thread. */
final class ChangeReads {
  /** The part of a call's deadline that is reserved for reading and responding. */
  private static final long RESPONSE_MILLIS = 400;

  private final ReadViews views;

  ChangeReads(ReadViews views) {
    this.views = views;
  }

  /** Reads changes. If there are none, waits for one and reads again. */
  CompletableFuture<ReadChangesResponse> poll(Replica replica, ShardReadChangesRequest request) {
    ReadChangesRequest read = request.getRead();
    if (read.getWaitMs() == 0 || read.getAfter() == Position.NONE) {
      return read(replica, request);
    }
    CompletableFuture<Void> change = replica.open().changes().nextChange(read.getNamespaceId());
    try {
      return read(replica, request)
          .thenCompose(
              page ->
                  page.getChangesCount() > 0
                      ? CompletableFuture.completedFuture(page)
                      : await(change, read).thenCompose(ended -> read(replica, request)))
          .whenComplete((page, failure) -> change.cancel(false));
    } catch (RuntimeException e) {
      change.cancel(false);
      throw e;
    }
  }

  /** Completes normally at the next change, and when the time is up. */
  private CompletableFuture<Void> await(CompletableFuture<Void> change, ReadChangesRequest read) {
    Deadline deadline = Context.current().getDeadline();
    long millis =
        deadline == null
            ? read.getWaitMs()
            : Math.min(
                read.getWaitMs(), deadline.timeRemaining(TimeUnit.MILLISECONDS) - RESPONSE_MILLIS);
    Waiting<Void> waiting =
        new Waiting<>(
            change, () -> {}, () -> new ByssusException(ErrorCode.DEADLINE_PASSED, "no change"));
    return views
        .waits()
        .until(waiting, Duration.ofMillis(Math.max(0, millis)))
        .exceptionally(timeout -> null);
  }

  private CompletableFuture<ReadChangesResponse> read(
      Replica replica, ShardReadChangesRequest request) {
    return views.read(
        replica, request.getView(), readable -> read(readable.shard().changes(), request));
  }

  private static ReadChangesResponse read(ChangeReader reader, ShardReadChangesRequest request) {
    // Read first: rules that arrive after a failed read must not turn it into a permanent error.
    long rulesVersion = reader.rulesVersion(request.getRead().getNamespaceId());
    try {
      return reader.changes(request.getRead());
    } catch (ByssusException e) {
      if (e.code() == ErrorCode.CHANGES_NOT_RETAINED
          && Long.compareUnsigned(rulesVersion, request.getRetainingRulesVersion()) < 0) {
        throw new ByssusException(
            ErrorCode.REPLICA_BEHIND,
            "the namespace's change retention has not reached the shard yet",
            e);
      }
      throw e;
    }
  }
}
