package io.byssus.bench.stage;

import io.byssus.bench.engine.NotInstalledException;
import io.byssus.cluster.ChildProcess;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A PostgreSQL server from the {@code PATH}, with a table for rows. For use by one thread. */
public final class CapturedPostgres implements GrowingTable {
  /** The database, and its only user. The server accepts any password. */
  public static final String NAME = "postgres";

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Creates the data directory, and runs the server until the shell or its input ends. */
  private static final String SUPERVISED =
      """
      "$1/initdb" -N -Atrust -Upostgres -EUTF8 --locale=C -D "$2" || exit
      exec 3<&0
      "$1/postgres" -D "$2" -p "$3" -h 127.0.0.1 -k '' -c wal_level=logical < /dev/null & server=$!
      cat <&3 > /dev/null & input=$!
      trap 'kill $input' TERM; wait $input; kill -QUIT $server; wait $server
      """;

  /** PostgreSQL refuses to run as root. The capability keeps root's folders accessible. */
  private static final List<String> UNPRIVILEGED =
      List.of(
          "setpriv",
          "--reuid=65534",
          "--regid=65534",
          "--clear-groups",
          "--securebits=+no_setuid_fixup",
          "--inh-caps=+dac_override",
          "--ambient-caps=+dac_override");

  private final ChildProcess process;
  private final int port;
  private final Connection connection;
  private long rows;

  private CapturedPostgres(ChildProcess process, int port, Connection connection) {
    this.process = process;
    this.port = port;
    this.connection = connection;
  }

  /**
   * Starts a server whose table has one row.
   *
   * @throws NotInstalledException if {@code initdb} is not on the {@code PATH}
   */
  public static CapturedPostgres start(Path folder) throws Exception {
    Path programs = Programs.find("initdb", "PostgreSQL").toRealPath().getParent();
    Files.createDirectories(folder);
    int port = FreePorts.nextUntilExit();
    boolean root = System.getProperty("user.name").equals("root");
    List<String> command = new ArrayList<>(root ? UNPRIVILEGED : List.of());
    command.addAll(List.of("sh", "-c", SUPERVISED, "sh"));
    command.addAll(List.of(programs.toString(), folder.resolve("data").toString(), "" + port));
    var process = new ChildProcess("postgresql", folder.resolve("postgresql.log"));
    process.start(command, Map.of());
    try {
      Connection connection =
          Await.present(TIMEOUT, POLL_INTERVAL, () -> tryConnect(process, port))
              .orElseThrow(() -> failed(process));
      var database = new CapturedPostgres(process, port, connection);
      database.execute("CREATE TABLE entries (id bigint PRIMARY KEY, note varchar(100) NOT NULL)");
      database.insert(1);
      return database;
    } catch (Exception e) {
      process.stop(TIMEOUT);
      throw e;
    }
  }

  private static Optional<Connection> tryConnect(ChildProcess process, int port)
      throws IOException {
    try {
      String url = "jdbc:postgresql://127.0.0.1:" + port + "/" + NAME + "?sslmode=disable";
      return Optional.of(DriverManager.getConnection(url, NAME, NAME));
    } catch (SQLException e) {
      if (process.isAlive()) {
        return Optional.empty();
      }
      throw failed(process);
    }
  }

  private static IOException failed(ChildProcess process) {
    return new IOException("PostgreSQL failed to start: " + process.logTail(10));
  }

  @Override
  public int port() {
    return port;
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
      process.stop(TIMEOUT);
    }
  }
}
