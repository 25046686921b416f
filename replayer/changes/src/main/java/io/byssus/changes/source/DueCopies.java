package io.byssus.changes.source;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.byssus.clustermap.Backoff;
import io.byssus.keys.TableName;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.StaleColumns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The requests for snapshots that are not carried out yet. They are served in order, except that a
 * table which has to wait does not hold up the others, and that cascades and the copies after
 * migrations take turns with copies of whole tables; see also {@link CopyOrder}. Not thread-safe.
 */
final class DueCopies {
  /**
   * A request that is due.
   *
   * @param next the offset after it in the topic of requests
   * @param key see {@link RequestReader.Read}
   */
  record Due(TableName table, SnapshotRequest request, long next, String key) {
    /** Whether the source has written it for a cascade, or to postpone a watermark. */
    boolean cascade() {
      return key.equals(RequestReader.CASCADE);
    }

    /** Whether rows that the copy does not find get a delete record. */
    boolean deletesRows() {
      return cascade() && !request.partitionKeys().isEmpty();
    }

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

  /** If more partition keys of a table are waiting, the whole table is read instead. */
  static final int MAX_WAITING_KEYS = 100_000;

  /** How long a copy of a whole table runs before it yields to cascades. */
  static final Duration TURN = Duration.ofSeconds(2);

  private static final Duration MIN_RETRY = Duration.ofMillis(100);
  private static final Duration MAX_RETRY = Duration.ofSeconds(10);

  private static final class Retry {
    final Backoff backoff = Backoff.withoutJitter(MIN_RETRY, MAX_RETRY);
    int failures;
    long at;
  }

  private final LongSupplier nanos;
  private final List<Due> due = new ArrayList<>();

  /** The offsets after the requests for all tables, which {@link SourceSnapshots} carries out. */
  private final NavigableSet<Long> ofAll = new TreeSet<>();

  private final Map<TableName, Retry> retries = new HashMap<>();
  private final Map<TableName, Long> pausedUntil = new HashMap<>();
  private final Set<TableName> requested = new HashSet<>();
  private final Set<TableName> recurring = new HashSet<>();
  private final Set<TableName> waiting = new HashSet<>();

  private final CopyOrder order;
  private final CopyProgress progress;

  /** The partition keys of unfinished cascades, including those of {@link #unread}. */
  private final Multiset<TableName> waitingKeys = HashMultiset.create();

  /** The requests of {@link #needRows} that have not been read back from their topic. */
  private final Multiset<SnapshotRequest> unread = HashMultiset.create();

  private long highest;
  private long startedNanos;
  private TableName started;

  /** Cascades up to this request precede all other requests. */
  private long urgent;

  DueCopies(LongSupplier nanos, CopyProgress progress) {
    this.nanos = nanos;
    this.progress = progress;
    order = new CopyOrder(progress);
  }

