package io.byssus.databases;

import io.byssus.ports.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** A Redis server without persistence, on a free loopback port. */
public final class RedisProcess implements AutoCloseable {
  private static final String READY = "Ready to accept connections";

  private final GuardedProcess process;
  private final int port;
  private final Path directory;

  private RedisProcess(GuardedProcess process, int port, Path directory) {
    this.directory = directory;
    this.process = process;
    this.port = port;
  }

  /**
   * Starts a server with the given {@code redis-server}, and waits until it is ready.
   *
   * @param options more options of the server, given its port; they override the usual ones
   */
  public static RedisProcess start(String executable, IntFunction<List<String>> options)
      throws IOException {
    int port = FreePorts.nextUntilExit();
    List<String> command =
        new ArrayList<>(
            List.of(executable, "--bind", "127.0.0.1", "--port", "" + port, "--save", ""));
    // A replica saves a dump, which a later server in the same directory would load.
    Path directory = Files.createTempDirectory("redis-");
    command.addAll(List.of("--dir", directory.toString()));
    command.addAll(options.apply(port));
    Path log = Files.createTempFile("redis-", ".log");
    try {
      return new RedisProcess(
          GuardedProcess.start(
              command, "KILL", log, () -> GuardedProcess.read(log).contains(READY)),
          port,
          directory);
    } finally {
      Files.delete(log);
    }
  }

  /** The port on 127.0.0.1. */
  public int port() {
    return port;
  }

  @Override
  public void close() {
    process.close();
    try {
      if (Files.exists(directory)) {
        try (var files = Files.newDirectoryStream(directory)) {
          for (Path file : files) {
            Files.delete(file);
          }
        }
        Files.delete(directory);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
