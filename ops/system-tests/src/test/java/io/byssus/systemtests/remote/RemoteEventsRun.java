package io.byssus.systemtests.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.byssus.client.ByssusClient;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.Freshness;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.RandomKills;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.Seed;
import io.byssus.testkit.proxy.Passage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * One run: visits flow into another Kafka cluster while processes are killed and the link is cut.
 * Then the copy, the sessions and the ends that webhooks have reported are compared with the
 * visits.
 */
final class RemoteEventsRun {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration OUTAGE = LiveVisits.GAP.multipliedBy(3);

  /** The second reads the copy through a signal. */
  private static final List<String> SESSIONS = List.of("direct", "chained");

  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: KafkaSource
      metadata: {name: web}
      spec:
        addresses: ['%1$s']
        tls: {certificateFile: web-ca.pem}
        sasl: {mechanism: scram-sha-512, user: byssus, passwordFile: web-password}
        topics: [visits]
      ---
      apiVersion: byssus/v1
      kind: Signal
      metadata: {name: visits}
      spec: {topic: web/visits, user: kafka.key, time: kafka.timestamp, value: "{'n': event.n}", partitions: 2}
      ---
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: direct}
      spec:
        {topic: web/visits, user: kafka.key, time: kafka.timestamp, gap: %2$dms, partitions: %3$d,
         values: [{name: top, compute: max, of: event.n}]}
      ---
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: chained}
      spec: {signal: visits, gap: %2$dms, partitions: 2, values: [{name: top, compute: max, of: event.n}]}
      """;
  private static final String WEBHOOK =
      """
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: %1$s-ends}
      spec:
        from: Session/%1$s
        webhook: {url: 'http://127.0.0.1:%2$d/%1$s', secretFile: hook, body: {top: 'row.open ? -1 : row.top'}}
      """;

  private final TestCluster cluster;
  private final Plan plan;
  private final Seed seed;
  private final LiveVisits visits;
  private final Queue<End> ends = new ConcurrentLinkedQueue<>();

  /**
   * The size of a run.
   *
   * @param events the fewest events
   * @param kills those of the steady flow
   * @param allPhases whether the first load and a rebuild have the same kills, and the link also
   *     loses packets
   */
  record Plan(int events, int perSecond, Map<Victim, Integer> kills, boolean allPhases) {}

  private record End(String session, String user, int last, long reportedMs) {}

  RemoteEventsRun(TestCluster cluster, Plan plan, Seed seed) {
    this.cluster = cluster;
    this.plan = plan;
    this.seed = seed;
    this.visits = new LiveVisits(seed.random(), plan.perSecond);
  }

  void run() throws Exception {
    var receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext("/", this::receive);
    receiver.start();
    ExecutorService writer = Executors.newSingleThreadExecutor();
    try (var other = new OtherKafka(cluster.directory().resolve("other"));
        ByssusClient client = cluster.client().build()) {
      Path secrets = cluster.directory().resolve("secrets");
      other.writeSecrets(secrets);
      Files.writeString(
          secrets.resolve("hook"), "whsec_" + Base64.getEncoder().encodeToString(new byte[32]));
      other.topics().create(LiveVisits.TOPIC, LiveVisits.PARTITIONS, Map.of());
      other.allow(LiveVisits.TOPIC, AclOperation.READ);
      Future<Void> writing = writer.submit(() -> visits.write(other.direct()));
      try {
        disturb(client, other, receiver.getAddress().getPort());
        await("the events", () -> visits.committed() >= plan.events || writing.isDone());
      } finally {
        visits.stop();
      }
      writing.get();
      compare(client);
    } finally {
      writer.shutdownNow();
      receiver.stop(0);
    }
  }

  private void disturb(ByssusClient client, OtherKafka other, int receiverPort) throws Exception {
    client.definitions().apply(definitions(other, 2));
    SESSIONS.forEach(name -> client.definitions().apply(WEBHOOK.formatted(name, receiverPort)));
    if (plan.allPhases) {
      kill(1);
    }
    awaitCurrent(client);
    outage(client, other.link()::cut, other.link()::heal);
    kill(2);
    if (plan.allPhases) {
      awaitCurrent(client);
      outage(client, () -> other.link().set(Passage.DROP), other.link()::abandonConnections);
      await("the rebuild", () -> !client.definitions().apply(definitions(other, 3)).isEmpty());
      other.link().cut();
      kill(3);
      other.link().heal();
    }
    awaitCurrent(client);
  }

  private static String definitions(OtherKafka other, int partitions) {
    return DEFINITIONS.formatted(other.address(), LiveVisits.GAP.toMillis(), partitions);
  }

  private void kill(int phase) throws Exception {
    RandomKills.of(plan.kills, Map.of(), seed.part(phase))
        .run(cluster, () -> visits.committed() + " events");
  }

  private void outage(ByssusClient client, Runnable begin, Runnable end)
      throws InterruptedException {
    begin.run();
    Instant began = Instant.now();
    TimeUnit.NANOSECONDS.sleep(OUTAGE.toNanos());
    for (String session : SESSIONS) {
      assertFalse(asOf(client, "Session", session).isAfter(began), session + " claims to be fresh");
    }
    end.run();
  }

  /** Waits until the newest generations serve, and the webhooks have delivered up to now. */
  private void awaitCurrent(ByssusClient client) {
    Instant now = Instant.now();
    waiting("current results")
        .untilAsserted(
            () -> {
              for (String session : SESSIONS) {
                Instant asOf = asOf(client, "Sink", session + "-ends");
                assertFalse(
                    asOf.isBefore(now),
                    () ->
                        "%s-ends is as of %s, before %s: %s"
                            .formatted(session, asOf, now, client.definitions().list()));
              }
            });
    System.out.printf("current after %d s%n", Duration.between(now, Instant.now()).toSeconds());
  }

  private static Instant asOf(ByssusClient client, String kind, String name) {
    var definition = client.definitions().get(kind, name);
    return definition
        .serving()
        .filter(serving -> definition.current().equals(definition.serving()))
        .flatMap(serving -> serving.freshness().flatMap(Freshness::asOf))
        .orElse(Instant.EPOCH);
  }

  private void compare(ByssusClient client) {
    Map<String, List<String>> expected = visits.sessions();
    for (String session : SESSIONS) {
      waiting(session).untilAsserted(() -> assertEquals(expected, sessions(client, session)));
    }
    compareCopy();
    awaitCurrent(client);
    List<End> early =
        ends.stream().filter(end -> visits.isTooEarly(end.user, end.last, end.reportedMs)).toList();
    System.out.printf(
        "another Kafka cluster, seed %d: %,d events, %,d sessions, %,d reported ends, %d too"
            + " early%n",
        seed.value(),
        visits.committed(),
        expected.values().stream().mapToInt(List::size).sum(),
        ends.size(),
        early.size());
    assertEquals(List.of(), early, "ends that were reported too early");
    for (String session : SESSIONS) {
      assertFalse(
          ends.stream().noneMatch(end -> end.session.equals(session)), "no end of " + session);
    }
  }

  private void compareCopy() {
    Map<String, List<String>> expected = new TreeMap<>();
    visits
        .users()
        .forEach(
            (user, all) ->
                expected.put(
                    user,
                    all.stream()
                        .map(
                            one ->
                                one.partition()
                                    + " "
                                    + one.timeMs()
                                    + " "
                                    + one.n()
                                    + " "
                                    + one.json())
                        .toList()));
    Map<String, List<String>> copied = new TreeMap<>();
    try (var reader = new TopicReader(new KafkaClients(cluster.kafka()), "test")) {
      reader.scanAll(
          reader.partitions("test.kafka-source.web.visits"),
          record ->
              copied
                  .computeIfAbsent(new String(record.key(), UTF_8), first -> new ArrayList<>())
                  .add(
                      record.partition()
                          + " "
                          + record.timestamp()
                          + " "
                          + new String(record.headers().lastHeader("n").value(), UTF_8)
                          + " "
                          + new String(record.value(), UTF_8)));
    }
    assertEquals(expected.keySet(), copied.keySet());
    expected.forEach((user, all) -> assertEquals(all, copied.get(user), "the copy of " + user));
  }

  private static Map<String, List<String>> sessions(ByssusClient client, String name)
      throws IOException {
    Map<String, List<String>> sessions = new TreeMap<>();
    try (ScanAllCursor all = client.namespace(name).scanAll(ScanAll.defaults())) {
      for (StoredRecord record : all) {
        JsonNode row = JSON.readTree(record.valueUtf8());
        sessions
            .computeIfAbsent(record.key().partitionKeyUtf8(), first -> new ArrayList<>())
            .add(
                row.get("count")
                    + " to "
                    + row.get("top")
                    + (row.get("open").asBoolean() ? ", open" : ""));
      }
    }
    return sessions;
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode change = JSON.readTree(exchange.getRequestBody());
      int last = change.path("data").path("top").asInt(-1);
      if (last >= 0) {
        String session = exchange.getRequestURI().getPath().substring(1);
        ends.add(
            new End(
                session, change.get("key").get("user").asText(), last, System.currentTimeMillis()));
      }
      exchange.sendResponseHeaders(204, -1);
    }
  }

  private void await(String what, Callable<Boolean> condition) {
    waiting(what).until(condition);
  }

  private ConditionFactory waiting(String what) {
    // The long run saturates two cores, so its backlog after the kills shrinks slowly.
    return Awaitility.await(what)
        .atMost(Duration.ofMinutes(plan.allPhases ? 15 : 5))
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent);
  }
}
