package io.byssus.views.rows;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.engine.feed.LongKeys;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.model.Limits;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.LargeValues;
import io.byssus.tables.TableRecord;
import io.byssus.views.pipeline.KeyIndex;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.RowIndexer.Changes;
import io.byssus.views.pipeline.RowState;
import io.byssus.views.pipeline.RowStore;
import io.byssus.views.pipeline.RowWeigher;
import io.byssus.views.pipeline.ViewPlan;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Indexes the changes of a change source's tables, or the results of a definition. */
public final class RowTarget implements SinkTarget {
  /** Room beside a row for what it referred to before, and for the key columns of a result. */
  private static final int MOST_ROW_BYTES = Limits.MAX_VALUE_BYTES - (32 << 10);

  private final Map<TableName, Integer> tables;
  private final boolean derived;
  private final Function<Changes, CompletableFuture<Void>> indexer;
  private final RowWeigher weigher;
  private final OldRows oldRows;
  private final Executor threads;
  private final boolean firstLoad;
  private Map<TableName, Set<String>> named = Map.of();

  /** Lists the mirrored rows that a sweep may remove, and perhaps others of their table. */
  public interface OldRows {
    void list(int table, Sweep sweep, Consumer<Collection<RowKey>> reader);

    /** Uses the key index for a sweep of some partition keys, and otherwise scans all rows. */
    static OldRows of(ViewPlan plan, RowStore store, OldRows scan) {
      return (table, sweep, reader) -> {
        if (plan.layout().keyIndex() && !sweep.partitionKeys().isEmpty()) {
          KeyIndex.rows(store, table, sweep.partitionKeys(), sweep.until(), reader::accept);
        } else {
          scan.list(table, sweep, reader);
        }
      };
    }
  }

  /**
   * @param tables the numbers of the tables that the view reads from this source
   * @param derived whether the rows are results, which get key columns
   * @param firstLoad whether every document will be notified once all tables are mirrored
   */
  public RowTarget(
      Map<TableName, Integer> tables,
      boolean derived,
      Function<Changes, CompletableFuture<Void>> indexer,
      RowWeigher weigher,
      OldRows oldRows,
      Executor threads,
      boolean firstLoad) {
    this.tables = Map.copyOf(tables);
    this.derived = derived;
    this.indexer = indexer;
    this.weigher = weigher;
    this.oldRows = oldRows;
    this.threads = threads;
    this.firstLoad = firstLoad;
  }

  /** Sets the columns that the view uses, before the first write. */
  public void uses(Map<TableName, ColumnUse> columns) {
    named = derived ? Map.of() : Maps.transformValues(columns, ColumnUse::named);
  }

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {

    List<RefusedRow> refused = new ArrayList<>();
    List<RowState> latest = new ArrayList<>();
    int table = tables.get(from.table());
    for (RowChange change : changes.latest()) {
      problem(change).ifPresent(why -> refused.add(new RefusedRow(change, why)));
      latest.add(state(from, change));
    }
    List<RowState> earlier = changes.earlier().stream().map(change -> state(from, change)).toList();
    var batch = new Changes(latest, earlier, firstLoad && !from.complete());
    // Outside the common rounds, so that an unreachable database delays only this table.
    CompletableFuture<Changes> weighted =
        weigher.weighs(table)
            ? CompletableFuture.supplyAsync(() -> weigher.weigh(table, batch), threads)
            : CompletableFuture.completedFuture(batch);
    return weighted.thenCompose(indexer).thenApply(indexed -> refused);
  }

  private static Optional<String> problem(RowChange change) {
    if (!RowId.fits(change.key())) {
      return Optional.of(
          "its key has "
              + RowId.bytes(change.key())
              + " bytes; the limit for views is "
              + Limits.MAX_VIEW_KEY_BYTES);
    }
    long bytes = tooLarge(fitted(change));
    if (bytes == 0) {
      return Optional.empty();
    }
    String why =
        bytes > MOST_ROW_BYTES
            ? "it has " + bytes + " bytes as JSON, which is too large"
            : "it has more than " + JsonValues.DEEPEST + " levels of nesting";
    return Optional.of(why + ", so its columns are errors in documents");
  }

