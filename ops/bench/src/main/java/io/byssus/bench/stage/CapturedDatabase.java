package io.byssus.bench.stage;

import io.byssus.mariadb.EmbeddedMariaDb;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** A MariaDB with a table into which rows are written. For use by one thread, but for probes. */
public final class CapturedDatabase implements GrowingTable {
  /** The database and its tables. */
  public static final String NAME = "bench";

  /** Rows of 100 bytes by a number. */
  public static final String ROWS = "entries";

  /** Rows whose key begins with the same number, so that they keep their order everywhere. */
  public static final String PROBES = "probes";

  static final int TRANSACTION = 1_000;

  private final EmbeddedMariaDb server;
  private final Connection connection;
  private long rows = 1;

  private CapturedDatabase(EmbeddedMariaDb server, Connection connection) {
    this.server = server;
    this.connection = connection;
  }

  /** Starts one whose tables have a row each: number 0. */
  public static CapturedDatabase start(Path folder) throws Exception {
    EmbeddedMariaDb server = EmbeddedMariaDb.start(folder);
    server.execute(
        "CREATE DATABASE bench",
        "CREATE TABLE bench.entries (id BIGINT PRIMARY KEY, note VARCHAR(100) NOT NULL)",
        "CREATE TABLE bench.probes (one INT DEFAULT 1, id BIGINT, PRIMARY KEY (one, id))",
        "INSERT INTO bench.entries VALUES (0, 'first')",
        "INSERT INTO bench.probes VALUES (1, 0)");
    Connection connection = server.connect();
    connection.setCatalog(NAME);
    return new CapturedDatabase(server, connection);
  }

  @Override
  public int port() {
    return server.port();
  }

  /** Another connection, for another thread. */
  public Connection connect() throws SQLException {
    return server.connect();
  }

  /** Executes statements on a new connection. Thread-safe. */
  void execute(String... statements) throws SQLException {
    try (Connection own = connect();
        Statement statement = own.createStatement()) {
      for (String sql : statements) {
        statement.executeUpdate(sql);
      }
    }
  }

  @Override
  public long rows() {
    return rows;
  }

  @Override
  public void insert(int more) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (int left = more; left > 0; left -= TRANSACTION) {
        int now = Math.min(left, TRANSACTION);
        statement.executeUpdate(
            "INSERT INTO entries SELECT seq, REPEAT(CHAR(97 + seq % 26), 90) FROM seq_"
                + rows
                + "_to_"
                + (rows + now - 1));
        rows += now;
      }
    }
  }

  @Override
  public void close() throws SQLException {
    try (connection) {
      server.kill();
    }
  }
}
