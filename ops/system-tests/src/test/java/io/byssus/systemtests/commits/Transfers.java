package io.byssus.systemtests.commits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.StoredRecord;
import io.byssus.testkit.Seed;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Moves money between the wallets and pots of each household, and checks the sums in a view of each
 * database. A transfer changes several tables and partitions.
 */
final class Transfers {
  static final int HOUSEHOLDS = 20;
  private static final int POTS = 5;
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final Pattern DOCUMENT = Pattern.compile("\\{\"transfers\":(\\d+),\"total\":0}");
  private static final String VIEW =
      """
      {apiVersion: byssus/v1, kind: View, metadata: {name: %1$s-%2$s}, spec: {partitions: 2,
        atomicity: %2$s, from: %1$s, table: bank.households,
        joins: [{many: bank.pots, by: household}],
        document: {transfers: row.transfers, total: "row.wallet + sum(row.pots.map(p, p.amount))"}}}
      """;

  final AtomicInteger reads = new AtomicInteger();

  /** How often a read returned a newer document than the previous read of its key. */
  final AtomicInteger updates = new AtomicInteger();

  final Queue<String> wrong = new ConcurrentLinkedQueue<>();
  private final ByssusClient client;
  private final List<Bank> banks;
  private final String atomicity;

  /** Applies the views of banks whose sources exist. */
  Transfers(ByssusClient client, List<Bank> banks, String atomicity) {
    this.client = client;
    this.banks = banks;
    this.atomicity = atomicity;
    banks.forEach(bank -> client.definitions().apply(VIEW.formatted(bank.name, atomicity)));
  }

  static void createTables(Bank bank) throws SQLException {
    bank.execute("CREATE TABLE bank.households (id INT PRIMARY KEY, wallet INT, transfers INT)");
    bank.execute(
        "CREATE TABLE bank.pots (id INT PRIMARY KEY, household INT, amount INT, note TEXT)");
    bank.execute(
        "INSERT INTO bank.households SELECT id, 0, 0 FROM bank.customers WHERE id < " + HOUSEHOLDS);
    bank.execute(
        "INSERT INTO bank.pots SELECT id, MOD(id, %d), 0, '' FROM bank.customers WHERE id < %d"
            .formatted(HOUSEHOLDS, HOUSEHOLDS * POTS));
  }

  /** Makes capture read one row again whenever it changes in PostgreSQL. */
  static void addLargeValue(Bank bank, Seed seed) throws SQLException {
    byte[] note = new byte[8_000];
    seed.random().nextBytes(note);
    bank.execute(
        "UPDATE bank.pots SET note = '%s' WHERE id = 0".formatted(HexFormat.of().formatHex(note)));
  }

  /** Commits a transfer with a multiple of 10,000 new pots between its debit and its credit. */
  static void commitLarge(Bank bank, int rows) throws SQLException {
    List<String> statements =
        new ArrayList<>(List.of("UPDATE bank.households SET wallet = wallet - 1"));
    for (int first = 1_000; first < rows; first += 10_000) {
      statements.add(
          "INSERT INTO bank.pots (id, household, amount) SELECT %d + a.id * 50 + b.id, %1$d + a.id, 1 FROM bank.customers a, bank.customers b WHERE b.id < 50"
              .formatted(first));
    }
    statements.add("UPDATE bank.households SET wallet = wallet + 1, transfers = transfers + 1");
    bank.commit(statements.toArray(String[]::new));
  }

  String view(Bank bank) {
    return bank.name + "-" + atomicity;
  }

  /** Waits until the views are served, and then transfers and reads until a condition holds. */
  void run(Seed seed, BooleanSupplier done) throws Exception {
    awaitServed();
    Applications.run(banks.size(), i -> run(banks.get(i), seed.random(), done));
  }

  void awaitServed() {
    Applications.awaitServed(client, banks.stream().map(this::view).toList());
  }

  /** Transfers once, and checks the documents after that commit. */
  void runOnce(Bank bank, Seed seed) throws SQLException {
    run(bank, seed.random(), () -> true);
  }

  private void run(Bank bank, RandomGenerator random, BooleanSupplier done) throws SQLException {
    int[] seen = new int[HOUSEHOLDS];
    var options = ReadOptions.defaults().withConsistency(Consistency.SESSION);
    long progressAt = System.nanoTime();
    do {
      transfer(bank, random);
      progressAt = read(bank, options, seen) ? System.nanoTime() : progressAt;
      assertTrue(
          System.nanoTime() - progressAt < TIMEOUT.toNanos(), () -> view(bank) + " has stalled");
    } while (!done.getAsBoolean());
    client.readAfter(
        view(bank), After.now().withTimeout(TIMEOUT), after -> read(bank, after, seen));
    assertEquals(
        bank.number("SELECT SUM(transfers) FROM bank.households"),
        IntStream.of(seen).sum(),
        view(bank));
  }

  private static void transfer(Bank bank, RandomGenerator random) throws SQLException {
    int pot = random.nextInt(HOUSEHOLDS * POTS);
    int other = random.nextInt(HOUSEHOLDS);
    int amount = 1 + random.nextInt(1_000);
    String change =
        "UPDATE bank.households SET transfers = transfers + 1, wallet = wallet + (SELECT %s FROM"
            + " bank.pots WHERE id = %d) WHERE id = (SELECT household FROM bank.pots WHERE id ="
            + " %2$d)";
    if (random.nextInt(4) > 0) {
      bank.commit(
          "UPDATE bank.pots SET amount = amount - %d WHERE id = %d".formatted(amount, pot),
          change.formatted(amount, pot));
    } else {
      // Another household buys the pot.
      bank.commit(
          change.formatted("amount", pot),
          "UPDATE bank.pots SET household = %d WHERE id = %d".formatted(other, pot),
          change.formatted("-amount", pot));
    }
  }

  /** Checks all documents, and returns whether one has advanced. */
  boolean read(Bank bank, ReadOptions options, int[] seen) {
    List<Key> keys = IntStream.range(0, HOUSEHOLDS).mapToObj(id -> Key.of("" + id)).toList();
    Map<Key, StoredRecord> found = client.namespace(view(bank)).multiGet(keys, options).records();
    boolean advanced = false;
    for (int id = 0; id < HOUSEHOLDS; id++) {
      String document =
          Optional.ofNullable(found.get(keys.get(id)))
              .map(StoredRecord::valueUtf8)
              .orElse("nothing");
      Matcher balanced = DOCUMENT.matcher(document);
      int transfers = balanced.matches() ? Integer.parseInt(balanced.group(1)) : -1;
      if (transfers < seen[id]) {
        wrong.add(
            "%s has %s for %d after %d transfers".formatted(view(bank), document, id, seen[id]));
      } else if (transfers > seen[id]) {
        seen[id] = transfers;
        updates.incrementAndGet();
        advanced = true;
      }
    }
    reads.addAndGet(HOUSEHOLDS);
    return advanced;
  }

  @Override
  public String toString() {
    return "%s: %d of %s reads were wrong, and %s were new"
        .formatted(atomicity, wrong.size(), reads, updates);
  }
}
