package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.service.ServedAggregate;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.signals.state.PartitionState;
import io.byssus.signals.values.PastValues;
import io.byssus.tables.ComputedTime;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.types.StoredTypes;
import io.byssus.tables.types.TableType;
import io.byssus.testkit.RandomRuns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A training set over a table equals the live reads at its labels' times. The reads come from a
 * generation without versions or lag, and the training set from one whose capture falls behind.
 */
@Tag("random")
final class TrainingSetsDifferentialTest {
  private static final long BEGIN_MS = 1_700_000_000_000L;
  private static final List<String> KEYS = List.of("a", "b", "c");
  private static final String TABLE = "from: shop, table: shop.loans, keepFor: 1h, ";
  private static final String EVENTS = "user: event.reader, time: event.taken, over: [5s, 1m, all]";
  private static final String BY_USER = TABLE + EVENTS;
  private static final String BY_SHELF = BY_USER + ", by: event.shelf";
  private static final String ROWS = TABLE + "by: row.shelf";
  private static final String OF_VIEW = "from: View/loans, keepFor: 1h, " + EVENTS;
  private static final String VALUES =
      """
      values: [{name: fees, compute: sum, of: event.fee}, {name: high, compute: max, of: event.fee},
        {name: kinds, compute: distinct, of: event.fee}, {name: usual, compute: top, of: event.fee, most: 2},
        {name: recent, compute: last, of: event.fee, most: 2}]\
      """;

  @TempDir private Path folder;

  /** A generation, with its namespaces. */
  @SuppressWarnings("InlineFormatString")
  private static final class Run implements AutoCloseable {
    private final TopologyTrial trial;
    private final ServedAggregate served;

    Run(String settings, boolean versions, Path state, int budget) {
      String yaml = "{apiVersion: byssus/v1, kind: Aggregate, metadata: {name: a}, spec: {%s, %s}}";
      AggregateSpec spec =
          Definitions.readStored(yaml.formatted(settings, VALUES), AggregateSpec.KIND);
      var table =
          new TableType(
              ValueType.Row.UNTYPED.with("fee", ValueType.INTEGER),
              List.of(ValueType.INTEGER),
              true);
      StoredTypes types =
          SpecTypes.derive(spec, Map.of(StoredTypes.name(spec.inputTables().get(0)), table));
      var plan =
          new SignalPlan(
                  spec,
                  List.of("input"),
                  Map.of(),
                  List.of("rows", "items"),
                  "dead",
                  new EventPlugins(Optional.empty()),
                  Retraction.of(spec, any -> false))
              .with(Optional.of(types).filter(any -> versions));
      trial = new TopologyTrial(plan, state, budget);
      served = new ServedAggregate((AggregateSpec) plan.spec());
    }

    void change(String op, int id, String row, long commitMs, long lagMs) {
      TestRecord<byte[], byte[]> change = TableLog.change(op, id, row, commitMs);
      trial.add("input", TableLog.record(change.key(), change.value(), commitMs + lagMs));
    }

    /** A view's record, which has the timestamp of an earlier change in its batch. */
    void document(int id, String row, long computedMs, long batchMs) {
      TestRecord<byte[], byte[]> document = TableLog.result(id, row, computedMs - batchMs);
      ComputedTime.headers(computedMs).forEach(document.headers()::add);
      trial.add("input", document);
    }

    ServedAggregate at(long timeMs) {
      trial.reach(timeMs);
      assertEquals(List.of(), trial.problems());
      return results();
    }

    ServedAggregate results() {
      for (int table : List.of(0, 1)) {
        trial.changes(table).forEach(change -> served.apply(table, change.record()));
      }
      return served;
    }

    @Override
    public void close() {
      trial.close();
    }
  }

  private static String row(String reader, String shelf, long takenMs, Integer fee) {
    return "{\"reader\":\"%s\",\"shelf\":\"%s\",\"taken\":%d,\"fee\":%s}"
        .formatted(reader, shelf, takenMs, fee);
  }

