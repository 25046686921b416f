package io.byssus.mariadb;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The server's process. A shell stands between it and this JVM, and kills it when the JVM ends. */
final class ServerProcess {
  /**
   * Prints the server's process id and waits for the end of its own input. It ignores signals to
   * the process group, after which MySQL may never finish its shutdown.
   */
  private static final String GUARD =
      "\"$@\" </dev/null >/dev/null 2>&1 & trap '' INT TERM; echo $!; cat >/dev/null; kill -9 $!"
          + " 2>/dev/null; wait";

  private static final int LOGGED_LINES = 10;

  private final Process guard;
  private final ProcessHandle server;
  private final Path log;

  private ServerProcess(Process guard, ProcessHandle server, Path log) {
    this.guard = guard;
    this.server = server;
    this.log = log;
  }

  /** Creates the system's tables in a new data directory. */
  static void createTables(ServerFiles files, Path data) throws IOException {
    Files.createDirectories(data);
    List<String> command = command(files, data);
    command.add("--bootstrap");
    command.add("--skip-log-bin");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(log(data).toFile())
            .start();
    try (OutputStream sql = process.getOutputStream()) {
      sql.write(
          "create database mysql;\nuse mysql;\nset @auth_root_socket=null;\n"
              .getBytes(StandardCharsets.UTF_8));
      for (String part :
          List.of(
              "mariadb_system_tables.sql",
              "mariadb_performance_tables.sql",
              "mariadb_system_tables_data.sql")) {
        Files.copy(files.sql(part), sql);
      }
    } catch (IOException e) {
      // The server ended before the statements did, and has logged why.
    }
    if (exitCode(process) != 0) {
      throw new IOException("MariaDB could not create its tables in " + data + ": " + lines(data));
    }
  }

  /** Starts a server; returns at once. */
  static ServerProcess start(ServerFiles files, Path data, int port, List<String> options)
      throws IOException {
    List<String> command = command(files, data);
    command.addAll(
        List.of(
            "--bind-address=127.0.0.1",
            "--port=" + port,
            "--socket=server.sock",
            "--log-error=" + log(data),
            "--skip-name-resolve",
            // It would make a key for certificates first, which takes half a minute on a busy
            // machine.
            "--skip-ssl",
            "--server-id=1",
            "--log-bin=binlog",
            "--binlog-format=ROW",
            "--binlog-row-image=FULL",
            "--max-allowed-packet=64M",
            "--character-set-server=utf8mb4"));
    command.addAll(options);
    return start(command, data);
  }

  /** Runs a server that logs to {@link #log}; returns at once. */
  static ServerProcess start(List<String> serverCommand, Path data) throws IOException {
    List<String> command = new ArrayList<>(List.of("sh", "-c", GUARD, "sh"));
    command.addAll(serverCommand);
    Process guard =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String pid = guard.inputReader(StandardCharsets.UTF_8).readLine();
    ProcessHandle server =
        ProcessHandle.of(Long.parseLong(pid))
            .orElseThrow(
                () ->
                    new IOException(
                        "the database server exited immediately after it was started: "
                            + lines(data)));
    return new ServerProcess(guard, server, log(data));
  }

  boolean isAlive() {
    return server.isAlive();
  }

  /** Waits until the server has ended, or the time is over. */
  boolean awaitEnd(Duration limit) {
    try {
      server.onExit().get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException | ExecutionException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Ends the server, and returns when it is gone; one that does not stop in time is killed. */
  void end(boolean atOnce, Duration limit) {
    if (!atOnce) {
      server.destroy();
      awaitEnd(limit);
    }
    try {
      guard.getOutputStream().close();
      guard.waitFor();
    } catch (IOException e) {
      guard.destroyForcibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  String lastLines() {
    return lines(log.getParent());
  }

  static int exitCode(Process process) throws IOException {
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for " + process, e);
    }
  }

  private static List<String> command(ServerFiles files, Path data) {
    List<String> command =
        new ArrayList<>(
            List.of(
                files.program("mariadbd"),
                "--no-defaults",
                "--basedir=" + files.folder(),
                "--datadir=" + data.toAbsolutePath(),
                tmpdirOption(data),
                "--innodb-log-file-size=16M",
                "--innodb-buffer-pool-size=64M",
                "--innodb-use-native-aio=0",
                "--innodb-flush-log-at-trx-commit=2"));
    if ("root".equals(System.getProperty("user.name"))) {
      // Without it the server refuses to run as root.
      command.add("--user=root");
    }
    return command;
  }

  /**
   * A starting server deletes all temporary tables in its tmpdir, so servers must not share one. It
   * is the data directory itself, because MariaDB lists a subdirectory as a database.
   */
  static String tmpdirOption(Path data) {
    return "--tmpdir=" + data.toAbsolutePath();
  }

  static Path log(Path data) {
    return data.toAbsolutePath().resolve("server.log");
  }

  private static String lines(Path data) {
    try (Stream<String> lines = Files.lines(log(data), StandardCharsets.ISO_8859_1)) {
      List<String> all = lines.toList();
      return String.join("\n", all.subList(Math.max(0, all.size() - LOGGED_LINES), all.size()));
    } catch (IOException e) {
      return "its log " + log(data) + " cannot be read";
    }
  }
}
