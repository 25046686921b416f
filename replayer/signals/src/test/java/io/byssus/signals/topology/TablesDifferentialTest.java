package io.byssus.signals.topology;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.byssus.signals.epochs.Draft;
import io.byssus.signals.state.PartitionState;
import io.byssus.signals.topology.Scenario.Arrival;
import io.byssus.signals.topology.TableScenario.Logged;
import io.byssus.signals.topology.TableScenario.Use;
import io.byssus.signals.topology.TopologyTrial.Change;
import io.byssus.tables.TableRecordReader;
import io.byssus.testkit.RandomRuns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A definition that reads a table has the results that SQL in DuckDB computes from the table's
 * history, whatever the order in which its rows and the other events arrive.
 */
@Tag("random")
final class TablesDifferentialTest {
  @TempDir private Path folder;

  @Test
  void resultsEqualThoseOfSql() throws SQLException {
    try (SqlResults sql = new SqlResults()) {
      RandomRuns.of("tables against DuckDB", 2, 40)
          .run(
              seed -> {
                for (Use use : Use.values()) {
                  Path state = Files.createDirectory(folder.resolve("state"));
                  Random random = new Random(seed.random().nextLong());
                  compare(new TableScenario(random, use), random, state, sql);
                  MoreFiles.deleteRecursively(state, RecursiveDeleteOption.ALLOW_INSECURE);
                }
              });
    }
  }

  /** An epoch ends when the tasks have no deferred work, without waiting for a clock. */
  @Test
  void theDraftOfAGatedSegmentEqualsSqlWithoutAClock() throws SQLException {
    try (SqlResults sql = new SqlResults()) {
      RandomRuns.of("gated segments against DuckDB", 4, 200)
          .run(
              seed -> {
                Path state = Files.createDirectory(folder.resolve("state"));
                Random random = new Random(seed.random().nextLong());
                compareDraft(new TableScenario(random, Use.WHILE), random, state, sql);
                MoreFiles.deleteRecursively(state, RecursiveDeleteOption.ALLOW_INSECURE);
              });
    }
  }

  /** A user is a member if a row matches. Otherwise a row that fails makes that unknown. */
  @Test
  void membershipsWithRowsThatFailEqualSql() throws SQLException {
    try (Connection duckDb = DriverManager.getConnection("jdbc:duckdb:");
        Statement sql = duckDb.createStatement()) {
      RandomRuns.of("failed rows against DuckDB", 4, 200)
          .run(
              seed -> {
                Path state = Files.createDirectory(folder.resolve("state"));
                compareFailures(new Random(seed.random().nextLong()), state, sql);
                MoreFiles.deleteRecursively(state, RecursiveDeleteOption.ALLOW_INSECURE);
              });
    }
  }

  private static void compareFailures(Random random, Path state, Statement sql)
      throws SQLException {
    String spec = "from: shop, table: shop.rows, user: row.k, while: int(row.n) > 0";
    int budget = random.nextBoolean() ? 1 + random.nextInt(5) : PartitionState.STEP_BUDGET;
    sql.execute("CREATE OR REPLACE TABLE t (id INT, k TEXT, n TEXT)");
    try (var run = new TableRun("Segment", spec, state, budget, random.nextBoolean())) {
      for (int step = 0; step < 60; step++) {
        int id = random.nextInt(6);
        String user = List.of("'a'", "'a'", "'b'", "'c'", "''", "null").get(random.nextInt(6));
        String n = List.of("'1'", "'0'", "'x'", "null").get(random.nextInt(4));
        boolean deleted = random.nextInt(5) == 0;
        run.write(id, deleted ? null : "{'k':%s,'n':%s}".formatted(user, n));
        sql.execute("DELETE FROM t WHERE id = " + id);
        if (!deleted) {
          sql.execute("INSERT INTO t VALUES (%d, %s, %s)".formatted(id, user, n));
        }
        if (random.nextInt(3) == 0) {
          assertEquals(
              members(sql), Maps.transformValues(run.table(1), row -> !row.equals("ERROR")));
        }
      }
    }
  }

