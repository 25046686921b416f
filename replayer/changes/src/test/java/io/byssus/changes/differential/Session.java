package io.byssus.changes.differential;

import io.byssus.changes.differential.Catalog.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A connection that executes generated statements, of which the server may reject some. */
final class Session implements AutoCloseable {
  /** Whether a single seed is replayed; its statements are then printed. */
  static final boolean IS_REPLAY =
      System.getProperty("seed") != null && !System.getProperty("runs", "").matches("\\d+");

  private final Connection connection;
  private final Map<String, List<Table>> tables = new HashMap<>();
  private final List<String> recent = new ArrayList<>();
  private long accepted;
  private long rejected;

  Session(Connection connection) {
    this.connection = connection;
  }

  /** Executes a statement that must succeed. */
  void require(String sql) throws SQLException {
    if (sql.matches("(?is)(?!INSERT|UPDATE|DELETE|REPLACE|XA|BEGIN|COMMIT|ROLLBACK|SAVE).*")) {
      tables.clear();
    }
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute(sql);
    }
    accepted++;
    recent.add(sql);
    if (IS_REPLAY) {
      System.out.println(sql + ";");
    }
  }

  /** Executes a statement; returns false if the server rejects it. */
  boolean attempt(String sql) throws SQLException {
    try {
      require(sql);
      return true;
    } catch (SQLException e) {
      if (String.valueOf(e.getSQLState()).startsWith("08")) {
        throw new SQLException("connection lost during " + sql, e);
      }
      rejected++;
      if (IS_REPLAY) {
        System.out.println("-- " + e.getMessage() + ": " + sql.replace('\n', ' '));
      }
      return false;
    }
  }

  List<Table> tables(String database) throws SQLException {
    if (!tables.containsKey(database)) {
      tables.put(database, Catalog.tables(connection, database));
    }
    return tables.get(database);
  }

  /** The accepted statements since {@link #countIn} was called last. */
  List<String> recent() {
    return recent;
  }

  void countIn(Findings findings) {
    findings.executed(accepted, rejected);
    accepted = 0;
    rejected = 0;
    recent.clear();
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
