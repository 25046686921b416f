package io.byssus.dispatcher.reads;

import com.google.common.primitives.Ints;
import io.byssus.clustermap.reads.CallDeadline;
import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.kv.v1.GetBatchRequest;
import io.byssus.proto.kv.v1.GetBatchResponse;
import io.byssus.proto.kv.v1.GetBatchResponse.Result;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.runtime.BatchedCalls;
import io.byssus.runtime.CallCriticality;
import io.byssus.runtime.InternalFaults;
import io.byssus.runtime.RequestId;
import io.byssus.runtime.access.CallerName;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StreamTracer;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Serves one {@code GetBatch} call. A read counts as an open call until its result is sent. Results
 * that wait for a slow client are also bounded in size, for all calls together.
 */
public final class GetBatchCall {
  private static final int MESSAGE_BYTES = 256 * 1024;

  private final ReadPath reads;
  private final Executor loop;
  private final Semaphore bufferBytes;
  private final ServerCallStreamObserver<GetBatchResponse> caller;
  private final Context context = Context.current();
  private final BatchedCalls calls = BatchedCalls.current();
  private final Queue<Finished> finished = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean sendScheduled = new AtomicBoolean();

  /** After the start, only the event loop uses this. */
  private int unsent;

  private volatile boolean ended;

  private record Finished(Result result, Status status, StreamTracer call) {
    int bytes() {
      return result.getResponse().getSerializedSize();
    }
  }

  /**
   * Must be called by the call's handler.
   *
   * @param loop the single thread that sends the results
   * @param bufferBytes from {@link #newBuffer}, shared by all calls
   */
  public GetBatchCall(
      ReadPath reads,
      Executor loop,
      Semaphore bufferBytes,
      ServerCallStreamObserver<GetBatchResponse> caller) {
    this.reads = reads;
    this.loop = loop;
    this.bufferBytes = bufferBytes;
    this.caller = caller;
  }

  /** Returns one permit for each byte of results that may wait: an eighth of the heap. */
  public static Semaphore newBuffer() {
    return new Semaphore(Ints.saturatedCast(Runtime.getRuntime().maxMemory() / 8));
  }

  /** Starts all reads. Must be called by the call's handler. */
  public void start(GetBatchRequest batch, CallDeadline deadline) {
    unsent = batch.getReadsCount();
    String callerName = CallerName.current();
    List<StreamTracer> opened = new ArrayList<>();
    caller.setOnReadyHandler(this::scheduleSend);
    caller.setOnCancelHandler(() -> end(opened));
    // gRPC closes a call itself if it cannot send a message.
    caller.setOnCloseHandler(() -> end(opened));
    for (GetBatchRequest.Read read : batch.getReadsList()) {
      Result.Builder result = Result.newBuilder().setIndex(opened.size());
      StreamTracer call = calls.open(callerName);
      opened.add(call);
      String id =
          CallHeaders.isRequestId(read.getRequestId())
              ? read.getRequestId()
              : RequestId.current().orElse("");
      var unused =
          RequestId.call(id, () -> get(read.getGet(), deadline, call))
              .thenApply(this::reserve)
              .whenComplete(
                  (response, failure) -> {
                    if (failure == null) {
                      finish(result.setResponse(response), Status.OK, call);
                    } else if (!context.isCancelled()) {
                      RequestId.run(id, () -> fail(result, failure, call));
                    }
                  });
    }
  }

  private CompletableFuture<GetResponse> get(
      GetRequest request, CallDeadline deadline, StreamTracer call) {
    try {
      calls.checkLimit(call);
      ReadChecks.check(request);
      return CallCriticality.in(request.getOptions().getCriticality())
          .call(() -> reads.get(request, deadline));
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private GetResponse reserve(GetResponse response) {
    if (!bufferBytes.tryAcquire(response.getSerializedSize())) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          "results that clients have not read fill an eighth of this dispatcher's heap; retry"
              + " later");
    }
    return response;
  }

  private void end(List<StreamTracer> opened) {
    ended = true;
    opened.forEach(call -> call.streamClosed(Status.CANCELLED));
    if (!finished.isEmpty()) {
      scheduleSend();
    }
  }

  private void fail(Result.Builder result, Throwable failure, StreamTracer call) {
    ByssusException error =
        InternalFaults.tell(failure, KvServiceGrpc.getGetBatchMethod().getFullMethodName());
    finish(
        result.setStatus(GrpcErrors.status(error).toByteString()),
        error.code().status().toStatus(),
        call);
  }

  private void finish(Result.Builder result, Status status, StreamTracer call) {
    finished.add(new Finished(result.build(), status, call));
    scheduleSend();
  }

  private void scheduleSend() {
    if (sendScheduled.compareAndSet(false, true)) {
      loop.execute(this::send);
    }
  }

  private void send() {
    sendScheduled.set(false);
    while (ended && !finished.isEmpty()) {
      bufferBytes.release(finished.remove().bytes());
    }
    while (!finished.isEmpty() && caller.isReady()) {
      GetBatchResponse.Builder message = GetBatchResponse.newBuilder();
      int bytes = 0;
      while (!finished.isEmpty() && bytes < MESSAGE_BYTES) {
        Finished next = finished.remove();
        bufferBytes.release(next.bytes());
        message.addResults(next.result);
        bytes += next.result.getSerializedSize();
        next.call.streamClosed(next.status);
      }
      caller.onNext(message.build());
      unsent -= message.getResultsCount();
      if (unsent == 0) {
        caller.onCompleted();
      }
    }
  }
}
