package io.byssus.signals.topology;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorValue;
import io.byssus.signals.state.PartitionState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The results that depend on a row which cannot be evaluated are errors until it is corrected. */
final class FailedRowsTest {
  private static final String FROM = "from: shop, table: shop.rows, ";
  private static final String SUM = "values: [{name: total, compute: sum, of: event.n}]";
  private static final String LARGE = new ErrorValue(ErrorValue.TOO_LARGE, "large").toJson();

  @TempDir private Path state;

  private TableRun run(String kind, String spec, boolean gated) {
    return new TableRun(kind, spec, state, PartitionState.STEP_BUDGET, gated);
  }

  private static void assertTable(String expected, TableRun run, int table) {
    assertEquals(expected, run.table(table).toString());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedInputAffectsItsValueAndAFailedFilterAllValuesOfTheKey(boolean gated) {
    try (var run = run("Aggregate", FROM + "by: row.k, where: 6 / row.d > 0, " + SUM, gated)) {
      run.write(1, "{'k':'a','d':1,'n':5}");
      run.write(2, "{'k':'a','d':1,'n':null}");
      run.write(3, "{'k':'a','d':null,'n':7}");
      run.write(4, "{'k':'b','d':1,'n':1}");
      assertTable("{a={count:2,total:5}, b={count:1,total:1}}", run, 0);
      assertEquals(List.of(), run.problems());

      run.write(2, "{'k':'a','d':1,'n':'free'}");
      assertTable("{a={count:2,total:ERROR}, b={count:1,total:1}}", run, 0);
      run.write(3, "{'k':'a','d':0,'n':7}");
      assertTable("{a={count:ERROR,total:ERROR}, b={count:1,total:1}}", run, 0);
      assertEquals(2, run.problems().size());

      run.write(3, "{'k':'a','d':-1,'n':7}");
      assertTable("{a={count:2,total:ERROR}, b={count:1,total:1}}", run, 0);
      run.write(2, null);
      assertTable("{a={count:1,total:5}, b={count:1,total:1}}", run, 0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"''", "[]", "{'byssus_error':{'code':'TOO_LARGE','message':'m'}}"})
  void aRowWithoutAUsableKeyIsUnassignedUntilItIsCorrected(String key) {
    try (var run = run("Aggregate", FROM + "by: row.k", false)) {
      run.write(1, "{'k':'a'}");
      run.write(2, "{'k':" + key + "}");
      assertTable("{a={count:1}, byssus_error={count:ERROR}}", run, 0);
      assertEquals(1, run.problems().size());
      run.write(2, "{'k':'a'}");
      assertTable("{a={count:2}}", run, 0);
    }
  }

  @ParameterizedTest
  @CsvSource({"from: shop, false", "from: shop, true", "from: Aggregate/up, false"})
  void totalsHaveNoFailuresUntilTheUpgradeIsFinished(String from, boolean gated) {
    String source = from.endsWith("shop") ? FROM : from + ", ";
    try (var run = run("Aggregate", source + "by: row.k, where: 6 / row.d > 0, " + SUM, gated)) {
      run.markFailures(false);
      for (int id = 1; id <= 5; id++) {
        run.write(id, "{'k':'a','d':1,'n':1}");
      }
      run.write(2, "{'k':'a','d':1,'n':'free'}");
      run.write(3, "{'k':'a','d':0,'n':1}");
      run.write(4, "{'k':'','d':1,'n':1}");
      run.writeTooLarge(5, 2_000_000);
      assertTable("{a={count:2,total:1}}", run, 0);
      assertEquals(4, run.problems().size());

      run.markFailures(true);
      run.write(6, "{'k':'a','d':1,'n':'free'}");
      run.write(7, "{'k':'','d':1,'n':1}");
      run.write(2, "{'k':'a','d':1,'n':10}");
      run.write(3, null);
      run.write(4, "{'k':'a','d':1,'n':100}");
      run.write(5, "{'k':'b','d':1,'n':5}");
      assertTable(
          "{a={count:4,total:ERROR}, b={count:1,total:5}, byssus_error={count:ERROR,total:ERROR}}",
          run,
          0);

      // A replayer that has not seen the new format yet takes over.
      run.markFailures(false);
      run.write(6, "{'k':'a','d':1,'n':1000}");
      run.write(7, null);
      assertTable("{a={count:4,total:1111}, b={count:1,total:5}}", run, 0);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void membershipsHaveNoFailuresUntilTheUpgradeIsFinished(boolean gated) {
    try (var run = run("Segment", FROM + "user: row.k, while: 6 / row.d > 0", gated)) {
      run.markFailures(false);
      run.write(1, "{'k':'a','d':1}");
      run.write(1, "{'k':'a','d':0}");
      run.write(2, "{'k':'','d':1}");
      assertTable("{}", run, 1);
      assertEquals(2, run.problems().size());

      run.markFailures(true);
      run.write(1, "{'k':'a','d':1}");
      run.write(2, null);
      assertEquals(Set.of("a"), run.table(1).keySet());
      run.write(1, "{'k':'a','d':0}");
      assertTable("{a=ERROR}", run, 1);

      run.markFailures(false);
      run.write(1, null);
      assertTable("{}", run, 1);
      assertTable("{a={move:left}}", run, 2);
    }
  }

  @Test
  void sessionsHaveNoFailuresUntilTheUpgradeIsFinished() {
    try (var run = run("Session", FROM + "gap: 10s, " + SUM, false)) {
      String row = "{'user':'a','time':%d,'n':%s}";
      run.markFailures(false);
      run.write(1, row.formatted(TableRun.BEGIN_MS, 1));
      run.write(2, row.formatted(TableRun.BEGIN_MS, "'free'"));
      assertTable("{a={count:2,total:1}}", run, 0);
      assertEquals(1, run.problems().size());

      run.markFailures(true);
      run.write(3, row.formatted(TableRun.BEGIN_MS, "'free'"));
      run.write(2, row.formatted(TableRun.BEGIN_MS, 2));
      assertTable("{a={count:3,total:ERROR}}", run, 0);
      run.write(3, row.formatted(TableRun.BEGIN_MS, 4));
      assertTable("{a={count:3,total:7}}", run, 0);
    }
  }

  @Test
  void theEndOfAnUnmarkedFailureHidesNoOtherRowOfAJoin() {
    String join = "by: event.k, to: event.k, where: 6 / event.d > 0, latest: true, unmatched: true";
    String value = "value: \"size(joined) == 0 ? 0 : joined[0].n\"";
    try (var run = run("Signal", "topic: clicks, join: {" + FROM + join + "}, " + value, false)) {
      run.markFailures(false);
      run.chain.add(
          "clicks", "{\"user\":\"a\",\"k\":7,\"time\":" + (TableRun.BEGIN_MS + 60_000) + "}");
      run.write(1, "{'k':7,'d':1,'n':2}");
      run.write(2, "{'k':7,'d':0,'n':3}");
      assertTable("{a={value:2}}", run, 0);

      run.markFailures(true);
      run.write(2, null);
      assertTable("{a={value:2}}", run, 0);
    }
  }

  @Test
  void aKeyThatIsComputedFromNullIsNoFailure() {
    try (var run = run("Aggregate", FROM + "by: row.k + 1", false)) {
      run.write(1, "{'k':null}");
      assertTable("{}", run, 0);
      assertEquals(List.of(), run.problems());
    }
  }

  @Test
  void anAbsentFieldOfAResultIsNoFailure() {
    try (var run = run("Aggregate", "from: Aggregate/up, by: row.k, where: row.n > 0", false)) {
      run.write(1, "{'k':'a'}");
      run.write(2, "{'n':1}");
      assertTable("{}", run, 0);
      assertEquals(List.of(), run.problems());
    }
  }

  @Test
  void aRowThatWasReplacedByAMarkerIsNotDeleted() {
    try (var run = run("Aggregate", FROM + "by: row.k, " + SUM, false)) {
      run.write(1, "{'k':'a','n':5}");
      run.write(2, "{'k':'a','n':900}");
      for (int bytes : new int[] {2_000_000, 3_000_000}) {
        run.writeTooLarge(2, bytes);
        assertTable(
            "{a={count:ERROR,total:ERROR}, byssus_error={count:ERROR,total:ERROR}}", run, 0);
      }
      run.write(2, "{'k':'b','n':900}");
      assertTable("{a={count:1,total:5}, b={count:1,total:900}}", run, 0);

      run.writeTooLarge(3, 2_000_000);
      assertEquals("{count:ERROR,total:ERROR}", run.table(0).get("byssus_error"));
      run.write(3, null);
      assertEquals(2, run.table(0).size());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberWhoseRowFailsDoesNotLeave(boolean gated) {
    try (var run = run("Segment", FROM + "user: row.k, while: row.n > 0", gated)) {
      run.write(1, "{'k':'a','n':1}");
      String member = run.table(1).toString();
      run.write(1, "{'k':'a','n':" + LARGE + "}");
      assertTable("{a=ERROR}", run, 1);
      run.writeTooLarge(1, 2_000_000);
      assertTable("{a=ERROR, byssus_error=ERROR}", run, 1);
      run.write(1, "{'k':'a','n':2}");
      assertTable(member, run, 1);
      assertTable("{a={move:entered}}", run, 2);
    }
  }

  @Test
  void anAggregateOfAnErrorValueIsAnError() {
    try (var run = run("Aggregate", "from: Aggregate/up, by: row.k, " + SUM, false)) {
      run.write(1, "{'k':'a','n':" + LARGE + "}");
      run.write(2, "{'k':'b','n':1,'unused':" + LARGE + "}");
      assertTable("{a={count:1,total:ERROR}, b={count:1,total:1}}", run, 0);
      run.write(1, LARGE);
      assertTable("{b={count:1,total:1}, byssus_error={count:ERROR,total:ERROR}}", run, 0);
      run.write(1, "{'k':'b','n':2}");
      assertTable("{b={count:2,total:3}}", run, 0);
    }
  }

  @Test
  void theUnassignedRowsOfAnAggregateAreNotCountedAsOneGroup() {
    try (var run = run("Aggregate", "from: Aggregate/up, by: \"'all'\"", false)) {
      byte[] key = "{\"id\":\"byssus_error\"}".getBytes(UTF_8);
      byte[] row = ("{\"op\":\"u\",\"after\":{\"count\":" + LARGE + "}}").getBytes(UTF_8);
      run.write(1, "{'count':1}");
      run.chain.trial("test").add("Aggregate.up", TableLog.record(key, row, TableRun.BEGIN_MS));
      assertTable("{all={count:ERROR}}", run, 0);
      run.chain.trial("test").add("Aggregate.up", TableLog.record(key, null, TableRun.BEGIN_MS));
      assertTable("{all={count:1}}", run, 0);
    }
  }

  @Test
  void aWindowOfResultsHasAnUnassignedRowUntilItIsCorrected() {
    try (var run = run("Aggregate", "from: Aggregate/up, by: event.k, over: [1h]", false)) {
      run.write(1, "{'k':" + LARGE + ",'time':" + TableRun.BEGIN_MS + "}");
      run.write(2, "{'k':'a','time':" + LARGE + "}");
      assertTable("{byssus_error={count_1h:ERROR}}", run, 0);
      run.write(1, null);
      assertTable("{byssus_error={count_1h:ERROR}}", run, 0);
      run.write(2, "{'k':'a','time':" + TableRun.BEGIN_MS + "}");
      assertTable("{a={count_1h:1}}", run, 0);
    }
  }

  @Test
  void aWindowOfCapturedRowsHasAnUnassignedRowUntilItsKeyIsCorrected() {
    try (var run = run("Aggregate", FROM + "by: event.k, over: [1h]", false)) {
      String row = "{'user':'u','time':" + TableRun.BEGIN_MS + ",'k':%s}";
      run.write(1, row.formatted(LARGE));
      assertTable("{byssus_error={count_1h:ERROR}}", run, 0);
      run.write(1, row.formatted("'a'"));
      assertTable("{a={count_1h:1}}", run, 0);
    }
  }

  @Test
  void aSessionKeepsItsErrorsWhenItMergesAndLosesThemWithTheCorrection() {
    try (var run = run("Session", FROM + "gap: 10s, " + SUM, false)) {
      String row = "{'user':'a','time':%d,'n':%s}";
      run.write(1, row.formatted(TableRun.BEGIN_MS - 40_000, 1));
      run.write(2, row.formatted(TableRun.BEGIN_MS - 39_000, 1));
      run.write(3, row.formatted(TableRun.BEGIN_MS - 24_000, "'free'"));
      run.write(4, row.formatted(TableRun.BEGIN_MS - 31_000, 1));
      assertTable("{a={count:4,total:ERROR}}", run, 0);
      run.write(3, row.formatted(TableRun.BEGIN_MS - 24_000, 4));
      assertTable("{a={count:4,total:7}}", run, 0);
    }
  }

  @Test
  void aSignalThatReadsAnErrorValueHasOneAsItsResult() {
    try (var run = run("Signal", FROM + "value: event.n + 1", false)) {
      String row = "{'user':'a','time':" + TableRun.BEGIN_MS + ",'n':%s}";
      run.write(1, row.formatted(LARGE));
      assertTable("{a=ERROR}", run, 0);
      assertTrue(run.problems().get(0).contains("TOO_LARGE"));
      run.write(1, row.formatted(1));
      assertTable("{a={value:2}}", run, 0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"'d':0,'n':1", "'d':1,'n':{'byssus_error':{'code':'C','message':'m'}}"})
  void aJoinTakesAFailedRowNeitherForAValueNorForNoMatch(String failed) {
    String join = "by: event.k, to: event.k, where: 6 / event.d > 0, latest: true, unmatched: true";
    String value = "value: \"size(joined) == 0 ? 0 : joined[0].n\"";
    try (var run = run("Signal", "topic: clicks, join: {" + FROM + join + "}, " + value, false)) {
      List<String> seen = new ArrayList<>();
      run.chain.add(
          "clicks", "{\"user\":\"a\",\"k\":7,\"time\":" + (TableRun.BEGIN_MS + 60_000) + "}");
      for (String fields : List.of(failed, "'d':1,'n':2", failed, "'d':-1,'n':2")) {
        run.write(1, "{'k':7," + fields + "}");
        seen.add(run.table(0).get("a"));
      }
      assertEquals(List.of("ERROR", "{value:2}", "ERROR", "{value:0}"), seen);
    }
  }
}
