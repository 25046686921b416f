package io.byssus.signals.topology;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.byssus.signals.state.PartitionState;
import io.byssus.signals.topology.ChainScenario.Link;
import io.byssus.signals.topology.Scenario.Arrival;
import io.byssus.testkit.RandomRuns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each definition of a random chain has the results that SQL in DuckDB computes from the final
 * results of its inputs, whatever the order in which events and corrections arrive.
 */
@Tag("random")
final class ChainsDifferentialTest {
  private static final long AFTER_ALL_EVENTS = Scenario.BEGIN_MS + Duration.ofDays(1).toMillis();

  @TempDir private Path folder;

  @Test
  void resultsEqualThoseOfSql() throws SQLException {
    try (SqlResults sql = new SqlResults()) {
      RandomRuns.of("chains against DuckDB", 10, 500)
          .run(
              seed -> {
                Path state = Files.createDirectory(folder.resolve("state"));
                compare(new Random(seed.random().nextLong()), state, sql);
                MoreFiles.deleteRecursively(state, RecursiveDeleteOption.ALLOW_INSECURE);
              });
    }
  }

  private static void compare(Random random, Path state, SqlResults sql) throws SQLException {
    ChainScenario scenario = new ChainScenario(random);
    int budget = random.nextBoolean() ? 1 + random.nextInt(5) : PartitionState.STEP_BUDGET;
    try (var run = new ChainRun(scenario.yaml(), state, budget)) {
      run.drawPublishing(random);
      long nowMs = play(scenario, run, random);
      ChainSql oracle = new ChainSql(sql, scenario);
      oracle.load();
      for (Link link : scenario.links) {
        Map<String, Object> found =
            SignalsDifferentialTest.rows(table -> run.changes(link.name(), table), nowMs);
        // ResultEraser deletes these; it is no part of a topology.
        found.keySet().removeIf(key -> key.contains(" " + scenario.forgotten + " "));
        assertEquals(List.of(), run.trial(link.name()).problems(), scenario.yaml());
        SignalsDifferentialTest.assertSame(
            SignalsDifferentialTest.rows(oracle.results(link, nowMs), link.keepMs(), nowMs),
            found,
            "Definition " + link.name() + " of\n" + scenario.yaml(),
            run.trial(link.name()));
      }
    }
  }

  /** Returns the time at the end. */
  private static long play(ChainScenario scenario, ChainRun run, Random random) {
    List<Arrival> arrivals = scenario.arrivals;
    long nowMs = Long.MIN_VALUE;
    int ticks = random.nextInt(3) * 4;
    int pace = 1 + random.nextInt(12);
    int forgetAt = scenario.forgotten.isEmpty() ? -1 : random.nextInt(arrivals.size());
    for (int i = 0; i < arrivals.size(); i++) {
      if (random.nextInt(arrivals.size()) < ticks) {
        if (scenario.links.stream().anyMatch(link -> link.keepMs() > 0)) {
          // A join drops its background work for results that have expired meanwhile.
          run.reach(nowMs);
        }
        long wantedMs = Scenario.BEGIN_MS + scenario.lengthMs * i / arrivals.size();
        nowMs = Math.max(nowMs, Math.min(wantedMs, latestSafeTime(scenario, i)));
        run.reach(nowMs);
      }
      run.add(arrivals.get(i).topic(), arrivals.get(i).json());
      run.deliver(random.nextInt(pace), random);
      if (i == forgetAt) {
        run.forget(scenario.forgotten, AFTER_ALL_EVENTS);
      }
    }
    run.reach(nowMs);
    long lengthMs = 2 * scenario.lengthMs + random.nextInt(2) * scenario.reachMs();
    nowMs = Math.max(nowMs, Scenario.BEGIN_MS + random.nextLong(lengthMs) / 1_000 * 1_000);
    run.reach(nowMs);
    return nowMs;
  }

  /** Results are exact for corrections that are late by less than keepFor. */
  private static long latestSafeTime(ChainScenario scenario, int next) {
    long oldestMs =
        scenario.arrivals.stream().skip(next).mapToLong(Arrival::timeMs).min().orElseThrow();
    return scenario.links.stream()
        .filter(link -> link.keepMs() > 0)
        .mapToLong(link -> oldestMs - scenario.reachMs() + link.keepMs())
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
