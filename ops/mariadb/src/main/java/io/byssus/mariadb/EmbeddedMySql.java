package io.byssus.mariadb;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** A MySQL server, 8.0.30 or later, with the default settings for its binlog and for logins. */
public final class EmbeddedMySql extends DatabaseServer {
  private EmbeddedMySql(Path data, int port, ServerProcess process) {
    super("MySQL", data, port, process);
  }

  /**
   * Starts a server and waits until it accepts connections.
   *
   * @param mysqld the server's executable
   * @param data the data directory; created if it does not exist
   * @param port the loopback port, or 0 for any free port
   * @param options options of {@code mysqld}, which override those that are set here
   * @throws IOException if the server does not start; the message has the end of its log
   */
  public static EmbeddedMySql start(String mysqld, Path data, int port, List<String> options)
      throws IOException {
    boolean fresh = !Files.isDirectory(data);
    if (fresh) {
      copyData(template(mysqld), data);
    }
    return start(
        port,
        fresh,
        on -> {
          List<String> command = command(mysqld, data);
          command.addAll(
              List.of(
                  "--bind-address=" + HOST,
                  "--port=" + on,
                  "--socket=server.sock",
                  "--mysqlx=OFF",
                  "--log-error=" + ServerProcess.log(data)));
          command.addAll(options);
          return new EmbeddedMySql(data, on, ServerProcess.start(command, data));
        });
  }

  /** An initialized data directory. It is cached per version, because it takes many seconds. */
  private static Path template(String mysqld) throws IOException {
    String version = run(List.of(mysqld, "--version")).replaceAll("(?s).* Ver ([0-9.]+).*", "$1");
    Path template = ServerFiles.cache().resolve("mysql-data-" + version);
    if (Files.isDirectory(template)) {
      return template;
    }
    Path unfinished =
        Files.createTempDirectory(Files.createDirectories(template.getParent()), "mysql-");
    try {
      List<String> command = command(mysqld, unfinished);
      command.add("--initialize-insecure");
      run(command);
      // Each copy generates its own server_uuid.
      Files.delete(unfinished.resolve("auto.cnf"));
      Files.move(unfinished, template, StandardCopyOption.ATOMIC_MOVE);
    } catch (FileSystemException e) {
      // Another process may have created it first.
      if (!Files.isDirectory(template)) {
        throw e;
      }
    } finally {
      ServerFiles.delete(unfinished);
    }
    return template;
  }

  private static List<String> command(String mysqld, Path data) {
    return new ArrayList<>(
        List.of(
            mysqld,
            "--no-defaults",
            "--user=" + System.getProperty("user.name"),
            "--datadir=" + data.toAbsolutePath(),
            ServerProcess.tmpdirOption(data),
            "--innodb-redo-log-capacity=16M",
            "--innodb-buffer-pool-size=64M",
            "--innodb-use-native-aio=0",
            "--innodb-flush-log-at-trx-commit=2",
            // Oracle's defaults, which conda-forge's build changes.
            "--character-set-server=utf8mb4",
            "--collation-server=utf8mb4_0900_ai_ci"));
  }

  private static String run(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (ServerProcess.exitCode(process) != 0) {
      throw new IOException(String.join(" ", command) + " failed: " + output.strip());
    }
    return output;
  }
}
