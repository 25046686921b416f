package io.byssus.bench.stage;

import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.definitions.PartDescription;
import io.byssus.cluster.JvmShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Applies a source with many small MariaDB tables together with a view of the last two. */
public final class LargeSchemaRun {
  /** The number of tables. */
  public static final int TABLES = 1_000;

  private static final int ROWS = 10;
  private static final int REPLAYER_HEAP = 1024;
  private static final long REPORT_NANOS = Duration.ofSeconds(5).toNanos();
  private static final String VIEW =
      """
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: first}
      spec:
        partitions: 4
        from: bench
        table: bench.%s
        joins: [{name: parent, one: bench.%s, by: parent_id}]
      """;

  private final Stage stage;
  private final ReplayerCluster cluster;
  private long reportAt = System.nanoTime();

  private LargeSchemaRun(Stage stage, ReplayerCluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
  }

  /** Returns the seconds from {@code apply} until the view's documents are readable. */
  public static double measure(Stage stage) throws Exception {
    JvmShape replayer = JvmShape.longLived(REPLAYER_HEAP);
    try (ReplayerCluster cluster = ReplayerCluster.start(stage, replayer, started -> started)) {
      return new LargeSchemaRun(stage, cluster).measure();
    }
  }

  private double measure() throws Exception {
    CapturedDatabase database = cluster.add(CapturedDatabase.start(stage.newFolder("mariadb")));
    stage.report("creating " + TABLES + " tables");
    createTables(database);
    String definitions =
        CapturingCluster.source(cluster, database)
            + VIEW.formatted(table(TABLES - 1), table(TABLES - 2));
    long start = System.nanoTime();
    cluster.client().definitions().apply(definitions);
    ReplayerCluster.await(this::serves, "the view to serve");
    Namespace documents = cluster.client().namespace("first");
    cluster.awaitReadable(documents, List.of(Key.of("1"), Key.of(Integer.toString(ROWS))));
    return (System.nanoTime() - start) / 1e9;
  }

  private static void createTables(CapturedDatabase database) throws SQLException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      for (int number = 0; number < TABLES; number++) {
        statement.executeUpdate(
            ("CREATE TABLE bench.%s (id INT PRIMARY KEY, parent_id INT, note VARCHAR(100))"
                    + " SELECT seq AS id, seq AS parent_id, 'note' AS note FROM bench.seq_1_to_%s")
                .formatted(table(number), ROWS));
      }
    }
  }

  /** Sorts by number, so that capture would reach the view's tables last. */
  private static String table(int number) {
    return String.format(Locale.ROOT, "t%04d", number);
  }

  private boolean serves() {
    if (System.nanoTime() - reportAt >= 0) {
      reportAt = System.nanoTime() + REPORT_NANOS;
      cluster.client().definitions().get("ChangeSource", "bench").current().stream()
          .flatMap(generation -> generation.parts().stream())
          .map(PartDescription::progress)
          .filter(progress -> !progress.isEmpty())
          .forEach(progress -> stage.report("the source: " + progress));
    }
    return cluster.client().definitions().get("View", "first").serving().isPresent();
  }
}
