package io.byssus.bench.cases;

import io.byssus.bench.engine.NotInstalledException;
import io.byssus.bench.load.Records;
import io.byssus.bench.stage.LoadCluster;
import io.byssus.bench.stage.Stage;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.StoredRecord;
import io.byssus.clustermap.Threads;
import io.byssus.runtime.Await;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * The figures of one {@code import --replace} on a new cluster, until compaction has ended.
 *
 * @param before the latencies of another namespace before the load
 */
record BulkLoadRun(
    double cpuSeconds,
    long kafkaBytes,
    Latencies before,
    Latencies during,
    long loaderHeapMebibytes,
    long serverHeapMebibytes) {
  private static final String TABLE = "loaded";
  private static final String OTHER = "other";
  private static final int OTHER_KEYS = 256;
  private static final int CHECKED_RECORDS = 1_000;
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(20);
  private static final Duration BASELINE = Duration.ofSeconds(20);

  /** Compaction has ended if RocksDB's threads have used at most a hundredth of this period. */
  private static final Duration QUIET = Duration.ofSeconds(3);

  /** Values have 100 characters, of which the second half compresses. */
  private static final int RANDOM_BYTES = 39;

  private static final String PADDING = "x".repeat(48);

  record Latencies(double readP99Millis, double longestWriteSeconds) {}

  static BulkLoadRun measure(Stage stage, int count, String via) throws Exception {
    if (!ProcessUsage.isAvailable()) {
      throw new NotInstalledException("measuring a load requires Linux's /proc file system");
    }
    stage.report(String.format("loading %,d records via %s on three servers", count, via));
    Records records = new Records(count, RANDOM_BYTES);
    try (LoadCluster cluster = new LoadCluster()) {
      cluster.start(stage);
      Path input = write(records, cluster.folder().resolve("input.csv"));
      cluster.client().admin().createNamespace(TABLE);
      cluster.client().admin().createNamespace(OTHER);
      Namespace other = cluster.client().namespace(OTHER);
      Callable<?> idle =
          () -> {
            Await.pause(BASELINE);
            return null;
          };
      // The first period warms the processes up.
      probe(other, idle);
      Latencies before = probe(other, idle);

      List<ProcessHandle> processes = cluster.processes();
      long kafkaBytes = cluster.kafkaBytes();
      long clusterNanos = CostedLoad.cpuNanos(processes);
      long loaderNanos = ProcessUsage.endedChildrenNanos();
      Latencies during =
          probe(
              other,
              () -> {
                stage.report(cluster.replace(TABLE, input, via));
                awaitCompaction(processes);
                return null;
              });
      clusterNanos = CostedLoad.cpuNanos(processes) - clusterNanos;
      loaderNanos = ProcessUsage.endedChildrenNanos() - loaderNanos;
      stage.report(
          String.format(
              "CPU time: the loader %.1f s, the cluster %.1f s",
              loaderNanos / 1e9, clusterNanos / 1e9));
      check(records, cluster.client().namespace(TABLE));
      return new BulkLoadRun(
          (clusterNanos + loaderNanos) / 1e9,
          cluster.kafkaBytes() - kafkaBytes,
          before,
          during,
          cluster.heapMebibytes("loader"),
          cluster.heapMebibytes("server"));
    }
  }

  private static Path write(Records records, Path file) throws IOException {
    try (Writer out = Files.newBufferedWriter(file)) {
      out.write("id,value\n");
      for (int i = 0; i < records.count(); i++) {
        out.write(key(records, i) + "," + value(records, i) + "\n");
      }
    }
    return file;
  }

  private static String key(Records records, long number) {
    return HexFormat.of().formatHex(records.key(number), 0, Long.BYTES);
  }

  private static String value(Records records, long number) {
    return Base64.getEncoder().encodeToString(records.value(number)) + PADDING;
  }

  private static void check(Records records, Namespace table) {
    for (long i = 0; i < records.count(); i += records.count() / CHECKED_RECORDS) {
      Optional<String> found = table.get(Key.of(key(records, i))).map(StoredRecord::valueUtf8);
      if (!found.equals(Optional.of(value(records, i)))) {
        throw new IllegalStateException("record " + i + " of the load is wrong: " + found);
      }
    }
  }

  private static void awaitCompaction(List<ProcessHandle> processes)
      throws IOException, InterruptedException {
    long before;
    do {
      before = ProcessUsage.threadNanos(processes, "rocksdb");
      Await.pause(QUIET);
    } while (ProcessUsage.threadNanos(processes, "rocksdb") - before > QUIET.toNanos() / 100);
  }

  /** An increment returns when a replica has applied it, so it shows a pause of its shard. */
  private static Latencies probe(Namespace namespace, Callable<?> meanwhile) throws Exception {
    AtomicBoolean ended = new AtomicBoolean();
    ExecutorService threads = Threads.pool("load-probes", 2);
    try {
      Future<long[]> reads = threads.submit(() -> sortedNanos(namespace::get, ended));
      Future<long[]> writes =
          threads.submit(() -> sortedNanos(key -> namespace.increment(key, 1), ended));
      meanwhile.call();
      ended.set(true);
      long[] read = reads.get();
      long[] written = writes.get();
      return new Latencies(read[read.length * 99 / 100] / 1e6, written[written.length - 1] / 1e9);
    } finally {
      threads.shutdownNow();
    }
  }

  private static long[] sortedNanos(Consumer<Key> call, AtomicBoolean ended)
      throws InterruptedException {
    LongStream.Builder nanos = LongStream.builder();
    for (int i = 0; !ended.get(); i++) {
      long start = System.nanoTime();
      call.accept(Key.of("k" + i % OTHER_KEYS));
      nanos.add(System.nanoTime() - start);
      Await.pause(PROBE_INTERVAL);
    }
    return nanos.build().sorted().toArray();
  }
}
