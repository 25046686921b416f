package io.byssus.cli;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** An in-memory DuckDB, which writes and reads Parquet independently of Apache's library. */
final class DuckDb implements AutoCloseable {
  private final Connection connection;

  DuckDb() throws SQLException {
    connection = DriverManager.getConnection("jdbc:duckdb:");
    execute("SET autoinstall_known_extensions = false; SET threads = 1");
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Writes a query's result as Parquet, with further options of {@code COPY}. */
  Path write(Path target, String query, String... options) throws SQLException {
    List<String> all = new ArrayList<>(List.of(options));
    all.add("FORMAT parquet");
    execute("COPY (%s) TO '%s' (%s)".formatted(query, target, String.join(", ", all)));
    return target;
  }

  /** The first column of a query's result. */
  List<String> strings(String query) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
