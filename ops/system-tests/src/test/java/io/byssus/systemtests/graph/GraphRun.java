package io.byssus.systemtests.graph;

import static io.byssus.demo.planners.PlannersGraph.differences;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Comparators;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.databases.PostgresProcess;
import io.byssus.databases.RedisProcess;
import io.byssus.demo.planners.PlannersGraph;
import io.byssus.demo.planners.WebhookReceiver;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.Await;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.RandomKills;
import io.byssus.systemtests.faults.Strike;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.Program;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import redis.clients.jedis.Jedis;

/**
 * Runs the graph of {@code byssus demo planners} on PostgreSQL, with a storing webhook on its view
 * and a Redis sink on its segment, while rows change and processes are killed.
 */
final class GraphRun {
  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(10);

  /** The burst lasts until the killed processes are back, so a slower host gets more changes. */
  private static final Duration REBUILD_TIME_PER_CHANGE = Duration.ofMillis(6);

  private static final Duration POLL = Duration.ofSeconds(1);
  private static final int SHOWN = 5;

  /** The factor by which the steady flow exceeds the rate of the other phases. */
  private static final int BURST = 10;

  /** Changes per second between the kills, so that builds catch up on two processors. */
  private static final int TRICKLE = 5;

  private static final String MORE_DEFINITIONS =
      """
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: scores}
      spec:
        from: View/customers
        webhook: {url: "%s/score", secretFile: hook, store: true}
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: cache}
      spec:
        from: Segment/planners
        redis: {address: "127.0.0.1:%d", key: "'planner:' + key.user", mode: write}
      """;

  private final TestCluster cluster;
  private final Size size;
  private final Seed seed;
  private final AtomicBoolean enough = new AtomicBoolean();
  private final long began = System.nanoTime();
  private volatile PostgresProcess database;

  /** The phases of a run. {@code SWITCH} begins when the rebuilt webhook begins to serve. */
  enum Phase {
    FIRST_LOAD,
    STEADY_FLOW,
    REBUILD,
    SWITCH,
    ROLLBACK
  }

  /**
   * The size of a run.
   *
   * @param changes the minimum number of searches and SQL statements after the first load
   * @param kills without an entry for {@code REBUILD}, the run ends after the steady flow
   * @param arrival how long after the last change a result may still differ
   */
  record Size(
      int customers,
      int perSecond,
      long changes,
      Map<Phase, Map<Victim, Integer>> kills,
      Duration arrival) {}

  /** The result of a run; {@code transitions} are those of the watched customers. */
  record Report(
      long changes, int members, int documents, int transitions, WebhookReceiver.Counts received) {}

  GraphRun(TestCluster cluster, Size size, Seed seed) {
    this.cluster = cluster;
    this.size = size;
    this.seed = seed;
  }

  Report run() throws Exception {
    Path secrets = cluster.directory().resolve("secrets");
    Files.writeString(secrets.resolve("shop"), PostgresProcess.CAPTURE_PASSWORD);
    startDatabase(FreePorts.nextUntilExit());
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try (ByssusClient client = cluster.client().build();
        var redis = RedisProcess.start(Program.REDIS.require(), port -> List.of());
        var receiver = new WebhookReceiver(secrets);
        var writer =
            new TravelWriter(database, cluster.kafka(), receiver, size.customers, seed.part(0))) {
      var graph = new PlannersGraph(client);
      Future<?> writing = thread.submit(() -> writer.run(enough::get));
      client.definitions().apply(definitions(14, receiver, redis));
      kill(Phase.FIRST_LOAD, writer, receiver);
      await("the first load", BUILD_TIMEOUT, graph::unfinished);
      writer.served();
      kill(Phase.STEADY_FLOW, writer, receiver);
      writeUntil(size.changes * 3 / 4, writer, writing);
      if (size.kills.containsKey(Phase.REBUILD)) {
        int first =
            request(() -> client.definitions().get("Segment", "planners"))
                .serving()
                .orElseThrow()
                .number();
        request(() -> client.definitions().apply(definitions(30, receiver, redis)));
        kill(Phase.REBUILD, writer, receiver);
        Duration timeout =
            Comparators.max(BUILD_TIMEOUT, REBUILD_TIME_PER_CHANGE.multipliedBy(writer.changes()));
        await(
            "the switch of the webhook",
            timeout,
            () -> graph.unfinished().stream().filter(it -> it.name().equals("nudge")).toList());
        kill(Phase.SWITCH, writer, receiver);
        await("the rebuild", BUILD_TIMEOUT, graph::unfinished);
        request(() -> client.definitions().rollback("Segment", "planners", first));
        kill(Phase.ROLLBACK, writer, receiver);
        await("the rollback", BUILD_TIMEOUT, graph::unfinished);
      }
      writeUntil(size.changes, writer, writing);
      enough.set(true);
      writing.get();
      try {
        return check(graph, writer, receiver, redis);
      } catch (AssertionError e) {
        for (DefinitionDescription each : client.definitions().list()) {
          System.out.println(client.definitions().get(each.kind(), each.name()));
        }
        throw e;
      }
    } finally {
      enough.set(true);
      thread.shutdownNow();
      database.close();
    }
  }

