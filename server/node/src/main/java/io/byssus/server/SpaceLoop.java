package io.byssus.server;

import io.byssus.model.ByssusException;
import io.byssus.runtime.ServiceLoop;
import io.byssus.storage.Shard;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Runs the compactions that an operator requests. Otherwise it resumes unfinished removals of
 * dropped namespaces, and maintains the {@link DiskReserve}.
 *
 * <p>A replica is compacted once it has the deletions that preceded the request. If it stops
 * advancing before that, it is compacted as it is, and the request fails. One that has halted is
 * first rescued, and catches up with half of the reserve. A compaction that fails halts its
 * replica. If it fails after a rescue, another one repeats it with the whole reserve.
 */
final class SpaceLoop implements AutoCloseable {
  /** How long a compaction waits for a replica that applies no record. */
  static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private static final String STALLED =
      "the replica has stopped before the end of the log, so recent deletions may have freed"
          + " nothing; 'byssus status' shows the cause";
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration BUSY_INTERVAL = Duration.ofMillis(200);

  /** About the most that a removal rewrites: RocksDB's level 0 and the level below it. */
  private static final long MAX_REWRITTEN_BYTES = 320 << 20;

  /** A resumed removal, and the free space with which it began. */
  private record Removal(CompletableFuture<Boolean> failed, long freeBytes) {}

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

    /** When the latest request arrived, by the replica's clock. */
    long requestedNanos;

    /** The replica's next offset, and when it or the stage last changed. */
    long offset;

    long progressNanos;

    /** Whether the compaction began before the replica had caught up. */
    boolean stalled;
  }

  private final ReplicaHost host;
  private final LongSupplier freeBytes;
  private final Duration stallTimeout;
  private final Map<Integer, Removal> removals = new ConcurrentHashMap<>();
  private final Map<Integer, Request> requests = new HashMap<>();
  private final Map<Integer, String> failures = new TreeMap<>();
  private boolean requested;
  private final ServiceLoop loop =
      ServiceLoop.named("space")
          .interval(INTERVAL)
          // An interrupt would close the reserve's file in the middle of a write.
          .unblockWith(() -> {})
          .build(this::step);

  SpaceLoop(ReplicaHost host, LongSupplier freeBytes, Duration stallTimeout) {
    this.host = host;
    this.freeBytes = freeBytes;
    this.stallTimeout = stallTimeout;
  }

  SpaceLoop start() {
    loop.start();
    return this;
  }

  /** Starts to compact a namespace in every replica; 0 stands for all namespaces. */
  synchronized void compact(int namespaceId) {
    requested = true;
    failures.clear();
    for (Replica replica : host.replicas()) {
      Request request = requests.computeIfAbsent(replica.shard(), shard -> new Request());
      request.namespaces.add(namespaceId);
      request.requestedNanos = replica.nanoTime().getAsLong();
      request.progressNanos = request.requestedNanos;
      request.again |= request.stage.compareTo(Stage.COMPACTING) >= 0;
    }
    loop.wakeUp();
  }

  /** Whether a compaction was requested since the server started. */
  synchronized boolean wasRequested() {
    return requested;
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

  /** What the requested compaction of a replica waits for before it starts. */
  synchronized Optional<String> obstacle(Replica replica) {
    return Optional.ofNullable(requests.get(replica.shard()))
        .filter(request -> request.work.isDone() && !hasCaughtUp(replica, request))
        .map(
            request ->
                "the compaction waits for the replica to catch up with the log; see 'byssus admin"
                    + " shards'");
  }

  private static boolean hasCaughtUp(Replica replica, Request request) {
    return replica.isWhole() && replica.atEndNanos() - request.requestedNanos >= 0;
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
    host.replicas().forEach(this::resumeRemovals);
    maintainReserve();
  }

  /**
   * The free space that the removal of purged records from a replica waits for. It first rewrites
   * the live records that share their files.
   */
  long neededBytes(int shard, long liveBytes) {
    long estimate = Math.max(0, Math.min(MAX_REWRITTEN_BYTES, liveBytes)) + DiskReserve.MIN_BYTES;
    Removal last = removals.get(shard);
    // A failure halts the replica, so the removal is not repeated with the same free space.
    return last != null && last.failed.getNow(false) ? last.freeBytes + estimate : estimate;
  }

  private void resumeRemovals(Replica replica) {
    if (replica.haltReason().isPresent() || replica.shardIfOpen().isEmpty()) {
      return;
    }
    try {
      ShardSpace space = replica.open().space();
      long purged = space.unremovedBytes();
      if (purged > 0) {
        long free = freeBytes.getAsLong();
        if (free >= neededBytes(replica.shard(), space.diskBytes() - purged)) {
          var failed =
              space
                  .resumeRemovals()
                  .handle((done, thrown) -> thrown != null && StorageRetries.hasFailed(replica));
          removals.put(replica.shard(), new Removal(failed, free));
        }
      }
    } catch (ByssusException closed) {
      // The replica is being replaced, and its successor has the same records to remove.
    }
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
    long offset = replica.shardIfOpen().map(Shard::nextOffset).orElse(-1L);
    if (offset != request.offset || !request.work.isDone()) {
      request.offset = offset;
      request.progressNanos = replica.nanoTime().getAsLong();
    }
    if (!request.work.isDone()) {
      // A replica that is found damaged while it waits for a rescue gets none.
      return replica.halt.isDamage() && end(replica, request, replica.haltReason());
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
    boolean caughtUp = hasCaughtUp(replica, request);
    long idleNanos = replica.nanoTime().getAsLong() - request.progressNanos;
    request.stalled = !caughtUp && idleNanos > stallTimeout.toNanos();
    if (request.stalled && replica.shardIfOpen().isEmpty()) {
      return end(replica, request, Optional.empty());
    }
    if (caughtUp || request.stalled) {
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

  private boolean end(Replica replica, Request request, Optional<String> error) {
    Optional<String> failure = error.or(() -> Optional.of(STALLED).filter(any -> request.stalled));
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
