package io.byssus.server;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.runtime.FaultPoint;
import io.byssus.storage.Shard;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Makes a read wait until its replica is what the read wants: at the position, and as fresh. The
 * result is the moment, of the replica's clock, that a barrier has proven; empty where the level
 * asks for none.
 */
final class ReadViews {
  /** A read that allows less staleness is served as LINEARIZABLE. */
  static final long LEAST_STALENESS_MILLIS = 100;

  /** How often a reading that outlasts its own proof is tried. */
  static final int MOST_READINGS = 3;

  private final ReadWaits waits;
  private final Barriers barriers;
  private final ResultTimes results;

  ReadViews(ReadWaits waits, Barriers barriers, ResultTimes results) {
    this.results = results;
    this.waits = waits;
    this.barriers = barriers;
  }

  ReadWaits waits() {
    return waits;
  }

  /** The freshness with which reads of definitions' results are marked. */
  ResultTimes results() {
    return results;
  }

  /**
   * Checks that a replica may return records for this view.
   *
   * @throws ByssusException REPLICA_HALTED if it has halted and the view does not allow that;
   *     SHARD_NOT_HERE if it is being opened or built, or has not caught up for a SESSION read
   */
  static void checkReadable(Replica replica, ShardView view) {
    ReplicaReadiness.checkWhole(replica);
    Optional<String> reason = replica.haltReason();
    if (reason.isPresent() && !view.getAllowHalted()) {
      throw new ByssusException(
          ErrorCode.REPLICA_HALTED,
          "the replica of shard " + replica.shard() + " has halted: " + reason.get());
    }
    // The stronger levels wait for a barrier instead.
    if (view.getConsistency() == Consistency.SESSION) {
      ReplicaReadiness.checkCaughtUp(replica);
    }
  }

  /**
   * What a read sees that need not wait for its replica; empty where it has to. Fails with
   * SESSION_LOST, and where the replica is being built, as {@link #await} does.
   */
  Optional<ReadableReplica> atOnce(Replica replica, ShardView view) {
    checkReadable(replica, view);
    boolean waits =
        view.getConsistency() == Consistency.BOUNDED
            || view.getConsistency() == Consistency.LINEARIZABLE;
    if (waits || !replica.hasApplied(view.getAtLeast())) {
      return Optional.empty();
    }
    replica.checkIncarnation(view.getAtLeast());
    return Optional.of(unproven(replica));
  }

  /**
   * Completes when the replica is as the view wants it: at once on this thread where it is, else
   * later on a thread that may read. Fails with SESSION_LOST also where the log's incarnation rose
   * past the view's position meanwhile; at once where the replica is being built.
   */
  CompletableFuture<ReadableReplica> await(Replica replica, ShardView view) {
    return await(replica, view, waits.readers());
  }

  private CompletableFuture<ReadableReplica> await(
      Replica replica, ShardView view, Executor later) {
    checkReadable(replica, view);
    return waits
        .until(replica.await(view.getAtLeast()), later)
        .thenCompose(reached -> awaitFresh(replica, view, later))
        .thenApply(
            readable -> {
              checkReadable(replica, view);
              replica.checkIncarnation(view.getAtLeast());
              checkName(replica, view);
              return readable;
            });
  }

  /**
   * The log decides, after the barrier, because this server's map may be as old as the reader's.
   */
  private static void checkName(Replica replica, ShardView view) {
    int id = view.getResolvedId();
    if (id != 0 && replica.open().marks(id).retiredVersion() > view.getResolvedVersion()) {
      throw new ByssusException(
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          ("the namespace was replaced, but the dispatcher's cluster map still names table %d; try"
                  + " again, or use a dispatcher that reaches the control plane")
              .formatted(id));
    }
  }

  /**
   * The same, and reads. What turns out to be staler than its level allows when it has been read,
   * since the process stood still meanwhile, is read again; REPLICA_BEHIND where {@value
   * #MOST_READINGS} readings were too slow.
   */
  <T> CompletableFuture<T> read(
      Replica replica, ShardView view, Function<ReadableReplica, T> reading) {
    return read(
        replica,
        view,
        waits.readers(),
        readable -> CompletableFuture.completedFuture(reading.apply(readable)),
        1);
  }

