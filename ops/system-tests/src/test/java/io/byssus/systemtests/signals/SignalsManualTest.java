package io.byssus.systemtests.signals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.ByssusMain;
import io.byssus.client.ByssusClient;
import io.byssus.client.signals.Signal;
import io.byssus.client.signals.SignalQuery;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.docs.MarkdownFile;
import io.byssus.testkit.TestJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the definitions of the manual as written, forgets a user, and rebuilds them. */
@Tag("slow")
final class SignalsManualTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Reads another definition's results. */
  private static final String DERIVED =
      """
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: prices}
      spec: {signal: clicked, value: event.price}
      """;

  private static final List<String> NAMES =
      List.of("pages", "visits", "planners", "planners-members", "clicked", "prices");

  @TempDir private Path folder;
  private final long nowMs = System.currentTimeMillis();
  private ByssusClient client;

  @Test
  void aForgottenUserDisappearsFromEveryDefinitionAndDoesNotReturn() throws Exception {
    MarkdownFile page = MarkdownFile.ofManual("signals.md");
    String definitions =
        Stream.of("pages", "planners", "visits", "clicked")
            .map(name -> page.definition(name) + "---\n")
            .collect(Collectors.joining("", "", DERIVED));
    var config = new LocalClusterConfig(folder, OptionalInt.of(1), OptionalInt.of(2), 0);
    try (LocalCluster cluster = LocalCluster.start(config);
        ByssusClient opened = ByssusClient.connect(cluster.endpoint())) {
      client = opened;
      client.definitions().apply(definitions);
      send("listings", "\"id\":7,\"price\":80", nowMs - Duration.ofDays(900).toMillis());
      send("listings", "\"id\":7,\"price\":95.5", nowMs - 60_000);
      for (String user : List.of("ada", "bob", "eve")) {
        act(user, nowMs - 120_000);
        act(user, nowMs - 30_000);
      }
      send("bookings", "\"guest\":\"eve\"", nowMs);
      await(() -> assertEquals(List.of(2, 1, 1, 1, 2, 2), counts("ada")));
      await(() -> assertEquals(List.of(2, 1, 1, 1, 2, 2), counts("bob")));
      await(() -> assertEquals(List.of(2, 1, 1, 0, 2, 2), counts("eve")));
      // A click can be processed before its listing, which then corrects the result.
      await(
          () ->
              assertEquals(
                  List.of("{\"listing\":7,\"price\":80}", "{\"listing\":7,\"price\":95.5}"),
                  values("clicked", "ada")));

      forget(cluster, "ada");
      assertEquals(List.of(0, 0, 0, 0, 0, 0), counts("ada"));
      assertEquals(List.of(2, 1, 1, 1, 2, 2), counts("bob"));

      // A late event of the user is ignored, and a late listing revives no click.
      act("ada", nowMs - 20_000);
      send("listings", "\"id\":7,\"price\":99", nowMs - 40_000);
      await(() -> assertTrue(values("prices", "bob").contains("{\"value\":99}")));
      act("ada", Instant.now().toEpochMilli());
      assertOnlyTheNewEventsCount();

      client.definitions().apply(definitions.replace("spec:\n", "spec:\n  partitions: 1\n"));
      await(
          () ->
              client
                  .definitions()
                  .list()
                  .forEach(one -> assertEquals(one.current(), one.serving(), one.name())));
      assertOnlyTheNewEventsCount();
      await(() -> assertEquals(List.of(2, 1, 1, 1, 2, 2), counts("bob")));
    }
  }

  private void assertOnlyTheNewEventsCount() {
    await(() -> assertEquals(List.of(1, 1, 1, 1, 1, 1), counts("ada")));
    assertTrue(values("visits", "ada").get(0).contains("\"count\":1,"));
    assertEquals(List.of("{\"value\":99}"), values("prices", "ada"));
  }

  private void act(String user, long timeMs) {
    String request = "\"host\":\"%s\",\"id\":1,\"status\":200,\"url\":\"/\"";
    send("requests", request.formatted(user), timeMs);
    send("searches", "\"visitor\":\"%s\"".formatted(user), timeMs);
    send("clicks", "\"user\":\"%s\",\"listing\":7".formatted(user), timeMs);
  }

  private void send(String topic, String fields, long timeMs) {
    client.signals().send(topic, List.of("{" + fields + ",\"time\":" + timeMs + "}"));
  }

  private List<String> values(String name, String user) {
    return client.signals().query(SignalQuery.of(name, user)).get(0).signals().stream()
        .map(Signal::value)
        .toList();
  }

  private List<Integer> counts(String user) {
    return NAMES.stream().map(name -> values(name, user).size()).toList();
  }

  private void forget(LocalCluster cluster, String user) throws Exception {
    List<String> command = new ArrayList<>(TestJvm.command(160));
    command.addAll(List.of(ByssusMain.class.getName(), "signals", "forget", user));
    command.add("--timeout=1m");
    command.add("--endpoint=" + cluster.endpoint());
    Path output = folder.resolve("forget.out");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("CLASSPATH", TestJvm.classPath());
    Process process = builder.redirectOutput(output.toFile()).start();
    try {
      assertTrue(process.waitFor(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      assertEquals(0, process.exitValue(), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
    System.out.print(Instant.now() + " " + Files.readString(output));
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .untilAsserted(assertion);
  }
}
