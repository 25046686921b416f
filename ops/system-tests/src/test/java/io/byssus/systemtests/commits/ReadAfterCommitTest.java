package io.byssus.systemtests.commits;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.DeadlineExceededException;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.definitions.PartDescription;
import io.byssus.client.views.SourceFreshness;
import io.byssus.cluster.NodeRole;
import io.byssus.clustermap.Threads;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Seed;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;

/** Applications read their own commits of PostgreSQL, MySQL and MariaDB, and only whole ones. */
@Isolated("its three databases and twenty definitions keep two processors busy")
final class ReadAfterCommitTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final After NOW = After.now().withTimeout(TIMEOUT);

  private final Seed seed = Seed.of("ReadAfterCommitTest");

  /** The size of a kill run; {@code reads} is a minimum. */
  private record Size(int faults, int progressBetweenFaults, int reads) {}

  private interface Scenario {
    void run(TestCluster cluster, ByssusClient client, List<Bank> banks) throws Exception;
  }

  @Test
  @Tag("slow")
  void aReadIncludesTheCommitOrNamesWhatHoldsIt() throws Exception {
    run(
        1,
        NodeRole.values(),
        (cluster, client, banks) -> {
          var load = new CommitRounds(client, banks);
          var whole = new Transfers(client, banks, "transaction");
          load.run(seed, 10, true, () -> load.rounds.get() >= 200);
          assertEquals(List.of(), List.copyOf(load.stale));
          load.run(seed, 10, false, () -> true);
          assertFalse(load.stale.isEmpty(), "reads without the wait must fail the same check");
          List<String> modes = List.of("row", "transaction");
          Applications.run(2, i -> checkChain(cluster, client, banks.get(0), modes.get(i)));
          Applications.run(banks.size(), i -> checkRowsThatAreReadAgain(client, banks.get(i)));
          checkSwitch(client, banks.get(2));
          checkDefaults(client, banks);
          BusyLargeRow.check(client, banks.get(0));
          whole.awaitServed();
          Applications.run(banks.size(), i -> checkMigrations(client, whole, banks.get(i)));
          whole.run(seed, () -> whole.updates.get() >= 500);
          assertEquals(List.of(), List.copyOf(whole.wrong));
          Applications.run(banks.size(), i -> checkUsedColumn(client, whole, banks.get(i)));
          checkErrors(client, banks.get(0));
          checkStaleness(client, banks.get(0), banks.get(1));
        });
  }

  private void checkChain(TestCluster cluster, ByssusClient client, Bank bank, String atomicity)
      throws Exception {
    try (var chain = new ChainRounds(cluster, client, bank, atomicity)) {
      chain.run(seed.random());
      chain.checkTruncation();
      chain.checkPause();
    }
  }

  private static void checkRowsThatAreReadAgain(ByssusClient client, Bank bank)
      throws SQLException {
    Namespace accounts = client.namespace(bank.mirror());
    bank.execute("DELETE FROM bank.customers WHERE id = 1");
    assertEquals(
        Optional.empty(),
        client.readAfter(bank.mirror(), NOW, options -> accounts.get(Key.of("1"), options)),
        bank.name);

    bank.execute("ALTER TABLE bank.accounts ADD fee INT NOT NULL DEFAULT 3");
    bank.execute("UPDATE bank.accounts SET balance = -5 WHERE id = 2");
    if (!bank.name.equals("postgresql")) {
      bank.execute("FLUSH BINARY LOGS");
    }
    assertEquals(
        "{\"total\":-5}",
        client.views().get(bank.name, Key.of("2"), NOW).orElseThrow().valueUtf8(),
        bank.name);
  }

  /** At the source's rate, each snapshot of the pots takes more than 90 seconds. */
  private void checkMigrations(ByssusClient client, Transfers whole, Bank bank)
      throws SQLException {
    Transfers.addLargeValue(bank, seed);
    Transfers.commitLarge(bank, 10_000);
    for (String migration :
        List.of(
            "ADD a INT DEFAULT 7, ADD b INT",
            "ADD c INT; DROP b",
            "RENAME COLUMN a TO d",
            bank.retype("d", "VARCHAR(9)"))) {
      whole.runOnce(bank, seed);
      for (String clauses : migration.split("; ", -1)) {
        bank.execute("ALTER TABLE bank.pots " + clauses);
        bank.execute("UPDATE bank.pots SET amount = amount WHERE id = 0");
      }
    }
    whole.runOnce(bank, seed);
    awaitStatus(client, "ChangeSource", bank.name, "bank.pots is suspect");
  }

  private static void checkUsedColumn(ByssusClient client, Transfers whole, Bank bank)
      throws SQLException {
    bank.execute("ALTER TABLE bank.pots " + bank.retype("amount", "BIGINT"));
    awaitStatus(client, "View", whole.view(bank), "it is reading rows of bank.pots");
    assertHeld(
        "rows of the table bank.pots",
        after -> () -> client.views().get(whole.view(bank), Key.of("0"), after),
        NOW);
  }

  private static void checkStaleness(ByssusClient client, Bank stopped, Bank idle) {
    Instant now = Instant.now();
    await()
        .until(
            () -> client.views().freshness(idle.name).get(0),
            found -> found.commitsAsOf().filter(now::isBefore).isPresent());
    SourceFreshness stale =
        await()
            .until(
                () -> client.views().freshness(stopped.name).get(0),
                found -> found.heldBy().contains("its database is not responding"));
    assertTrue(stale.commitsAsOf().orElseThrow().isBefore(now), stale.toString());
    assertEquals(0, stale.recordsBehind());
  }

  private static void awaitStatus(ByssusClient client, String kind, String name, String text) {
    await().until(() -> parts(client, kind, name).toString(), parts -> parts.contains(text));
  }

  private static List<PartDescription> parts(ByssusClient client, String kind, String name) {
    return client.definitions().get(kind, name).current().orElseThrow().parts();
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500));
  }

  /** Only PostgreSQL logs the rows that a cascade deletes. */
  private static void checkDefaults(ByssusClient client, List<Bank> banks) {
    assertEquals(
        List.of(true, false, false),
        banks.stream()
            .map(bank -> client.views().freshness(bank.name).get(0).transactional())
            .toList());
    awaitStatus(client, "View", "mysql", "because bank.accounts has a foreign key");
  }

  /** The mirror is rebuilt between the wait and the read. */
  private static void checkSwitch(ByssusClient client, Bank bank) {
    List<Integer> awaited = new ArrayList<>();
    client.readAfter(
        bank.mirror(),
        NOW,
        options -> {
          awaited.add(options.namespaceId());
          if (awaited.size() == 1) {
            client
                .definitions()
                .apply(
                    "{apiVersion: byssus/v1, kind: Sink, metadata: {name: %s}, spec: {from: %1$s}}"
                        .formatted(bank.name));
            Awaitility.await()
                .atMost(TIMEOUT)
                .until(
                    () ->
                        client.readAfter(bank.mirror(), NOW, ReadOptions::namespaceId)
                            != options.namespaceId());
          }
          return client.namespace(bank.mirror()).get(Key.of("2"), options);
        });
    assertEquals(2, Set.copyOf(awaited).size());
  }

  private static void checkErrors(ByssusClient client, Bank bank) throws SQLException {
    Function<After, Executable> read =
        after -> () -> client.views().get(bank.name, Key.of("2"), after);
    Duration patient = Duration.ofMinutes(1);
    assertFails(
        InvalidRequestException.class,
        "or name postgresql",
        read.apply(After.position("mysql", "now").withTimeout(patient)));
    assertFails(
        InvalidRequestException.class,
        "positions such as 0/",
        read.apply(After.position(bank.name, "0-1-2").withTimeout(patient)));
    assertHeld("before FF/0", read, After.position(bank.name, "FF/0"));
    bank.stop();
    assertHeld("because its database is not responding", read, NOW);
  }

  /** On a busy machine, a short wait can end while it still has another obstacle. */
  private static void assertHeld(String obstacle, Function<After, Executable> read, After after) {
    Executable once = read.apply(after.withTimeout(Duration.ofSeconds(2)));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> assertThrows(DeadlineExceededException.class, once).getMessage(),
            message -> message.contains(obstacle));
  }

  private static void assertFails(Class<? extends Exception> type, String text, Executable call) {
    String message = assertThrows(type, call).getMessage();
    assertTrue(message.contains(text), message);
  }

  @Test
  @Tag("slow")
  void noReadIsStaleAndNoSumIsWrongAfterAFewFaults() throws Exception {
    run(
        2,
        new NodeRole[] {
          NodeRole.KAFKA, NodeRole.CONTROL_PLANE, NodeRole.SERVER, NodeRole.DISPATCHER
        },
        (cluster, client, banks) -> {
          checkReads(cluster, new CommitRounds(client, banks), 5, new Size(2, 50, 200));
          checkSums(cluster, client, banks, 10_000, new Size(2, 100, 10_000));
        });
  }

  @Test
  @Tag("faults")
  void noReadIsStaleWhileReplayersAreKilledAndPaused() throws Exception {
    var size = new Size(6, 12_000, 100_000);
    run(
        3,
        new NodeRole[] {NodeRole.CONTROL_PLANE},
        (cluster, client, banks) ->
            checkReads(cluster, new CommitRounds(client, banks), Bank.CUSTOMERS, size));
  }

  @Test
  @Tag("faults")
  void noSumIsWrongWhileReplayersAreKilledAndPaused() throws Exception {
    run(
        3,
        new NodeRole[] {NodeRole.CONTROL_PLANE},
        (cluster, client, banks) -> {
          for (Bank bank : banks) {
            client.definitions().apply(bank.create().split("---", -1)[0]);
          }
          checkSums(cluster, client, banks, 80_000, new Size(6, 1_000, 1_000_000));
          var rows = new Transfers(client, banks, "row");
          rows.run(seed, () -> rows.reads.get() >= 100_000);
          System.out.println("transfers, " + rows);
          assertFalse(rows.wrong.isEmpty(), "views of single rows must fail the same check");
        });
  }

  private void checkReads(TestCluster cluster, CommitRounds load, int applications, Size size)
      throws Exception {
    var faults = new FutureTask<>(() -> disturb(cluster, load.rounds, size));
    Threads.start("faults", faults);
    try {
      load.run(seed, applications, true, () -> faults.isDone() && load.rounds.get() >= size.reads);
      System.out.printf(
          "commits, seed %d: %s, %s rounds%n", seed.value(), faults.get(), load.rounds);
    } finally {
      faults.cancel(true);
    }
    assertEquals(List.of(), List.copyOf(load.stale));
  }

  private void checkSums(
      TestCluster cluster, ByssusClient client, List<Bank> banks, int largeCommitRows, Size size)
      throws Exception {
    for (Bank bank : banks) {
      Transfers.addLargeValue(bank, seed);
    }
    var whole = new Transfers(client, banks, "transaction");
    var faults =
        new FutureTask<>(
            () -> {
              List<String> done = disturb(cluster, whole.updates, size);
              for (Bank bank : banks) {
                Transfers.commitLarge(bank, largeCommitRows);
              }
              for (Bank bank : banks) {
                client.views().get(whole.view(bank), Key.of("0"), NOW);
              }
              return done;
            });
    Threads.start("faults", faults);
    try {
      whole.run(seed, () -> faults.isDone() && whole.reads.get() >= size.reads);
      System.out.printf("transfers, seed %d: %s, %s%n", seed.value(), faults.get(), whole);
    } finally {
      faults.cancel(true);
    }
    assertEquals(List.of(), List.copyOf(whole.wrong));
  }

  private List<String> disturb(TestCluster cluster, AtomicInteger progress, Size size)
      throws Exception {
    return ReplayerFaults.run(
        cluster, seed, size.faults, progress::get, size.progressBetweenFaults);
  }

  private static void run(int replayers, NodeRole[] embedded, Scenario scenario) throws Exception {
    TestCluster.with(
        "commits",
        2,
        config ->
            config.withNodes(1, 1, 1).withEmbedded(embedded).withReplayers(replayers).withHttp(),
        cluster -> {
          try (Bank postgresql = Bank.postgresql(cluster.directory());
              Bank mysql = Bank.mysql(cluster.directory());
              Bank mariadb = Bank.mariadb(cluster.directory());
              ByssusClient client = cluster.client().readDeadline(TIMEOUT).build()) {
            scenario.run(cluster, client, List.of(postgresql, mysql, mariadb));
          }
        });
  }
}
