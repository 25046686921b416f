package io.byssus.changes.postgres;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import io.byssus.tables.LoggedRow;
import io.byssus.tables.StaleColumns;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The columns in which published rows can be newer than the stream, even for a reader that applies
 * their {@link LoggedRow}s. Each entry ends at an LSN. Tables are identified by their OIDs.
 */
final class ColumnsAhead {
  private final Map<Long, Long> tables = new HashMap<>();
  private final Table<Long, String, Long> columns = HashBasedTable.create();

  /** Marks all columns of a table, and the existence of its rows. */
  void addAll(long table, long until) {
    tables.merge(table, until, Math::max);
  }

  void add(long table, Set<String> names, long until) {
    names.forEach(name -> columns.row(table).merge(name, until, Math::max));
  }

  /** Forgets the entries that the stream has passed. */
  void advance(long lsn) {
    tables.values().removeIf(until -> until <= lsn);
    columns.values().removeIf(until -> until <= lsn);
  }

  /** What may reflect a transaction that committed at or after an LSN. */
  StaleColumns at(long table, long lsn) {
    return new StaleColumns(
        lsn < tables.getOrDefault(table, 0L),
        Set.of(),
        Maps.filterValues(columns.row(table), until -> lsn < until).keySet());
  }
}
