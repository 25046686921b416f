package io.byssus.systemtests.capture;

import io.byssus.client.ByssusClient;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.PartDescription;
import io.byssus.cluster.ChildProcess;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.RandomKills;
import io.byssus.systemtests.faults.Strike;
import io.byssus.systemtests.faults.Victim;
import io.byssus.tables.ChangeTopics;
import io.byssus.testkit.Seed;
import io.byssus.testkit.Violation;
import io.byssus.testkit.Violations;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * One run: a database whose rows change all the time is mirrored, while processes are struck during
 * the first load, while its binlog is followed and a table altered, and while everything is read
 * anew.
 */
final class CaptureRun {
  private static final int WRITERS = 3;
  private static final Duration LIMIT = Duration.ofMinutes(6);
  private static final String SOURCE = "ChangeSource";
  private static final List<String> TABLES = List.of(Row.ORDERS, Row.LINES, Row.WRITERS);

  private static final int FIRST_LOAD = 0;
  private static final int FOLLOWING = 1;
  private static final int ANEW = 2;

  /** The first, and the one that is asked for; it may stand for the one after the ALTER TABLE. */
  private static final int SNAPSHOTS = 2;

  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: shop}
      spec:
        partitions: 4
        mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: shop}
        tables: [shop.*]
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: mirror}
      spec:
        from: shop
        namespaces: {name: "{table}"}
      """;

  private final TestCluster cluster;
  private final Size size;
  private final Seed seed;
  private final Duration arrival;
  private final Violations violations = new Violations();
  private final AtomicBoolean enough = new AtomicBoolean();

  /**
   * How large a run is.
   *
   * @param orders rows of the largest table at first
   * @param perSecond how many rows are changed in a second
   * @param changes how many are changed at the least
   * @param kills what is struck, and how often: in the first load, while the binlog is followed,
   *     and while everything is read anew
   */
  record Size(int orders, int perSecond, long changes, List<Map<Victim, Integer>> kills) {}

  /**
   * What came of a run.
   *
   * @param changes rows that were changed and committed
   * @param records changes and rows that the topics hold
   * @param rows that the tables have in the end, and the namespaces too
   * @param reads of rows that only grow
   */
  record Report(
      int kills, long changes, long records, long rows, long reads, Violations violations) {
    @Override
    public String toString() {
      return String.format(
          "%d kills; %,d changes committed; %,d records in the topics; %,d rows mirrored; %,d"
              + " reads; %s",
          kills, changes, records, rows, reads, violations);
    }
  }

  /**
   * A run on a cluster with replayers.
   *
   * @param arrival what has not arrived so long after the last change is missing
   */
  CaptureRun(TestCluster cluster, Size size, Seed seed, Duration arrival) {
    this.cluster = cluster;
    this.size = size;
    this.seed = seed;
    this.arrival = arrival;
  }

  Report run() throws Exception {
    Files.writeString(
        cluster.directory().resolve("secrets").resolve("shop"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    ExecutorService threads = Executors.newCachedThreadPool();
    try (Shop shop = Shop.start(cluster.directory().resolve("mariadb"), size.orders, WRITERS);
        ByssusClient client = cluster.client().build()) {
      List<Writer> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        writers.add(
            new Writer(
                i,
                WRITERS,
                size.orders,
                size.perSecond / WRITERS,
                shop,
                enough::get,
                seed.part(i)));
      }
      List<Future<Journal>> journals = writers.stream().map(threads::submit).toList();
      client.definitions().apply(definitions(shop.port()));
      kill(FIRST_LOAD, shop, client, writers);
      await(
          "every table is served",
          () -> serving(client, "Sink", "mirror").namespaces().size() == 3);
      MirrorReader mirror = new MirrorReader(client);
      Future<Long> reads = threads.submit(() -> mirror.watch(WRITERS, enough::get, violations));
      Future<Void> altered = threads.submit(() -> alter(shop));
      kill(FOLLOWING, shop, client, writers);
      altered.get();
      askForSnapshot(client, "shop");
      kill(ANEW, shop, client, writers);
      while (changes(writers) < size.changes && journals.stream().noneMatch(Future::isDone)) {
        TimeUnit.MILLISECONDS.sleep(100);
      }
      enough.set(true);
      List<Journal> all = new ArrayList<>();
      for (Future<Journal> journal : journals) {
        all.add(journal.get());
      }
      return check(shop, client, mirror, all, reads.get());
    } finally {
      enough.set(true);
      threads.shutdownNow();
    }
  }

  /** Has the tables of a MariaDB's database {@code shop} mirrored under their own names. */
  static String definitions(int port) {
    return DEFINITIONS.formatted(port, EmbeddedMariaDb.CAPTURE_USER);
  }

  private static long changes(List<Writer> writers) {
    return writers.stream().mapToLong(Writer::total).sum();
  }

  static GenerationDescription serving(ByssusClient client, String kind, String name) {
    return client.definitions().get(kind, name).serving().orElseThrow();
  }

  private void kill(int phase, Shop shop, ByssusClient client, List<Writer> writers)
      throws Exception {
    Map<Victim, Strike> strikes =
        Map.of(
            Victim.DATABASE,
            choice -> {
              shop.kill();
              return new Strike.Outage("the database", shop::startAgain);
            },
            Victim.CAPTURE,
            choice -> {
              Strike.Outage outage = suspendCapture(cluster, client, "shop");
              if (phase == ANEW) {
                askForSnapshot(client, "shop");
              }
              return outage;
            });
    RandomKills.of(size.kills.get(phase), strikes, seed.part(WRITERS + phase))
        .run(cluster, () -> changes(writers) + " changes");
  }

  static void askForSnapshot(ByssusClient client, String source) {
    await(
        "a snapshot is asked for",
        () -> {
          client.changes(source).takeSnapshot();
          return true;
        });
  }

  /** Whoever captures stands still until another replayer does it, and then goes on. */
  static Strike.Outage suspendCapture(TestCluster cluster, ByssusClient client, String source)
      throws Exception {
    String[] stopped = new String[1];
    await(
        "a replayer captures",
        () -> {
          stopped[0] = capturing(client, source).orElseThrow();
          return true;
        });
    ChildProcess replayer = cluster.processes().process(stopped[0]);
    long pid = replayer.pid();
    replayer.suspend();
    return new Strike.Outage(
        stopped[0] + ", which stands still until another one captures",
        () -> {
          await(
              "another replayer captures",
              () -> capturing(client, source).filter(now -> !now.equals(stopped[0])).isPresent());
          if (replayer.isAlive() && replayer.pid() == pid) {
            replayer.resume();
          }
        });
  }

  private static Optional<String> capturing(ByssusClient client, String source) {
    return client.definitions().get(SOURCE, source).current().orElseThrow().parts().stream()
        .filter(part -> part.part().equals("capture") && part.running())
        .map(PartDescription::nodeId)
        .findFirst();
  }

  private Void alter(Shop shop) {
    await(
        "the table is altered",
        () -> {
          shop.alter();
          return true;
        });
    return null;
  }

  private Report check(
      Shop shop, ByssusClient client, MirrorReader mirror, List<Journal> journals, long reads)
      throws SQLException {
    ChangeTopics topics = ChangeTopics.of("test", "shop", serving(client, SOURCE, "shop").number());
    TopicReader reader = new TopicReader(cluster.kafka(), topics, "shop");
    await("every snapshot has ended", () -> reader.snapshots(Row.ORDERS) >= SNAPSHOTS);
    long rows = 0;
    for (String table : TABLES) {
      Map<String, String> expected = shop.rows(table);
      try {
        await(table + " is mirrored", arrival, () -> mirror.records(table).equals(expected));
      } catch (ConditionTimeoutException e) {
        differences(table, expected, mirror.records(table));
      }
      rows += expected.size();
    }
    long records = new TopicCheck(reader, journals, violations).run();
    int kills = size.kills.stream().flatMap(k -> k.values().stream()).mapToInt(i -> i).sum();
    return new Report(
        kills, journals.stream().mapToLong(Journal::total).sum(), records, rows, reads, violations);
  }

  private void differences(String table, Map<String, String> rows, Map<String, String> records) {
    rows.forEach(
        (key, row) -> {
          if (!row.equals(records.get(key))) {
            violations.found(
                Violation.COPIES_DIFFER,
                table + ": " + row + " is mirrored as " + records.get(key));
          }
        });
    records.forEach(
        (key, record) -> {
          if (!rows.containsKey(key)) {
            violations.found(Violation.COPIES_DIFFER, table + " has no row " + record);
          }
        });
  }

  static void await(String what, Callable<Boolean> condition) {
    await(what, LIMIT, condition);
  }

  static void await(String what, Duration limit, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(limit)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsMatching(
            e -> Retryable.isTransientOrAbsent(e) || e instanceof SQLException)
        .until(condition);
  }
}