  @Test
  void trainingSetsEqualLiveReads() {
    RandomRuns.of("training sets against live reads", 4, 200)
        .run(
            seed -> {
              Path state = Files.createDirectory(folder.resolve("state"));
              String settings =
                  List.of(BY_USER, BY_SHELF, ROWS, OF_VIEW).get(Math.floorMod(seed.value(), 4));
              Random random = new Random(seed.random().nextLong());
              int budget =
                  random.nextBoolean() ? 1 + random.nextInt(4) : PartitionState.STEP_BUDGET;
              try (var live =
                      new Run(
                          settings.replace("keepFor: 1h, by: row", "by: row"),
                          false,
                          state.resolve("live"),
                          PartitionState.STEP_BUDGET);
                  var past = new Run(settings, true, state.resolve("past"), budget)) {
                RandomPublishing.draw(past.trial, random);
                play(random, live, past, !settings.equals(OF_VIEW));
              }
              MoreFiles.deleteRecursively(state, RecursiveDeleteOption.ALLOW_INSECURE);
            });
  }

  private static void play(Random random, Run live, Run past, boolean captured) {
    Map<Integer, String[]> rows = new TreeMap<>();
    List<Long> timesMs = new ArrayList<>();
    Map<String, List<String>> reads = new TreeMap<>();
    long nowMs = BEGIN_MS;
    long capturedMs = nowMs;
    for (int step = 0; step < 60; step++) {
      // Nine keys keep their order without types.
      int id = step < 3 ? step + 1 : 1 + random.nextInt(9);
      String[] old = rows.get(id);
      String op =
          step < 3
              ? "r"
              : old == null ? "c" : List.of("u", "u", "u", "d", "r").get(random.nextInt(5));
      String[] next =
          op.equals("d") ? null : op.equals("r") && old != null ? old : changed(random, old, nowMs);
      rows.compute(id, (key, any) -> next);
      String json =
          next == null
              ? null
              : row(
                  next[0],
                  next[1],
                  Long.parseLong(next[2]),
                  next[3] == null ? null : Integer.valueOf(next[3]));
      capturedMs =
          Math.max(
              capturedMs,
              nowMs + (captured && random.nextInt(5) == 0 ? random.nextInt(20_000) : 0));
      if (captured) {
        live.change(op, id, json, nowMs, 0);
        past.change(op, id, json, nowMs, capturedMs - nowMs);
      } else {
        live.document(id, json, nowMs, 0);
        past.document(id, json, nowMs, step < 3 ? 0 : random.nextInt(5_000));
      }
      if (step >= 3 && random.nextInt(3) > 0) {
        nowMs += random.nextBoolean() ? 1 : 1_000L * random.nextInt(1, 4);
        timesMs.add(nowMs);
        live.at(nowMs)
            .values(KEYS, nowMs)
            .forEach(
                read ->
                    reads
                        .computeIfAbsent(read.getKey(), key -> new ArrayList<>())
                        .add(read.getValues()));
        if (random.nextInt(4) == 0) {
          past.trial.tick(nowMs);
        }
      }
    }
    ServedAggregate served = past.at(Math.max(nowMs, capturedMs) + 1);
    for (String key : KEYS) {
      List<PastValues.Result> expected =
          reads.get(key).stream().map(json -> new PastValues.Result(json, false, false)).toList();
      List<PastValues.Result> actual = served.committedAt(key, timesMs, BEGIN_MS - 1);
      for (int i = 0; i < timesMs.size(); i++) {
        assertEquals(expected.get(i), actual.get(i), key + " at " + timesMs.get(i));
      }
      int one = random.nextInt(timesMs.size());
      assertEquals(
          List.of(expected.get(one)),
          served.committedAt(key, List.of(timesMs.get(one)), BEGIN_MS - 1));
    }
    assertTrue(served.items().stream().anyMatch(item -> item.contains("until")));
    List<String> later = past.at(capturedMs + Duration.ofHours(2).toMillis()).items();
    assertEquals(List.of(), later.stream().filter(item -> item.contains("until")).toList());
  }

  /** The reader, shelf, time and fee of a row, of which an update mostly changes the fee. */
  private static String[] changed(Random random, String[] old, long nowMs) {
    String[] row = {
      KEYS.get(random.nextInt(3)),
      KEYS.get(random.nextInt(3)),
      String.valueOf(nowMs + 1_000L * random.nextInt(-70, 5)),
      random.nextInt(5) == 0 ? null : String.valueOf(random.nextInt(4))
    };
    for (int i = 0; old != null && i < 3; i++) {
      row[i] = random.nextInt(5) == 0 ? row[i] : old[i];
    }
    return row;
  }

