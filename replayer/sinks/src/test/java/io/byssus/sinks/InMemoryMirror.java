package io.byssus.sinks;

import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.tables.TableRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** A target in memory: the higher version wins, and of equal ones a deletion. */
final class InMemoryMirror implements SinkTarget {
  private final Map<TableName, Map<RowKey, Cell>> tables = new HashMap<>();
  private final List<String> received = new ArrayList<>();
  private Predicate<TablePartition> refuses = partition -> false;

  /** A row, or that it is no more. */
  private record Cell(long version, String row) {}

  /** From now on these partitions are refused. */
  synchronized void refuse(Predicate<TablePartition> partitions) {
    refuses = partitions;
  }

  /** Forgets the versions of deleted rows, as real targets do after a week. */
  synchronized void expireDeletions() {
    tables.values().forEach(rows -> rows.values().removeIf(cell -> cell.row == null));
  }

  /** Returns the sorted keys of the changes, and "sweep" for each sweep, since the last call. */
  synchronized List<String> drainReceived() {
    List<String> sorted = received.stream().sorted().toList();
    received.clear();
    return sorted;
  }

  /** The rows of a table by partition key. */
  synchronized Map<String, String> rows(TableName table) {
    Map<String, String> rows = new TreeMap<>();
    tables
        .getOrDefault(table, Map.of())
        .forEach(
            (key, cell) -> {
              if (cell.row != null) {
                rows.put(key.partitionKey(), cell.row);
              }
            });
    return rows;
  }

  @Override
  public synchronized CompletableFuture<List<RefusedRow>> write(
      TablePartition from, RowChanges changes) {
    if (refuses.test(from)) {
      return CompletableFuture.failedFuture(new IllegalStateException("the target is away"));
    }
    for (RowChange row : changes.latest()) {
      String text =
          row.state() instanceof TableRecord.Written written ? written.row().toStringUtf8() : null;
      put(from.table(), row.key(), new Cell(row.version(), text));
      received.add(row.key().partitionKey());
    }
    return CompletableFuture.completedFuture(
        changes.latest().stream()
            .filter(row -> row.state() instanceof TableRecord.TooLarge)
            .map(row -> new RefusedRow(row, "too large"))
            .toList());
  }

  @Override
  public synchronized CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    if (refuses.test(from)) {
      return CompletableFuture.failedFuture(new IllegalStateException("the target is away"));
    }
    received.add("sweep");
    List.copyOf(tables.getOrDefault(from.table(), Map.of()).keySet()).stream()
        .filter(key -> from.holds(key.partitionKey().getBytes(StandardCharsets.UTF_8)))
        .filter(
            key ->
                sweep.partitionKeys().isEmpty()
                    || sweep.partitionKeys().contains(key.partitionKey()))
        .forEach(key -> put(from.table(), key, new Cell(sweep.until(), null)));
    return CompletableFuture.completedFuture(null);
  }

  private void put(TableName table, RowKey key, Cell cell) {
    tables
        .computeIfAbsent(table, t -> new HashMap<>())
        .merge(
            key,
            cell,
            (old, added) ->
                added.version > old.version || (added.version == old.version && added.row == null)
                    ? added
                    : old);
  }

  @Override
  public void close() {}
}
