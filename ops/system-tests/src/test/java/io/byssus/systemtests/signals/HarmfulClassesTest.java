package io.byssus.systemtests.signals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A class that leaks or ends the process gets its definition paused, and harms no other. */
@Tag("slow")
final class HarmfulClassesTest {
  private static final String REPLAYER = "replayer-1";
  private static final String SOURCE =
      """
      import java.util.*;
      public class Harms implements io.byssus.client.signals.EventFunction {
        private static final List<byte[]> KEPT = new ArrayList<>();
        private static volatile byte[] last;
        public List<Map<String, Object>> apply(Map<String, Object> event) {
          last = new byte[1 << 20];
          switch ((String) event.get("does")) {
            case "leak" -> KEPT.add(last);
            case "halt" -> System.exit(1);
            default -> {}
          }
          return List.of(event);
        }
      }
      """;
  private static final String SIGNAL =
      "{apiVersion: byssus/v1, kind: Signal, metadata: {name: %1$s}, spec: {topic: %1$s, class:"
          + " Harms}}";
  private static final int EVENTS = 600;

  private ByssusClient client;

  @Test
  void onlyTheHarmfulDefinitionsArePaused() throws Exception {
    TestCluster.with(
        "harmful",
        2,
        config ->
            config
                .withNodes(1, 1, 1)
                .withReplayers(1)
                .withEmbeddedExcept(NodeRole.REPLAYER)
                .withJvm(NodeRole.REPLAYER, JvmShape.shortLived(384)),
        this::run);
  }

  private void run(TestCluster cluster) throws Exception {
    installClass(cluster.directory());
    try (ByssusClient opened = cluster.client().build()) {
      client = opened;
      List.of("leak", "halt", "work")
          .forEach(name -> client.definitions().apply(SIGNAL.formatted(name)));
      send("work", 0, EVENTS);
      send("leak", 0, EVENTS);
      await(() -> assertTrue(pauseReason("leak").orElse("").contains("its class has kept")));
      assertTrue(cluster.processes().process(REPLAYER).isAlive());
      assertTrue(
          client
              .status()
              .health()
              .findings()
              .toString()
              .matches("(?s).*RISK.*leak has been paused.*"));

      send("halt", 0, 1);
      for (int crash = 0; crash < 2; crash++) {
        await(() -> assertFalse(cluster.processes().process(REPLAYER).isAlive()));
        cluster.processes().start(REPLAYER);
      }
      await(() -> assertTrue(pauseReason("halt").orElse("").contains("has ended 2 times")));

      send("work", EVENTS, 1);
      await(() -> assertEquals(1, client.signals().latest("work", "user-" + EVENTS, 1).size()));
      assertEquals(Optional.empty(), pauseReason("work"));
      assertTrue(
          IntStream.range(0, EVENTS)
              .noneMatch(user -> client.signals().latest("work", "user-" + user, 1).isEmpty()));
    }
  }

  private static void installClass(Path folder) throws IOException {
    Path source = Files.writeString(folder.resolve("Harms.java"), SOURCE);
    String classPath = System.getProperty("java.class.path");
    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-cp", classPath, source.toString()));
    try (var jar =
        new JarOutputStream(Files.newOutputStream(folder.resolve("plugins/harms.jar")))) {
      jar.putNextEntry(new JarEntry("Harms.class"));
      Files.copy(folder.resolve("Harms.class"), jar);
    }
  }

  private void send(String topic, int first, int count) {
    String event = "{\"user\":\"user-%d\",\"time\":%d,\"does\":\"%s\"}";
    long now = Instant.now().toEpochMilli();
    client
        .signals()
        .send(
            topic,
            IntStream.range(first, first + count)
                .mapToObj(user -> event.formatted(user, now, topic))
                .toList());
  }

  private Optional<String> pauseReason(String signal) {
    return client.definitions().get("Signal", signal).pause().flatMap(pause -> pause.reason());
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .untilAsserted(assertion);
  }
}
