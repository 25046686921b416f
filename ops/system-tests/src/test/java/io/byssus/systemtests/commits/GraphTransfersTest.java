package io.byssus.systemtests.commits;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.DeadlineExceededException;
import io.byssus.client.Key;
import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.clustermap.Threads;
import io.byssus.runtime.Await;
import io.byssus.systemtests.RandomThreads;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Transfers pass an aggregate, a segment, a webhook and a diamond. With {@code atomicity:
 * transaction}, every value and notification belongs to a commit; with {@code row}, the same checks
 * fail. In both modes, a read that has waited includes the caller's commit.
 */
final class GraphTransfersTest {
  private static final int READS = 200_000;
  private static final int ROUNDS = 20_000;
  private static final int FAULTS = 6;
  private static final int LARGE_ROWS = 5_000_000;
  private static final int LARGE_WALLETS = Bank.CUSTOMERS * Bank.CUSTOMERS;
  private static final int SHOWN = 5;

  /** Longer than the intervals at which capture and freshness poll. */
  private static final Duration IDLE = Duration.ofSeconds(5);

  /** Longer than the interval of a binlog's heartbeats. */
  private static final Duration LONG_IDLE = Duration.ofSeconds(65);

  private static final String SOURCE =
      """
      {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: %s},
        spec: {partitions: 2, tables: [bank.*], %2$s: {%3$s, passwordFile: %2$s}}}
      """;
  private static final String LARGE_AGGREGATE =
      """
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: balances}, spec: {
        atomicity: transaction, partitions: 2, from: %s, table: bank.bookings, by: row.wallet,
        values: [{name: total, compute: sum, of: row.amount}]}}
      """;

  private final Seed seed = Seed.of("GraphTransfersTest");
  private final long began = System.nanoTime();
  private final List<Bank> banks = new ArrayList<>();
  private final List<WalletGraph> whole = new ArrayList<>();
  private final List<WalletGraph> byRow = new ArrayList<>();
  private TestCluster cluster;
  private ByssusClient client;
  private PlainConsumer consumer;

  private interface Scenario {
    void run() throws Exception;
  }

  @Test
  @Tag("slow")
  void onlyWholeCommitsAreShown() throws Exception {
    run(
        config -> config.withEmbedded(NodeRole.values()).withReplayers(1),
        List.of(seed.random().nextInt(3)),
        () -> {
          createGraphs(6, 6);
          List<WalletGraph> both = List.of(whole.get(0), byRow.get(0));
          serve(both);
          transfer(both, true, () -> sum(whole, graph -> graph.rounds) >= 40 && rowsFailed());
          check(IDLE);
        });
  }

  @Test
  @Tag("faults")
  void onlyWholeCommitsAreShownWhileReplayersAreKilledAndPaused() throws Exception {
    run(
        config ->
            RandomThreads.draw(config.withEmbedded(NodeRole.CONTROL_PLANE).withReplayers(3), seed),
        List.of(0, 1, 2),
        () -> {
          createGraphs(60, 10);
          serve(whole);
          transferWithFaults();
          switchWebhooks();
          serve(byRow);
          transfer(byRow, true, () -> sum(byRow, graph -> graph.reads) >= READS && rowsFailed());
          check(LONG_IDLE);
        });
  }

  private void transferWithFaults() throws Exception {
    var faults =
        new FutureTask<>(
            () ->
                ReplayerFaults.run(
                    cluster, seed, FAULTS, () -> sum(whole, g -> g.rounds), ROUNDS / (FAULTS + 2)));
    Threads.start("faults", faults);
    try {
      transfer(
          whole,
          true,
          () ->
              faults.isDone()
                  && sum(whole, graph -> graph.rounds) >= ROUNDS
                  && sum(whole, graph -> graph.reads) >= READS);
      print(faults.get());
    } finally {
      faults.cancel(true);
      whole.forEach(this::print);
    }
  }

  /** Requests pause during a handover, so new ones show that it has ended under load. */
  private void switchWebhooks() throws Exception {
    whole.forEach(WalletGraph::rebuild);
    var switched =
        new FutureTask<>(
            () -> {
              Applications.run(whole.size(), i -> awaitSwitch(whole.get(i)));
              return "the webhooks have switched";
            });
    Threads.start("switches", switched);
    try {
      transfer(whole, false, switched::isDone);
      print(switched.get());
    } finally {
      switched.cancel(true);
    }
  }

