package io.byssus.cli;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.core.Streams;
import io.byssus.cluster.ChildProcess;
import io.byssus.testkit.TestJvm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code byssus local} as a process of its own, with commands that use it. */
@Tag("slow")
class LocalCommandIT {
  private static final Duration LIMIT = Duration.ofSeconds(120);

  @TempDir Path folder;

  private final List<ChildProcess> started = new ArrayList<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @AfterEach
  void endAll() {
    started.forEach(ChildProcess::close);
  }

  @Test
  void everythingIsThereAfterSigkillAndASecondProcessIsRefused() throws Exception {
    ChildProcess first = local("first", "--servers", "2", "--shards", "4");
    String endpoint = awaitReady(first);
    assertEquals(0, run(endpoint, "admin", "namespaces", "create", "places"));
    assertEquals(0, run(endpoint, "kv", "put", "places", "JP/東京\\0" + "01", "首都", "--applied"));
    assertEquals(0, run(endpoint, "kv", "put", "places", "JP/京都\\0" + "02", "古都"));
    String url = first.logTail(2).replaceFirst("(?s).*HTTP API are at (\\S+).*", "$1");
    HttpRequest page = HttpRequest.newBuilder(URI.create(url)).build();
    assertEquals(
        200,
        HttpClient.newHttpClient().send(page, HttpResponse.BodyHandlers.discarding()).statusCode());

    ChildProcess second = local("second");
    await().atMost(LIMIT).until(() -> !second.isAlive());
    assertEquals(OptionalInt.of(1), second.exitCode());
    assertTrue(
        second.logTail(9).contains("is in use by process " + first.pid()), second.logTail(9));
    assertFalse(second.logTail(9).contains("\tat "), second.logTail(9));

    first.kill();
    String kafkaPort = first.logTail(1).strip().replaceFirst(".* Kafka at 127.0.0.1:", "");
    ChildProcess third = local("third", "--kafka-port", kafkaPort, "--no-http");
    endpoint = awaitReady(third);
    assertTrue(third.logTail(1).strip().endsWith("Kafka at 127.0.0.1:" + kafkaPort));
    assertFalse(third.logTail(20).contains("HTTP"), third.logTail(20));
    assertEquals(0, run(endpoint, "kv", "get", "places", "JP/東京\\0" + "01"));
    assertEquals("首都", out.toString(StandardCharsets.UTF_8));
    assertEquals(0, run(endpoint, "kv", "scan", "places", "JP", "--json"));
    assertEquals(2, out.toString(StandardCharsets.UTF_8).lines().count());
    assertTrue(third.stop(Duration.ofSeconds(30)), "an orderly stop");
    assertEquals(OptionalInt.of(0), third.exitCode());
    assertEquals(1, linesAfterProgress(third), third.logTail(20));
  }

  private ChildProcess local(String name, String... more) throws IOException {
    ChildProcess process = new ChildProcess(name, folder.resolve(name + ".log"));
    started.add(process);
    List<String> command = TestJvm.command(384);
    command.addAll(List.of(ByssusMain.class.getName(), "local", "--port", "0"));
    command.addAll(List.of("--data", folder.resolve("data").toString()));
    command.addAll(List.of(more));
    process.start(command, Map.of("CLASSPATH", System.getProperty("java.class.path")));
    return process;
  }

  /** Waits for the one line that it prints, and tells the endpoint. */
  private static String awaitReady(ChildProcess process) {
    await().atMost(LIMIT).until(() -> !process.isAlive() || process.logTail(1).contains("ready"));
    assertTrue(process.isAlive(), process.logTail(20));
    assertEquals(1, linesAfterProgress(process), process.logTail(20));
    return process.logTail(1).split(" ")[1];
  }

  /** What it prints beside what it waits for, which goes to standard error. */
  private static long linesAfterProgress(ChildProcess process) {
    return process
        .logTail(20)
        .lines()
        .filter(line -> !line.matches("byssus: (waiting for .* \\.\\.\\.|the console .*)"))
        .count();
  }

  private int run(String endpoint, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--endpoint", endpoint, "--timeout", "30s"));
    out.reset();
    Streams streams =
        new Streams(
            new ByteArrayInputStream(new byte[0]),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            System.err,
            false);
    return ByssusCommand.execute(streams, all.toArray(String[]::new));
  }
}
