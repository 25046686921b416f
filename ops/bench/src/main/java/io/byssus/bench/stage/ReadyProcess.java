package io.byssus.bench.stage;

import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.JavaCommand;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** A process that says on a line of its own, beginning with {@code ready}, when it serves. */
public final class ReadyProcess implements AutoCloseable {
  private static final String READY = "ready ";
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final int LINES = 200;

  private final ChildProcess process;
  private final String output;

  private ReadyProcess(ChildProcess process, String output) {
    this.process = process;
    this.output = output;
  }

  /**
   * Starts a JVM; returns when it serves.
   *
   * @param log where its output goes; does not exist yet
   * @throws TimeoutException where it is not ready in a minute
   */
  public static ReadyProcess start(String name, JavaCommand command, Path log) throws Exception {
    ChildProcess process = new ChildProcess(name, log);
    process.start(command.words(), command.environment());
    Optional<String> ready;
    try {
      Await.until(LIMIT, POLL_INTERVAL, () -> !process.isAlive() || readyLine(process).isPresent());
      ready = readyLine(process);
      if (ready.isEmpty() && process.isAlive()) {
        throw new TimeoutException(
            "timed out after "
                + LIMIT.toSeconds()
                + " s waiting for the process "
                + name
                + " to start");
      } else if (ready.isEmpty()) {
        throw new IOException(name + " exited unexpectedly: " + process.logTail(LINES));
      }
    } catch (IOException | InterruptedException | TimeoutException e) {
      process.close();
      throw e;
    }
    return new ReadyProcess(process, ready.get());
  }

  /** A line is whole when another follows, or the log ends with its end. */
  private static Optional<String> readyLine(ChildProcess process) {
    return process
        .logTail(LINES)
        .lines()
        .filter(line -> line.startsWith(READY))
        .map(line -> line.substring(READY.length()).strip())
        .findFirst();
  }

  /** What it wrote behind {@code ready}. */
  public String output() {
    return output;
  }

  /** Asks it to end, and kills it where it does not in time. */
  public void stop(Duration limit) {
    process.stop(limit);
  }

  /** Kills it. */
  @Override
  public void close() {
    process.close();
  }
}
