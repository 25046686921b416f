package io.byssus.changes.database;

import io.byssus.tables.TableName;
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
 */
public record DatabaseCheck(
    Map<String, TableName> tables,
    Map<TableName, String> leftOut,
    List<String> problems,
    List<String> warnings) {
  /** The reason for leaving out a table without a key. */
  public static final String NO_KEY =
      "it has no primary key and is not captured; add one to capture the table";

  /** The start of the problem of a change source that selects no existing table. */
  public static final String NO_MATCH = "no table that the user may read matches 'tables'";

  /** That problem with the next step for an SQL database. */
  public static final String NO_TABLES =
      NO_MATCH + "; check the names, or GRANT SELECT on the tables to the database user";

  /** The problems without those of single tables, which do not stop a running capture. */
  public List<String> serverProblems() {
    return problems.stream()
        .filter(
            p ->
                !p.startsWith(NO_MATCH)
                    && leftOut.values().stream().noneMatch(why -> why.contains(p)))
        .toList();
  }

  /** Whether the check found the table, captured or not. */
  public boolean isKnown(String name) {
    return tables.containsKey(name)
        || leftOut.keySet().stream().anyMatch(table -> table.toString().equals(name));
  }

  /** Returns the table that Debezium names so, if it is captured. */
  public Optional<TableName> captured(String name) {
    return Optional.ofNullable(tables.get(name));
  }
}
