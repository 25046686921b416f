package io.byssus.mariadb;

import io.byssus.ports.FreePorts;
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
import java.util.stream.Stream;

/**
 * A running MariaDB or MySQL server with its own data directory, reachable on loopback only. It is
 * killed when this JVM ends. {@code root} has no password. Thread-safe.
 */
public abstract class DatabaseServer implements AutoCloseable {
  /** A user with the rights that capturing changes needs, and no others. */
  public static final String CAPTURE_USER = "capture";

  /** The password of {@link #CAPTURE_USER}. */
  public static final String CAPTURE_PASSWORD = "capture-secret";

  static final String HOST = "127.0.0.1";
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  private final String product;
  private final Path data;
  private final int port;
  private final ServerProcess process;

  DatabaseServer(String product, Path data, int port, ServerProcess process) {
    this.product = product;
    this.data = data;
    this.port = port;
    this.process = process;
  }

  /** Launches a server's process on a port. */
  interface Launcher<T> {
    T launch(int port) throws IOException;
  }

  /**
   * Launches a server and waits until it accepts connections.
   *
   * @param port 0 for any free port
   * @param fresh whether the capture user must be created
   */
  static <T extends DatabaseServer> T start(int port, boolean fresh, Launcher<T> launcher)
      throws IOException {
    T launched = launcher.launch(port == 0 ? FreePorts.nextUntilExit() : port);
    DatabaseServer server = launched;
    try {
      server.awaitAnswer();
      if (fresh) {
        server.createCaptureUser();
      }
      return launched;
    } catch (IOException e) {
      server.kill();
      throw e;
    }
  }

  /** Copies the data directory of a stopped server, as a physical backup does. */
  public static void copyData(Path from, Path to) throws IOException {
    Files.createDirectories(to.toAbsolutePath().getParent());
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        if (Files.isDirectory(file) || Files.isRegularFile(file)) {
          Files.copy(file, to.resolve(from.relativize(file)));
        }
      }
    }
  }

  /** The port on 127.0.0.1. */
  public int port() {
    return port;
  }

  /** A new connection as root, without a database; several statements may stand in one text. */
  public Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:mariadb://"
            + HOST
            + ":"
            + port
            + "/?user=root&sslMode=disable&allowMultiQueries=true");
  }

  /** Executes statements one after the other, in one connection. */
  public void execute(String... statements) {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  /** Ends the server at once, as a crash does. Returns when it is gone. */
  public void kill() {
    process.end(true, STOP_LIMIT);
  }

  /** Stops the server in good order. */
  @Override
  public void close() {
    process.end(false, STOP_LIMIT);
  }

  private void awaitAnswer() throws IOException {
    long deadline = System.nanoTime() + START_LIMIT.toNanos();
    List<String> problems = new ArrayList<>();
    while (process.isAlive() && System.nanoTime() < deadline) {
      try (Connection connection = connect()) {
        if (connection.isValid(1)) {
          return;
        }
      } catch (SQLException e) {
        problems.add(e.getMessage());
        process.awaitEnd(Duration.ofMillis(20));
      }
    }
    throw new IOException(
        product
            + " did not start on "
            + data
            + ": "
            + (problems.isEmpty() ? "" : problems.get(problems.size() - 1) + "; it logged:\n")
            + process.lastLines());
  }

  private void createCaptureUser() {
    execute(
        "CREATE USER " + CAPTURE_USER + " IDENTIFIED BY '" + CAPTURE_PASSWORD + "'",
        "GRANT SELECT, RELOAD, SHOW DATABASES, LOCK TABLES, REPLICATION SLAVE, REPLICATION CLIENT"
            + " ON *.* TO "
            + CAPTURE_USER);
  }
}
