package io.byssus.changes.postgres;

import io.byssus.tables.TableName;
import io.byssus.tables.TablePatterns;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** The tables and columns that a definition names. Letter case is ignored. */
record Selection(List<String> tables, List<String> leftOut, List<String> masked) {
  boolean selects(TableName table) {
    return tables.stream().anyMatch(pattern -> matches(pattern, table));
  }

  boolean leavesOut(TableName table, String column) {
    return matches(leftOut, table, column);
  }

  boolean masks(TableName table, String column) {
    return matches(masked, table, column);
  }

  /** Returns a warning for each entry that matches nothing, and so is probably misspelt. */
  List<String> unmatched(Collection<TableDefinition> found) {
    List<String> warnings = new ArrayList<>();
    for (String entry : tables) {
      if (found.stream().noneMatch(table -> matches(entry, table.name()))) {
        warnings.add(
            ("'tables' has %s, which matched no table when capture started; check the name, which"
                    + " is SCHEMA.TABLE; for a partition, name its partitioned table")
                .formatted(entry));
      }
    }
    unmatched("leaveOutColumns", leftOut, found, warnings);
    unmatched("maskColumns", masked, found, warnings);
    return warnings;
  }

  private static void unmatched(
      String field, List<String> entries, Collection<TableDefinition> found, List<String> out) {
    for (String entry : entries) {
      if (found.stream().noneMatch(table -> matchesColumn(entry, table))) {
        out.add(
            ("'%s' has %s, which matched no column when capture started; check the spelling,"
                    + " because otherwise the values that you meant to hide are captured")
                .formatted(field, entry));
      }
    }
  }

  private static boolean matchesColumn(String entry, TableDefinition table) {
    return table.columns().stream().anyMatch(c -> matches(List.of(entry), table.name(), c.name()));
  }

  private static boolean matches(List<String> patterns, TableName table, String column) {
    return new TablePatterns(patterns).matchColumn(table, column);
  }

  private static boolean matches(String pattern, TableName table) {
    return new TablePatterns(List.of(lower(pattern)))
        .match(new TableName(lower(table.database()), lower(table.table())));
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
