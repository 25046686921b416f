package io.byssus.cli.suggest;

import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.hiding.HiddenColumnGuard;
import io.byssus.keys.TableName;
import io.byssus.tables.TablePattern;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.TableSelection;
import io.byssus.tables.origin.Catalog;
import io.byssus.tables.origin.Table;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Chooses the tables of a suggested change source, and the columns that it hides. */
final class SourceTables {
  /** The error code of MySQL and MariaDB, for example if only some columns are granted. */
  private static final int TABLE_ACCESS_DENIED = 1142;

  private final TableSelection requested;
  private final DatabaseCheck check;
  private final Notes notes;
  private final Set<TableName> excluded;

  SourceTables(TableSelection requested, DatabaseCheck check, Notes notes) {
    this.requested = requested;
    this.check = check;
    this.notes = notes;
    excluded = new HashSet<>(check.leftOut().keySet());
  }

  /** The entries of --leave-out that match no column of a requested table. */
  List<String> unknownColumns() {
    return unmatchedColumns(requested);
  }

  /** The entries of --leave-out that match no column of the tables of a selection. */
  List<String> unmatchedColumns(TableSelection selection) {
    return requested.leftOut().stream().filter(entry -> !matchesColumn(entry, selection)).toList();
  }

  private boolean matchesColumn(String entry, TableSelection selection) {
    var pattern = new TablePatterns(List.of(entry));
    return check.columns().entrySet().stream()
        .filter(table -> selection.selects(table.getKey()))
        .anyMatch(
            table ->
                table.getValue().names().stream()
                    .anyMatch(column -> pattern.matchColumn(table.getKey(), column)));
  }

  /** Excludes the tables that cannot be captured, and returns the schema of the others. */
  SortedMap<String, Table> read(Catalog catalog) throws IOException {
    SortedMap<String, Table> tables = new TreeMap<>();
    for (TableName table : check.tables().values()) {
      if (TablePattern.isPattern(pattern(table))) {
        exclude(table, "a definition cannot name a table with . or *");
        continue;
      }
      try {
        tables.put(
            table.toString(),
            catalog
                .table(table.database(), table.table())
                .captured(column -> requested.leavesOut(table, column), column -> false));
      } catch (IOException e) {
        if (!(e.getCause() instanceof SQLException cause)
            || cause.getErrorCode() != TABLE_ACCESS_DENIED) {
          throw e;
        }
        exclude(table, "GRANT SELECT on the whole table to the capture user");
      }
    }
    // The exclusion of a table with a left-out column makes capture doubt further tables.
    Set<TableName> copies;
    while (!(copies = withheld(withExclusions())).isEmpty()) {
      for (TableName copy : copies) {
        tables.remove(copy.toString());
        exclude(
            copy,
            "it may be a copy of a table in --leave-out; leave out its columns too, or name it in"
                + " --tables");
      }
    }
    TableSelection selection = withExclusions();
    for (TableName table : check.tables().values()) {
      if (selection.excludes(table) && tables.remove(table.toString()) != null) {
        notes.exclude(table.toString(), "the entry of another table in 'exclude' matches it");
      }
    }
    return tables;
  }

  /** Returns a selection that captures the result of {@link #read} and hides its likely secrets. */
  TableSelection select(SortedMap<String, Table> tables) {
    LikelySecrets secrets = LikelySecrets.of(tables);
    notes.list("likely secrets, which are masked", secrets.masked());
    notes.list("likely secrets, which are left out", secrets.leftOut());
    notes.list(
        "likely secrets that stay readable because they are keys; exclude their tables if"
            + " necessary",
        secrets.keys());
    var hiding =
        new TableSelection(
            requested.tables(),
            excludeEntries(),
            concat(requested.leftOut(), secrets.leftOut()),
            secrets.masked());
    // A column that has the name of a likely secret is visible only if it is a key or harmless.
    List<String> named = withheld(hiding).stream().map(TableName::toString).sorted().toList();
    notes.list(
        "captured although they resemble tables with hidden columns; exclude them if they are"
            + " copies",
        named);
    return new TableSelection(
        concat(hiding.tables(), named), hiding.excluded(), hiding.leftOut(), hiding.masked());
  }

  /** The tables that capture withholds as probable copies unless the source names them. */
  private Set<TableName> withheld(TableSelection selection) {
    var columns = new HashMap<>(check.columns());
    columns.keySet().removeIf(selection::excludes);
    var guard = new HiddenColumnGuard(selection, null);
    guard.start(columns, false, Set.of());
    return guard.withheld().keySet();
  }

  private void exclude(TableName table, String reason) {
    notes.exclude(table.toString(), reason);
    excluded.add(table);
  }

  private TableSelection withExclusions() {
    return new TableSelection(requested.tables(), excludeEntries(), requested.leftOut(), List.of());
  }

  private List<String> excludeEntries() {
    return excluded.stream().map(SourceTables::pattern).sorted().toList();
  }

  private static String pattern(TableName table) {
    return table.database().replace('.', '*') + "." + table.table().replace('.', '*');
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
