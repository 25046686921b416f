package io.byssus.systemtests.graph;

import static io.byssus.client.ResultCondition.Code.PAUSED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.definitions.PartDescription;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Paused definitions serve reads, outlast a restart, and lose no change. */
@Tag("slow")
final class PausedDefinitionsTest {
  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: pausing}, spec: {partitions: 1,
        mariadb: {address: "127.0.0.1:%d", user: capture, passwordFile: db}, tables: [shop.*]}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: mirror}, spec: {from: pausing}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: pages},
        spec: {from: pausing, table: shop.counter, partitions: 1, document: {n: row.n},
        indexes: [{name: by-n, orderBy: {n: number}}]}}
      ---
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: totals}, spec: {from: pausing,
        table: shop.counter, by: row.id, partitions: 1, values: [{name: n, compute: sum, of: row.n}]}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: hook}, spec: {from: pausing,
        tables: [shop.counter], webhook: {url: "http://127.0.0.1:%d/", secretFile: hook}}}
      """;
  private static final List<List<String>> READERS =
      List.of(List.of("View", "pages"), List.of("Aggregate", "totals"), List.of("Sink", "hook"));
  private static final Pattern NUMBER = Pattern.compile("\"n\":(\\d+)");

  private final Set<Integer> delivered = ConcurrentHashMap.newKeySet();
  private ByssusClient client;
  private EmbeddedMariaDb database;
  private ReadConditions conditions;
  private int written;

  @Test
  void pausedDefinitionsContinueFromTheirPositions() throws Exception {
    TestCluster.with(
        "paused",
        2,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        this::run);
  }

  private void run(TestCluster cluster) throws Exception {
    Files.writeString(cluster.directory().resolve("secrets/db"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    Files.writeString(cluster.directory().resolve("secrets/hook"), "whsec_" + "A".repeat(32));
    var receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext(
        "/",
        exchange -> {
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          NUMBER.matcher(body).results().forEach(n -> delivered.add(Integer.valueOf(n.group(1))));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    receiver.start();
    try (var started = EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
        ByssusClient opened = cluster.client().build()) {
      database = started;
      client = opened;
      conditions = new ReadConditions(client, cluster);
      database.execute(
          "CREATE DATABASE shop",
          "CREATE TABLE shop.counter (id INT PRIMARY KEY, n INT) SELECT 1 AS id, 0 AS n");
      client
          .definitions()
          .apply(DEFINITIONS.formatted(database.port(), receiver.getAddress().getPort()));
      await(
          () ->
              assertTrue(
                  client.definitions().list().stream().allMatch(one -> one.serving().isPresent())));
      write(2);
      await(() -> assertReadersHave(2));
      conditions.awaitCurrent("pages", "totals", "mirror-counter");
      pauseReaders();
      pauseSource(cluster);
    } finally {
      receiver.stop(0);
    }
  }

  private void pauseReaders() {
    READERS.forEach(name -> pause(name.get(0), name.get(1)));
    write(3);
    await(() -> assertEquals(5, stored("mirror-counter")));
    assertReadersHave(2);
    String health = client.status().health().findings().toString();
    assertTrue(health.contains("View pages has been paused since"), health);
    assertFalse(health.contains("RISK"), health);
    conditions.assertCommandsReport(PAUSED, " is paused; run 'byssus resume ");
    conditions.awaitCurrent("mirror-counter");

    READERS.forEach(name -> client.definitions().resume(name.get(0), name.get(1)));
    conditions.awaitCommits("pages");
    await(() -> assertReadersHave(5));
  }

  private void pauseSource(TestCluster cluster) throws Exception {
    assertTrue(pause("ChangeSource", "pausing").get(0).contains("binary log"));
    await(() -> assertFalse(isLogRead()));
    write(3);
    String replayer = cluster.processes().nodes(NodeRole.REPLAYER).get(0);
    cluster.processes().stop(replayer, Duration.ofMinutes(1));
    cluster.processes().start(replayer);
    await(
        () ->
            assertFalse(
                Collections.disjoint(states("Sink", "mirror"), Set.of("RUNNING", "ASLEEP"))));
    assertEquals(Set.of("PAUSED"), states("ChangeSource", "pausing"));
    assertFalse(isLogRead());
    assertReadersHave(5);

    conditions.await("mirror-counter", PAUSED);
    conditions.assertWaitFails("totals", PAUSED, "ChangeSource pausing is paused");

    client.definitions().resume("ChangeSource", "pausing");
    conditions.awaitCommits("totals");
    conditions.awaitCurrent("pages", "totals", "mirror-counter");
    await(() -> assertReadersHave(8));
    assertEquals(Set.of("RUNNING"), states("ChangeSource", "pausing"));
  }

  private List<String> pause(String kind, String name) {
    List<String> warnings = client.definitions().pause(kind, name).warnings();
    await(() -> assertEquals(Set.of("PAUSED"), states(kind, name)));
    return warnings;
  }

  private Set<String> states(String kind, String name) {
    return client.definitions().get(kind, name).serving().orElseThrow().parts().stream()
        .map(PartDescription::state)
        .collect(Collectors.toSet());
  }

  /** The server notices that a reader has gone only when it has something to send. */
  private boolean isLogRead() throws SQLException {
    database.execute("FLUSH BINARY LOGS");
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet readers =
            statement.executeQuery(
                "SELECT 1 FROM information_schema.processlist WHERE command = 'Binlog Dump'")) {
      return readers.next();
    }
  }

  private void write(int changes) {
    for (int i = 0; i < changes; i++) {
      database.execute("UPDATE shop.counter SET n = " + ++written);
    }
  }

  private int stored(String namespace) {
    return number(client.namespace(namespace).get(Key.of("1")).orElseThrow().valueUtf8());
  }

  private static int number(String json) {
    return Integer.parseInt(NUMBER.matcher(json).results().findFirst().orElseThrow().group(1));
  }

  private void assertReadersHave(int last) {
    assertEquals(last, stored("pages"));
    assertEquals(
        last, number(client.signals().values(List.of("totals"), List.of("1")).get(0).values()));
    assertEquals(IntStream.rangeClosed(1, last).boxed().collect(Collectors.toSet()), delivered);
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .untilAsserted(assertion);
  }
}
