package io.byssus.sinks;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Distinguishes rows that a target rejects from an outage of the target, which can cause the same
 * errors. A row is reported as refused only if the target accepts a <em>witness</em>, and then
 * rejects the row again. Otherwise the write fails, so that the caller retries it.
 *
 * <p>A witness is a later row of the same table, because a wrong mapping can reject all new rows
 * while it accepts the old ones. If the batch has none, the newest rows in Kafka are written as a
 * probe; their versions make that harmless. Decision 0098 has the reasons.
 *
 * @param newest reads the newest rows of a partition's table, newest first; blocks
 * @param deletions reads the {@link LaterDeletions} of rows; blocks
 * @param probes runs the probes
 */
record OutageGuard(
    SinkTarget target,
    Function<TablePartition, List<Witness>> newest,
    BiFunction<TablePartition, List<RowChange>, List<RowChange>> deletions,
    RejectionPlanner planner,
    Executor probes)
    implements SinkTarget {
  /** If the target rejects this many of a table's newest rows, it has an outage. */
  static final int OUTAGE_ROWS = 3;

  /** The current state of a row that is not deleted. */
  record Witness(TablePartition from, RowChange row) {
    static final Comparator<Witness> NEWEST_FIRST =
        Comparator.<Witness>comparingLong(one -> one.row.timestampMs())
            .thenComparingLong(one -> one.row.offset())
            .reversed();

    boolean follows(TablePartition partition, RowChange other) {
      return from.partition() == partition.partition()
          ? row.offset() > other.offset()
          : row.timestampMs() > other.timestampMs();
    }
  }

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    return attempt(from, changes).thenCompose(refused -> examine(from, changes, refused));
  }

  private CompletableFuture<List<RefusedRow>> attempt(TablePartition from, RowChanges changes) {
    return target
        .write(from, changes)
        .thenApply(
            refused -> {
              planner.written(from.table(), without(changes.latest(), refused), rejected(refused));
              return refused;
            });
  }

  private CompletableFuture<List<RefusedRow>> examine(
      TablePartition from, RowChanges changes, List<RefusedRow> refused) {
    List<RowChange> rejected = rejected(refused);
    if (rejected.isEmpty()) {
      return CompletableFuture.completedFuture(refused);
    }
    long last = rejected.get(rejected.size() - 1).offset();
    Optional<RowChange> witness =
        without(changes.latest(), refused).stream()
            .filter(row -> row.offset() > last && row.state() instanceof TableRecord.Written)
            .max(Comparator.comparingLong(RowChange::offset));
    return witness.isPresent()
        ? confirm(from, refused, witness)
        : CompletableFuture.completedFuture(refused)
            .thenComposeAsync(all -> probe(from, all), probes);
  }

  /** Looks for a witness in Kafka. Rows that have been deleted since need none. */
  private CompletableFuture<List<RefusedRow>> probe(TablePartition from, List<RefusedRow> refused) {
    List<RowChange> rejected = rejected(refused);
    if (!planner.mayProbe(from.table(), rejected)) {
      return outage(from, refused);
    }
    List<Witness> candidates = newest.apply(from);
    Set<RowKey> failing = new HashSet<>();
    rejected.forEach(row -> failing.add(row.key()));
    for (var group : witnesses(from, rejected, candidates).entrySet()) {
      List<RowChange> rows = group.getValue();
      List<RefusedRow> result =
          Topics.get(attempt(group.getKey(), new RowChanges(rows)), "probe the target");
      if (!without(rows, result).isEmpty()) {
        return confirm(from, refused, Optional.empty());
      }
      rows.forEach(row -> failing.add(row.key()));
    }
    if (areDeleted(from, rejected, candidates)) {
      return CompletableFuture.completedFuture(
          refused.stream().filter(row -> !row.byTarget()).toList());
    }
    planner.probeFailed(from.table(), failing.size() >= OUTAGE_ROWS);
    return outage(from, refused);
  }

  /** Is false if the table has later rows, so that no probe reads the backlog of an outage. */
  private boolean areDeleted(TablePartition from, List<RowChange> rejected, List<Witness> rows) {
    RowChange last = rejected.get(rejected.size() - 1);
    return rows.stream().noneMatch(one -> one.follows(from, last))
        && rejected.stream().allMatch(row -> row.state() instanceof TableRecord.Written)
        && deletions.apply(from, rejected).size() == rejected.size();
  }

  /** An idle table has no later rows, so after a delay its last few rows also count. */
  private Map<TablePartition, List<RowChange>> witnesses(
      TablePartition from, List<RowChange> rejected, List<Witness> rows) {
    RowChange last = rejected.get(rejected.size() - 1);
    long sinceMs =
        !rows.isEmpty() && planner.mayProbeOlderRows(from.table(), rejected)
            ? rows.get(Math.min(OUTAGE_ROWS, rows.size()) - 1).row.timestampMs()
            : Long.MAX_VALUE;
    return rows.stream()
        .filter(one -> one.follows(from, last) || one.row.timestampMs() >= sinceMs)
        .collect(groupingBy(Witness::from, LinkedHashMap::new, mapping(Witness::row, toList())));
  }

  /**
   * The batch's witness is written again too, because an outage may have begun during the batch.
   */
  private CompletableFuture<List<RefusedRow>> confirm(
      TablePartition from, List<RefusedRow> refused, Optional<RowChange> witness) {
    if (!planner.mayBlame(from.table())) {
      return retry(from, refused, "but accepts others again; the rest is retried for a short time");
    }
    List<RowChange> rows = new ArrayList<>(rejected(refused));
    Set<RowKey> repeated = rows.stream().map(RowChange::key).collect(toSet());
    witness.ifPresent(rows::add);
    return attempt(from, new RowChanges(rows))
        .thenCompose(
            again -> {
              boolean witnessRejected = again.stream().anyMatch(r -> !repeated.contains(key(r)));
              if (witnessRejected || !(again.isEmpty() || planner.mayBlame(from.table()))) {
                return outage(from, refused);
              }
              Stream<RefusedRow> others = refused.stream().filter(r -> !repeated.contains(key(r)));
              return CompletableFuture.completedFuture(
                  Stream.concat(others, again.stream()).toList());
            });
  }

  private static CompletableFuture<List<RefusedRow>> outage(
      TablePartition from, List<RefusedRow> refused) {
    return retry(
        from,
        refused,
        "and has accepted no later row, so the sink assumes an outage and retries; repair the"
            + " target, or correct the rows");
  }

  private static CompletableFuture<List<RefusedRow>> retry(
      TablePartition from, List<RefusedRow> refused, String state) {
    List<RefusedRow> rejected = refused.stream().filter(RefusedRow::byTarget).toList();
    return CompletableFuture.failedFuture(
        new IllegalStateException(
            "the target rejected %d %s in partition %d of %s %s. First rejection: %s"
                .formatted(
                    rejected.size(),
                    rejected.size() == 1 ? "row" : "rows",
                    from.partition(),
                    from.table(),
                    state,
                    rejected.get(0).why())));
  }

  /** The rows that the target itself has rejected, in the order of their offsets. */
  private static List<RowChange> rejected(List<RefusedRow> refused) {
    return refused.stream()
        .filter(RefusedRow::byTarget)
        .map(RefusedRow::row)
        .sorted(Comparator.comparingLong(RowChange::offset))
        .toList();
  }

  private static List<RowChange> without(List<RowChange> rows, List<RefusedRow> refused) {
    if (refused.isEmpty()) {
      return rows;
    }
    Set<RowKey> keys = refused.stream().map(OutageGuard::key).collect(toSet());
    return rows.stream().filter(row -> !keys.contains(row.key())).toList();
  }

  private static RowKey key(RefusedRow refused) {
    return refused.row().key();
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
  public int batchesAtATime() {
    return target.batchesAtATime();
  }

  @Override
  public Set<String> namedColumns(TableName table) {
    return target.namedColumns(table);
  }

  @Override
  public void close() {
    target.close();
  }
}
