package io.byssus.systemtests.commits;

import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.IndexQuery;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.StoredRecord;
import io.byssus.testkit.Seed;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** Applications that each commit a new balance, and read it from a view, a mirror or an index. */
final class CommitRounds {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  final AtomicInteger rounds = new AtomicInteger();
  final Queue<String> stale = new ConcurrentLinkedQueue<>();
  private final AtomicInteger balances = new AtomicInteger();
  private final ByssusClient client;
  private final List<Bank> banks;

  /** Creates the banks' tables and definitions, and returns when these are served. */
  CommitRounds(ByssusClient client, List<Bank> banks) throws SQLException {
    this.client = client;
    this.banks = banks;
    for (Bank bank : banks) {
      client.definitions().apply(bank.create());
    }
    Applications.awaitServed(
        client, banks.stream().flatMap(bank -> Stream.of(bank.name, bank.mirror())).toList());
  }

  /**
   * Runs some applications on each bank.
   *
   * @param waits false to read linearizably without waiting for the commit
   */
  void run(Seed seed, int applications, boolean waits, BooleanSupplier done) throws Exception {
    long[] seeds = seed.random().longs((long) applications * banks.size()).toArray();
    Applications.run(
        seeds.length,
        i -> {
          var random = new Random(seeds[i]);
          do {
            round(banks.get(i % banks.size()), i / banks.size(), random, waits);
          } while (!done.getAsBoolean());
        });
  }

  private void round(Bank bank, int id, Random random, boolean waits) throws SQLException {
    int balance = balances.incrementAndGet();
    bank.execute("UPDATE bank.accounts SET balance = %d WHERE id = %d".formatted(balance, id));
    After after =
        random.nextBoolean()
            ? After.now()
            : After.position(bank.name, bank.position(random.nextInt(2)));
    int kind = random.nextInt(3);
    String namespace = kind == 0 ? bank.mirror() : bank.name;
    Function<ReadOptions, String> read =
        options ->
            kind < 2
                ? client
                    .namespace(namespace)
                    .get(Key.of("" + id), options)
                    .map(StoredRecord::valueUtf8)
                    .orElse("")
                : client
                    .views()
                    .find(namespace, IndexQuery.of("totals", "" + balance).linearizable())
                    .documents()
                    .toString();
    String found =
        waits
            ? client.readAfter(namespace, after.withTimeout(TIMEOUT), read)
            : read.apply(ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE));
    if (!found.contains(":" + balance + "}")) {
      stale.add("%s has %s after balance %d".formatted(namespace, found, balance));
    }
    rounds.incrementAndGet();
  }
}