  private String definitions(int days, WebhookReceiver receiver, RedisProcess redis) {
    String connection =
        "postgresql: {address: \"127.0.0.1:%d\", database: %s, user: %s, passwordFile: shop}"
            .formatted(database.port(), PostgresProcess.DATABASE, PostgresProcess.CAPTURE_USER);
    return PlannersGraph.definitions(connection, days, receiver.url())
        + MORE_DEFINITIONS.formatted(receiver.url(), redis.port());
  }

  private void startDatabase(int port) throws IOException {
    database =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), cluster.directory().resolve("postgres"), port);
  }

  private void kill(Phase phase, TravelWriter writer, WebhookReceiver receiver) throws Exception {
    print(phase + " begins");
    writer.pace(size.perSecond * (phase == Phase.STEADY_FLOW ? BURST : 1));
    Strike crash =
        choice -> {
          database.close();
          return new Strike.Outage("PostgreSQL", () -> startDatabase(database.port()));
        };
    RandomKills.of(
            size.kills.getOrDefault(phase, Map.of()),
            Map.of(Victim.DATABASE, crash),
            seed.part(1 + phase.ordinal()))
        .run(cluster, () -> writer.changes() + " changes and " + receiver.counts());
    writer.pace(TRICKLE);
  }

  private void writeUntil(long changes, TravelWriter writer, Future<?> writing)
      throws InterruptedException {
    writer.pace(size.perSecond * BURST);
    Await.until(BUILD_TIMEOUT, POLL, () -> writer.changes() >= changes || writing.isDone());
    writer.pace(TRICKLE);
  }

  private Report check(
      PlannersGraph graph, TravelWriter writer, WebhookReceiver receiver, RedisProcess redis)
      throws InterruptedException {
    print("the checks begin, after " + writer.changes() + " changes");
    var members = writer.travellers().members();
    var documents = writer.travellers().documents();
    compare("the segment", members, graph::members);
    compare("the view", documents, () -> graph.documents("customers"));
    compare("the stored responses", documents, () -> graph.documents("scores"));
    compare("Redis", members, () -> cached(redis));
    compare("the receiver", members, () -> receiver.members(writer.firstLoad()));
    assertEquals(List.of(), receiver.violations());
    int transitions = 0;
    for (var watched : writer.transitions().entrySet()) {
      assertEquals(
          watched.getValue(),
          withoutRepeats(receiver.states(watched.getKey())),
          "the notifications of customer " + watched.getKey() + ", ordered by sequence");
      transitions += watched.getValue().size();
    }
    return new Report(
        writer.changes(), members.size(), documents.size(), transitions, receiver.counts());
  }

  /** A change during a switch may arrive from both generations. */
  private static List<Optional<Instant>> withoutRepeats(List<Optional<Instant>> states) {
    List<Optional<Instant>> changes = new ArrayList<>();
    for (Optional<Instant> state : states) {
      if (changes.isEmpty() || !changes.get(changes.size() - 1).equals(state)) {
        changes.add(state);
      }
    }
    return changes;
  }

  private static Map<Integer, Instant> cached(RedisProcess redis) {
    Map<Integer, Instant> members = new HashMap<>();
    try (Jedis jedis = new Jedis("127.0.0.1", redis.port())) {
      for (String key : jedis.keys("planner:*")) {
        String row = jedis.hget(key, "row");
        if (row != null) {
          members.put(
              Integer.valueOf(key.substring("planner:".length())),
              PlannersGraph.since(PlannersGraph.json(row)));
        }
      }
    }
    return members;
  }

  private <T> void compare(String what, Map<Integer, T> expected, Supplier<Map<Integer, T>> found)
      throws InterruptedException {
    await("the comparison of " + what, size.arrival, () -> differences(expected, found.get()));
  }

  /** Repeats an idempotent request, because a killed process may have just returned. */
  private <T> T request(Callable<T> call) {
    return Awaitility.await("a request succeeds")
        .atMost(size.arrival)
        .pollInSameThread()
        .ignoreExceptionsInstanceOf(ByssusClientException.class)
        .until(call, Objects::nonNull);
  }

  private void await(String what, Duration timeout, Supplier<List<?>> problems)
      throws InterruptedException {
    List<?> left = Await.value(timeout, POLL, () -> orFailure(problems), List::isEmpty);
    assertTrue(
        left.isEmpty(),
        () ->
            "%s ends with %d problems: %s"
                .formatted(what, left.size(), left.stream().limit(SHOWN).toList()));
    print(what + " has finished");
  }

  private static List<?> orFailure(Supplier<List<?>> problems) {
    try {
      return problems.get();
    } catch (ByssusClientException e) {
      return List.of(e);
    }
  }

  private void print(String text) {
    System.out.printf("after %.0f s, %s%n", (System.nanoTime() - began) / 1e9, text);
  }
}
