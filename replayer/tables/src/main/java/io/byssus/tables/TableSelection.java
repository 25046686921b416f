package io.byssus.tables;

import io.byssus.keys.TableName;
import java.util.List;

/**
 * The tables that a change source captures, and the columns that it hides. Letter case is ignored.
 *
 * @param tables the entries of 'tables'
 * @param excluded the entries of 'exclude'
 * @param leftOut the entries of 'leaveOutColumns'
 * @param masked the entries of 'maskColumns'
 */
public record TableSelection(
    List<String> tables, List<String> excluded, List<String> leftOut, List<String> masked) {
  /** The tables that online schema change tools create in an SQL database. */
  private static final List<String> SHADOW_TABLES =
      List.of(
          // gh-ost
          "*._*_gho",
          "*._*_ghc",
          "*._*_ghk",
          "*._*_del",
          // pt-online-schema-change and Spirit
          "*._*_new",
          "*._*_old",
          "*._*_old_2*",
          "*._*_chkpnt",
          "*._spirit_*",
          // LHM
          "*.lhmn_*",
          "*.lhma_*",
          // Vitess
          "*._vt_*",
          "*._*_vrepl",
          // Facebook's OnlineSchemaChange
          "*.__osc_*",
          // pg_repack
          "repack.table_*",
          "repack.log_*",
          // pg-osc
          "*.pgosc_*",
          // pgroll
          "*._pgroll_*");

  /** Whether the table of an SQL database is captured. */
  public boolean selects(TableName table) {
    return matches(tables, table) && !excludes(table) && !skipsAsShadow(table);
  }

  /** Whether 'exclude' matches the table. */
  public boolean excludes(TableName table) {
    return matches(excluded, table);
  }

  /** Whether a table of an SQL database is not captured only because of its shadow table name. */
  public boolean skipsAsShadow(TableName table) {
    return matches(SHADOW_TABLES, table)
        && matches(tables, table)
        && !names(table)
        && !excludes(table);
  }

  /** Whether 'tables' contains the table's name without a wildcard. */
  public boolean names(TableName table) {
    return tables.stream().anyMatch(table.toString()::equalsIgnoreCase);
  }

  /** Whether the column is left out or masked. */
  public boolean hides(TableName table, String column) {
    return leavesOut(table, column) || masks(table, column);
  }

  /** Whether 'leaveOutColumns' matches the column. */
  public boolean leavesOut(TableName table, String column) {
    return new TablePatterns(leftOut).matchColumn(table, column);
  }

  /** Whether 'maskColumns' matches the column. */
  public boolean masks(TableName table, String column) {
    return new TablePatterns(masked).matchColumn(table, column);
  }

  private static boolean matches(List<String> patterns, TableName table) {
    return new TablePatterns(patterns).matchIgnoringCase(table.toString());
  }
}
