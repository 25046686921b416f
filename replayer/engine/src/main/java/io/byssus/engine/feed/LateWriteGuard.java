package io.byssus.engine.feed;

import io.byssus.keys.TableName;
import io.byssus.tables.TableRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents late writes from restoring deleted rows in a target that remembers deletions only for
 * {@link #MIN_RETENTION}. A write begins only under a recent {@link Lease}. A process can still be
 * suspended between that check and its request, so the lease's age is checked again afterwards, and
 * the deletions that a late write may have undone are repeated. Decision 0098 has the reasons.
 *
 * <p>Uses the wall clock, because the monotonic clock can stop while a host is suspended.
 */
public final class LateWriteGuard implements SinkTarget {
  /** How long the target must remember a deletion. */
  public static final Duration MIN_RETENTION = Duration.ofMinutes(5);

  private static final Logger log = LoggerFactory.getLogger(LateWriteGuard.class);
  private static final Duration RENEWAL_AGE = Duration.ofSeconds(30);
  private static final Duration MAX_AGE_BEFORE_WRITE = Duration.ofMinutes(1);

  /** The rest of the retention is for a request that arrives after its timeout. */
  private static final Duration MAX_AGE_AFTER_WRITE = Duration.ofMinutes(2);

  private static final int REPAIR_RETRY_SECONDS = 5;

  private final SinkTarget target;
  private final BiFunction<TablePartition, List<RowChange>, List<RowChange>> deletions;
  private final InstantSource clock;
  private final ExecutorService repairs;

  /**
   * @param deletions reads the {@code LaterDeletions} of rows; blocks
   * @param repairs shut down with this guard
   */
  public LateWriteGuard(
      SinkTarget target,
      BiFunction<TablePartition, List<RowChange>, List<RowChange>> deletions,
      InstantSource clock,
      ExecutorService repairs) {
    this.target = target;
    this.deletions = deletions;
    this.clock = clock;
    this.repairs = repairs;
  }

  /** Whether a lease that was confirmed at some time should be confirmed again before a write. */
  public static boolean needsRenewal(Instant confirmed, Instant now) {
    return isOlder(confirmed, now, RENEWAL_AGE);
  }

  private static boolean isOlder(Instant confirmed, Instant now, Duration age) {
    return Duration.between(confirmed, now).abs().compareTo(age) > 0;
  }

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    return from.lease().confirm().thenCompose(confirmed -> write(from, changes, confirmed));
  }

  private CompletableFuture<List<RefusedRow>> write(
      TablePartition from, RowChanges changes, Instant confirmed) {
    if (isOlder(confirmed, clock.instant(), MAX_AGE_BEFORE_WRITE)) {
      throw new IllegalStateException("the replayer was delayed, and reads the rows again");
    }
    return target
        .write(from, changes)
        .whenComplete(
            (refused, failure) -> {
              if (isOlder(confirmed, clock.instant(), MAX_AGE_AFTER_WRITE)) {
                List<RowChange> written =
                    changes.latest().stream()
                        .filter(row -> row.state() instanceof TableRecord.Written)
                        .toList();
                repairs.execute(() -> repair(from, written));
              }
            });
  }

  private void repair(TablePartition from, List<RowChange> written) {
    try {
      List<RowChange> deleted = deletions.apply(from, written);
      if (!deleted.isEmpty()) {
        log.warn("Repeating {} deletions in {} after a late write", deleted.size(), from.table());
        target.write(from, new RowChanges(deleted)).join();
      }
    } catch (RuntimeException e) {
      log.warn(
          "Failed to repeat the deletions in {} after a late write. If this replayer stops before"
              + " a retry succeeds, verify the sink: {}",
          from.table(),
          e.toString());
      Executor later =
          CompletableFuture.delayedExecutor(REPAIR_RETRY_SECONDS, TimeUnit.SECONDS, repairs);
      later.execute(() -> repair(from, written));
    }
  }

  @Override
  public CompletableFuture<Void> discard(TablePartition from, List<RowChange> rejected) {
    return target.discard(from, rejected);
  }

  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    return target.sweep(from, sweep);
  }

  @Override
  public String serve(Set<TableName> tables) {
    return target.serve(tables);
  }

  @Override
  public void close() {
    repairs.shutdownNow();
    target.close();
  }
}
