package io.byssus.server;

import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SnapshotResult;
import io.byssus.proto.internal.v1.SnapshotTask;
import io.byssus.runtime.AssignedTasks;
import io.byssus.runtime.Await;
import io.byssus.runtime.ServiceLoop;
import io.byssus.snapshots.Progress;
import io.byssus.wal.ElapsedClock;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the snapshot tasks that heartbeat responses bring, one at a time. */
final class SnapshotLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SnapshotLoop.class);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** After this wait for the log's end, the control plane asks another replica. */
  private static final Duration LOG_END_TIMEOUT = Duration.ofMinutes(2);

  private final ReplicaHost host;
  private final Optional<SnapshotUploader> uploader;
  private final Progress pace;
  private final ServiceLoop loop;
  private final AssignedTasks<SnapshotTask, Request> requests =
      new AssignedTasks<>(
          SnapshotTask::getId,
          task -> Optional.of(new Request(task)),
          request -> request.cancelled = true);
  private Request current;

  /** A task, when it arrived by the replicas' clock, and its result. */
  private static final class Request {
    final SnapshotTask task;
    final long nanos = ElapsedClock.OF_PROCESS.getAsLong();
    volatile Optional<SnapshotResult> result = Optional.empty();
    volatile boolean cancelled;

    Request(SnapshotTask task) {
      this.task = task;
    }
  }

  /**
   * Starts the loop.
   *
   * @param uploader empty if this server has no store
   */
  SnapshotLoop(ReplicaHost host, Optional<SnapshotUploader> uploader, long bytesPerSecond) {
    this.host = host;
    this.uploader = uploader;
    Progress abort = bytes -> requireWanted();
    this.pace = abort.limitedTo(bytesPerSecond);
    this.loop =
        ServiceLoop.named("snapshots")
            .interval(Duration.ofMinutes(1))
            .closeTimeout(Await.FOREVER)
            .build(this::step);
    loop.start();
  }

  void report(HeartbeatRequest.Builder heartbeat) {
    requests.all().forEach(request -> request.result.ifPresent(heartbeat::addSnapshotResults));
  }

  void answered(HeartbeatResponse response) {
    requests.assign(response.getSnapshotTasksList());
    if (response.getSnapshotTasksCount() > 0) {
      loop.wakeUp();
    }
  }

  private List<Request> open() {
    return requests.all().stream().filter(request -> request.result.isEmpty()).toList();
  }

  private void requireWanted() throws InterruptedIOException {
    if (current.cancelled || !loop.isOpen()) {
      throw new InterruptedIOException("the upload was abandoned");
    }
  }

  private void step() {
    for (List<Request> open = open(); !open.isEmpty() && loop.pause(PAUSE); open = open()) {
      open.forEach(this::attempt);
    }
  }

  private void attempt(Request request) {
    SnapshotTask task = request.task;
    SnapshotResult.Builder result =
        SnapshotResult.newBuilder().setTask(task.getId()).setShard(task.getShard());
    try {
      current = request;
      requireWanted();
      SnapshotUploader configured =
          uploader.orElseThrow(
              () -> new IOException("it has no object store; set store.url and restart it"));
      Replica replica = host.replica(task.getShard());
      if (!task.getAsIs() && !hasReachedEnd(replica, request.nanos)) {
        return;
      }
      ShardSnapshot snapshot = configured.upload(replica.open(), task, pace);
      log.debug("Uploaded a snapshot: shard={} folder={}", task.getShard(), snapshot.getFolder());
      result.setSnapshot(snapshot);
    } catch (IOException | ByssusException | ReplayHaltedException e) {
      result.setError(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      log.error("Failed to upload a snapshot: shard={}", task.getShard(), e);
      result.setError(e.toString());
    }

    // An upload that ends because the server stops is no failure of the task.
    if (loop.isOpen()) {
      request.result = Optional.of(result.build());
    }
  }

  /**
   * Whether the replica holds every write that was acknowledged before the task arrived. A restore
   * to a time before the drop of a discarded namespace must find an earlier snapshot.
   */
  private static boolean hasReachedEnd(Replica replica, long requestNanos) throws IOException {
    if (replica.isWhole()
        && replica.atEndNanos() - requestNanos >= 0
        && replica.open().space().discarded().isEmpty()) {
      return true;
    }
    if (ElapsedClock.OF_PROCESS.getAsLong() - requestNanos > LOG_END_TIMEOUT.toNanos()) {
      throw new IOException("the replica does not reach the log's end; check Kafka and its lag");
    }
    return false;
  }

  @Override
  public void close() {
    loop.close();
  }
}