  @Test
  void labelsBeforeASnapshotOrOfAGenerationWithoutVersionsAreEstimated() {
    List<Long> timesMs = List.of(BEGIN_MS - 500, BEGIN_MS + 500, BEGIN_MS + 1_500);
    try (var typed = new Run(BY_USER, true, folder.resolve("typed"), 5);
        var released = new Run(BY_USER, false, folder.resolve("released"), 5)) {
      for (Run run : List.of(typed, released)) {
        run.change("r", 1, row("a", "x", BEGIN_MS - 1_000, 1), BEGIN_MS, 0);
        run.change("u", 1, row("a", "x", BEGIN_MS - 1_000, 2), BEGIN_MS + 1_000, 0);
      }

      assertEquals(
          List.of("1?", "1", "2"), fees(typed.at(BEGIN_MS + 2_000).committedAt("a", timesMs, 0)));
      assertEquals(
          List.of("0?", "0?", "0"), fees(typed.served.committedAt("b", timesMs, BEGIN_MS + 500)));
      assertEquals(
          List.of("2?", "2?", "2?"),
          fees(released.at(BEGIN_MS + 2_000).committedAt("a", timesMs, 0)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {ROWS, BY_USER})
  void aRowThatCaptureReadAfterALaterCommitCountsFromThatRead(String settings) {
    try (var run = new Run(settings, true, folder, 5)) {
      run.change("c", 1, row("a", "a", BEGIN_MS, 1), BEGIN_MS, 0);
      var update = TableLog.change("u", 1, row("a", "a", BEGIN_MS, 9), BEGIN_MS + 100);
      String reread =
          new String(update.value(), UTF_8).replace(",\"source", ",\"reread\":true,\"source");
      run.trial.add("input", TableLog.record(update.key(), reread.getBytes(UTF_8), BEGIN_MS + 900));

      List<PastValues.Result> results =
          run.at(BEGIN_MS + 2_000).committedAt("a", List.of(BEGIN_MS + 500, BEGIN_MS + 1_000), 0);
      assertEquals(List.of("1", "9"), fees(results));
    }
  }

  @Test
  void aTruncationCountsFromItsCommit() {
    try (var run = new Run(ROWS, true, folder, 5)) {
      run.change("c", 1, row("a", "a", BEGIN_MS, 10), BEGIN_MS, 0);
      byte[] truncated = ControlRecords.truncated(BEGIN_MS + 100);
      run.trial.add(
          "input", TableLog.record(ControlRecords.truncated(), truncated, BEGIN_MS + 900));
      run.change("c", 1, row("a", "a", BEGIN_MS, 20), BEGIN_MS + 200, 700);

      List<Long> timesMs = List.of(BEGIN_MS + 50, BEGIN_MS + 150, BEGIN_MS + 250);
      assertEquals(
          List.of("10", "0", "20"), fees(run.at(BEGIN_MS + 2_000).committedAt("a", timesMs, 0)));
    }
  }

  @Test
  void labelsAreMarkedIfAVersionLacksARenamedColumn() {
    try (var run = new Run(ROWS, true, folder, 5)) {
      run.change("c", 1, "{\"shelf\":\"a\",\"price\":1}", BEGIN_MS, 0);
      run.change("u", 1, row("a", "a", BEGIN_MS, 1), BEGIN_MS + 100, 0);
      run.trial.reach(BEGIN_MS + 1_000);
      assertFalse(run.trial.problems().isEmpty());

      List<Long> timesMs = List.of(BEGIN_MS - 50, BEGIN_MS + 50, BEGIN_MS + 150);
      assertEquals(
          List.of(false, true, false),
          run.results().committedAt("a", timesMs, 0).stream()
              .map(PastValues.Result::incomplete)
              .toList());
    }
  }

  private static List<String> fees(List<PastValues.Result> results) {
    return results.stream()
        .map(
            one ->
                JsonValues.readObject(one.json().getBytes(UTF_8)).get("fees")
                    + (one.estimated() ? "?" : ""))
        .toList();
  }

  @Test
  void forgettingAUserDeletesTheEarlierVersionsUnderOtherKeys() {
    try (var run = new Run(BY_SHELF, true, folder, 1)) {
      for (int i = 0; i < 4; i++) {
        run.change("u", 1, row("ada", KEYS.get(i % 2), BEGIN_MS, i), BEGIN_MS + i, 0);
        run.change("u", 2, row("bob", KEYS.get(i % 2), BEGIN_MS, i), BEGIN_MS + i, 0);
      }
      assertEquals(8, run.at(BEGIN_MS + 1_000).items().size());

      run.trial.forget("ada", BEGIN_MS + 1_000);

      List<String> items = run.at(BEGIN_MS + 10_000).items();
      assertEquals(4, items.size());
      assertFalse(items.toString().contains("ada"), items.toString());
    }
  }
}
