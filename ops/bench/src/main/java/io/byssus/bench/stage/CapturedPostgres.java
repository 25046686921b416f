package io.byssus.bench.stage;

import io.byssus.bench.engine.NotInstalledException;
import io.byssus.databases.PostgresProcess;
import io.byssus.ports.FreePorts;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** A PostgreSQL server from the {@code PATH}, with a table for rows. For use by one thread. */
public final class CapturedPostgres implements GrowingTable {
  /** The database and the user that the benchmark uses. The server accepts any password. */
  public static final String NAME = PostgresProcess.SUPERUSER;

  private final PostgresProcess process;
  private final Connection connection;
  private long rows;

  private CapturedPostgres(PostgresProcess process) throws SQLException {
    this.process = process;
    this.connection = process.connectAsSuperuser();
  }

  /**
   * Starts a server whose table has one row, with PostgreSQL's default durability and buffer size.
   *
   * @throws NotInstalledException if {@code initdb} is not on the {@code PATH}
   */
  public static CapturedPostgres start(Path folder) throws Exception {
    PostgresProcess process =
        PostgresProcess.start(
            Programs.find("initdb", "PostgreSQL"),
            folder.resolve("data"),
            FreePorts.nextUntilExit(),
            "fsync=on",
            "shared_buffers=128MB");
    try {
      var database = new CapturedPostgres(process);
      database.execute("CREATE TABLE entries (id bigint PRIMARY KEY, note varchar(100) NOT NULL)");
      database.insert(1);
      return database;
    } catch (Exception e) {
      process.close();
      throw e;
    }
  }

  @Override
  public int port() {
    return process.port();
  }

  @Override
  public long rows() {
    return rows;
  }

  @Override
  public void insert(int more) throws SQLException {
    for (int left = more; left > 0; left -= CapturedDatabase.TRANSACTION) {
      int now = Math.min(left, CapturedDatabase.TRANSACTION);
      execute(
          "INSERT INTO entries SELECT n, repeat(chr(97 + (n % 26)::int), 90) FROM generate_series("
              + rows
              + ", "
              + (rows + now - 1)
              + ") n");
      rows += now;
    }
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() throws SQLException {
    try {
      connection.close();
    } finally {
      process.close();
    }
  }
}
