package io.byssus.changes.database;

import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.TableSelection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of checking a database before it is captured.
 *
 * @param tables the captured tables, by the names that Debezium gives them
 * @param leftOut tables that cannot be captured, with the reason
 * @param problems what prevents any capture; each names the next step
 * @param warnings what is allowed but may be unexpected
 * @param columns the declared columns of the selected tables
 */
public record DatabaseCheck(
    Map<String, TableName> tables,
    Map<TableName, String> leftOut,
    List<String> problems,
    List<String> warnings,
    Map<TableName, ColumnNotice.Columns> columns) {
  /** The reason for leaving out a table without a key. */
  public static final String NO_KEY =
      "it has no primary key and is not captured; add one to capture the table";

  /** The start of the problem of a change source that selects no existing table. */
  public static final String NO_MATCH = "no table that the user may read matches 'tables'";

  /** That problem with the next step for an SQL database. */
  public static final String NO_TABLES =
      NO_MATCH
          + "; check the names and 'exclude', or GRANT SELECT on the tables to the database user";

  /** The start of a problem that prevents snapshots, but does not stop a running capture. */
  public static final String NO_SNAPSHOTS = "snapshots cannot start, because ";

  /** Stands between the name of an unreachable database and the driver's message. */
  public static final String NO_CONNECTION = " cannot be queried, because the connection failed: ";

  /** Creates an empty result, to which a check adds its findings. */
  public DatabaseCheck() {
    this(
        new HashMap<>(),
        new LinkedHashMap<>(),
        new ArrayList<>(),
        new ArrayList<>(),
        new LinkedHashMap<>());
  }

  /** Adds a warning if some of the database's tables are skipped as shadow tables. */
  public void warnOfShadowTables(TableSelection selection, List<TableName> all) {
    List<TableName> skipped = all.stream().filter(selection::skipsAsShadow).toList();
    if (!skipped.isEmpty()) {
      warnings.add(
          ("tables named like those of an online schema change are not captured (%d, such as %s);"
                  + " to capture one, add it to 'tables' without a wildcard")
              .formatted(skipped.size(), skipped.get(0)));
    }
  }

  /** Returns why the topic format cannot represent a table, whatever the kind of database. */
  public static Optional<String> unsupportedName(
      ChangeTopics topics, TableName table, List<String> keyColumns) {
    if (keyColumns.contains(ControlRecords.FIELD)) {
      return Optional.of(
          "its primary key contains the reserved name '%s'; rename that column to capture the table"
              .formatted(ControlRecords.FIELD));
    }
    try {
      topics.topic(table);
      return Optional.empty();
    } catch (IllegalArgumentException tooLong) {
      return Optional.of(tooLong.getMessage());
    }
  }

  /**
   * The problems without those of single tables and of snapshots, which do not stop a running
   * capture.
   */
  public List<String> serverProblems() {
    return problems.stream()
        .filter(
            p ->
                !p.startsWith(NO_MATCH)
                    && !p.startsWith(NO_SNAPSHOTS)
                    && leftOut.values().stream().noneMatch(why -> why.contains(p)))
        .toList();
  }

  /** The problem of a server that could not be reached. */
  public Optional<String> unreachable() {
    return problems.stream().filter(p -> p.contains(NO_CONNECTION)).findFirst();
  }

  /** Whether the check found the table, captured or not. */
  public boolean isKnown(String name) {
    return tables.containsKey(name)
        || leftOut.keySet().stream().anyMatch(table -> table.toString().equals(name));
  }
}
