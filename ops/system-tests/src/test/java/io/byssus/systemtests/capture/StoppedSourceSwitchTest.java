package io.byssus.systemtests.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.cluster.NodeRole;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.databases.PostgresProcess;
import io.byssus.expressions.JsonValues;
import io.byssus.ports.FreePorts;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Webhooks on a table, a view and a segment switch while their old change source is stopped. */
@Tag("slow")
final class StoppedSourceSwitchTest {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final List<String> SINKS = List.of("on-table", "on-view", "on-segment");
  private static final String SOURCE =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: depot}, spec: {partitions: 2,
        tables: [public.*],
        postgresql: {address: '127.0.0.1:%d', database: shop, user: capture, passwordFile: db}}}
      """;
  private static final String RUNNING_SOURCE =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: notes},
        spec: {namespace: notes, partitions: %d}}
      """;
  private static final String READERS =
      """
      {apiVersion: byssus/v1, kind: View, metadata: {name: parcels},
        spec: {from: depot, table: public.parcels, partitions: 1}}
      ---
      {apiVersion: byssus/v1, kind: Segment, metadata: {name: waiting}, spec: {partitions: 1,
        from: depot, table: public.parcels, user: row.id, while: "row.state == 'new'"}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: on-table}, spec: {from: depot,
        tables: [public.parcels], webhook: {url: '%1$s/on-table', secretFile: hook}}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: on-view},
        spec: {from: View/parcels, webhook: {url: '%1$s/on-view', secretFile: hook}}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: on-segment},
        spec: {from: Segment/waiting, webhook: {url: '%1$s/on-segment', secretFile: hook}}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: on-notes}, spec: {from: notes,
        tables: [namespace.notes], webhook: {url: '%1$s/on-notes', secretFile: hook}}}
      """;

  /** The sink, the type and the first key column of each request. */
  private final Set<String> received = ConcurrentHashMap.newKeySet();

  private ByssusClient client;

  @Test
  void theRowsThatChangedAreSentAndAStoredWarningNamesThePeriod() throws Exception {
    String postgres = Program.POSTGRESQL.require();
    var loopback =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.nextUntilExit());
    HttpServer receiver = HttpServer.create(loopback, 0);
    receiver.createContext("/", this::receive);
    receiver.start();
    try {
      TestCluster.with(
          "stopped-source",
          1,
          config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
          cluster -> {
            Path data = cluster.directory().resolve("postgresql");
            try (ByssusClient opened = cluster.client().build()) {
              client = opened;
              try (var first = PostgresProcess.start(postgres, data, FreePorts.nextUntilExit())) {
                start(cluster, first, "http://127.0.0.1:" + loopback.getPort());
              }
              long stoppedMs = CLOCK.millis();
              try (var moved = PostgresProcess.start(postgres, data, FreePorts.nextUntilExit())) {
                checkSwitch(moved);
                checkWarnings(cluster, stoppedMs);
              }
            }
          });
    } finally {
      receiver.stop(0);
    }
  }

  private void start(TestCluster cluster, PostgresProcess database, String url) throws Exception {
    Path secrets = Files.createDirectories(cluster.directory().resolve("secrets"));
    Files.writeString(secrets.resolve("db"), PostgresProcess.CAPTURE_PASSWORD);
    Files.writeString(
        secrets.resolve("hook"), "whsec_" + Base64.getEncoder().encodeToString(new byte[32]));
    database.execute(
        "CREATE TABLE parcels (id int PRIMARY KEY, state text)",
        "INSERT INTO parcels SELECT n, 'new' FROM generate_series(1, 100) n");
    client
        .admin()
        .createNamespace(NamespaceSettings.of("notes").withChangeRetention(Duration.ofDays(1)));
    client
        .definitions()
        .apply(
            String.join(
                "---\n",
                SOURCE.formatted(database.port()),
                RUNNING_SOURCE.formatted(1),
                READERS.formatted(url)));
    awaitServing();
    database.execute("INSERT INTO parcels VALUES (101, 'new')");
    awaitReceived(all("row.created 101"));
  }

  /** The new server lacks the slot, so the source is rebuilt, and the old one has no database. */
  private void checkSwitch(PostgresProcess database) throws Exception {
    database.administer("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
    database.execute(
        "INSERT INTO parcels VALUES (102, 'new')",
        "UPDATE parcels SET state = 'sent' WHERE id = 1",
        "DELETE FROM parcels WHERE id = 2");
    client.definitions().apply(SOURCE.formatted(database.port()));
    client.definitions().apply(RUNNING_SOURCE.formatted(2));
    await(
        "the rebuild", () -> client.definitions().get("Sink", "on-table").generations().size() > 1);
    awaitServing();
    database.execute(
        "INSERT INTO parcels VALUES (103, 'new')", "DELETE FROM parcels WHERE id = 103");
    database.execute("INSERT INTO parcels VALUES (104, 'new')");
    client.namespace("notes").put(Key.of("a"), "{}");

    Set<String> expected = new TreeSet<>(all("row.created 101", "row.created 102"));
    expected.addAll(all("row.deleted 2", "row.created 104"));
    expected.addAll(List.of("on-table row.updated 1", "on-view row.updated 1"));
    expected.addAll(List.of("on-segment row.deleted 1", "on-notes row.created a"));
    expected.addAll(List.of("on-table row.created 103", "on-table row.deleted 103"));
    awaitReceived(expected);
    // A view or a segment may skip a brief state.
    received.removeIf(request -> request.endsWith(" 103") && !request.startsWith("on-table"));
    assertEquals(expected, new TreeSet<>(received));
  }

  private void checkWarnings(TestCluster cluster, long stoppedMs) throws IOException {
    String replayer = cluster.processes().nodes(NodeRole.REPLAYER).get(0);
    cluster.processes().stop(replayer, Duration.ofMinutes(1));
    await("the end of the old reports", () -> warnings("Sink", "on-table").isEmpty());
    cluster.processes().startEmbedded(replayer);
    checkWarning("ChangeSource", "depot", stoppedMs);
    SINKS.forEach(sink -> checkWarning("Sink", sink, stoppedMs));
    assertEquals(List.of(), warnings("ChangeSource", "notes"));
    assertEquals(List.of(), warnings("Sink", "on-notes"));
  }

  private void checkWarning(String kind, String name, long stoppedMs) {
    await("the warning of " + name, () -> !warnings(kind, name).isEmpty());
    SkippedChanges skipped = warnings(kind, name).get(0);
    System.out.println(kind + " " + name + ": " + skipped.warning());
    assertTrue(skipped.fromMs() > 0 && skipped.fromMs() <= stoppedMs, skipped.warning());
    assertTrue(skipped.toMs() > stoppedMs, skipped.warning());
    String finding = kind + " " + name + " has a gap; " + skipped.warning();
    await(finding, () -> client.status().health().toString().contains(finding));
  }

  private List<SkippedChanges> warnings(String kind, String name) {
    return client.definitions().get(kind, name).serving().orElseThrow().parts().stream()
        .flatMap(part -> part.warnings().stream())
        .flatMap(warning -> SkippedChanges.parse(warning).stream())
        .toList();
  }

  private static List<String> all(String... requests) {
    return SINKS.stream().flatMap(sink -> Stream.of(requests).map(it -> sink + " " + it)).toList();
  }

  private void awaitServing() {
    await(
        "the switch",
        () ->
            client.definitions().list().stream().allMatch(it -> it.serving().equals(it.current())));
  }

  private void awaitReceived(Iterable<String> requests) {
    requests.forEach(request -> await(request, () -> received.contains(request)));
  }

  private void await(String what, Callable<Boolean> condition) {
    try {
      Awaitility.await(what)
          .atMost(Duration.ofMinutes(4))
          .pollInterval(Duration.ofMillis(300))
          .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
          .until(condition);
    } catch (RuntimeException e) {
      List<DefinitionDescription> all =
          client.definitions().list().stream()
              .map(one -> client.definitions().get(one.kind(), one.name()))
              .toList();
      throw new AssertionError(what + ": " + new TreeSet<>(received) + all, e);
    }
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      Map<String, Object> payload = JsonValues.readObject(exchange.getRequestBody().readAllBytes());
      Object key = ((Map<?, ?>) payload.get("key")).values().iterator().next();
      String sink = exchange.getRequestURI().getPath().substring(1);
      received.add(sink + " " + payload.get("type") + " " + key);
      exchange.sendResponseHeaders(204, -1);
    }
  }
}
