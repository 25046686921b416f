package io.byssus.systemtests.commits;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.StoredRecord;
import io.byssus.runtime.Await;
import io.byssus.systemtests.Retryable;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * An aggregate, a segment, a webhook and a diamond over some {@link Wallets}, with the applications
 * that use them. Each owner commits, waits and reads; one more application reads without waiting.
 */
final class WalletGraph implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final Duration READ_INTERVAL = Duration.ofMillis(20);
  private static final String DEFINITIONS =
      """
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: %1$s-balances}, spec: {
        atomicity: %2$s, partitions: 2, from: %3$s, table: %4$s, by: row.wallet, values: [
          {name: total, compute: sum, of: row.amount}, {name: tags, compute: sum, of: row.tag}],
        publish: %8$s}}
      ---
      {apiVersion: byssus/v1, kind: Segment, metadata: {name: %1$s-overdrawn}, spec: {
        atomicity: %2$s, partitions: %7$d, from: Aggregate/%1$s-balances, while: row.total < 0}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: %1$s-warnings}, spec: {
        from: Segment/%1$s-overdrawn, webhook: {url: "%6$s", secretFile: hook}}}
      ---
      {apiVersion: byssus/v1, kind: View, metadata: {name: %1$s-statements}, spec: {
        atomicity: %2$s, partitions: 2, from: %3$s, table: %5$s,
        joins: [
          {name: bookings, many: %4$s, by: wallet},
          {name: balance, one: Aggregate/%1$s-balances, by: id},
          {name: member, one: Segment/%1$s-overdrawn, by: id}],
        document: {
          count: size(row.bookings),
          total: "sum(row.bookings.map(b, b.amount))",
          tags: "sum(row.bookings.map(b, b.tag))",
          balance: row.balance,
          member: row.member}}}
      """;

  final String name;
  final Wallets wallets;
  final AtomicInteger reads = new AtomicInteger();
  final AtomicInteger rounds = new AtomicInteger();

  /** Values that no commit had, or only a commit before the previous read of their key. */
  final Queue<String> wrong = new ConcurrentLinkedQueue<>();

  /** Values that lack a commit for which the read had waited. */
  final Queue<String> stale = new ConcurrentLinkedQueue<>();

  private final ByssusClient client;
  private final String source;
  private final String atomicity;
  private final String publish;
  private final OverdraftReceiver receiver;
  private int switches;

  /** Creates the tables, but applies nothing yet. */
  WalletGraph(ByssusClient client, Bank bank, String atomicity, int owners, Seed seed)
      throws SQLException, IOException {
    this.client = client;
    this.source = source(bank);
    this.atomicity = atomicity;
    // The graph with 'row' must show parts of transactions, which 'latest' would make rare.
    publish = atomicity.equals("row") || seed.random().nextBoolean() ? "all" : "latest";
    name = bank.name + "-" + atomicity;
    wallets = new Wallets(bank, atomicity, owners, seed.random());
    receiver = new OverdraftReceiver(wallets);
  }

  /** The name of a bank's change source. */
  static String source(Bank bank) {
    return "wallets-" + bank.name;
  }

  void apply() {
    client
        .definitions()
        .apply(
            DEFINITIONS.formatted(
                name,
                atomicity,
                source,
                wallets.bookingTable,
                wallets.walletTable,
                receiver.url(),
                2 + switches,
                publish));
  }

  /** Rebuilds the segment, and thereby the webhook and the view. */
  void rebuild() {
    switches++;
    apply();
  }

  /** Whether the latest generations of the webhook and the view serve. */
  boolean isServed() {
    return isServed("Sink", "-warnings") && isServed("View", "-statements");
  }

  private boolean isServed(String kind, String suffix) {
    var definition = client.definitions().get(kind, name + suffix);
    return definition.generations().size() > switches
        && definition.serving().isPresent()
        && definition.generations().stream()
            .allMatch(one -> one.number() <= definition.serving().get().number());
  }

  void awaitServed() {
    await().until(this::isServed);
    // A view can serve before its source has ended the first snapshot.
    for (WalletResult result : WalletResult.values()) {
      await().until(() -> readAfterCommit(result, wallets.all()));
    }
  }

  /**
   * Runs the applications until a condition holds.
   *
   * @param reader whether one of them reads without waiting; a switch may return it to earlier
   *     commits
   */
  void run(Seed seed, boolean reader, BooleanSupplier done) throws Exception {
    List<Wallets.Owner> owners = wallets.owners();
    Applications.run(
        owners.size() + (reader ? 1 : 0),
        i -> {
          if (i == owners.size()) {
            readContinuously(done);
            return;
          }
          RandomGenerator random = seed.part(i).random();
          do {
            round(owners.get(i), random);
          } while (!done.getAsBoolean());
        });
  }

  private void round(Wallets.Owner owner, RandomGenerator random) throws SQLException {
    for (int commits = 1 + random.nextInt(3); commits > 0; commits--) {
      owner.commit(random);
    }
    readAfterCommit(WalletResult.values()[random.nextInt(3)], owner.wallets);
    rounds.incrementAndGet();
  }

  /** Nothing may write to the wallets meanwhile. Returns true. */
  private boolean readAfterCommit(WalletResult result, List<Integer> ids) {
    client
        .readAfter(
            result.namespace(name),
            After.now().withTimeout(TIMEOUT),
            options -> read(result, ids, options))
        .forEach(
            (wallet, value) -> {
              if (!result.shows(value, wallets.latest(wallet))) {
                stale.add(describe(result, wallet, value, wallets.latest(wallet)));
              }
            });
    return true;
  }

  private void readContinuously(BooleanSupplier done) throws InterruptedException {
    var options = ReadOptions.defaults().withConsistency(Consistency.SESSION);
    Map<List<?>, Integer> seen = new HashMap<>();
    do {
      for (WalletResult result : WalletResult.values()) {
        read(result, wallets.all(), options)
            .forEach(
                (wallet, value) -> {
                  List<Wallets.Balance> history = wallets.history(wallet);
                  int since = seen.getOrDefault(List.of(result, wallet), 0);
                  int at = result.find(value, history, since);
                  if (at < 0) {
                    wrong.add(describe(result, wallet, value, history.get(since)));
                  }
                  seen.put(List.of(result, wallet), Math.max(at, since));
                  reads.incrementAndGet();
                });
      }
      Await.pause(READ_INTERVAL);
    } while (!done.getAsBoolean());
  }

  private Map<Integer, JsonNode> read(WalletResult result, List<Integer> ids, ReadOptions options) {
    List<Key> keys = ids.stream().map(id -> Key.of("" + id)).toList();
    Map<Key, StoredRecord> found =
        client.namespace(result.namespace(name)).multiGet(keys, options).records();
    Map<Integer, JsonNode> values = new HashMap<>();
    for (int id : ids) {
      StoredRecord stored = found.get(Key.of("" + id));
      values.put(id, WalletResult.json(stored == null ? "" : stored.valueUtf8()));
    }
    return values;
  }

  private String describe(WalletResult result, int wallet, JsonNode value, Wallets.Balance after) {
    return "%s has '%s' for wallet %d after %s"
        .formatted(result.namespace(name), value, wallet, after);
  }

  /** Waits until the receiver has the latest state of every wallet. */
  void awaitNotifications() {
    await().untilAsserted(() -> assertEquals(List.of(), receiver.outdated(), name));
  }

  List<String> falseNotifications() {
    return receiver.unfounded(switches);
  }

  int notifications() {
    return receiver.count();
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent);
  }

  @Override
  public String toString() {
    return "%s: %d of %s reads were wrong, %d of %d notifications were false, and %d values were stale in %s rounds"
        .formatted(
            name,
            wrong.size(),
            reads,
            falseNotifications().size(),
            notifications(),
            stale.size(),
            rounds);
  }

  @Override
  public void close() {
    receiver.close();
  }
}
