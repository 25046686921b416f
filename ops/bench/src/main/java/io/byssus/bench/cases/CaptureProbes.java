package io.byssus.bench.cases;

import io.byssus.bench.stage.CapturedDatabase;
import io.byssus.clustermap.Threads;
import io.byssus.runtime.Await;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/**
 * Single rows that are committed at fixed moments beside a load, and how long after its commit each
 * can be read.
 */
final class CaptureProbes {
  private static final long EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final int LOAD_ROWS = 100;
  static final int P99 = 99;
  private static final double NANOS_OF_MILLI = 1e6;
  private static final Pattern ID = Pattern.compile("\"id\":\"?(\\d+)");

  private final CapturedDatabase database;
  private final String table;
  private final Map<Long, Long> committed = new ConcurrentHashMap<>();

  /** Where rows arrive. */
  @FunctionalInterface
  interface Arrivals {
    /** Gives the numbers of the rows that can be read now and could not before. */
    void poll(LongConsumer ids) throws Exception;
  }

  /**
   * @param table takes the probes; all its columns but {@code id} have defaults
   */
  CaptureProbes(CapturedDatabase database, String table) {
    this.database = database;
    this.table = table;
  }

  /** The number in a row's key. */
  static long id(byte[] key) {
    Matcher id = ID.matcher(new String(key, StandardCharsets.UTF_8));
    if (!id.find()) {
      throw new IllegalStateException("the key of a captured row contains no numeric id");
    }
    return Long.parseLong(id.group(1));
  }

  /** Milliseconds, beside so many inserted rows a second. */
  static double p99(CapturedDatabase database, double perSecond, Arrivals arrivals, Duration length)
      throws Exception {
    return new CaptureProbes(database, CapturedDatabase.PROBES)
        .percentile(P99, arrivals, steady(database::insert, perSecond, length));
  }

  /** Milliseconds, of the probes that are committed while a load runs. */
  double percentile(int percent, Arrivals arrivals, Work beside) throws Exception {
    FutureTask<Void> load = begin("bench-load", beside);
    FutureTask<Void> probes = begin("bench-probes", () -> probe(load));
    Histogram latencies = new Histogram(2);
    while (!probes.isDone() || !committed.isEmpty()) {
      arrivals.poll(
          id -> {
            Long begin = committed.remove(id);
            if (begin != null) {
              latencies.recordValue(Math.max(0, System.nanoTime() - begin));
            }
          });
    }
    probes.get();
    load.get();
    return latencies.getValueAtPercentile(percent) / NANOS_OF_MILLI;
  }

  /** Writes so many rows. */
  interface Rows {
    void write(int count) throws Exception;
  }

  interface Work {
    void run() throws Exception;
  }

  /** The probes that have not arrived. */
  List<Long> open() {
    return List.copyOf(committed.keySet());
  }

  /** Runs work on a new thread. */
  static FutureTask<Void> begin(String name, Work work) {
    FutureTask<Void> task =
        new FutureTask<>(
            () -> {
              work.run();
              return null;
            });
    Threads.start(name, task);
    return task;
  }

  /** A load of so many rows a second. */
  static Work steady(Rows rows, double perSecond, Duration length) {
    return () -> {
      long end = System.nanoTime() + length.toNanos();
      long every = (long) (LOAD_ROWS * TimeUnit.SECONDS.toNanos(1) / perSecond);
      for (long due = System.nanoTime(); due < end; due += every) {
        Await.pauseUntil(due);
        rows.write(LOAD_ROWS);
      }
    };
  }

  private void probe(Future<Void> load) throws Exception {
    try (Connection connection = database.connect();
        Statement last = connection.createStatement();
        ResultSet found = last.executeQuery("SELECT MAX(id) FROM bench." + table);
        PreparedStatement insert =
            connection.prepareStatement("INSERT INTO bench." + table + " (id) VALUES (?)")) {
      found.next();
      long id = found.getLong(1);
      for (long due = System.nanoTime(); !load.isDone(); due += EVERY_NANOS) {
        Await.pauseUntil(due);
        id++;
        // It may arrive before the database has answered; until then it counts from its beginning.
        committed.put(id, System.nanoTime());
        insert.setLong(1, id);
        insert.executeUpdate();
        committed.computeIfPresent(id, (any, begun) -> System.nanoTime());
      }
    }
  }
}
