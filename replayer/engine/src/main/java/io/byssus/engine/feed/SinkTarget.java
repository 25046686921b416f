package io.byssus.engine.feed;

import io.byssus.keys.TableName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Where the rows of tables are carried to.
 *
 * <p>Everything may come again, also after what came later, and from a process that was replaced
 * and does not know it: a target must never go back to an older state of a row for that. Calls
 * return at once. Where the target refuses for now, the future fails, and the same comes again
 * later. Thread-safe.
 */
public interface SinkTarget extends AutoCloseable {
  /** The number of threads on which a target makes blocking calls. */
  int THREADS = 4;

  /**
   * Brings rows up to date.
   *
   * @param changes of one partition
   * @return once all are acknowledged: the rows that were not written. The target shows no older
   *     state of them, except of those refused {@linkplain RefusedRow#byTarget by the target}
   */
  CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes);

  /** Removes the older states of rows that the target rejected, once they are dead letters. */
  default CompletableFuture<Void> discard(TablePartition from, List<RowChange> rejected) {
    return CompletableFuture.completedFuture(null);
  }

  /** Removes the rows of a partition that were not written again; completes when that is done. */
  CompletableFuture<Void> sweep(TablePartition from, Sweep sweep);

  /**
   * Ensures that the target serves these tables, which are complete. Called often; returns at once.
   *
   * @return why it may not serve them correctly; empty if nothing is wrong
   */
  default String serve(Set<TableName> tables) {
    return "";
  }

  /** What it is doing besides writing changes, for a status report; empty if nothing. */
  default String progress() {
    return "";
  }

  /** The columns of a captured table without which it cannot write a row. */
  default Set<String> namedColumns(TableName table) {
    return Set.of();
  }

  /** How many batches of a partition may be with it at a time, in no order. */
  default int batchesAtATime() {
    return 1;
  }

  /** This target, if it invalidates a cache. A switch of generations then invalidates every row. */
  default Optional<CacheInvalidation> invalidation() {
    return Optional.empty();
  }

  /** Gives up what is open. */
  @Override
  void close();
}
