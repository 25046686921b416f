package io.byssus.clustermap.replicas;

import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.proto.internal.v1.WatchReplicasRequest;
import io.byssus.proto.internal.v1.WatchReplicasResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows one server's stream of replica reports into the board, and reconnects for ever. */
public final class ReplicaWatcher implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ReplicaWatcher.class);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

  private final Replica server;
  private final ServerChannels channels;
  private final ReplicaBoard board;
  private final ScheduledExecutorService timer;
  private final Backoff backoff;
  private final AtomicBoolean closed = new AtomicBoolean();

  private volatile ClientCall<WatchReplicasRequest, WatchReplicasResponse> call;

  public ReplicaWatcher(
      Replica server,
      ServerChannels channels,
      ReplicaBoard board,
      ScheduledExecutorService timer,
      RandomGenerator random) {
    this.server = server;
    this.channels = channels;
    this.board = board;
    this.timer = timer;
    this.backoff = new Backoff(FIRST_PAUSE, MAX_PAUSE, random);
  }

  public Replica server() {
    return server;
  }

  /** Starts to follow. */
  public void start() {
    // Not part of the call or the map that happens to start it.
    Context.ROOT.run(this::connect);
  }

  private void connect() {
    if (closed.get()) {
      return;
    }
    channels.lookFor(server.address());
    call =
        channels
            .to(server.address())
            .newCall(ShardServiceGrpc.getWatchReplicasMethod(), CallOptions.DEFAULT);
    ClientCalls.asyncServerStreamingCall(
        call, WatchReplicasRequest.newBuilder().setIncludeStandby(true).build(), new Reports());
    if (closed.get()) {
      cancel();
    }
  }

  private final class Reports implements StreamObserver<WatchReplicasResponse> {
    private boolean heard;

    @Override
    public void onNext(WatchReplicasResponse step) {
      if (closed.get()) {
        return;
      }
      if (!step.getNodeId().isEmpty() && !step.getNodeId().equals(server.nodeId())) {
        log.debug("Reached another server: wanted={} found={}", server.nodeId(), step.getNodeId());
        cancel();
        channels.reconnectUnlessAt(server.address(), step.getNodeId());
        return;
      }
      if (!heard) {
        log.info(
            "Receiving replica status from a server: server={} address={} replicas={}",
            server.nodeId(),
            server.address(),
            step.getReplicasCount());
      }
      board.heard(server.nodeId(), step, !heard);
      heard = true;
      backoff.reset();
    }

    @Override
    public void onError(Throwable failure) {
      boolean denied = Status.fromThrowable(failure).getCode() == Status.Code.PERMISSION_DENIED;
      ended(
          failure.getMessage(),
          denied ? ClusterMapWatcher.DENIED_PAUSE.toNanos() : backoff.nextNanos());
    }

    @Override
    public void onCompleted() {
      ended("the server ended the stream", backoff.nextNanos());
    }

    private void ended(String reason, long pauseNanos) {
      board.disconnected(server.nodeId());
      if (closed.get()) {
        return;
      }
      if (heard) {
        log.info(
            "No longer receiving replica status from a server: server={} reason={}",
            server.nodeId(),
            reason);
      }
      try {
        timer.schedule(ReplicaWatcher.this::connect, pauseNanos, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        log.debug("The process is stopping");
      }
    }
  }

  private void cancel() {
    call.cancel("no longer watched", null);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true) && call != null) {
      cancel();
    }
  }
}
