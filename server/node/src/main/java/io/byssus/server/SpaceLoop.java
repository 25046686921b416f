package io.byssus.server;

import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.runtime.ServiceLoop;
import io.byssus.storage.ShardSpace;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the compactions that an operator requests, and otherwise maintains the {@link DiskReserve}.
 *
 * <p>A replica is compacted once it has caught up, so that it has the latest deletions. One that
 * has halted is first rescued, and catches up with half of the reserve. A compaction that fails
 * halts its replica. If it fails after a rescue, another one repeats it with the whole reserve.
 */
final class SpaceLoop implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration BUSY_INTERVAL = Duration.ofMillis(200);

  private enum Stage {
    REQUESTED,
    CATCHING_UP,
    COMPACTING,
    REPEATING
  }

  /** The compaction of one replica. */
  private static final class Request {
    final Set<Integer> namespaces = new HashSet<>();
    Stage stage = Stage.REQUESTED;

    /** The work of the stage, and its failure. */
    CompletableFuture<Optional<String>> work = CompletableFuture.completedFuture(Optional.empty());

    /** Whether another request has arrived after the compaction began. */
    boolean again;

    /** Until a rescue, a failed compaction may have lost the deletions with the memtable. */
    boolean rescued;
  }

  private final ReplicaHost host;
  private final Map<Integer, Request> requests = new HashMap<>();
  private final Map<Integer, String> failures = new TreeMap<>();
  private final ServiceLoop loop =
      ServiceLoop.named("space")
          .interval(INTERVAL)
          // An interrupt would close the reserve's file in the middle of a write.
          .unblockWith(() -> {})
          .build(this::step);

  SpaceLoop(ReplicaHost host) {
    this.host = host;
  }

  SpaceLoop start() {
    loop.start();
    return this;
  }

  /** Starts to compact a namespace in every replica; 0 stands for all namespaces. */
  synchronized void compact(int namespaceId) {
    failures.clear();
    for (Replica replica : host.replicas()) {
      Request request = requests.computeIfAbsent(replica.shard(), shard -> new Request());
      request.namespaces.add(namespaceId);
      request.again |= request.stage.compareTo(Stage.COMPACTING) >= 0;
    }
    loop.wakeUp();
  }

  /** The number of replicas whose compaction has not ended. Call it before {@link #failures}. */
  synchronized int pending() {
    return requests.size();
  }

  /** Why the last compaction of replicas has failed. */
  synchronized List<String> failures() {
    return failures.entrySet().stream()
        .map(each -> "shard " + each.getKey() + ": " + each.getValue())
        .toList();
  }

  private void step() throws IOException {
    boolean shared = false;
    while (pending() > 0) {
      if (!shared && host.replicas().stream().anyMatch(StorageRetries::hasFailed)) {
        host.rescues.reserve().share();
        shared = true;
      }
      advanceAll();
      if (!loop.pause(BUSY_INTERVAL)) {
        return;
      }
    }
    maintainReserve();
  }

  private void maintainReserve() throws IOException {
    long bytes = 0;
    boolean complete = !host.replicas().isEmpty();
    for (Replica replica : host.replicas()) {
      try {
        bytes += replica.open().space().diskBytes();
      } catch (ByssusException notOpen) {
        complete = false;
      }
    }
    host.rescues.reserve().maintain(bytes, complete);
  }

  private synchronized void advanceAll() {
    requests
        .entrySet()
        .removeIf(
            each ->
                host.find(each.getKey()).map(held -> advance(held, each.getValue())).orElse(true));
  }

  /** Returns whether the request has ended. */
  private boolean advance(Replica replica, Request request) {
    if (!request.work.isDone()) {
      return false;
    }
    Optional<String> failure = request.work.join();
    return switch (request.stage) {
      case REQUESTED ->
          StorageRetries.hasFailed(replica)
              ? rescue(replica, request, Stage.CATCHING_UP)
              : compact(replica, request);
      case CATCHING_UP -> !Rescues.isPlaceholder(replica) && compact(replica, request);
      case COMPACTING ->
          failure.isPresent() && StorageRetries.hasFailed(replica)
              ? rescue(replica, request, request.rescued ? Stage.REPEATING : Stage.CATCHING_UP)
              : end(replica, request, failure);
      case REPEATING -> end(replica, request, failure);
    };
  }

  private boolean rescue(Replica replica, Request request, Stage stage) {
    request.stage = stage;
    request.rescued = true;
    request.work =
        host.rescues.compact(replica.shard(), request.namespaces, stage == Stage.CATCHING_UP);
    return false;
  }

  private boolean compact(Replica replica, Request request) {
    Optional<String> halt = replica.haltReason();
    if (halt.isPresent()) {
      return end(replica, request, halt.map(why -> "the replica cannot catch up: " + why));
    }
    if (replica.state() == ReplicaState.CAUGHT_UP) {
      try {
        ShardSpace space = replica.open().space();
        var all = request.namespaces.stream().map(space::compact).toArray(CompletableFuture[]::new);
        request.work =
            CompletableFuture.allOf(all)
                .handle((done, thrown) -> Optional.ofNullable(thrown).map(Rescues::describe));
        request.stage = Stage.COMPACTING;
      } catch (ByssusException closed) {
        // The replica is being replaced, and its successor is compacted.
      }
    }
    return false;
  }

  private boolean end(Replica replica, Request request, Optional<String> failure) {
    failure.ifPresent(why -> failures.put(replica.shard(), why));
    boolean again = request.again && failure.isEmpty();
    request.again = false;
    request.rescued = false;
    request.stage = Stage.REQUESTED;
    return !again;
  }

  @Override
  public void close() {
    loop.close();
  }
}
