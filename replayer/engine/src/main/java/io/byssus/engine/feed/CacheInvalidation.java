package io.byssus.engine.feed;

import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.TakeOverRequiredException;
import io.byssus.keys.KeyExpression;
import io.byssus.keys.TableName;
import io.byssus.tables.types.FieldUses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Deletes from a cache what others keep there of changed rows: at once, and again after the longest
 * time that a reader may take from reading the database to writing the cache. It may have read the
 * row before the change, and write it after the first deletion. Only then is the change
 * acknowledged; others go on meanwhile.
 *
 * <p>Rows that went while the binlog had a gap are never named, so what readers write needs an
 * expiry.
 */
public final class CacheInvalidation implements SinkTarget {
  /** While second deletions are waited for. */
  private static final int BATCHES = 10_000;

  private final Cache cache;
  private final KeyExpression name;
  private final Set<String> columns;
  private final Duration fillTime;
  private final ScheduledExecutorService threads = Threads.scheduler("sink-cache", THREADS);

  /** A cache that others fill. */
  public interface Cache extends AutoCloseable {
    /**
     * Deletes entries, those that are there; waits until that is done.
     *
     * @throws IllegalStateException where the cache refuses, or is away; names it
     */
    void delete(List<String> names);

    /** Why an entry with this name could exist but cannot be deleted; empty if it can. */
    default Optional<String> problem(String name) {
      return Optional.empty();
    }

    @Override
    void close();
  }

  /**
   * @param fillTime how long a reader may take from reading the database to writing the cache
   */
  public CacheInvalidation(Cache cache, KeyExpression name, Duration fillTime) {
    this.cache = cache;
    this.name = name;
    this.columns = FieldUses.keyColumns(name);
    this.fillTime = fillTime;
  }

  /** The refusal in a restored cluster. A cache does not show which cluster uses it. */
  public static TakeOverRequiredException sharedCache() {
    return new TakeOverRequiredException("the original cluster may use the same cache");
  }

  @Override
  public Optional<CacheInvalidation> invalidation() {
    return Optional.of(this);
  }

  @Override
  public int batchesAtATime() {
    return BATCHES;
  }

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    List<RefusedRow> refused = new ArrayList<>();
    List<String> names = names(from, changes, refused);
    Executor later =
        CompletableFuture.delayedExecutor(fillTime.toNanos(), TimeUnit.NANOSECONDS, threads);
    return names.isEmpty()
        ? CompletableFuture.completedFuture(refused)
        : CompletableFuture.runAsync(() -> cache.delete(names), threads)
            .thenRunAsync(() -> cache.delete(names), later)
            .thenApply(done -> refused);
  }

  public Duration fillTime() {
    return fillTime;
  }

  /** A target that deletes each key once, in the caller's thread, and reports no dead letters. */
  public SinkTarget once() {
    return new SinkTarget() {
      @Override
      public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
        List<String> names = names(from, changes, new ArrayList<>());
        if (!names.isEmpty()) {
          cache.delete(names);
        }
        return CompletableFuture.completedFuture(List.of());
      }

      @Override
      public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
        return CacheInvalidation.this.sweep(from, sweep);
      }

      @Override
      public void close() {}
    };
  }

  private List<String> names(TablePartition from, RowChanges changes, List<RefusedRow> refused) {
    List<String> names = new ArrayList<>();
    for (RowChange row : changes.latest()) {
      try {
        String key = name.name(from.table(), row.columns());
        cache
            .problem(key)
            .ifPresentOrElse(why -> refused.add(new RefusedRow(row, why)), () -> names.add(key));
      } catch (IllegalArgumentException e) {
        refused.add(new RefusedRow(row, e.getMessage()));
      }
    }
    return names;
  }

  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public Set<String> namedColumns(TableName table) {
    return columns;
  }

  @Override
  public void close() {
    threads.shutdownNow();
    cache.close();
  }
}
