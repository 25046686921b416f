package io.byssus.testkit;

import io.byssus.ports.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A PostgreSQL server on a loopback port, with {@code wal_level = logical}. The test needs
 * PostgreSQL's JDBC driver. {@code -Dbyssus.postgresql=FOLDER} selects the executables of another
 * version. If PostgreSQL is not installed, the calling test ends as {@link Program} describes.
 */
public final class PostgresProcess implements AutoCloseable {
  /** The user for change sources. It is no superuser. */
  public static final String CAPTURE_USER = "capture";

  public static final String CAPTURE_PASSWORD = "capture-password";

  /** The database that a new server has. */
  public static final String DATABASE = "shop";

  /** The role that owns that database and whatever {@link #execute} creates. */
  public static final String OWNER = "app";

  private static final String SUPERUSER = "postgres";
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  /**
   * PostgreSQL refuses to run as root. The capability lets the user "nobody" reach executables and
   * data in root's private folders.
   */
  private static final List<String> UNPRIVILEGED =
      List.of(
          "setpriv",
          "--reuid=65534",
          "--regid=65534",
          "--clear-groups",
          "--securebits=+no_setuid_fixup",
          "--inh-caps=+dac_override",
          "--ambient-caps=+dac_override");

  private final int port;
  private final Process process;
  private final Thread hook = new Thread(this::stop, "stop-postgresql");

  private PostgresProcess(int port, Process process) {
    this.port = port;
    this.process = process;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** Starts a server on a free port. */
  public static PostgresProcess start(Path data) throws IOException {
    return start(data, FreePorts.nextUntilExit());
  }

  /**
   * Starts a server and waits until it accepts connections.
   *
   * @param data the data directory; created if it does not exist
   * @param settings server settings, each as {@code NAME=VALUE}
   */
  public static PostgresProcess start(Path data, int port, String... settings) throws IOException {
    boolean fresh = !Files.isDirectory(data);
    if (fresh) {
      initialize(data);
    }
    List<String> command = command("postgres", "-D", data.toString(), "-p", "" + port);
    List<String> all =
        new ArrayList<>(
            List.of(
                "listen_addresses=127.0.0.1",
                "unix_socket_directories=",
                "wal_level=logical",
                "fsync=off",
                "shared_buffers=32MB"));
    all.addAll(List.of(settings));
    all.forEach(setting -> command.addAll(List.of("-c", setting)));
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log(data).toFile()))
            .start();
    var server = new PostgresProcess(port, process);
    try {
      server.awaitReady(fresh);
      return server;
    } catch (SQLException | InterruptedException e) {
      server.close();
      throw new IOException("PostgreSQL did not start:\n" + Files.readString(log(data)), e);
    }
  }

  private static void initialize(Path data) throws IOException {
    Files.createDirectories(data.toAbsolutePath().getParent());
    run(command("initdb", "-N", "-Atrust", "-U" + SUPERUSER, "-EUTF8", "--locale=C", "-D" + data));
    Files.writeString(
        data.resolve("pg_hba.conf"),
        "host all %s 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n"
            .formatted(CAPTURE_USER));
  }

  private void awaitReady(boolean fresh) throws SQLException, InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    Connection connection = null;
    while (connection == null) {
      try {
        connection = connect(SUPERUSER, "postgres");
      } catch (SQLException e) {
        if (process.waitFor(20, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
          throw e;
        }
      }
    }
    try (Connection open = connection;
        Statement statement = open.createStatement()) {
      if (fresh) {
        statement.execute("CREATE ROLE " + OWNER + " LOGIN");
        statement.execute(
            "CREATE ROLE %s LOGIN REPLICATION PASSWORD '%s' IN ROLE %s"
                .formatted(CAPTURE_USER, CAPTURE_PASSWORD, OWNER));
        statement.execute("CREATE DATABASE " + DATABASE + " OWNER " + OWNER);
      }
    }
  }

  /** The port on 127.0.0.1. */
  public int port() {
    return port;
  }

  /** Connects to {@link #DATABASE} as {@link #OWNER}. */
  public Connection connect() throws SQLException {
    return connect(OWNER, DATABASE);
  }

  private Connection connect(String user, String database) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:%d/%s?user=%s&password=&sslmode=disable"
            .formatted(port, database, user));
  }

  /** Executes statements in {@link #DATABASE} as {@link #OWNER}, each in its own transaction. */
  public void execute(String... statements) throws SQLException {
    executeAs(OWNER, statements);
  }

  /** As {@link #execute}, but as a superuser. */
  public void administer(String... statements) throws SQLException {
    executeAs(SUPERUSER, statements);
  }

  private void executeAs(String user, String... statements) throws SQLException {
    try (Connection connection = connect(user, DATABASE);
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  /** Copies a file or a data directory so that a server accepts its owner and its permissions. */
  public static void copy(Path from, Path to) throws IOException {
    List<String> command = new ArrayList<>(isRoot() ? UNPRIVILEGED : List.of());
    command.addAll(List.of("sh", "-c", "umask 077; cp -R \"$0\" \"$1\"", "" + from, "" + to));
    run(command);
  }

  /** Stops the server without a checkpoint, so that the next start recovers as after a crash. */
  @Override
  public void close() {
    stop();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is exiting.
    }
  }

  private void stop() {
    try {
      if (process.isAlive()) {
        run(List.of("sh", "-c", "kill -QUIT " + process.pid()));
      }
    } catch (IOException e) {
      process.destroyForcibly();
    }
    process.onExit().join();
  }

  private static Path log(Path data) {
    return data.resolveSibling(data.getFileName() + ".log");
  }

  private static List<String> command(String executable, String... arguments) {
    String folder = System.getProperty("byssus.postgresql");
    List<String> command = new ArrayList<>(isRoot() ? UNPRIVILEGED : List.of());
    command.add(
        folder == null ? Program.POSTGRESQL.require(executable) : folder + "/" + executable);
    command.addAll(List.of(arguments));
    return command;
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  private static void run(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(String.join(" ", command) + " failed: " + output.strip());
    }
  }
}
