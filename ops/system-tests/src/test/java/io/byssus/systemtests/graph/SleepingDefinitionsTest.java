package io.byssus.systemtests.graph;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.PartDescription;
import io.byssus.client.signals.Signal;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.Topics;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Definitions that sleep after a second, on three replayers, one of which is reserved. */
@Tag("slow")
@ResourceLock("change source test.shop")
final class SleepingDefinitionsTest {
  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: shop}, spec: {
        mariadb: {address: "127.0.0.1:%d", user: capture, passwordFile: db}, tables: [shop.*]}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: mirror}, spec: {from: shop}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: pages},
        spec: {from: shop, table: shop.counter, document: {n: row.n}}}
      ---
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: totals}, spec: {from: shop,
        table: shop.counter, by: row.id, partitions: 2, values: [{name: n, compute: sum, of: row.n}]}}
      ---
      {apiVersion: byssus/v1, kind: Segment, metadata: {name: high},
        spec: {from: Aggregate/totals, while: row.n > 0, partitions: 2}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: members}, spec: {from: Segment/high}}
      ---
      {apiVersion: byssus/v1, kind: Session, metadata: {name: visits},
        spec: {topic: clicks, gap: 25s, partitions: 2}}
      ---
      """;
  private static final String HOOK =
      """
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: hook}, spec: {from: shop,
        tables: [shop.counter], webhook: {url: "http://127.0.0.1:%d/", secretFile: hook, concurrency: %d}}}
      """;
  private static final String SIGNAL =
      """
      {apiVersion: byssus/v1, kind: Signal, metadata: {name: clicks}, spec: {topic: clicks},
        placement: %s}
      """;
  private static final List<String> SLEEPERS =
      List.of(
          "Sink mirror",
          "View pages",
          "Aggregate totals",
          "Segment high",
          "View members",
          "Sink hook",
          "Session visits");
  private static final Pattern NUMBER = Pattern.compile("\"n\":(\\d+)");

  private final Set<Integer> delivered = ConcurrentHashMap.newKeySet();
  private TestCluster cluster;
  private ByssusClient client;
  private EmbeddedMariaDb database;
  private volatile int receiverStatus = 204;
  private int written;

  @Test
  void definitionsWakeForTheirWorkOnTheReplayersThatTheySelect() throws Exception {
    TestCluster.with(
        "sleeping",
        2,
        config ->
            config
                .withNodes(1, 1, 1)
                .withEmbedded(NodeRole.values())
                .withReplayers(3)
                .withSetting(NodeRole.REPLAYER, "sleep-after", "1s"),
        this::run);
  }

  private void run(TestCluster started) throws Exception {
    cluster = started;
    stop("replayer-3");
    cluster
        .processes()
        .configure(
            "replayer-3", Map.of("labels", Map.of("team", "search"), "reserved-for", "team"));
    cluster.processes().start("replayer-3");
    Files.writeString(cluster.directory().resolve("secrets/db"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    Files.writeString(cluster.directory().resolve("secrets/hook"), "whsec_" + "A".repeat(32));
    HttpServer receiver = startReceiver();
    try (var opened = EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
        ByssusClient connected = cluster.client().build();
        var topics = new Topics(cluster.kafka())) {
      database = opened;
      client = connected;
      topics.create("clicks", 2);
      database.execute(
          "CREATE DATABASE shop",
          "CREATE TABLE shop.counter (id INT PRIMARY KEY, n INT) SELECT 1 AS id, 0 AS n");
      int port = receiver.getAddress().getPort();
      client.definitions().apply(DEFINITIONS.formatted(database.port()) + HOOK.formatted(port, 1));
      awaitSleep();
      changesWakeTheirReaders();
      aWaitWakesNothingWithoutACommit();
      freshnessAdvancesDuringSleep();
      anIdleGraphStaysFreshWithoutRecords();
      aPausedSourceAgesItsChainAndNoEventTopic();
      aFailingReceiverAgesItsWebhook();
      aWebhookIsHandedOver(port);
      var brokers = String.join(",", cluster.processes().addresses(NodeRole.KAFKA));
      new Diamonds(client, database, new KafkaClients(brokers)).run();
      labelsMoveADefinitionWithoutARebuild();
      timersAndErasuresOutlastTheirReplayer();
    } finally {
      receiver.stop(0);
    }
  }

  private HttpServer startReceiver() throws Exception {
    var receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext(
        "/",
        exchange -> {
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          NUMBER.matcher(body).results().forEach(n -> delivered.add(Integer.valueOf(n.group(1))));
          exchange.sendResponseHeaders(receiverStatus, -1);
          exchange.close();
        });
    receiver.start();
    return receiver;
  }

  private void changesWakeTheirReaders() {
    for (String sleeper : SLEEPERS) {
      assertFalse(nodes(sleeper).contains("replayer-3"), sleeper);
    }
    writeAndAwait();
    database.execute("CREATE TABLE shop.later (id INT PRIMARY KEY, n INT) SELECT 1 AS id, 7 AS n");
    await(() -> assertEquals(7, stored("mirror-later")));
    awaitSleep();
    // Each replayer keeps its own count through a sleep, and either can own the view later.
    long records = parts("View pages").mapToLong(PartDescription::records).sum();
    assertTrue(records >= 2, "records: " + records);
    assertFalse(client.status().health().findings().toString().contains("RISK"));
  }

  private void aWaitWakesNothingWithoutACommit() {
    SleepingWaits.checkNothingIsWritten(cluster, client, written);
    assertEquals(Set.of("ASLEEP"), states("Aggregate totals"));
    database.execute("UPDATE shop.counter SET n = " + ++written);
    SleepingWaits.checkTotal(client, written);
    awaitSleep();
  }

  private void freshnessAdvancesDuringSleep() {
    Instant asleep = Instant.now();
    await(
        () ->
            assertTrue(
                client
                    .views()
                    .freshness("pages")
                    .get(0)
                    .commitsAsOf()
                    .orElseThrow()
                    .isAfter(asleep)));
    await(
        () -> {
          String metrics = metrics("replayer-1");
          assertTrue(Instant.now().isAfter(asleep.plusSeconds(6)));
          assertTrue(gauge(metrics, "byssus_views_staleness_seconds") < 5);
          assertEquals(1, gauge(metrics, "byssus_views_running"));
        });
    assertEquals(Set.of("ASLEEP"), states("View pages"));
    client.definitions().pause("View", "pages");
    await(() -> assertEquals(Set.of("PAUSED"), states("View pages")));
    assertTrue(
        client.views().freshness("pages").get(0).commitsAsOf().orElseThrow().isAfter(asleep));
    client.definitions().resume("View", "pages");
  }

  private void anIdleGraphStaysFreshWithoutRecords() {
    awaitSleep();
    var freshness = new GraphFreshness(client, cluster);
    freshness.awaitAfter(SLEEPERS, Instant.now());
    Map<String, Long> before = freshness.topicEnds();
    freshness.awaitAfter(SLEEPERS, Instant.now().plusSeconds(4));
    assertEquals(before, freshness.topicEnds());
    SLEEPERS.forEach(name -> assertEquals(Set.of("ASLEEP"), states(name), name));
  }

  private void aPausedSourceAgesItsChainAndNoEventTopic() {
    var freshness = new GraphFreshness(client, cluster);
    client.definitions().pause("ChangeSource", "shop");
    await(() -> assertEquals(Set.of("PAUSED"), states("ChangeSource shop")));
    Instant paused = Instant.now();
    freshness.awaitAfter(List.of("Session visits"), paused.plusSeconds(3));
    for (String reader : SLEEPERS.subList(0, SLEEPERS.indexOf("Session visits"))) {
      freshness.awaitHeld(reader, paused, "ChangeSource shop is paused");
    }
    assertTrue(
        freshness
            .describe("View members")
            .matches(
                "(?s).*freshness: up to date as of .* s ago\\)\\n  ChangeSource shop is paused.*"));
    freshness.assertReadsAreOlderThan(paused, "pages", "totals");
    client.definitions().resume("ChangeSource", "shop");
    freshness.awaitAfter(SLEEPERS, Instant.now());
  }

  private void aFailingReceiverAgesItsWebhook() {
    var freshness = new GraphFreshness(client, cluster);
    receiverStatus = 503;
    writeAndAwait();
    Instant failed = Instant.now();
    freshness.awaitAfter(List.of("View members"), failed);
    freshness.awaitHeld("Sink hook", failed, "its receiver has not accepted all changes");
    receiverStatus = 204;
    freshness.awaitAfter(List.of("Sink hook"), failed);
  }

  private void aWebhookIsHandedOver(int port) {
    int before = serving("Sink hook").number();
    client.definitions().apply(HOOK.formatted(port, 2));
    await(() -> assertTrue(serving("Sink hook").number() > before));
    awaitSleep();
    writeAndAwait();
    awaitSleep();
    client.definitions().rollback("Sink", "hook", before);
    writeAndAwait();
  }

  private void labelsMoveADefinitionWithoutARebuild() {
    var misspelt = client.definitions().apply(SIGNAL.formatted("{labels: {team: none}}")).get(0);
    assertTrue(misspelt.warnings().toString().contains("no replayer that is up has the labels"));
    await(
        () ->
            assertEquals(
                List.of("NO_ELIGIBLE_REPLAYER"),
                client
                    .definitions()
                    .get("Signal", "clicks")
                    .current()
                    .orElseThrow()
                    .parts()
                    .stream()
                    .map(PartDescription::reason)
                    .toList()));
    client.definitions().apply(SIGNAL.formatted("{labels: {team: search}}"));
    await(() -> assertEquals(Set.of("ASLEEP"), states("Signal clicks")));
    assertEquals(Set.of("replayer-3"), nodes("Signal clicks"));
    int number = serving("Signal clicks").number();
    assertTrue(client.definitions().apply(SIGNAL.formatted("{stayAwake: true}")).get(0).inPlace());
    await(() -> assertEquals(Set.of("replayer-1", "replayer-2"), nodes("Signal clicks")));
    assertEquals(
        number, client.definitions().get("Signal", "clicks").current().orElseThrow().number());
  }

  /** The replayer that ends the sessions has never had them: it restarts from the stored record. */
  private void timersAndErasuresOutlastTheirReplayer() throws Exception {
    List<String> users = List.of("ada", "bob", "eve", "ida");
    long now = Instant.now().toEpochMilli();
    client
        .signals()
        .send(
            "clicks",
            users.stream()
                .map(user -> "{\"user\":\"%s\",\"time\":%d}".formatted(user, now))
                .toList());
    await(() -> users.forEach(user -> assertTrue(session(user).contains("\"count\":1"))));
    await(() -> assertEquals(Set.of("ASLEEP"), states("Session visits")));
    assertEquals(Set.of("RUNNING"), states("Signal clicks"));
    stop("replayer-1");
    stop("replayer-2");
    cluster.processes().start("replayer-2");
    await(
        () ->
            users.forEach(
                user -> assertTrue(session(user).contains("\"open\":false"), session(user))));
    awaitSleep();
    client.signals().forget(List.of("eve"));
    await(() -> assertEquals("", session("eve")));
    writeAndAwait();
  }

  private String session(String user) {
    return client.signals().latest("visits", user, 1).stream()
        .map(Signal::value)
        .findFirst()
        .orElse("");
  }

  private void stop(String replayer) {
    assertTrue(cluster.processes().stop(replayer, Duration.ofMinutes(1)));
  }

  private String metrics(String node) throws Exception {
    try (var in =
        URI.create("http://" + cluster.processes().metricsAddress(node) + "/metrics")
            .toURL()
            .openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static double gauge(String metrics, String name) {
    Optional<String> line = metrics.lines().filter(one -> one.startsWith(name + "{")).findFirst();
    return Double.parseDouble(line.orElseThrow().replaceFirst(".* ", ""));
  }

  private void awaitSleep() {
    await(() -> SLEEPERS.forEach(name -> assertEquals(Set.of("ASLEEP"), states(name), name)));
  }

  private GenerationDescription serving(String definition) {
    List<String> words = List.of(definition.split(" ", 2));
    var serving = client.definitions().get(words.get(0), words.get(1)).serving();
    assertTrue(serving.isPresent(), definition);
    return serving.get();
  }

  private Stream<PartDescription> parts(String definition) {
    return serving(definition).parts().stream();
  }

  private Set<String> states(String definition) {
    return parts(definition).map(PartDescription::state).collect(Collectors.toSet());
  }

  private Set<String> nodes(String definition) {
    return parts(definition).map(PartDescription::nodeId).collect(Collectors.toSet());
  }

  private void writeAndAwait() {
    database.execute("UPDATE shop.counter SET n = " + ++written);
    await(
        () -> {
          assertEquals(written, stored("pages"));
          assertEquals(written, stored("mirror-counter"));
          assertEquals(written, number(client.signals().values("totals", "1").values()));
          assertEquals(
              IntStream.rangeClosed(1, written).boxed().collect(Collectors.toSet()), delivered);
        });
  }

  private int stored(String namespace) {
    return client
        .namespace(namespace)
        .get(Key.of("1"))
        .map(row -> number(row.valueUtf8()))
        .orElse(-1);
  }

  private static int number(String json) {
    return Integer.parseInt(NUMBER.matcher(json).results().findFirst().orElseThrow().group(1));
  }

  static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .untilAsserted(assertion);
  }
}
