package io.byssus.changes.source;

import io.byssus.clustermap.Backoff;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.TableName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The requests for snapshots of single tables that are not carried out yet. They are served in
 * order, except that a table which has to wait does not hold up the others. Not thread-safe.
 */
final class DueCopies {
  /**
   * A request that is due.
   *
   * @param next the offset after it in the topic of requests
   */
  record Due(TableName table, SnapshotRequest request, long next) {
    boolean isWatermark() {
      return !request.watermark().isEmpty();
    }

    boolean isWholeTable() {
      return !isWatermark() && request.partitionKeys().isEmpty();
    }
  }

  /** Limits a table that is read again and again to an average of 1,000 rows a second. */
  private static final long PAUSE_PER_ROW_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** How many rows of a table may be read again before that limit applies. */
  private static final long BURST_ROWS = 1_000_000;

  private static final Duration MIN_RETRY = Duration.ofMillis(100);
  private static final Duration MAX_RETRY = Duration.ofSeconds(10);

  private static final class Retry {
    final Backoff backoff = Backoff.withoutJitter(MIN_RETRY, MAX_RETRY);
    int failures;
    long at;
  }

  private final LongSupplier nanos;
  private final List<Due> due = new ArrayList<>();
  private final Map<TableName, Retry> retries = new HashMap<>();
  private final Map<TableName, Long> pausedUntil = new HashMap<>();
  private final Set<TableName> requested = new HashSet<>();
  private final Set<TableName> recurring = new HashSet<>();
  private final Set<TableName> waiting = new HashSet<>();
  private final CopyProgress progress;
  private long highest;

  DueCopies(LongSupplier nanos, CopyProgress progress) {
    this.nanos = nanos;
    this.progress = progress;
  }

  CopyProgress progress() {
    return progress;
  }

  /**
   * Takes note that a table must be read again.
   *
   * @param mayRecur whether the cause can recur at any rate, so that the copy observes the pause
   * @return whether a request must be written; false if one is waiting already
   */
  boolean need(TableName table, boolean mayRecur) {
    boolean first = requested.add(table);
    if (!mayRecur) {
      recurring.remove(table);
      retries.remove(table);
    } else if (first) {
      recurring.add(table);
    }
    return first;
  }

  /** Whether a copy of the whole table is needed that has not started yet. */
  boolean isNeeded(TableName table) {
    return requested.contains(table);
  }

  void add(Due more) {
    highest = more.next;
    if (progress.isFinished(more.next)) {
      return;
    }
    due.add(more);
    if (progress.covers(more)) {
      return;
    }
    if (!more.isWatermark() && (!waiting.add(more.table) || !more.isWholeTable())) {
      // A user has asked too, and does not wait for the pause.
      recurring.remove(more.table);
    }
    if (more.isWholeTable()) {
      requested.add(more.table);
    }
  }

  /** Returns the first request that need not wait. */
  Optional<Due> next() {
    long now = nanos.getAsLong();
    for (Due next : due) {
      Retry retry = retries.get(next.table);
      boolean paused =
          next.isWholeTable()
              && recurring.contains(next.table)
              && !progress.covers(next)
              && now - pausedUntil.getOrDefault(next.table, now) < 0;
      if (!paused && (retry == null || now - retry.at >= 0)) {
        return Optional.of(next);
      }
    }
    return Optional.empty();
  }

  /** Starts a request, and returns all requests that its copy satisfies. */
  List<Due> start(Due first) {
    if (!first.isWholeTable()) {
      return List.of(first);
    }
    if (progress.covers(first)) {
      // A later request needs the rows that the interrupted copy has read already.
      return due.stream().filter(d -> d.table.equals(first.table) && progress.covers(d)).toList();
    }
    requested.remove(first.table);
    recurring.remove(first.table);
    waiting.remove(first.table);
    return due.stream().filter(d -> d.isWholeTable() && d.table.equals(first.table)).toList();
  }

  /**
   * Postpones the requests of a table.
   *
   * @param rows how many rows of the failed copy must be read again
   * @return how often in a row they were postponed
   */
  int retry(Due failed, long rows) {
    Retry retry = retries.computeIfAbsent(failed.table, table -> new Retry());
    retry.at = nanos.getAsLong() + retry.backoff.nextNanos() + rows * PAUSE_PER_ROW_NANOS;
    if (failed.isWholeTable() && !progress.covers(failed)) {
      requested.add(failed.table);
    }
    return ++retry.failures;
  }

  /** Ends a table's series of failures, because its copy has advanced. */
  void advanced(TableName table) {
    retries.remove(table);
  }

  /** Discards the progress of a table's copy, so that the next one starts with the first row. */
  void discard(TableName table) {
    if (progress.discard(table)
        && due.stream().anyMatch(d -> d.isWholeTable() && d.table.equals(table))) {
      requested.add(table);
    }
  }

  /**
   * Removes requests that are carried out.
   *
   * @param rows how many rows their copy has written
   * @return the offset of the first request that a later task must carry out
   */
  long done(List<Due> satisfied, long rows) {
    Due first = satisfied.get(0);
    due.removeAll(new HashSet<>(satisfied));
    retries.remove(first.table);
    progress.finished(satisfied.get(satisfied.size() - 1).next, due.stream().map(Due::next));
    if (first.isWholeTable()) {
      progress.discard(first.table);
      long rested = nanos.getAsLong() - BURST_ROWS * PAUSE_PER_ROW_NANOS;
      long earlier = pausedUntil.getOrDefault(first.table, rested);
      pausedUntil.put(
          first.table, (earlier - rested > 0 ? earlier : rested) + rows * PAUSE_PER_ROW_NANOS);
    } else if (due.stream().noneMatch(d -> !d.isWatermark() && d.table.equals(first.table))) {
      waiting.remove(first.table);
    }
    return due.isEmpty() ? highest : due.get(0).next - 1;
  }
}
