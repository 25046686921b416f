package io.byssus.views.rows;

import io.byssus.client.Namespace;
import io.byssus.client.ScanAll;
import io.byssus.client.StoredRecord;
import io.byssus.keys.RowKey;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.ViewPlan;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lists the keys of a view's namespaces, each once, some at a time. */
public final class KeyScan {
  private static final int AT_A_TIME = 2_000;

  private KeyScan() {}

  /** A mirrored row. */
  public record Row(RowId id, long version) {}

  /** The mirrored rows of all tables. */
  public static void rows(Namespace rows, Consumer<Set<Row>> reader) {
    scan(rows, KeyScan::row, reader);
  }

  /** The mirrored rows of the root table. */
  public static void roots(Namespace rows, Consumer<Set<RowKey>> reader) {
    scan(
        rows,
        record ->
            row(record)
                .map(Row::id)
                .filter(id -> id.table() == ViewPlan.ROOT_TABLE)
                .map(RowId::key),
        reader);
  }

  private static Optional<Row> row(StoredRecord record) {
    return record.key().sortKey().length > 0
        ? Optional.empty()
        : Optional.of(new Row(RowId.parse(record.key().partitionKeyUtf8()), record.version()));
  }

  /** The documents that are served. */
  public static void documents(Namespace served, Consumer<Set<RowKey>> reader) {
    scan(
        served,
        record ->
            Optional.of(new RowKey(record.key().partitionKeyUtf8(), record.key().sortKeyUtf8())),
        reader);
  }

  private static <T> void scan(
      Namespace namespace, Function<StoredRecord, Optional<T>> key, Consumer<Set<T>> reader) {
    Set<T> some = new LinkedHashSet<>();
    try (var all =
        namespace.scanAll(ScanAll.defaults().withParallelism(1), StoredRows.BACKGROUND)) {
      for (StoredRecord record : all) {
        key.apply(record).ifPresent(some::add);
        if (some.size() == AT_A_TIME) {
          reader.accept(some);
          some = new LinkedHashSet<>();
        }
      }
    }
    reader.accept(some);
  }
}
