package io.byssus.views.run;

import io.byssus.client.Namespace;
import io.byssus.client.ScanAll;
import io.byssus.client.StoredRecord;
import io.byssus.tables.RowKey;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.ViewPlan;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lists the keys of a view's namespaces, each once, some at a time. */
final class KeyScan {
  private static final int AT_A_TIME = 2_000;

  private KeyScan() {}

  /**
   * The mirrored rows of a table.
   *
   * @param until rows with a higher version are left out
   */
  static void rows(Namespace rows, int table, long until, Consumer<Set<RowKey>> reader) {
    scan(
        rows,
        record ->
            record.version() > until || record.key().sortKey().length > 0
                ? Optional.empty()
                : Optional.of(RowId.parse(record.key().partitionKeyUtf8()))
                    .filter(row -> row.table() == table)
                    .map(RowId::key),
        reader);
  }

  /** The mirrored rows of the root table. */
  static void roots(Namespace rows, Consumer<Set<RowKey>> reader) {
    rows(rows, ViewPlan.ROOT_TABLE, Long.MAX_VALUE, reader);
  }

  /** The documents that are served. */
  static void documents(Namespace served, Consumer<Set<RowKey>> reader) {
    scan(
        served,
        record ->
            Optional.of(new RowKey(record.key().partitionKeyUtf8(), record.key().sortKeyUtf8())),
        reader);
  }

  private static void scan(
      Namespace namespace,
      Function<StoredRecord, Optional<RowKey>> key,
      Consumer<Set<RowKey>> reader) {
    Set<RowKey> some = new LinkedHashSet<>();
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
