package io.byssus.bench.stage;

import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * A table of entries, an aggregate of their wallets, a segment of the overdrawn wallets, and a view
 * of both. All have their default atomicity. An entry that is inserted later is its own wallet.
 */
public final class WalletChain {
  /** The name of the table. */
  public static final String TABLE = "bookings";

  private static final int ENTRIES = 10_000;
  private static final int MAX_KEYS = 1_000;

  private static final String AGGREGATE =
      """
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: balances}, spec: {partitions: 4,
        from: bench, table: bench.bookings, by: "row.wallet == null ? row.id : row.wallet",
        values: [{name: total, compute: sum, of: row.amount}]}}
      """;
  private static final String SEGMENT =
      """
      {apiVersion: byssus/v1, kind: Segment, metadata: {name: overdrawn}, spec: {partitions: 4,
        from: Aggregate/balances, while: row.total < 0}}
      """;
  private static final String VIEW =
      """
      {apiVersion: byssus/v1, kind: View, metadata: {name: wallets}, spec: {partitions: 4,
        from: Aggregate/balances, joins: [{name: member, one: Segment/overdrawn, by: _partition_key}],
        document: {total: row.total, overdrawn: size(row.member) > 0}}}
      """;

  private final ByssusClient client;
  private final CapturedDatabase database;
  private int nextLoaded;

  /** The total of wallet 0, whose only entry the load does not change. */
  private int total = 1;

  /** Returns once the view is served. */
  WalletChain(ReplayerCluster cluster, CapturedDatabase database) throws Exception {
    this.client = cluster.client();
    this.database = database;
    database.execute(
        "CREATE TABLE bench.bookings (id INT PRIMARY KEY, wallet INT, amount INT DEFAULT 1)");
    database.execute(
        "INSERT INTO bench.bookings SELECT seq, CEIL(seq / 10), 1 FROM bench.seq_0_to_" + ENTRIES);
    client.definitions().apply(CapturingCluster.source(cluster, database));
    cluster.serve("Aggregate", "balances", 1, AGGREGATE);
    cluster.serve("Segment", "overdrawn", 1, SEGMENT);
    cluster.serve("View", "wallets", 1, VIEW);
  }

  /** Commits a change with which wallet 0 enters or leaves the segment. */
  public void commit() throws SQLException {
    total = -total;
    database.execute("UPDATE bench.bookings SET amount = %d WHERE id = 0".formatted(total));
  }

  /** Reads that wallet's document with {@code After.now()}, and returns how long that took. */
  public Duration readAfterNow() {
    long start = System.nanoTime();
    String document =
        client
            .views()
            .get("wallets", Key.of("0"), After.now().withTimeout(Duration.ofMinutes(1)))
            .orElseThrow()
            .valueUtf8();
    Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
    if (!document.equals("{\"total\":%d,\"overdrawn\":%s}".formatted(total, total < 0))) {
      throw new IllegalStateException(
          "a read after the total %d returned %s".formatted(total, document));
    }
    return elapsed;
  }

  /** Updates entries of the other wallets in one transaction. For one thread at a time. */
  public void change(int rows) throws SQLException {
    database.execute(
        "UPDATE bench.bookings SET amount = amount + 1 WHERE id > %d AND id <= %d"
            .formatted(nextLoaded, nextLoaded + rows));
    nextLoaded = (nextLoaded + rows) % ENTRIES;
  }

  /** The inserted entries whose totals can be read, among the first 1,000 of some. */
  public List<Long> readable(List<Long> entries) {
    List<String> keys = entries.stream().sorted().limit(MAX_KEYS).map(String::valueOf).toList();
    return keys.isEmpty()
        ? List.of()
        : client.signals().values(List.of("balances"), keys).stream()
            .filter(wallet -> wallet.values().contains("\"count\":1"))
            .map(wallet -> Long.valueOf(wallet.key()))
            .toList();
  }
}
