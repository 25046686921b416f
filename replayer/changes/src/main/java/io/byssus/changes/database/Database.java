package io.byssus.changes.database;

import io.byssus.keys.TableName;
import io.byssus.tables.TableSelection;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The database of a change source. An instance holds no connection. */
public interface Database {
  /** Names the database in messages. */
  default String name() {
    return "the database";
  }

  /** Checks the server and the selected tables. An unreachable server is reported as a problem. */
  DatabaseCheck check();

  /**
   * Returns the {@link UnmatchedEntries#problems}, which keep a new generation from starting.
   *
   * @param check a result of {@link #check()} without problems
   */
  default List<String> unmatchedEntries(DatabaseCheck check) {
    return List.of();
  }

  /** The selected tables and hidden columns; empty unless the tables have declared columns. */
  default Optional<TableSelection> selection() {
    return Optional.empty();
  }

  /** Returns why a table cannot be captured with its current definition. */
  Optional<String> check(TableName table);

  /** Queries the captured tables, if some can be created without a {@link TableNotice}. */
  default Collection<TableName> unloggedTables() {
    return List.of();
  }

  /** Returns those of the given tables that do not exist. An unreadable table exists. */
  List<TableName> dropped(Collection<TableName> tables);

  /**
   * Returns why a stream cannot continue from a stored offset, if the database no longer has the
   * history that led to it. All tables must then be read again.
   */
  Optional<String> obstacle(Map<String, ?> offset);

  /**
   * Returns why the database at a new address cannot be the one from which an offset was stored.
   * Without the history that led to the offset, it could be any copy of that database.
   */
  default Optional<String> difference(Map<String, ?> offset) {
    return obstacle(offset);
  }

  /** Returns one of the captured tables that the user may not read, with the next step. */
  default Optional<String> denial(DatabaseCheck check, Set<TableName> captured) {
    return Optional.empty();
  }

  /** Whether its stream stores the history of table definitions in a Kafka topic. */
  default boolean keepsSchemaHistory() {
    return false;
  }

  /** Creates a stream that is not started yet. */
  ChangeStream stream();

  /** Creates a reader, which connects on first use. */
  TableReader reader();

  /**
   * Removes what capture has created in the database, after the generation's connector has stopped.
   * May be called again, and by several replayers at once. A failure is retried.
   */
  default void remove() {}
}
