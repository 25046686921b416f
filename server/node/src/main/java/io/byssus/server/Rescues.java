package io.byssus.server;

import com.google.common.base.Throwables;
import io.byssus.clustermap.ClusterImage;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.ShardCopy;
import io.byssus.storage.ShardIdentity;
import io.byssus.storage.ShardRescue;
import io.byssus.storage.ShardSpace;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link ShardRescue} on a replica whose storage has failed, if a namespace was purged or a
 * compaction was requested since its last one. Queued rescues share one release of the {@link
 * DiskReserve}, and no rescued replica resumes before it is back. Thread-safe.
 */
final class Rescues {
  private static final Logger log = LoggerFactory.getLogger(Rescues.class);
  private static final String MESSAGE =
      "the server is freeing disk space; the replica then resumes";

  /**
   * A requested compaction.
   *
   * @param catchesUp whether deletions may wait in the replica's backlog
   * @param result completes when the rescue is over, with its failure if any
   */
  private record Compaction(
      Set<Integer> namespaces, boolean catchesUp, CompletableFuture<Optional<String>> result) {}

  private record Running(
      ShardRescue rescue,
      DiskReserve.Loan loan,
      Set<Integer> doomed,
      Optional<Compaction> compaction,
      CompletableFuture<Optional<String>> failure) {}

  private final Path shards;
  private final NodeStorage storage;
  private final DiskReserve reserve;
  private final Map<Integer, Compaction> requested = new HashMap<>();
  private final Map<Integer, Running> running = new HashMap<>();
  private final Set<Integer> catchingUp = new HashSet<>();

  /** By shard, the damage that its last rescue has found, until its replica reports it. */
  private final Map<Integer, ReplayHaltedException> damage = new ConcurrentHashMap<>();

  /** By shard, its last rescue. */
  private final Map<Integer, Running> last = new HashMap<>();

  Rescues(Path shards, NodeStorage storage) {
    this.shards = shards;
    this.storage = storage;
    this.reserve = new DiskReserve(shards);
  }

  DiskReserve reserve() {
    return reserve;
  }

  private static Set<Integer> doomed(ClusterImage map) {
    return Set.copyOf(map.namespacesToDrop());
  }

  private Path directory(int shard) {
    return shards.resolve(Integer.toString(shard));
  }

  /** Requests a rescue that compacts namespaces; see {@link Compaction}. */
  synchronized CompletableFuture<Optional<String>> compact(
      int shard, Set<Integer> namespaces, boolean catchesUp) {
    if (!ShardCopy.exists(directory(shard))) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return requested.computeIfAbsent(
            shard,
            any -> new Compaction(Set.copyOf(namespaces), catchesUp, new CompletableFuture<>()))
        .result;
  }

  synchronized boolean isRunning(int shard) {
    return running.containsKey(shard);
  }

  synchronized boolean haveEnded() {
    return running.values().stream().allMatch(each -> each.failure.isDone());
  }

  /** Whether a rescue may free something that the shard's last one has not. */
  synchronized boolean isWanted(int shard, ClusterImage map) {
    Set<Integer> tried = last.containsKey(shard) ? last.get(shard).doomed : Set.of();
    return (requested.containsKey(shard) || !tried.containsAll(doomed(map)))
        && ShardCopy.exists(directory(shard));
  }

  /** Makes a rescue wanted again if the shard's last one could not even store its marks. */
  synchronized void retryIfFailed(int shard) {
    last.computeIfPresent(shard, (any, tried) -> tried.rescue.hasDiscarded() ? tried : null);
  }

  /**
   * Starts a rescue of a closed shard if one is wanted.
   *
   * @throws ReplayHaltedException STORAGE_FAILED if it has started, because the shard must not
   *     open; FILE_DAMAGED if the rescue that has just ended found damage
   */
  synchronized void startIfWanted(ShardIdentity identity, ClusterImage map) {
    int shard = identity.shard();
    ReplayHaltedException found = damage.remove(shard);
    if (found != null) {
      Optional.ofNullable(requested.remove(shard))
          .ifPresent(each -> each.result.complete(Optional.of(describe(found))));
      throw found;
    }
    if (!isWanted(shard, map)) {
      log.info("Opening a replica again after a storage failure: shard={}", shard);
      return;
    }
    log.info("Freeing the disk space of a halted replica: shard={}", shard);
    Optional<Compaction> compaction = Optional.ofNullable(requested.remove(shard));
    Set<Integer> compacted = compaction.map(Compaction::namespaces).orElse(Set.of());
    var rescue = new ShardRescue(directory(shard), identity, storage, doomed(map), compacted);
    DiskReserve.Loan loan = reserve.loan();
    var failure = rescue.start(loan::run).handle((done, thrown) -> failure(shard, thrown));
    var started = new Running(rescue, loan, doomed(map), compaction, failure);
    running.put(shard, started);
    last.put(shard, started);
    throw new ReplayHaltedException(HaltReason.STORAGE_FAILED, MESSAGE);
  }

  /** Whether a replica only stands for a shard that is being rescued. */
  static boolean isPlaceholder(Replica replica) {
    return replica.haltReason().filter(why -> why.endsWith(MESSAGE)).isPresent();
  }

  /** The failure of a rescue or compaction, for an operator. */
  static String describe(Throwable thrown) {
    Throwable cause = Throwables.getRootCause(thrown);
    return cause instanceof CancellationException
        ? "the replica was closed during the compaction"
        : String.valueOf(cause.getMessage());
  }

  private Optional<String> failure(int shard, Throwable thrown) {
    if (thrown == null) {
      return Optional.empty();
    }
    for (Throwable cause : Throwables.getCausalChain(thrown)) {
      if (cause instanceof ReplayHaltedException halt && halt.reason() == HaltReason.FILE_DAMAGED) {
        damage.put(shard, halt);
      }
    }
    log.warn("Failed to free all space of a halted replica: shard={} {}", shard, describe(thrown));
    return Optional.of(describe(thrown));
  }

  /** Ends a shard's rescue, and waits until it no longer uses the directory. */
  void end(int shard) {
    Running ended;
    synchronized (this) {
      ended = running.remove(shard);
      if (ended == null) {
        // The directory was replaced after its rescue, so earlier damage no longer applies.
        damage.remove(shard);
        return;
      }
      if (ended.compaction.filter(Compaction::catchesUp).isPresent()) {
        catchingUp.add(shard);
      }
    }
    ended.rescue.cancel();
    ended.loan.end();
    ended.compaction.ifPresent(each -> each.result.complete(ended.failure.join()));
  }

  /** Connects a replica that has been opened. Call it before its replay starts. */
  synchronized void opened(Replica replica) {
    ShardSpace space = replica.open().space();
    // A request that has arrived too late would otherwise wait for the next halt.
    Optional.ofNullable(requested.remove(replica.shard()))
        .ifPresent(each -> each.result.complete(Optional.of("the replica was opened again")));
    // A snapshot or a rebuild has replaced the data that the last rescue marked.
    last.computeIfPresent(
        replica.shard(),
        (any, tried) ->
            tried.rescue.hasDiscarded() && !space.excludes(tried.doomed) ? null : tried);
    space.onFailure(failure -> replica.halted(failure.reason(), failure.getMessage()));
    if (catchingUp.remove(replica.shard())) {
      space.deferFlushes();
    }
  }
}
