package io.byssus.systemtests.counting;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.ChildProcess;
import io.byssus.ports.FreePorts;
import io.byssus.systemtests.SparkJobIT;
import io.byssus.systemtests.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** One Spark process that runs {@code TableIngest} for all runs. Thread-safe. */
final class Lake implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final int port = FreePorts.nextUntilExit();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Path ready;
  private final ChildProcess job;

  /** Starts the process, without waiting for it. */
  Lake(TestCluster cluster) throws IOException {
    Path directory = cluster.directory();
    ready = directory.resolve("spark.ready");
    job = new ChildProcess("spark", directory.resolve("spark.log"));
    SparkJobIT.start(
        job,
        directory,
        "src/test/resources/spark/CountingJob.java",
        cluster.processes().address("dispatcher-1"),
        directory.toString(),
        Integer.toString(port));
  }

  /** Loads the changes that exist now. */
  void load(String source) throws IOException, InterruptedException {
    call("/load?" + source);
  }

  /** Adds the events of the source's table of changes, in the order of their sequence. */
  void read(String source, Inbox inbox) throws IOException, InterruptedException {
    for (String line : call("/read?" + source).lines().toList()) {
      String[] fields = line.split(" ", -1);
      int number = fields[0].equals("delete") ? RowState.DELETED : Integer.parseInt(fields[2]);
      inbox.add(new RowState(Integer.parseInt(fields[1]), number));
    }
  }

  private String call(String path) throws IOException, InterruptedException {
    await("Spark starts").atMost(TIMEOUT).until(() -> Files.exists(ready) || !job.isAlive());
    assertTrue(job.isAlive(), () -> "Spark ended with " + job.exitCode() + "\n" + job.logTail(60));
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(TIMEOUT)
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response::body);
    return response.body();
  }

  @Override
  public void close() {
    job.close();
  }
}
