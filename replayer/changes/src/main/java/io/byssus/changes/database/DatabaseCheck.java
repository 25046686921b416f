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
  public static final String NO_KEY = "it has no primary key and is left out; add one";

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
