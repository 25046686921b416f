package io.byssus.systemtests.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.cluster.NodeRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions of 100,000 rows pass through a replayer whose heap has no room for them. */
@Tag("slow")
final class LargeTransactionsTest {
  private static final int ROWS = 100_000;
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  /** Of so many rows, every partition has some. */
  private static final List<Key> LAST =
      IntStream.rangeClosed(ROWS - 500, ROWS).mapToObj(id -> Key.of(String.valueOf(id))).toList();

  @Test
  void aHundredThousandRowsOfOneTransactionAreInsertedUpdatedAndDeletedInTheMirror()
      throws Exception {
    TestCluster.with(
        "large",
        4,
        config ->
            config
                .withNodes(1, 1, 1)
                .withEmbedded(
                    NodeRole.KAFKA, NodeRole.CONTROL_PLANE, NodeRole.SERVER, NodeRole.DISPATCHER)
                .withReplayers(1),
        cluster -> {
          try (EmbeddedMariaDb database =
                  EmbeddedMariaDb.start(cluster.directory().resolve("mariadb"));
              ByssusClient client = cluster.client().build()) {
            database.execute(
                "CREATE DATABASE shop",
                "CREATE TABLE shop.orders (id INT PRIMARY KEY, n INT, note VARCHAR(1000))",
                "INSERT INTO shop.orders VALUES (0, 0, 'a')");
            Files.writeString(
                cluster.directory().resolve("secrets").resolve("shop"),
                EmbeddedMariaDb.CAPTURE_PASSWORD);
            client.definitions().apply(CaptureRun.definitions(database.port()));
            Namespace orders = client.namespace("orders");
            Awaitility.await("the table is served")
                .atMost(LIMIT)
                .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
                .until(() -> orders.get(Key.of("0"), LATEST).isPresent());
            change(
                database,
                orders,
                "INSERT INTO shop.orders SELECT seq, 1, REPEAT('x', 1000) FROM shop.seq_1_to_"
                    + ROWS,
                1);
            assertEquals(ROWS + 1, count(orders));
            change(database, orders, "UPDATE shop.orders SET n = 2 WHERE id > 0", 2);
            change(database, orders, "DELETE FROM shop.orders WHERE id > 0", 0);
            Awaitility.await("no row is left behind")
                .atMost(LIMIT)
                .untilAsserted(() -> assertEquals(1, count(orders)));
          }
        });
  }

  /** Waits until the last rows have this number; 0: until they are gone. */
  private static void change(EmbeddedMariaDb database, Namespace orders, String sql, int n) {
    long began = System.nanoTime();
    database.execute(sql);
    long committed = System.nanoTime();
    Awaitility.await(sql)
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsMatching(Retryable::isTransient)
        .until(
            () -> {
              MultiGetResult read = orders.multiGet(LAST, LATEST);
              return read.failures().isEmpty()
                  && read.records().size() == (n == 0 ? 0 : LAST.size())
                  && read.records().values().stream()
                      .allMatch(row -> row.valueUtf8().contains("\"n\":" + n + ","));
            });
    System.out.printf(
        "%s of %,d rows: %.1f s in the database, readable %.1f s after its commit%n",
        sql.substring(0, 6),
        ROWS,
        (committed - began) / 1e9,
        (System.nanoTime() - committed) / 1e9);
  }

  private static int count(Namespace orders) {
    int rows = 0;
    try (ScanAllCursor all = orders.scanAll(ScanAll.defaults(), LATEST)) {
      for (StoredRecord row : all) {
        rows += row.key().partitionKeyUtf8().isEmpty() ? 0 : 1;
      }
    }
    return rows;
  }
}
