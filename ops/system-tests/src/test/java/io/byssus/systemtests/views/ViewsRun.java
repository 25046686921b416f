package io.byssus.systemtests.views;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.collect.Multiset;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.IndexQuery;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.RandomKills;
import io.byssus.systemtests.faults.Strike;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.awaitility.Awaitility;

/**
 * One run: views follow a database whose rows change all the time, while processes are killed in
 * the first load, in steady flow, and while everything is built anew beside a verification. In the
 * end every document is compared with MariaDB's own answer.
 */
final class ViewsRun {
  /** A rebuild shares two saturated cores with the serving generations, and takes 5 minutes. */
  private static final Duration LIMIT = Duration.ofMinutes(15);

  private static final List<String> VIEWS = List.of("orders", "customers", "accounts");
  private static final int WATCHED = 200;

  /** Twice this is longer than the deadline of a task's read. */
  private static final Duration HOLD = Duration.ofSeconds(17);

  private static final JsonMapper JSON = new JsonMapper();
  private static final ReadOptions LINEARIZABLE =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  private final TestCluster cluster;
  private final Size size;
  private final Seed seed;
  private final AtomicBoolean enough = new AtomicBoolean();

  /**
   * How large a run is.
   *
   * @param orders at first
   * @param perSecond how many rows are changed in a second
   * @param changes how many are changed at the least
   * @param kills in the first load, in steady flow, and while everything is built anew
   */
  record Size(int orders, int perSecond, long changes, List<Map<Victim, Integer>> kills) {}

  /** What came of a run. */
  record Report(long changes, long documents, long reads) {}

  ViewsRun(TestCluster cluster, Size size, Seed seed) {
    this.cluster = cluster;
    this.size = size;
    this.seed = seed;
  }

