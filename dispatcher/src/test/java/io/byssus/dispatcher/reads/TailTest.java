package io.byssus.dispatcher.reads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.Threads;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.DelayedShards;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.kv.v1.RecordChange;
import io.byssus.proto.kv.v1.ResolveResponse;
import io.byssus.proto.kv.v1.TailChangesRequest;
import io.byssus.proto.kv.v1.TailChangesResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TailTest {
  private final ScheduledExecutorService thread = Threads.scheduler("tail-test", 1);
  private final BlockingQueue<Read> reads = new LinkedBlockingQueue<>();
  private final Stream caller = new Stream();
  private final Tail tail =
      new Tail(
          TailChangesRequest.getDefaultInstance(),
          caller,
          this::read,
          thread,
          TimeUnit.HOURS.toMillis(1));

  private record Read(
      ReadChangesRequest request, CompletableFuture<ReadChangesResponse> response) {}

  private CompletableFuture<ReadChangesResponse> read(ReadChangesRequest request) {
    Read read = new Read(request, new CompletableFuture<>());
    reads.add(read);
    return read.response();
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(30, TimeUnit.SECONDS), "timed out");
  }

  private static ReadChangesResponse changeAt(long position) {
    return ReadChangesResponse.newBuilder()
        .setPosition(position)
        .addChanges(RecordChange.newBuilder().setPosition(position))
        .build();
  }

  private static TailChangesResponse delayed(Integer... shards) {
    return TailChangesResponse.newBuilder()
        .setDelayed(DelayedShards.newBuilder().addAllShards(List.of(shards)))
        .build();
  }

  @BeforeEach
  void begin() throws InterruptedException {
    tail.start(
        CompletableFuture.completedFuture(ResolveResponse.newBuilder().setShardCount(1).build()));
    next(reads).response().complete(ReadChangesResponse.newBuilder().setPosition(10).build());
    assertEquals(TailChangesResponse.getDefaultInstance(), next(caller.events));
  }

  @AfterEach
  void stop() {
    thread.shutdownNow();
  }

  @Test
  void aSlowCallerStopsTheReadsAndMissesNothing() throws Exception {
    caller.ready = false;
    Read first = next(reads);
    // The first wait lets the tail subscribe to the read, and the second lets it take the response.
    thread.submit(() -> {}).get();
    first.response().complete(changeAt(11));
    thread.submit(() -> {}).get();
    assertTrue(reads.isEmpty() && caller.events.isEmpty());

    caller.ready = true;
    tail.resume();
    Read again = next(reads);
    assertEquals(10, again.request().getAfter());
    again.response().complete(changeAt(11));
    assertEquals(11, ((TailChangesResponse) next(caller.events)).getChanges(0).getPosition());
    assertEquals(11, next(reads).request().getAfter());
  }

  @Test
  void anUnavailableShardIsReportedAndReadAgainButLostChangesEndTheStream() throws Exception {
    next(reads).response().completeExceptionally(new ByssusException(ErrorCode.NO_REPLICA, "down"));
    assertEquals(delayed(0), next(caller.events));
    Read again = next(reads);
    assertEquals(10, again.request().getAfter());
    again.response().complete(ReadChangesResponse.newBuilder().setPosition(10).build());
    assertEquals(delayed(), next(caller.events));
    next(reads)
        .response()
        .completeExceptionally(new ByssusException(ErrorCode.CHANGES_LOST, "trimmed"));
    assertEquals("trimmed", Status.fromThrowable((Throwable) next(caller.events)).getDescription());
    assertTrue(tail.hasEnded());
  }

  @Test
  void anIdleStreamKeepsSendingResponses() throws Exception {
    Stream idle = new Stream();
    next(reads);
    new Tail(TailChangesRequest.getDefaultInstance(), idle, this::read, thread, 1)
        .start(
            CompletableFuture.completedFuture(
                ResolveResponse.newBuilder().setShardCount(1).build()));
    next(reads).response().complete(ReadChangesResponse.newBuilder().setPosition(10).build());
    assertEquals(TailChangesResponse.getDefaultInstance(), next(idle.events));
    assertEquals(delayed(), next(idle.events));
    assertEquals(delayed(), next(idle.events));
  }

  private static final class Stream extends ServerCallStreamObserver<TailChangesResponse> {
    final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
    volatile boolean ready = true;

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void onNext(TailChangesResponse response) {
      events.add(response);
    }

    @Override
    public void onError(Throwable failure) {
      events.add(failure);
    }

    @Override
    public void onCompleted() {
      events.add("completed");
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void request(int count) {}
  }
}
