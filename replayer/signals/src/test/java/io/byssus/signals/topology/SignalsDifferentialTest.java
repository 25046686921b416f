package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.JsonValues;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.state.PartitionState;
import io.byssus.signals.topology.Scenario.Arrival;
import io.byssus.tables.TableRecord;
import io.byssus.testkit.RandomRuns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The results of random definitions equal those of SQL in DuckDB, whatever the order of the events,
 * the progress of time, the size of a step, and the point at which the cluster is upgraded.
 */
@Tag("random")
final class SignalsDifferentialTest {
  private static final List<String> TABLES = List.of("results", "members", "moves");

  @TempDir private Path folder;

  @Test
  void resultsEqualThoseOfSql() throws SQLException {
    try (SqlResults sql = new SqlResults()) {
      RandomRuns.of("signals against DuckDB", 20, 2_000)
          .run(
              seed -> {
                Path state = Files.createDirectory(folder.resolve("state"));
                compare(new Random(seed.random().nextLong()), state, sql);
                MoreFiles.deleteRecursively(state, RecursiveDeleteOption.ALLOW_INSECURE);
              });
    }
  }

  private static void compare(Random random, Path state, SqlResults sql) throws SQLException {
    Scenario scenario = new Scenario(random);
    EventSpec spec = (EventSpec) Definitions.read(scenario.yaml()).get(0).spec();
    List<String> topics = spec.sources().stream().map(EventSource::topic).toList();
    var plan =
        new SignalPlan(spec, topics, Map.of(), TABLES, "dead", new EventPlugins(Optional.empty()));
    int budget = random.nextBoolean() ? 1 + random.nextInt(10) : PartitionState.STEP_BUDGET;
    try (var trial = new TopologyTrial(plan, state, budget)) {
      RandomPublishing.draw(trial, random);
      long nowMs = play(scenario, trial, random);
      Map<String, Object> expected = rows(sql.of(scenario, nowMs), scenario.keepMs, nowMs);
      assertSame(expected, rows(trial::changes, nowMs), scenario.yaml(), trial);
    }
  }

  /** Returns the time at the end. */
  private static long play(Scenario scenario, TopologyTrial trial, Random random) {
    List<Arrival> arrivals = scenario.arrivals;
    long nowMs = Long.MIN_VALUE;
    int ticks = random.nextInt(3) * 5;
    for (int i = 0; i < arrivals.size(); i++) {
      if (random.nextInt(arrivals.size()) < ticks) {
        long wantedMs = Scenario.BEGIN_MS + scenario.lengthMs * i / arrivals.size();
        nowMs = Math.max(nowMs, Math.min(wantedMs, latestSafeTime(scenario, i)));
        trial.tick(nowMs);
      }
      trial.add(arrivals.get(i).topic(), new byte[0], arrivals.get(i).json().getBytes(UTF_8));
    }
    long endMs = Scenario.BEGIN_MS + random.nextLong(2 * scenario.lengthMs) / 1_000 * 1_000;
    nowMs = Math.max(nowMs, endMs + random.nextInt(2));
    trial.reach(nowMs);
    return nowMs;
  }

  /** Results are exact for events that are late by less than keepFor. */
  private static long latestSafeTime(Scenario scenario, int next) {
    return scenario.keepMs == 0
        ? Long.MAX_VALUE
        : scenario.arrivals.stream().skip(next).mapToLong(Arrival::timeMs).min().orElseThrow()
            + scenario.keepMs;
  }

  /** The results of SQL that have not expired. */
  static Map<String, Object> rows(List<SqlResults.Row> results, long keepMs, long nowMs) {
    Map<String, Object> rows = new TreeMap<>();
    for (SqlResults.Row row : results) {
      boolean expires = keepMs > 0 && row.anchorMs() != null;
      long expiresMs = expires ? row.anchorMs() + keepMs : Long.MAX_VALUE;
      String key = TABLES.get(row.table()) + " " + row.user() + " " + row.at();
      put(rows, key, row.json().getBytes(UTF_8), expiresMs, nowMs);
    }
    return rows;
  }

  /** The results that remain after the changes of each table, and have not expired. */
  static Map<String, Object> rows(IntFunction<List<TopologyTrial.Change>> changes, long nowMs) {
    Map<String, Object> rows = new TreeMap<>();
    for (int table = 0; table < TABLES.size(); table++) {
      for (TopologyTrial.Change change : changes.apply(table)) {
        Map<String, Object> columns = JsonValues.readObject(change.key());
        String key = TABLES.get(table) + " " + columns.get("user") + " " + columns.get("at");
        rows.remove(key);
        if (change.record() instanceof TableRecord.Written written) {
          long expiresMs = written.expires().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
          put(rows, key, written.row().toByteArray(), expiresMs, nowMs);
        }
      }
    }
    return rows;
  }

  private static void put(
      Map<String, Object> rows, String key, byte[] json, long expiresMs, long nowMs) {
    if (expiresMs > nowMs) {
      rows.put(key, List.of(comparable(JsonValues.readObject(json)), expiresMs));
    }
  }

  /** JSON has one kind of number. */
  private static Object comparable(Object json) {
    if (json instanceof Map<?, ?> object) {
      Map<Object, Object> fields = new TreeMap<>();
      object.forEach((name, value) -> fields.put(name, comparable(value)));
      return fields;
    }
    if (json instanceof List<?> list) {
      return list.stream().map(SignalsDifferentialTest::comparable).toList();
    }
    return json instanceof Number number ? (Object) number.doubleValue() : json;
  }

  static void assertSame(
      Map<String, Object> expected, Map<String, Object> found, String yaml, TopologyTrial trial) {
    List<String> wrong =
        Stream.concat(expected.keySet().stream(), found.keySet().stream())
            .distinct()
            .filter(key -> !Objects.equals(expected.get(key), found.get(key)))
            .toList();
    if (!wrong.isEmpty()) {
      String key = wrong.get(0);
      fail(
          "%d of %d results differ. %s is%n%s%ninstead of%n%s%nDead letters: %s%n%s"
              .formatted(
                  wrong.size(),
                  expected.size(),
                  key,
                  found.get(key),
                  expected.get(key),
                  trial.problems().stream().distinct().limit(10).toList(),
                  yaml)
              .replaceAll("x{20,}", "…"));
    }
  }
}
