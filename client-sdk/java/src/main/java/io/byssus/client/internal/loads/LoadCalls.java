package io.byssus.client.internal.loads;

import com.google.protobuf.ByteString;
import io.byssus.client.calls.Attempt;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.CallTag;
import io.byssus.client.calls.Calls;
import io.byssus.client.calls.Dispatcher;
import io.byssus.client.calls.LiveCalls;
import io.byssus.client.internal.Blocking;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.CommitFileLoadRequest;
import io.byssus.proto.admin.v1.CommitFileLoadResponse;
import io.byssus.proto.admin.v1.FileLoadServiceGrpc;
import io.byssus.proto.admin.v1.PartHeader;
import io.byssus.proto.admin.v1.UploadPartRequest;
import io.byssus.proto.admin.v1.UploadPartResponse;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The blocking calls of a load from files, with the retries of {@link LoadRetry}.
 *
 * @param progress receives why a call is delayed
 */
public record LoadCalls(Calls calls, String requestId, Consumer<String> progress) {
  /** The dispatcher detects a stalled server sooner, but a quota may delay a block for long. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(10);

  /** The leader lists the load's folder, which can have 200,000 objects. */
  private static final Duration LIST_TIMEOUT = Duration.ofMinutes(5);

  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(15);

  /** Uploads the part that a spool has encoded last. */
  public void upload(PartHeader header, ShardSpool spool, long storedBytes) throws IOException {
    LoadRetry retry = new LoadRetry(calls, requestId, progress);
    Dispatcher dispatcher = null;
    while (true) {
      dispatcher = calls.dispatchers().pick(dispatcher);
      try (var call = new Call<>(dispatcher, FileLoadServiceGrpc.getUploadPartMethod())) {
        var first = UploadPartRequest.newBuilder().setHeader(header).build();
        call.attempt.openStream(first, CallTag.of(requestId));
        sendBlocks(call, spool, storedBytes);
        if (call.succeeds()) {
          return;
        }
        retry.after(call.failure);
      }
    }
  }

  private static void sendBlocks(
      Call<UploadPartRequest, UploadPartResponse> call, ShardSpool spool, long storedBytes)
      throws IOException {
    long offset = 0;
    while (offset < storedBytes && call.await(() -> call.attempt.isReady())) {
      ByteString block = spool.block(offset);
      call.attempt.send(UploadPartRequest.newBuilder().setBlock(block).build());
      offset += block.size();
    }
    if (offset == storedBytes) {
      call.attempt.endRequests();
    }
  }

  /** Makes one call of a commit. */
  public CommitFileLoadResponse commit(CommitFileLoadRequest request) {
    LoadRetry retry = new LoadRetry(calls, requestId, progress);
    long timeout = (request.getWaitOnly() ? POLL_TIMEOUT : LIST_TIMEOUT).toNanos();
    Dispatcher dispatcher = null;
    while (true) {
      dispatcher = calls.dispatchers().pick(dispatcher);
      try (var call = new Call<>(dispatcher, FileLoadServiceGrpc.getCommitFileLoadMethod())) {
        long now = calls.now();
        call.attempt.start(request, CallTag.of(requestId), now, now + timeout, Attempt.UNARY);
        if (call.succeeds()) {
          return call.response;
        }
        retry.after(call.failure);
      }
    }
  }

  /** One attempt, for which the caller's thread waits. */
  private final class Call<Q, R> implements Attempt.Listener<R>, LiveCalls.Call, AutoCloseable {
    final Attempt<Q, R> attempt;
    volatile R response;
    volatile CallFailure failure;
    private final Semaphore events = new Semaphore(0);
    private volatile boolean ended;

    Call(Dispatcher dispatcher, MethodDescriptor<Q, R> method) {
      attempt = new Attempt<>(dispatcher, method, this);
      calls.live().begin(this);
    }

    @Override
    public void message(R message) {
      response = message;
    }

    @Override
    public void ready() {
      events.release();
    }

    @Override
    public synchronized void ended(CallFailure cause) {
      if (!ended) {
        failure = cause == null && response == null ? CallFailure.endedEarly() : cause;
        ended = true;
        events.release();
      }
    }

    @Override
    public void abort(CallFailure cause) {
      ended(cause);
    }

    /** Waits for a condition; false if the attempt ends first. */
    boolean await(BooleanSupplier condition) {
      try {
        while (!ended && !condition.getAsBoolean()) {
          if (!events.tryAcquire(STALL_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
            abort(CallFailure.local(ErrorCode.DEADLINE_PASSED, "the upload of a part has stalled"));
          }
        }
        return !ended;
      } catch (InterruptedException e) {
        throw Blocking.interrupted(e);
      }
    }

    boolean succeeds() {
      await(() -> false);
      return failure == null;
    }

    @Override
    public void close() {
      calls.live().end(this);
      attempt.stop();
    }
  }
}