  private static void awaitSwitch(WalletGraph graph) {
    var patiently = Awaitility.await().atMost(Duration.ofMinutes(15));
    patiently.pollInterval(Duration.ofSeconds(1)).until(graph::isServed);
    int next = graph.notifications() + graph.wallets.all().size();
    patiently.until(() -> graph.notifications() >= next);
  }

  private void createGraphs(int owners, int ownersByRow) throws Exception {
    for (Bank bank : banks) {
      bank.execute("CREATE SCHEMA bank");
      whole.add(new WalletGraph(client, bank, "transaction", owners, seed));
      byRow.add(new WalletGraph(client, bank, "row", ownersByRow, seed));
      applySource(bank);
    }
  }

  private void applySource(Bank bank) {
    client
        .definitions()
        .apply(SOURCE.formatted(WalletGraph.source(bank), bank.name, bank.settings));
  }

  private void serve(List<WalletGraph> graphs) {
    graphs.forEach(WalletGraph::apply);
    graphs.forEach(WalletGraph::awaitServed);
    print("the graphs are served");
  }

  private void transfer(List<WalletGraph> graphs, boolean reader, BooleanSupplier done)
      throws Exception {
    Seed phase = seed.part(sum(graphs, graph -> graph.rounds));
    Applications.run(graphs.size(), i -> graphs.get(i).run(phase.part(i), reader, done));
  }

  /** Also true after so many rounds that {@link #check} must report the absence of failures. */
  private boolean rowsFailed() {
    return byRow.stream()
        .allMatch(
            graph ->
                graph.rounds.get() > 1_000
                    || !(graph.wrong.isEmpty() || graph.falseNotifications().isEmpty()));
  }

  private void check(Duration idle) throws InterruptedException {
    whole.forEach(WalletGraph::awaitNotifications);
    byRow.forEach(WalletGraph::awaitNotifications);
    List<Executable> checks = new ArrayList<>();
    for (int i = 0; i < banks.size(); i++) {
      checks.addAll(checks(whole.get(i), byRow.get(i)));
    }
    Set<TopicPartition> busy = partitionsThatKeepGrowing(idle);
    checks.add(() -> assertEquals(Set.of(), busy, "an idle graph writes records"));
    print("the checks have ended");
    assertAll(checks);
  }

  private List<Executable> checks(WalletGraph graph, WalletGraph control) {
    var records = new ResultRecords(consumer, graph);
    var controlRecords = new ResultRecords(consumer, control);
    print(graph + "; " + records);
    print(control + "; " + controlRecords);
    return List.of(
        () -> assertNone("wrong reads", graph.wrong),
        () -> assertNone("wrong records", records.wrong),
        () -> assertNone("false notifications", graph.falseNotifications()),
        () -> assertNone("stale reads", graph.stale),
        () -> assertNone("stale reads with 'row'", control.stale),
        () ->
            assertNone(
                "new kinds of records", Sets.difference(records.kinds, controlRecords.kinds)),
        () -> assertTrue(graph.notifications() > 0, "no wallet was reported"),
        () -> assertFalse(control.wrong.isEmpty(), "'row' must have wrong reads"),
        () -> assertFalse(controlRecords.wrong.isEmpty(), "'row' must have wrong records"),
        () -> assertFalse(control.falseNotifications().isEmpty(), "'row' must notify falsely"));
  }

  /**
   * Waits for a period without records, because timers and the start of sleep still write some
   * after the last commit. Ignores the store's log, which has ticks, and Kafka's own topics.
   */
  private Set<TopicPartition> partitionsThatKeepGrowing(Duration idle) throws InterruptedException {
    Predicate<String> topics =
        topic -> !topic.startsWith("__") && !topic.equals(TestCluster.WAL_TOPIC);
    return Await.value(
        idle.multipliedBy(6).plusMinutes(1),
        Duration.ofMillis(1),
        () -> {
          Map<TopicPartition, Long> before = consumer.ends(topics);
          Await.pause(idle);
          Map<TopicPartition, Long> after = consumer.ends(topics);
          after.entrySet().removeAll(before.entrySet());
          print("partitions that have grown: " + after.keySet());
          return after.keySet();
        },
        Set::isEmpty);
  }

