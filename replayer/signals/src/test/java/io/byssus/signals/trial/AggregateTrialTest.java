package io.byssus.signals.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AggregateTrialTest {
  private static final long NOW_MS = 1_700_000_000_000L;

  @TempDir private Path state;

  private static String yaml(String kind, String name, String spec) {
    return "---\n{apiVersion: byssus/v1, kind: %s, metadata: {name: %s}, spec: {%s}}\n"
        .formatted(kind, name, spec);
  }

  private List<String> run(String yaml, String topic, String... samples) {
    List<String> lines = new ArrayList<>();
    var trial =
        new DefinitionTrial(
            Map.of(
                topic,
                Stream.of(samples).map(one -> one.replace('\'', '"').getBytes(UTF_8)).toList()),
            NOW_MS,
            state,
            new EventPlugins(Optional.empty()),
            (name, why) -> lines.add(why));
    for (var definition : Definitions.read(yaml)) {
      assertEquals(Optional.empty(), DefinitionTrial.whyNot((EventSpec) definition.spec()));
      trial
          .run(definition)
          .forEach(
              one ->
                  lines.add(one.name() + " " + one.user() + " " + one.value().replace('"', '\'')));
    }
    return lines;
  }

  private static String event(String user, int secondsAgo, String value) {
    return "{'user':'%s','time':%d,'v':%s}".formatted(user, NOW_MS - 1_000L * secondsAgo, value);
  }

  @Test
  void falsePrecedesTrue() {
    String values =
        "[{name: all, compute: min, of: event.v}, {name: any, compute: max, of: event.v}]";
    List<String> lines =
        run(
            yaml("Aggregate", "a", "topic: t, over: [1m], values: " + values),
            "t",
            event("ada", 2, "true"),
            event("ada", 1, "false"));
    assertEquals(
        List.of("a ada {'count_1m':2,'all_1m':false,'any_1m':true"),
        lines.stream().map(line -> line.replaceFirst(",'until.*", "")).toList());
  }

  @Test
  void aSegmentFollowsAnAggregateOverEvents() {
    List<String> lines =
        run(
            yaml(
                    "Aggregate",
                    "searching",
                    "topic: t, over: [1m], values: [{name: v, compute: max, of: event.v}]")
                + yaml("Segment", "eager", "from: Aggregate/searching, while: row.count_1m >= 2"),
            "t",
            event("ada", 60, "'2023-01-01T10:00:00.5Z'"),
            event("ada", 1, "'2023-01-01T10:00:00Z'"),
            event("bob", 61, "9"),
            event("bob", 1, "[]"),
            event("bob", 1, "9"),
            event("bob", 0, "9"));
    assertEquals(
        List.of(
            "line 4: v: max needs a number or a string, got []",
            "searching ada"
                + " {'count_1m':2,'v_1m':'2023-01-01T10:00:00.5Z','until':'2023-11-14T22:13:20.001Z'}",
            "searching bob {'count_1m':1,'v_1m':9,'until':'2023-11-14T22:13:20.001Z'}"),
        lines.subList(0, 3));
    assertEquals(
        List.of("ada"),
        lines.stream()
            .filter(line -> line.startsWith("eager-members"))
            .map(line -> line.split(" ", -1)[1])
            .toList());
  }

  @Test
  void anAggregateOfASignalCountsARepeatedEventUnderItsLatestKey() {
    List<String> lines =
        run(
            yaml("Signal", "seen", "topic: t, id: event.user, value: event")
                + yaml("Aggregate", "keyed", "signal: seen, by: event.v, over: [1m]"),
            "t",
            event("ada", 1, "'old'"),
            event("ada", 1, "'new'"));
    assertEquals(
        List.of("keyed new {'count_1m':1,'until':'2023-11-14T22:14:19.001Z'}"),
        lines.stream().filter(line -> line.startsWith("keyed ")).toList());
  }

  @Test
  void rowsAreComputedWithExactDecimalsAndAggregatedAgain() {
    assertEquals(
        List.of(
            "spending 7 {'count':3,'total':12345678901234567.95}",
            "spending 8 {'count':1,'total':1}",
            "sizes 1 {'count':1}",
            "sizes 3 {'count':1}"),
        run(
            yaml(
                    "Aggregate",
                    "spending",
                    "from: shop, table: shop.items, by: row.c, values: [{name: total, compute: sum,"
                        + " of: row.price * row.n}]")
                + yaml("Aggregate", "sizes", "from: Aggregate/spending, by: row.count"),
            "shop.items",
            "{'c':7,'price':'0.10','n':3}",
            "{'c':7,'price':'12345678901234567.65','n':1}",
            "{'c':7,'price':null,'n':1}",
            "{'c':8,'price':'1.00','n':1}",
            "{'c':null,'price':'1.00','n':1}"));
  }

  @Test
  void twoDecimalColumnsAreAddedAsNumbers() {
    String spec =
        "from: shop, table: shop.items, by: row.c, values: [{name: total, compute: sum, of: row.net"
            + " + row.tax}]";
    assertEquals(
        List.of("gross 7 {'count':1,'total':12}"),
        run(yaml("Aggregate", "gross", spec), "shop.items", "{'c':7,'net':'10','tax':'2'}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          shop.items | row.amout | true
          shop.items | row['amout'] * 2 | true
          shop.items | event.amout + row.amount | true
          shop.items | row.details.amout | false
          shop.items | row.discount * 2 | false
          shop.items | has(row.amout) ? row.amout : row.details.amout | false
          namespace.items | row.amout | false
          dynamodb.items | row.amout | false
          """)
  void aColumnThatASqlTableLacksIsReported(String table, String of, boolean reported) {
    String spec =
        "from: shop, table: %s, by: row.c, values: [{name: total, compute: sum, of: \"%s\"}]"
            .formatted(table, of);
    List<String> expected = new ArrayList<>();
    if (reported) {
      expected.add(
          "these values are errors until the row is corrected: total: the row has no column"
              + " 'amout'; correct 'of', or test the column with has()");
    }
    expected.add("spending 7 {'count':1,'total':" + (reported ? "ERROR" : "0") + "}");
    assertEquals(
        expected,
        run(
                yaml("Aggregate", "spending", spec),
                table,
                "{'c':7,'amount':'2.50','discount':null,'details':{}}")
            .stream()
            .map(line -> line.replaceFirst("\\{'byssus_error':[^}]*}}", "ERROR"))
            .toList());
  }

  @Test
  void aSessionReportsAColumnThatASqlTableLacks() {
    String spec =
        "from: shop, table: shop.items, gap: 10s, values: [{name: n, compute: sum, of: event.w}]";
    String first = run(yaml("Session", "visits", spec), "shop.items", event("ada", 1, "2")).get(0);
    assertTrue(first.contains("n: the row has no column 'w'"), first);
  }

  @Test
  void sessionsThatMergeKeepTheirAveragesAndExtremes() {
    String spec =
        "topic: t, gap: 10s, values: [{name: n, compute: count, of: event.v},"
            + " {name: mean, compute: avg, of: event.v}, {name: low, compute: min, of: event.v},"
            + " {name: high, compute: max, of: event.v}], id: event.time";
    assertEquals(
        List.of(
            "visits ada"
                + " {'end':'2023-11-14T22:12:00.000Z','open':false,'count':4,'n':3,'mean':3,'low':-2.5,'high':10}"),
        run(
            yaml("Session", "visits", spec),
            "t",
            event("ada", 100, "-2.5"),
            event("ada", 80, "99"),
            event("ada", 81, "10"),
            event("ada", 90, "null"),
            event("ada", 80, "'1.5'")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          topic: t | over: missing
          topic: t, over: [1h, 1h] | without repetitions
          topic: t, over: [1w] | a duration with one unit
          topic: t, over: [1s, 2s, 3s, 4s, 5s, 6s] | 1 to 5 windows
          topic: t, over: [99999d] | more than 36500 days
          from: shop, table: a.b | by: missing
          from: shop, table: a.b, by: row.k, time: row.t | only allowed with 'over'
          from: shop, table: a.b, by: row.k, values: [{name: n, compute: count, of: row.k, over: [1d]}] | needs 'over' and 'time'
          topic: t, over: [1d, all], values: [{name: count_1d, compute: count, of: event.k}] | two results would be named count_1d
          from: View/v, values: [{name: until, compute: max, of: row.t}] | 'until' is already used
          """)
  void mistakesAreNamed(String spec, String problem) {
    String message =
        assertThrows(RuntimeException.class, () -> Definitions.read(yaml("Aggregate", "a", spec)))
            .getMessage();
    assertTrue(message.contains(problem), message);
  }

  @Test
  void aRebuildNeedsTheEventsOfItsTrainingSets() {
    var spec =
        Definitions.readStored(yaml("Aggregate", "a", "topic: t, over: [1h]"), AggregateSpec.KIND);
    assertEquals(Optional.of(Duration.ofMinutes(130)), spec.lifetime(spec.events().get(0)));
  }

  @Test
  void aValueHasItsOwnWindowsOrNone() {
    List<String> lines =
        run(
            yaml(
                "Aggregate",
                "buying",
                "topic: t, over: [1m], values: [{name: spent, compute: sum, of: event.v, over: [1h,"
                    + " 1m]}, {name: kinds, compute: distinct, of: event.v}, {name: latest,"
                    + " compute: last, of: event.v, over: [all]}]"),
            "t",
            event("ada", 400 * 86_400, "5"),
            event("ada", 100, "987654321098765.43"),
            event("ada", 1, "0.1"));

    assertEquals(
        List.of(
            "buying ada"
                + " {'count_1m':1,'spent_1m':0.1,'kinds_1m':1,'count_1h':2,'spent_1h':987654321098765.53,"
                + "'count':3,'latest':[0.1,987654321098765.43,5],'until':'2023-11-14T22:14:19.001Z'}"),
        lines);
  }
}
