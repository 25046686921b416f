package io.byssus.bench.stage;

import io.byssus.client.Key;
import io.byssus.client.Namespace;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * A captured table and its aggregate. Each row has its own group, so an epoch saves nothing by
 * merging results. For use by one thread.
 */
public final class SummedRows {
  private static final int ROWS = 40_000;
  private static final int ROWS_PER_TRANSACTION = 100;
  private static final int READ_AT_ONCE = 1_000;
  private static final int LAST = 200;
  private static final String AGGREGATE =
      """
      {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: sums-%1$s}, spec: {partitions: 4,
        from: bench, table: bench.summed_%1$s, by: row.wallet, atomicity: %1$s,
        values: [{name: total, compute: sum, of: row.amount}]}}
      """;

  private final CapturedDatabase database;
  private final String table;
  private final Namespace totals;
  private int amount;

  /** Returns once all totals are readable. */
  SummedRows(ReplayerCluster cluster, CapturedDatabase database, String atomicity)
      throws Exception {
    this.database = database;
    table = "bench.summed_" + atomicity;
    database.execute(
        ("CREATE TABLE %s (id INT PRIMARY KEY, wallet INT, amount INT) SELECT seq AS id,"
                + " seq AS wallet, 0 AS amount FROM bench.seq_0_to_%d")
            .formatted(table, ROWS - 1));
    cluster.client().definitions().apply(CapturingCluster.source(cluster, database));
    cluster.serve("Aggregate", "sums-" + atomicity, 1, AGGREGATE.formatted(atomicity));
    totals = cluster.client().namespace("sums-" + atomicity);
    awaitAll();
  }

  /** Changes every row, and returns the changes per second until the totals were readable. */
  public double perSecond() throws SQLException, InterruptedException, TimeoutException {
    amount++;
    long begin = System.nanoTime();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      for (int from = 0; from < ROWS; from += ROWS_PER_TRANSACTION) {
        statement.executeUpdate(
            "UPDATE %s SET amount = %d WHERE id BETWEEN %d AND %d"
                .formatted(table, amount, from, from + ROWS_PER_TRANSACTION - 1));
      }
    }
    await(ROWS - LAST, ROWS);
    double seconds = (System.nanoTime() - begin) / 1e9;
    awaitAll();
    return ROWS / seconds;
  }

  private void awaitAll() throws InterruptedException, TimeoutException {
    for (int from = 0; from < ROWS; from += READ_AT_ONCE) {
      await(from, from + READ_AT_ONCE);
    }
  }

  private void await(int from, int to) throws InterruptedException, TimeoutException {
    List<Key> open =
        new ArrayList<>(IntStream.range(from, to).mapToObj(id -> Key.of("" + id)).toList());
    String expected = "{\"count\":1,\"total\":" + amount + "}";
    ReplayerCluster.await(
        () -> {
          var read = totals.multiGet(open, ReplayerCluster.EVENTUAL).records();
          open.removeIf(key -> read.containsKey(key) && read.get(key).valueUtf8().equals(expected));
          return open.isEmpty();
        },
        "the totals to reflect the benchmark's row changes");
  }
}
