package io.byssus.bench.stage;

import io.byssus.bench.load.Operation;
import io.byssus.cli.ByssusMain;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.signals.SignalQuery;
import io.byssus.cluster.JavaCommand;
import io.byssus.cluster.JvmShape;
import io.byssus.clustermap.Threads;
import java.io.BufferedWriter;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** The ways to read an aggregate that has events of all users. */
public final class AggregateReads implements AutoCloseable {
  /** The heap of the CLI, whatever the number of labels. */
  private static final int CLI_HEAP = 128;

  private final ReplayerCluster cluster;
  private final ByssusClient client;
  private final String name;

  /** The SDK's calls for signals block, so every kind of read gets the same threads. */
  private final ExecutorService callers = Threads.perTask("bench-reads");

  AggregateReads(ReplayerCluster cluster, String name) {
    this.cluster = cluster;
    this.client = cluster.client();
    this.name = name;
  }

  /** Reads a user's row as a plain record. */
  public Operation get() {
    return read(user -> client.namespace(name).get(Key.of(user)));
  }

  /** Reads a user's values. */
  public Operation values() {
    return read(user -> client.signals().values(name, user));
  }

  /** Reads a user's row as the latest result of a signal query. */
  public Operation query() {
    return read(user -> client.signals().query(SignalQuery.of(name, user).latest(1)));
  }

  private Operation read(Consumer<String> call) {
    return done ->
        callers.execute(
            () -> {
              RuntimeException failure = null;
              try {
                call.accept(
                    EventTopic.user(ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE)));
              } catch (RuntimeException e) {
                failure = e;
              }
              done.accept(failure);
            });
  }

  /** Writes a file of labels, and returns the seconds that the CLI takes to append the values. */
  public double trainingSeconds(Path file, int rows) throws IOException, InterruptedException {
    long nowMs = Clock.systemUTC().millis();
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      out.write("user,time\n");
      for (int row = 0; row < rows; row++) {
        out.write(EventTopic.user(row) + "," + (nowMs - row) + "\n");
      }
    }
    var command =
        new JavaCommand(
            JvmShape.longLived(CLI_HEAP),
            Map.of(),
            ByssusMain.class.getName(),
            List.of(
                "signals",
                "values",
                name,
                "--labels",
                file.toString(),
                "--endpoint",
                cluster.endpoint()));
    var builder =
        new ProcessBuilder(command.words())
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.INHERIT);
    builder.environment().putAll(command.environment());
    long begin = System.nanoTime();
    Process cli = builder.start();
    try {
      if (cli.waitFor() != 0) {
        throw new IOException("'signals values --labels' exited with code " + cli.exitValue());
      }
    } finally {
      cli.destroyForcibly();
    }
    return (System.nanoTime() - begin) / 1e9;
  }

  @Override
  public void close() {
    callers.shutdownNow();
  }
}