  CopyOrder order() {
    return order;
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
  boolean need(TableName table, StaleColumns stale, boolean mayRecur) {
    progress.addStale(table, stale);
    boolean first = requested.add(table);
    if (!mayRecur) {
      recurring.remove(table);
      retries.remove(table);
    } else if (first) {
      recurring.add(table);
    }
    return first;
  }

  /**
   * Records that a cascade may have changed the rows with some partition keys.
   *
   * @return true if the request must be written; false if the whole table must be read instead
   */
  boolean needRows(TableName table, SnapshotRequest request) {
    int keys = request.partitionKeys().size();
    if (isNeeded(table) || waitingKeys.count(table) + keys > MAX_WAITING_KEYS) {
      return false;
    }
    waitingKeys.add(table, keys);
    unread.add(request);
    return true;
  }

  /** Whether a copy of the whole table or of a cascade's rows is needed or unfinished. */
  boolean isSuspect(TableName table) {
    return isNeeded(table)
        || waitingKeys.contains(table)
        || due.stream().anyMatch(d -> d.isWholeTable() && d.table.equals(table));
  }

  /** Whether a request for rows of the table, from before an offset, is unfinished. */
  boolean hasBefore(TableName table, long offset) {
    return due.stream()
        .anyMatch(d -> d.next <= offset && !d.isWatermark() && d.table.equals(table));
  }

  /**
   * How the table's topic may differ from the table. A snapshot that a user has requested does not
   * cause this, because it repeats the rows of a correct table.
   */
  StaleColumns stale(TableName table) {
    return waitingKeys.contains(table) ? StaleColumns.ALL : progress.stale(table);
  }

  /**
   * The only columns that the copy for some requests corrects; ALL if a user may have found more.
   */
  StaleColumns cause(List<Due> satisfied) {
    return satisfied.stream().allMatch(d -> d.key.equals(RequestReader.OWN))
        ? stale(satisfied.get(0).table)
        : StaleColumns.ALL;
  }

  /** Must be called once a new task has added the unfinished requests. */
  void restoreStale() {
    progress.restoreStale(due.stream().map(Due::table).distinct().filter(this::isSuspect).toList());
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
    if (more.cascade() && !unread.remove(more.request)) {
      waitingKeys.add(more.table, more.request.partitionKeys().size());
    }
    if (more.cascade() || progress.covers(more)) {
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

  /** Adds a request for all tables. Later requests wait for it. */
  void addAll(long next) {
    highest = next;
    if (!progress.isFinished(next)) {
      ofAll.add(next);
    }
  }

  /** The offset after the last unfinished request for all tables. */
  Optional<Long> lastOfAll() {
    return Optional.ofNullable(ofAll.floor(Long.MAX_VALUE));
  }

  /**
   * Records a user's request for a whole table before it is read back.
   *
   * @return whether it must be written; false if an equal copy is about to start
   */
  boolean expect(TableName table) {
    return requested.add(table) || recurring.contains(table) || !progress.stale(table).all();
  }

  /** As {@link #done}, for the requests for all tables up to an offset. */
  long doneAll(long last) {
    ofAll.headSet(last, true).clear();
    return finish(last);
  }

  /** Returns the next request that need not wait. */
  Optional<Due> next() {
    return nextUrgent().or(() -> due.stream().filter(this::isReady).min(order.ranking()));
  }

  private Optional<Due> nextUrgent() {
    return due.stream()
        .takeWhile(d -> d.next <= urgent)
        .filter(d -> d.deletesRows() && isReady(d))
        .findFirst();
  }

  private boolean isReady(Due next) {
    long now = nanos.getAsLong();
    Retry retry = retries.get(next.table);
    boolean paused =
        next.isWholeTable()
            && recurring.contains(next.table)
            && !progress.covers(next)
            && now - pausedUntil.getOrDefault(next.table, now) < 0;
    return !paused && ofAll.lower(next.next) == null && (retry == null || now - retry.at >= 0);
  }

  /**
   * Returns whether the running copy of a whole table must yield to the cascades that are waiting
   * now. Later cascades wait for its next turn, so neither can starve the other.
   */
  boolean endTurn() {
    if (nanos.getAsLong() - startedNanos < TURN.toNanos()) {
      return false;
    }
    urgent = highest;
    // A migration of a large table may hold no view, and then must not delay a copy that does.
    boolean shares =
        due.stream()
            .anyMatch(
                d ->
                    d.isWholeTable()
                        && !d.table.equals(started)
                        && isReady(d)
                        && (isMigrating(started) || isMigrating(d.table)));
    if (shares) {
      order.yielded(started);
    }
    return shares
        || nextUrgent().isPresent()
        || due.stream().anyMatch(d -> order.preempts(d, started) && isReady(d));
  }

  private boolean isMigrating(TableName table) {
    return !progress.stale(table).names().isEmpty();
  }

  /** Starts a request, and returns all requests that its copy satisfies. */
  List<Due> start(Due first) {
    startedNanos = nanos.getAsLong();
    started = first.table;
    if (!first.isWholeTable()) {
      return first.deletesRows() ? withLaterCascades(first) : List.of(first);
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

  private List<Due> withLaterCascades(Due first) {
    List<Due> merged = new ArrayList<>();
    int keys = 0;
    for (Due next : due) {
      if (next.deletesRows() && next.table.equals(first.table)) {
        keys += next.request.partitionKeys().size();
        if (keys > SnapshotRequest.MAX_KEYS) {
          break;
        }
        merged.add(next);
      }
    }
    return merged;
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

  /** Counts rows that a copy of a whole table has read again towards the table's pause. */
  void charge(TableName table, long rows) {
    long rested = nanos.getAsLong() - BURST_ROWS * PAUSE_PER_ROW_NANOS;
    long earlier = pausedUntil.getOrDefault(table, rested);
    pausedUntil.put(table, (earlier - rested > 0 ? earlier : rested) + rows * PAUSE_PER_ROW_NANOS);
  }

  /**
   * Removes requests that are carried out.
   *
   * @return the offset of the first request that a later task must carry out
   */
  long done(List<Due> satisfied) {
    Due first = satisfied.get(0);
    due.removeAll(new HashSet<>(satisfied));
    retries.remove(first.table);
    if (first.isWholeTable()) {
      progress.discard(first.table);
      order.done(first.table);
      urgent = highest;
    } else if (first.cascade()) {
      satisfied.forEach(d -> waitingKeys.remove(d.table, d.request.partitionKeys().size()));
    } else if (due.stream()
        .noneMatch(d -> !d.isWatermark() && !d.cascade() && d.table.equals(first.table))) {
      waiting.remove(first.table);
    }
    if (!isSuspect(first.table)) {
      progress.clearStale(first.table);
    }
    return finish(satisfied.get(satisfied.size() - 1).next);
  }

  private long finish(long request) {
    progress.finished(request, Stream.concat(due.stream().map(Due::next), ofAll.stream()));
    long first = due.isEmpty() ? highest : due.get(0).next - 1;
    return ofAll.isEmpty() ? first : Math.min(first, ofAll.first() - 1);
  }
}