  Report run() throws Exception {
    Files.writeString(
        cluster.directory().resolve("secrets").resolve("shop"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    ExecutorService threads = Executors.newCachedThreadPool();
    try (Orders database = Orders.start(cluster.directory().resolve("mariadb"), size.orders);
        ByssusClient client = cluster.client().build()) {
      OrderWriter writer =
          new OrderWriter(database, size.orders, size.perSecond, enough::get, seed.part(0));
      Future<Long> writing = threads.submit(writer);
      client.definitions().apply(database.indexedDefinitions(2));
      kill(0, database, writer);
      int first = awaitServing(client, 0);
      Future<Long> reads = threads.submit(() -> watch(client));
      database.truncateProducts();
      kill(1, database, writer);
      Runnable checkHold = () -> {};
      if (size.kills.size() > 2) {
        checkHold = holdServers();
        await(
            "a verification begins beside a rebuild",
            () -> {
              client.operations().start("verify", "View", "orders", Map.of("repair", "true"));
              client.definitions().apply(database.indexedDefinitions(3));
              return true;
            });
        kill(2, database, writer);
        awaitServing(client, first);
      }
      while (writer.changes() < size.changes && !writing.isDone()) {
        TimeUnit.MILLISECONDS.sleep(100);
      }
      enough.set(true);
      long changes = writing.get();
      awaitCaptured(client, database);
      long documents = 0;
      for (String view : VIEWS) {
        documents += compare(client, view, database.documents(view));
      }
      compareIndexes(client, database);
      requireNothingLost(documents(client, "accounts"));
      ViewOperations.requireNoDifferenceFound(client);
      ViewOperations.check(cluster, client, database);
      checkHold.run();
      return new Report(changes, documents, reads.get());
    } finally {
      enough.set(true);
      threads.shutdownNow();
    }
  }

  private void kill(int phase, Orders database, OrderWriter writer) throws Exception {
    Map<Victim, Strike> strikes =
        Map.of(
            Victim.DATABASE,
            choice -> {
              database.kill();
              return new Strike.Outage("the database", database::startAgain);
            });
    RandomKills.of(size.kills.get(phase), strikes, seed.part(1 + phase))
        .run(cluster, () -> writer.changes() + " changes");
  }

  /** Returns the number of the generation that serves the orders, once all serve newer ones. */
  private static int awaitServing(ByssusClient client, int after) {
    int[] number = new int[1];
    for (String view : VIEWS) {
      await(
          view + " is served",
          () -> {
            int now = serving(client, view).number();
            number[0] = view.equals("orders") ? now : number[0];
            return now > after;
          });
    }
    return number[0];
  }

  static GenerationDescription serving(ByssusClient client, String view) {
    return client.definitions().get("View", view).serving().orElseThrow();
  }

  /**
   * No replica applies the log for a while: reads time out, and tasks must stop adding to the log.
   *
   * @return the check of that, which follows the checks of the results
   */
  private Runnable holdServers() throws Exception {
    List<ChildProcess> servers =
        cluster.processes().nodes(NodeRole.SERVER).stream()
            .map(cluster.processes()::process)
            .toList();
    try (var log = new LogGrowth(cluster)) {
      // After the kills, groups may still wait for members that have died.
      await(
          "documents are written",
          () -> log.writesDuring(Duration.ofSeconds(1)).size() > size.perSecond);
      Multiset<String> flowing = log.writesDuring(HOLD);
      for (ChildProcess server : servers) {
        server.suspend();
      }
      Multiset<String> draining = log.writesDuring(HOLD);
      Multiset<String> held = log.writesDuring(HOLD);
      for (ChildProcess server : servers) {
        server.resume();
      }
      String seen =
          "writes in %s: %s, then with servers held %s and %s"
              .formatted(HOLD, flowing, draining, held);
      System.out.println(seen);
      return () -> assertTrue(held.size() < flowing.size() / 4, seen);
    }
  }

  /**
   * Reads orders all the time; within a generation none may show an older revision after a newer
   * one.
   */
  private long watch(ByssusClient client) throws IOException, InterruptedException {
    List<Key> ids = IntStream.rangeClosed(1, WATCHED).mapToObj(id -> Key.of("" + id)).toList();
    Map<String, Integer> newest = new TreeMap<>();
    long reads = 0;
    while (!enough.get()) {
      try {
        String generation = serving(client, "orders").namespaces().get("orders");
        for (StoredRecord order :
            client.namespace(generation).multiGet(ids, LINEARIZABLE).records().values()) {
          int now = JSON.readTree(order.value()).get("revision").asInt();
          int highest = newest.merge(generation + " " + order.key(), now, Math::max);
          assertEquals(highest, now, () -> "order " + order.key() + " goes back");
          reads++;
        }
      } catch (ByssusClientException e) {
        // The process that answers was killed.
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
    return reads;
  }

  /** Once any row of a last transaction has arrived, all before it are captured. */
  private static void awaitCaptured(ByssusClient client, Orders database) throws SQLException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      statement.executeUpdate(
          "INSERT INTO shop.account SELECT -CAST(seq AS INT), 0, 1 FROM shop.seq_1_to_9");
    }
    await(
        "the last change arrives",
        () -> documents(client, "accounts").keySet().stream().anyMatch(id -> id.startsWith("-")));
  }

  static void awaitFresh(ByssusClient client, String view) {
    await(
        view + " shows all that is captured",
        () -> client.views().freshness(view).get(0).asOf().isPresent());
  }

  /** Compares once, as soon as the view claims to be fresh: so that claim is checked, too. */
  private static int compare(ByssusClient client, String view, Map<String, JsonNode> expected) {
    awaitFresh(client, view);
    Map<String, JsonNode> found = documents(client, view);
    Set<String> ids = new TreeSet<>(expected.keySet());
    ids.addAll(found.keySet());
    ids.forEach(
        id ->
            assertEquals(
                expected.get(id),
                found.get(id),
                () -> view + " " + id + " differs from MariaDB's answer"));
    return expected.size();
  }

  /** The views have reported that they are fresh, which includes their indexes. */
  private static void compareIndexes(ByssusClient client, Orders database) throws Exception {
    assertEquals(
        ordered(database.documents("accounts"), "balance"),
        IndexedView.findAll(client, "accounts", IndexQuery.of("balances")),
        "the index of accounts differs from MariaDB's answer");
    Map<String, Map<String, JsonNode>> byName = new TreeMap<>();
    database
        .documents("customers")
        .forEach(
            (id, customer) ->
                byName
                    .computeIfAbsent(customer.get("name").asText(), absent -> new TreeMap<>())
                    .put(id, customer));
    byName.forEach(
        (name, customers) ->
            assertEquals(
                ordered(customers, "revision"),
                IndexedView.findAll(client, "customers", IndexQuery.of("named", name)),
                () -> "the index of customers differs from MariaDB's answer for " + name));
  }

  private static List<String> ordered(Map<String, JsonNode> documents, String field) {
    return documents.keySet().stream()
        .sorted(
            Comparator.comparingLong((String id) -> documents.get(id).get(field).asLong())
                .thenComparingLong(Long::parseLong))
        .toList();
  }

  static Map<String, JsonNode> documents(ByssusClient client, String view) {
    Map<String, JsonNode> documents = new TreeMap<>();
    try (ScanAllCursor all = client.namespace(view).scanAll(ScanAll.defaults(), LINEARIZABLE)) {
      for (StoredRecord record : all) {
        documents.put(record.key().partitionKeyUtf8(), JSON.readTree(record.value()));
      }
    } catch (IOException e) {
      throw new AssertionError("a document of " + view + " is no JSON", e);
    }
    return documents;
  }

  private static void requireNothingLost(Map<String, JsonNode> accounts) {
    int sum = accounts.values().stream().mapToInt(account -> account.get("balance").asInt()).sum();
    if (sum != 0) {
      throw new AssertionError("the balances add up to " + sum);
    }
  }

  static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsMatching(
            e -> Retryable.isTransientOrAbsent(e) || e.getCause() instanceof GroupNotEmptyException)
        .until(condition);
  }

  /** On a busy machine, a slow epoch causes a warning that a later report removes. */
  static void awaitNoWarnings(ByssusClient client, String view) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertEquals(
                    List.of(),
                    serving(client, view).parts().stream()
                        .flatMap(part -> part.warnings().stream())
                        .toList()));
  }
}
