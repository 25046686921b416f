package io.byssus.bench.stage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.clustermap.Threads;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Measures an application that reads and updates a MariaDB table, first without capture and then
 * during the table's first snapshot. Each update writes its time, which gives the delay of changes.
 */
public final class FirstSnapshotRun {
  /** The application's rate. A request reads one row and updates another. */
  public static final int REQUESTS_PER_SECOND = 200;

  private static final int REPLAYER_HEAP = 512;
  private static final int BASELINE_PERIODS = 3;
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(5);
  private static final Pattern UPDATE = Pattern.compile("\"after\":\\{[^}]*\"note\":\"at (-?\\d+)");

  /**
   * The results of a run.
   *
   * @param p99Without of a request without capture, in milliseconds from when it was due
   * @param p99During the same during the snapshot
   * @param maxDelay from an update until its change is readable in the topic, in milliseconds
   * @param earlyHeap the most bytes of the replayer's heap in use in the snapshot's first half
   * @param lateHeap the same in the second half
   */
  public record Figures(
      double p99Without,
      double p99During,
      double maxDelay,
      double rowsPerSecond,
      double earlyHeap,
      double lateHeap) {}

  private final ReplayerCluster cluster;
  private final CapturedDatabase database;
  private final List<Double> heap = new ArrayList<>();
  private volatile boolean snapshotEnded;
  private volatile boolean caughtUp;
  private long maxDelayNanos;
  private long snapshotNanos;

  private FirstSnapshotRun(ReplayerCluster cluster, CapturedDatabase database) {
    this.cluster = cluster;
    this.database = database;
  }

  /**
   * Runs once, on a cluster and a database of its own.
   *
   * @param baseline the length of each period without capture; the lowest p99 of them counts
   * @param classPath the build of Byssus that the cluster runs
   */
  public static Figures measure(Stage stage, int rows, Duration baseline, String classPath)
      throws Exception {
    JvmShape replayer = JvmShape.longLived(REPLAYER_HEAP);
    UnaryOperator<ProcessesConfig> build =
        config -> config.withJvm(NodeRole.REPLAYER, replayer).withClassPath(classPath);
    try (ReplayerCluster cluster = ReplayerCluster.start(stage, build, started -> started)) {
      CapturedDatabase database = cluster.add(CapturedDatabase.start(stage.newFolder("mariadb")));
      stage.report("inserting " + rows + " rows");
      database.insert(rows - 1);
      try {
        // In production, Kafka and the replayer do not compete for the database's processors.
        cluster.lowerPriority();
      } catch (IOException e) {
        stage.report("latencies include the wait for the cluster's processes: " + e.getMessage());
      }
      return new FirstSnapshotRun(cluster, database).measure(baseline);
    }
  }

  private Figures measure(Duration baseline) throws Exception {
    // The server still flushes the inserted rows at first, which would raise the baseline.
    double without = Double.MAX_VALUE;
    for (int turn = 0; turn < BASELINE_PERIODS; turn++) {
      long end = System.nanoTime() + baseline.toNanos();
      without = Math.min(without, p99Until(() -> System.nanoTime() - end > 0));
    }
    var application =
        new FutureTask<>(
            () -> {
              double during = p99Until(() -> snapshotEnded);
              p99Until(() -> caughtUp);
              return during;
            });
    cluster.client().definitions().apply(CapturingCluster.source(cluster, database));
    Threads.start("bench-application", application);
    try (var consumer = new KafkaClients(cluster.kafka()).consumer("bench-snapshot", Map.of())) {
      follow(consumer);
    } finally {
      snapshotEnded = true;
      caughtUp = true;
    }
    int half = heap.size() / 2;
    return new Figures(
        without,
        application.get(),
        maxDelayNanos / 1e6,
        (double) database.rows() * SECOND / snapshotNanos,
        Collections.max(heap.subList(0, Math.max(1, half))),
        Collections.max(heap.subList(half, heap.size())));
  }

  private double p99Until(BooleanSupplier done) throws SQLException, InterruptedException {
    var latencies = new Histogram(2);
    var random = new SplittableRandom();
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      for (long due = System.nanoTime();
          !done.getAsBoolean();
          due += SECOND / REQUESTS_PER_SECOND) {
        Await.pauseUntil(due);
        statement.execute(
            "SELECT note FROM bench.entries WHERE id = " + random.nextLong(database.rows()));
        statement.execute(
            "UPDATE bench.entries SET note = 'at %s' WHERE id = %s"
                .formatted(System.nanoTime(), random.nextLong(database.rows())));
        latencies.recordValue(Math.max(0, System.nanoTime() - due));
      }
    }
    return latencies.getValueAtPercentile(99) / 1e6;
  }

  /** Reads the table's topic until it has an update that was made after the snapshot. */
  private void follow(KafkaConsumer<byte[], byte[]> consumer)
      throws IOException, InterruptedException, TimeoutException {
    ReplayerCluster.await(() -> !partitions(consumer).isEmpty(), "the table's topic");
    consumer.assign(partitions(consumer));
    MetricsReader metrics = cluster.replayerMetrics();
    int openPartitions = consumer.assignment().size();
    long start = System.nanoTime();
    long lastRecord = start;
    while (!caughtUp) {
      if (!snapshotEnded && System.nanoTime() - start >= heap.size() * SECOND) {
        heap.add(metrics.read().sum("jvm_memory_used_bytes", "area=\"heap\""));
      }
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
        lastRecord = System.nanoTime();
        String value = record.value() == null ? "" : new String(record.value(), UTF_8);
        if (value.startsWith("{\"op\":\"u\"")) {
          updated(value, lastRecord, start);
        } else if (value.contains("end-of-snapshot") && --openPartitions == 0) {
          snapshotNanos = lastRecord - start;
          snapshotEnded = true;
        }
      }
      if (System.nanoTime() - lastRecord > PROGRESS_TIMEOUT.toNanos()) {
        throw new TimeoutException("capture wrote no record for " + PROGRESS_TIMEOUT);
      }
    }
  }

  private void updated(String change, long now, long start) {
    Matcher update = UPDATE.matcher(change);
    if (!update.find()) {
      throw new IllegalStateException("an update does not contain its time: " + change);
    }
    long written = Long.parseLong(update.group(1));
    maxDelayNanos = Math.max(maxDelayNanos, now - written);
    if (snapshotEnded && written - start > snapshotNanos) {
      caughtUp = true;
    }
  }

  private static List<TopicPartition> partitions(KafkaConsumer<byte[], byte[]> consumer) {
    return consumer.listTopics().values().stream()
        .flatMap(List::stream)
        .filter(partition -> partition.topic().endsWith(".bench." + CapturedDatabase.ROWS))
        .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
        .toList();
  }
}