  /**
   * The same, on threads that must not wait for the disk: what memory cannot tell is read on
   * another, which may.
   *
   * @param later where memory is read when the replica has been waited for
   * @param fromMemory empty where memory does not tell
   */
  <T> CompletableFuture<T> readFromMemory(
      Replica replica,
      ShardView view,
      Executor later,
      Function<ReadableReplica, Optional<T>> fromMemory,
      Function<ReadableReplica, T> reading) {
    return read(
        replica,
        view,
        later,
        readable ->
            fromMemory
                .apply(readable)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> waits.onReader(() -> reading.apply(readable))),
        1);
  }

  private <T> CompletableFuture<T> read(
      Replica replica,
      ShardView view,
      Executor later,
      Function<ReadableReplica, CompletableFuture<T>> reading,
      int number) {
    return await(replica, view, later)
        .thenCompose(
            readable ->
                reading
                    .apply(readable)
                    .thenCompose(
                        answer ->
                            holds(readable, view)
                                ? CompletableFuture.completedFuture(answer)
                                : readAgain(replica, view, later, reading, number)));
  }

  private <T> CompletableFuture<T> readAgain(
      Replica replica,
      ShardView view,
      Executor later,
      Function<ReadableReplica, CompletableFuture<T>> reading,
      int readings) {
    if (readings == MOST_READINGS) {
      throw new ByssusException(
          ErrorCode.REPLICA_BEHIND,
          "the result was already older than the requested maximum staleness of "
              + view.getMaxStalenessMs()
              + " ms when the read finished, in each of "
              + MOST_READINGS
              + " attempts; allow more staleness");
    }
    return read(replica, view, later, reading, readings + 1);
  }

  /**
   * Waits until the replica has applied the view's position, and reads what stands beside the
   * records: also from a replica that is being built.
   */
  <T> CompletableFuture<T> readApplied(
      Replica replica, ShardView view, Function<Shard, T> reading) {
    return waits
        .until(replica.await(view.getAtLeast()))
        .thenApply(
            reached -> {
              replica.checkIncarnation(view.getAtLeast());
              return reading.apply(replica.open());
            });
  }

  private CompletableFuture<ReadableReplica> awaitFresh(
      Replica replica, ShardView view, Executor later) {
    if (view.getConsistency() == Consistency.LINEARIZABLE && FaultPoint.SKIP_BARRIERS.isPlanted()) {
      return CompletableFuture.completedFuture(unproven(replica));
    }
    if (isLinearizable(view)) {
      return waits
          .until(barriers.of(replica).linearizable(), later)
          .thenApply(moment -> proven(replica, moment));
    }
    return view.getConsistency() == Consistency.BOUNDED
        ? awaitBounded(replica, TimeUnit.MILLISECONDS.toNanos(view.getMaxStalenessMs()), later)
        : CompletableFuture.completedFuture(unproven(replica));
  }

  /** Whether what was waited for is still what the view's level promises. */
  static boolean holds(ReadableReplica readable, ShardView view) {
    return view.getConsistency() != Consistency.BOUNDED
        || isLinearizable(view)
        || readable.replica().nanoTime().getAsLong() - readable.provenNanos().orElseThrow()
            <= TimeUnit.MILLISECONDS.toNanos(view.getMaxStalenessMs());
  }

  private static boolean isLinearizable(ShardView view) {
    return view.getConsistency() == Consistency.LINEARIZABLE
        || view.getConsistency() == Consistency.BOUNDED
            && view.getMaxStalenessMs() < LEAST_STALENESS_MILLIS;
  }

  /** A proof may have become too old while it was waited for: then the next one is. */
  private CompletableFuture<ReadableReplica> awaitBounded(
      Replica replica, long ageNanos, Executor later) {
    return waits
        .until(barriers.of(replica).notOlderThan(ageNanos), later)
        .thenCompose(
            moment ->
                replica.nanoTime().getAsLong() - moment <= ageNanos
                    ? CompletableFuture.completedFuture(proven(replica, moment))
                    : awaitBounded(replica, ageNanos, later));
  }

  private ReadableReplica proven(Replica replica, long momentNanos) {
    return new ReadableReplica(replica, OptionalLong.of(momentNanos), results);
  }

  private ReadableReplica unproven(Replica replica) {
    return new ReadableReplica(replica, OptionalLong.empty(), results);
  }
}
