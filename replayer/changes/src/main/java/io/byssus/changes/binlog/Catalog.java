package io.byssus.changes.binlog;

import io.byssus.changes.binlog.TableDefinition.ForeignKey;
import io.debezium.relational.TableId;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the current definitions of tables. */
final class Catalog {
  private static final Logger log = LoggerFactory.getLogger(Catalog.class);
  private static final String USER_TABLES =
      "SELECT table_schema, table_name FROM information_schema.tables"
          + " WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN"
          + " ('mysql', 'sys', 'information_schema', 'performance_schema')";

  /** No such database, or no such table in it. */
  private static final Set<Integer> NO_SUCH_TABLE = Set.of(1049, 1146);

  /** What the SQL state begins with if there is no connection. */
  private static final String UNREACHABLE = "08";

  private Catalog() {}

  /** Whether a failure concerns the connection, rather than one table. */
  static boolean isDisconnect(SQLException e) {
    return String.valueOf(e.getSQLState()).startsWith(UNREACHABLE);
  }

  /** Prepares a session: a locked table must not hold up the others, nor a mode hide options. */
  static void prepare(Statement session) throws SQLException {
    session.execute("SET SESSION lock_wait_timeout = 1, sql_mode = '', sql_quote_show_create = 1");
  }

  static List<TableId> tables(Statement session) throws SQLException {
    List<TableId> tables = new ArrayList<>();
    try (ResultSet rows = session.executeQuery(USER_TABLES)) {
      while (rows.next()) {
        tables.add(new TableId(rows.getString(1), null, rows.getString(2)));
      }
    }
    return tables;
  }

  /** Returns the definition of a table; empty if the name is unused or that of a view. */
  static Optional<TableDefinition> read(Statement session, TableId id) throws SQLException {
    try (ResultSet row = session.executeQuery("SHOW CREATE TABLE " + quoted(id))) {
      row.next();
      return TableDefinition.parse(id.catalog(), row.getString(2));
    } catch (SQLException e) {
      if (NO_SUCH_TABLE.contains(e.getErrorCode())
          || String.valueOf(e.getMessage()).contains("SHOW VIEW")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Reads tables, and the tables that their foreign keys lead to.
   *
   * @param isKnown accepts the parents that need not be read
   * @param unreadable receives the tables that could not be read
   */
  static Map<TableId, Optional<TableDefinition>> readWithParents(
      Statement session, Set<TableId> tables, Predicate<TableId> isKnown, Set<TableId> unreadable)
      throws SQLException {
    Map<TableId, Optional<TableDefinition>> found = new LinkedHashMap<>();
    Set<TableId> seen = new HashSet<>(tables);
    for (Deque<TableId> open = new ArrayDeque<>(tables); !open.isEmpty(); ) {
      TableId id = open.remove();
      try {
        found.put(id, read(session, id));
      } catch (SQLException e) {
        if (isDisconnect(e)) {
          throw e;
        }
        log.warn("Failed to read the definition of {}: {}", id, e.getMessage());
        unreadable.add(id);
        continue;
      }
      for (ForeignKey key : found.get(id).map(TableDefinition::foreignKeys).orElse(List.of())) {
        if (!isKnown.test(key.parent()) && seen.add(key.parent())) {
          open.add(key.parent());
        }
      }
    }
    return found;
  }

  static String quoted(TableId id) {
    return quoted(id.catalog()) + "." + quoted(id.table());
  }

  static String quoted(String name) {
    return "`" + name.replace("`", "``") + "`";
  }
}
