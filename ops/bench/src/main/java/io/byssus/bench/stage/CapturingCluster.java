package io.byssus.bench.stage;

import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.StoredRecord;
import io.byssus.cluster.JvmShape;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/** A cluster with a replayer that mirrors a database. For use by one thread. */
public final class CapturingCluster<D extends GrowingTable> implements AutoCloseable {
  private static final int LAST_ROWS = 200;
  private static final int NEXT_PROBES = 100;
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(10);
  private static final String SOURCE =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: bench}
      spec:
        partitions: %d
        mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: bench}
        tables: [bench.*]
      """;
  private static final String POSTGRES_SOURCE =
      """
      apiVersion: byssus/v1
      kind: ChangeSource
      metadata: {name: bench}
      spec:
        partitions: 4
        postgresql: {address: "127.0.0.1:%d", database: %2$s, user: %2$s, passwordFile: bench}
        tables: [public.*]
      """;
  private static final String SINK =
      """
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: bench}
      spec:
        from: bench
        namespaces: {name: "{table}"}
      """;

  private final ReplayerCluster cluster;
  private final D database;
  private final Namespace rows;
  private final Namespace probes;
  private long probe = 1;

  private CapturingCluster(ReplayerCluster cluster, D database) {
    this.cluster = cluster;
    this.database = database;
    this.rows = cluster.client().namespace(CapturedDatabase.ROWS);
    this.probes = cluster.client().namespace(CapturedDatabase.PROBES);
  }

  /** Starts all; returns when the tables are mirrored. */
  public static CapturingCluster<CapturedDatabase> start(Stage stage, JvmShape replayer)
      throws Exception {
    return ReplayerCluster.start(
        stage,
        replayer,
        cluster -> {
          CapturedDatabase database =
              cluster.add(CapturedDatabase.start(stage.newFolder("mariadb")));
          cluster.serve("Sink", CapturedDatabase.NAME, 2, source(cluster, database) + SINK);
          return new CapturingCluster<>(cluster, database);
        });
  }

  /** As {@link #start}, with PostgreSQL and without probes. */
  public static CapturingCluster<CapturedPostgres> startWithPostgres(Stage stage, JvmShape replayer)
      throws Exception {
    return ReplayerCluster.start(
        stage,
        replayer,
        cluster -> {
          CapturedPostgres database =
              cluster.add(CapturedPostgres.start(stage.newFolder("postgresql")));
          cluster.secret("bench", CapturedPostgres.NAME);
          String source = POSTGRES_SOURCE.formatted(database.port(), CapturedPostgres.NAME);
          cluster.serve("Sink", CapturedDatabase.NAME, 1, source + SINK);
          return new CapturingCluster<>(cluster, database);
        });
  }

  /** The definition that captures all tables of a database. */
  static String source(ReplayerCluster cluster, CapturedDatabase database) throws Exception {
    return source(cluster, database, EventTopic.PARTITIONS);
  }

  static String source(ReplayerCluster cluster, CapturedDatabase database, int partitions)
      throws Exception {
    cluster.secret("bench", EmbeddedMariaDb.CAPTURE_PASSWORD);
    return SOURCE.formatted(partitions, database.port(), EmbeddedMariaDb.CAPTURE_USER);
  }

  /** What is mirrored. */
  public D database() {
    return database;
  }

  /** Waits until the last of so many rows can be read: there are some in every shard. */
  public void awaitRows(long count) throws InterruptedException, TimeoutException {
    List<Key> last =
        LongStream.range(Math.max(0, count - LAST_ROWS), count)
            .mapToObj(id -> Key.of(Long.toString(id)))
            .toList();
    cluster.awaitReadable(rows, last);
  }

  /**
   * Gives the numbers of the probes that can be read and could not before; asks a hundred times a
   * second, as that costs the cluster, too.
   */
  public void probes(LongConsumer ids) throws InterruptedException {
    Await.pause(PROBE_INTERVAL);
    List<Key> next =
        LongStream.range(probe, probe + NEXT_PROBES)
            .mapToObj(id -> Key.of("1", Long.toString(id)))
            .toList();
    Map<Key, StoredRecord> found = probes.multiGet(next, ReplayerCluster.EVENTUAL).records();
    next.stream().takeWhile(found::containsKey).forEach(key -> ids.accept(probe++));
  }

  @Override
  public void close() throws Exception {
    cluster.close();
  }
}