  @Test
  @Tag("faults")
  void aTransactionOfFiveMillionRowsPassesAnAggregateWithASmallHeap() throws Exception {
    run(
        config ->
            config
                .withEmbedded(NodeRole.CONTROL_PLANE)
                .withReplayers(1)
                .withJvm(NodeRole.REPLAYER, JvmShape.longLived(256)),
        List.of(seed.random().nextInt(3)),
        () -> commitLarge(banks.get(0), Integer.getInteger("rows", LARGE_ROWS) / LARGE_WALLETS));
  }

  /** Each statement books on every wallet, so each wallet has many intermediate totals. */
  private void commitLarge(Bank bank, int statements) throws SQLException {
    bank.create();
    bank.execute("CREATE TABLE bank.bookings (id INT PRIMARY KEY, wallet INT, amount INT)");
    bank.execute("INSERT INTO bank.bookings VALUES (-1, -1, 0), (-2, 0, 0)");
    applySource(bank);
    client.definitions().apply(LARGE_AGGREGATE.formatted(WalletGraph.source(bank)));
    Applications.awaitServed(client, List.of("balances"));
    String wallet = "a.id * %d + b.id".formatted(Bank.CUSTOMERS);
    bank.commit(
        IntStream.range(0, statements)
            .mapToObj(
                i ->
                    "INSERT INTO bank.bookings SELECT %d + %s, 1 + %2$s, 2 FROM bank.customers a, bank.customers b"
                        .formatted(i * LARGE_WALLETS, wallet))
            .toArray(String[]::new));
    long start = System.nanoTime();
    String expected = "{\"count\":%d,\"total\":%d}".formatted(statements, 2 * statements);
    Awaitility.await()
        .atMost(Duration.ofMinutes(40))
        .ignoreExceptionsInstanceOf(DeadlineExceededException.class)
        .untilAsserted(
            () ->
                client.readAfter(
                    "balances", After.now().withTimeout(WalletGraph.TIMEOUT), options -> options));
    assertEquals(
        expected,
        client
            .readAfter(
                "balances",
                After.now(),
                options -> client.namespace("balances").get(Key.of("" + LARGE_WALLETS), options))
            .orElseThrow()
            .valueUtf8());
    long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
    Map<String, Integer> values = new TreeMap<>();
    consumer.read(
        topic -> topic.endsWith(".results.balances"),
        record -> {
          JsonNode after = WalletResult.json(String.valueOf(record.value())).path("after");
          if (!after.isMissingNode()) {
            values.merge(after.toString(), 1, Integer::sum);
          }
        });
    print(
        "%s: %d rows were readable after %d s"
            .formatted(bank.name, statements * LARGE_WALLETS, seconds));
    assertEquals(Map.of("{\"count\":1,\"total\":0}", 2, expected, LARGE_WALLETS), values);
  }

  private static int sum(List<WalletGraph> graphs, Function<WalletGraph, AtomicInteger> counter) {
    return graphs.stream().map(counter).mapToInt(AtomicInteger::get).sum();
  }

  private static void assertNone(String what, Collection<?> found) {
    assertEquals(List.of(), found.stream().limit(SHOWN).toList(), found.size() + " " + what);
  }

  private void print(Object text) {
    System.out.printf(
        "graph transfers, seed %d, after %d s: %s%n",
        seed.value(), Duration.ofNanos(System.nanoTime() - began).toSeconds(), text);
  }

  private void run(UnaryOperator<ProcessesConfig> shape, List<Integer> databases, Scenario scenario)
      throws Exception {
    TestCluster.with(
        "transfers",
        2,
        config -> shape.apply(config.withNodes(1, 1, 1)),
        started -> {
          cluster = started;
          Path directory = cluster.directory();
          Files.writeString(directory.resolve("secrets/hook"), "whsec_" + "A".repeat(32));
          try (ByssusClient opened = cluster.client().readDeadline(WalletGraph.TIMEOUT).build();
              var plain = new PlainConsumer(cluster.kafka())) {
            client = opened;
            consumer = plain;
            for (int database : databases) {
              banks.add(
                  switch (database) {
                    case 0 -> Bank.postgresql(directory);
                    case 1 -> Bank.mysql(directory);
                    default -> Bank.mariadb(directory);
                  });
            }
            scenario.run();
          } finally {
            whole.forEach(WalletGraph::close);
            byRow.forEach(WalletGraph::close);
            for (Bank bank : banks) {
              bank.close();
            }
          }
        });
  }
}
