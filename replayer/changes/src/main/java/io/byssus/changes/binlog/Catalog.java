package io.byssus.changes.binlog;

import io.debezium.relational.TableId;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the current definitions of tables. */
final class Catalog {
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

  static String quoted(TableId id) {
    return quoted(id.catalog()) + "." + quoted(id.table());
  }

  static String quoted(String name) {
    return "`" + name.replace("`", "``") + "`";
  }
}