  /** Whether a view cannot parse a row. Only a row with many brackets is parsed to find out. */
  private static boolean isTooDeep(ByteString row) {
    int brackets = 0;
    for (int i = 0; i < row.size(); i++) {
      byte next = row.byteAt(i);
      brackets += next == '{' || next == '[' ? 1 : 0;
    }
    try {
      if (brackets >= JsonValues.DEEPEST) {
        JsonValues.readObject(row.toByteArray());
      }
      return false;
    } catch (IllegalArgumentException e) {
      return true;
    }
  }

  /** The row without the large values for which the mirror has no room. */
  private static TableRecord fitted(RowChange change) {
    if (change.state() instanceof TableRecord.Written written
        && written.row().size() > MOST_ROW_BYTES) {
      // A key is too short to be among the largest values.
      byte[] row = LargeValues.fit(written.row().toByteArray(), MOST_ROW_BYTES, List.of());
      return new TableRecord.Written(
          written.key(), UnsafeByteOperations.unsafeWrap(row), written.expires());
    }
    return change.state();
  }

  /** The bytes of a row that cannot be mirrored; 0: it can. */
  private static long tooLarge(TableRecord state) {
    if (state instanceof TableRecord.TooLarge large) {
      return large.bytes();
    }
    return state instanceof TableRecord.Written written
            && (written.row().size() > MOST_ROW_BYTES || isTooDeep(written.row()))
        ? written.row().size()
        : 0;
  }

  private RowState state(TablePartition from, RowChange change) {
    return state(tables.get(from.table()), from, change, derived);
  }

  /** The row as it is mirrored. */
  public static RowState state(int table, TablePartition from, RowChange change, boolean derived) {
    Optional<ByteString> json = Optional.empty();
    TableRecord state = fitted(change);
    long tooLarge = tooLarge(state);
    if (tooLarge > 0) {
      ByteString marker = TableRecord.TooLarge.marker(tooLarge);
      boolean hasKey = !derived && !change.columns().isEmpty();
      json = Optional.of(hasKey ? ResultRows.join(marker, change.columns()) : marker);
    } else if (state instanceof TableRecord.Written written) {
      json = Optional.of(written.row());
    }
    if (derived) {
      json = json.map(row -> ResultRows.withKey(row, change.key()));
    }
    return new RowState(
        new RowId(table, LongKeys.fit(change.key(), RowId::fits, from)), change.version(), json);
  }

  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    return CompletableFuture.runAsync(
        () -> list(from, sweep, old -> remove(from, sweep, old)), threads);
  }

  /** Lists the rows that a sweep removes, some at a time. */
  void list(TablePartition from, Sweep sweep, Consumer<List<RowKey>> reader) {
    oldRows.list(
        tables.get(from.table()),
        sweep,
        old ->
            reader.accept(
                old.stream()
                    .filter(
                        key ->
                            sweep.partitionKeys().isEmpty()
                                || sweep.partitionKeys().contains(key.partitionKey()))
                    .filter(key -> from.holds(key.partitionKey().getBytes(StandardCharsets.UTF_8)))
                    .toList()));
  }

  /** Rows that a snapshot did not find any more count as deleted when it began. */
  private void remove(TablePartition from, Sweep sweep, Collection<RowKey> old) {
    List<RowState> deletions =
        old.stream()
            .map(
                key ->
                    new RowState(
                        new RowId(tables.get(from.table()), key), sweep.until(), Optional.empty()))
            .toList();
    if (!deletions.isEmpty()) {
      indexer.apply(new Changes(deletions, List.of(), false)).join();
    }
  }

  @Override
  public Set<String> namedColumns(TableName table) {
    return named.getOrDefault(table, Set.of());
  }

  @Override
  public void close() {}
}
