package io.byssus.testkit;

import io.byssus.ports.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** A Redis server without persistence, on a free loopback port. */
public final class RedisProcess implements AutoCloseable {
  private static final long START_TIMEOUT_SECONDS = 60;

  private final Process process;
  private final int port;

  private RedisProcess(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /**
   * Starts a server and waits until it accepts connections. If Redis is not installed, ends the
   * calling test as {@link Program} describes.
   */
  public static RedisProcess start() throws IOException {
    return start(port -> List.of());
  }

  /**
   * As {@link #start()}.
   *
   * @param options more options of the server, given its port; they override the usual ones
   */
  public static RedisProcess start(IntFunction<List<String>> options) throws IOException {
    String executable = Program.REDIS.require();
    List<String> log = new ArrayList<>();
    int port = FreePorts.nextUntilExit();
    List<String> command =
        new ArrayList<>(
            List.of(executable, "--bind", "127.0.0.1", "--port", "" + port, "--save", ""));
    command.addAll(options.apply(port));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    if (awaitReady(process, log)) {
      return new RedisProcess(process, port);
    }
    throw new IOException(executable + " did not start:\n" + String.join("\n", log));
  }

  /** The port on 127.0.0.1. */
  public int port() {
    return port;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  /** Reads the log until Redis is ready (true) or has exited (false). */
  private static boolean awaitReady(Process process, List<String> log) throws IOException {
    CompletableFuture<Void> timeout =
        CompletableFuture.runAsync(
            process::destroyForcibly,
            CompletableFuture.delayedExecutor(START_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    try {
      BufferedReader output = process.inputReader();
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.contains("Ready to accept connections")) {
          return true;
        }
        log.add(line);
      }
      return false;
    } finally {
      timeout.cancel(false);
    }
  }
}
