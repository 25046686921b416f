package io.byssus.dispatcher.reads;

import io.byssus.clustermap.Threads;
import io.byssus.clustermap.reads.CallDeadline;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.Criticality;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.kv.v1.ResolveRequest;
import io.byssus.proto.kv.v1.TailChangesRequest;
import io.byssus.proto.kv.v1.TailChangesResponse;
import io.byssus.proto.kv.v1.TailServiceGrpc;
import io.byssus.runtime.CallCriticality;
import io.byssus.runtime.Rpcs;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/** Serves live tails of namespaces. One thread owns the state of all of them. */
public final class TailService implements BindableService, AutoCloseable {
  /** Each tail keeps one waiting read open for every shard. */
  private static final int MAX_TAILS = 16;

  private static final long KEEP_ALIVE_MS = 15_000;

  private final ReadPath reads;
  private final LongSupplier nanoTime;
  private final Set<Tail> tails = new HashSet<>();
  private final ScheduledExecutorService thread = Threads.scheduler("tails", 1);

  /** A service that reads through {@code reads}, so that quotas apply. */
  public TailService(ReadPath reads, LongSupplier nanoTime) {
    this.reads = reads;
    this.nanoTime = nanoTime;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(TailServiceGrpc.getServiceDescriptor())
        .serverStream(TailServiceGrpc.getTailChangesMethod(), this::tailChanges)
        .build();
  }

  private void tailChanges(
      TailChangesRequest request, ServerCallStreamObserver<TailChangesResponse> stream) {
    var resolve = ResolveRequest.newBuilder().setNamespace(request.getNamespace()).build();
    ReadChecks.check(resolve);
    // Waiting reads are numerous and can be repeated, so they must not displace other calls.
    Context context = CallCriticality.in(Criticality.SHEDDABLE);
    Tail tail = new Tail(request, stream, read -> read(context, read), thread, KEEP_ALIVE_MS);
    synchronized (tails) {
      tails.removeIf(Tail::hasEnded);
      if (thread.isShutdown()) {
        throw stopping();
      }
      if (tails.size() >= MAX_TAILS) {
        throw new ByssusException(
            ErrorCode.OVERLOADED,
            "this dispatcher already serves "
                + MAX_TAILS
                + " tails, which is the limit; close one, or use another dispatcher");
      }
      tails.add(tail);
    }
    stream.setOnCancelHandler(() -> {});
    stream.setOnReadyHandler(tail::resume);
    tail.start(reads.resolve(resolve, deadline()));
  }

  private CompletableFuture<ReadChangesResponse> read(Context context, ReadChangesRequest request) {
    Context before = context.attach();
    try {
      return reads.readChanges(request, deadline());
    } finally {
      context.detach(before);
    }
  }

  /** Longer than a read waits for a change. */
  private CallDeadline deadline() {
    return CallDeadline.after(Duration.ofSeconds(10), nanoTime);
  }

  private static ByssusException stopping() {
    return new ByssusException(
        ErrorCode.SHUTTING_DOWN, "this dispatcher is stopping; use another one");
  }

  @Override
  public void close() {
    synchronized (tails) {
      tails.forEach(tail -> tail.stop(stopping()));
      tails.clear();
      thread.shutdown();
    }
  }
}