  /** True for a member, and false if the membership is unknown. */
  private static Map<String, Boolean> members(Statement sql) throws SQLException {
    Map<String, Boolean> members = new TreeMap<>();
    try (ResultSet rows =
        sql.executeQuery(
            """
            SELECT if(k = '', 'byssus_error', k), bool_or(k <> '' AND TRY_CAST(n AS INT) > 0) FROM t
            WHERE k IS NOT NULL AND n IS NOT NULL AND coalesce(TRY_CAST(n AS INT) > 0, true) GROUP BY 1
            """)) {
      while (rows.next()) {
        members.put(rows.getString(1), rows.getBoolean(2));
      }
    }
    return members;
  }

  private static void compareDraft(
      TableScenario scenario, Random random, Path state, SqlResults sql) throws SQLException {
    int budget = random.nextBoolean() ? 1 + random.nextInt(5) : PartitionState.STEP_BUDGET;
    try (var run = new ChainRun(scenario.yaml(), state, budget, true)) {
      TopologyTrial trial = run.trial("test");
      scenario.log.forEach(
          one -> trial.add(ChainRun.topic(scenario.table()), scenario.record(one)));
      trial.reach(Long.MIN_VALUE);
      List<TestRecord<byte[], byte[]>> drafts = trial.drafts();
      assertEquals(List.of(), trial.changes(0));
      long nowMs = scenario.endMs();
      SignalsDifferentialTest.assertSame(
          SignalsDifferentialTest.rows(
              new TableSql(sql, scenario).results(nowMs), scenario.keepMs, nowMs),
          SignalsDifferentialTest.rows(table -> changes(drafts, table), nowMs),
          scenario.yaml() + scenario.log,
          trial);
    }
  }

  private static List<Change> changes(List<TestRecord<byte[], byte[]>> drafts, int table) {
    return drafts.stream()
        .filter(one -> Draft.table(one.headers()) == table)
        .map(
            one ->
                new Change(
                    TableRecordReader.read(one.key(), one.value()),
                    one.key(),
                    one.value(),
                    one.headers()))
        .toList();
  }

  private static void compare(TableScenario scenario, Random random, Path state, SqlResults sql)
      throws SQLException {
    int budget = random.nextBoolean() ? 1 + random.nextInt(5) : PartitionState.STEP_BUDGET;
    try (var run = new ChainRun(scenario.yaml(), state, budget)) {
      TopologyTrial trial = run.trial("test");
      run.drawPublishing(random);
      List<Logged> log = new ArrayList<>(scenario.log);
      List<Arrival> clicks = new ArrayList<>(scenario.clicks);
      long nowMs = Long.MIN_VALUE;
      int clickShare = 1 + random.nextInt(9);
      while (!log.isEmpty() || !clicks.isEmpty()) {
        if (log.isEmpty() || (!clicks.isEmpty() && random.nextInt(10) < clickShare)) {
          run.add(TableScenario.CLICKS, clicks.remove(0).json());
        } else {
          trial.add(ChainRun.topic(scenario.table()), scenario.record(log.remove(0)));
        }
        if (random.nextInt(8) == 0) {
          long wantedMs = Scenario.BEGIN_MS + random.nextLong(scenario.endMs() - Scenario.BEGIN_MS);
          // Results are exact for events that are late by less than keepFor.
          long safeMs =
              Stream.concat(log.stream().map(Logged::timeMs), clicks.stream().map(Arrival::timeMs))
                  .filter(any -> scenario.keepMs > 0)
                  .mapToLong(timeMs -> timeMs + scenario.keepMs - 1)
                  .min()
                  .orElse(wantedMs);
          nowMs = Math.max(nowMs, Math.min(wantedMs, safeMs));
          trial.tick(nowMs);
        }
      }
      nowMs = Math.max(nowMs, scenario.endMs() - random.nextInt(10) * 1_000L);
      run.reach(nowMs);
      assertEquals(List.of(), trial.problems(), scenario.yaml());
      SignalsDifferentialTest.assertSame(
          SignalsDifferentialTest.rows(
              new TableSql(sql, scenario).results(nowMs), scenario.keepMs, nowMs),
          SignalsDifferentialTest.rows(table -> run.changes("test", table), nowMs),
          scenario.yaml() + scenario.log,
          trial);
    }
  }
}
