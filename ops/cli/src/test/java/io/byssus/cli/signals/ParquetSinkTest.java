package io.byssus.cli.signals;

import static io.byssus.cli.signals.TrainingRun.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Kind;
import io.byssus.model.ByssusException;
import io.byssus.signals.spec.AggregateSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** DuckDB reads the files of {@code --output}. */
final class ParquetSinkTest {
  private static final String TIME = "time TIMESTAMP WITH TIME ZONE";

  @TempDir private Path folder;

  private final TrainingRun run = new TrainingRun();

  private Path file() {
    return folder.resolve("set.parquet");
  }

  private void write(String labels) throws Exception {
    assertEquals(List.of(), run.run(labels, "--output", file().toString()));
  }

  private List<String> columns() throws Exception {
    return TrainingRun.duckDb(
        "SELECT column_name || ' ' || column_type FROM (DESCRIBE FROM '" + file() + "')");
  }

  /** The rows without their times, which DuckDB prints in the local zone. */
  private List<String> rows() throws Exception {
    return TrainingRun.duckDb(
        "SELECT concat_ws('|', *COLUMNS(* EXCLUDE (time))) FROM (SELECT"
            + " coalesce(COLUMNS(*)::VARCHAR, '-') FROM '"
            + file()
            + "')");
  }

  private void withoutValues() {
    run.with("a", TrainingRun.spec("topic: t, over: [1h]"));
  }

  @Test
  void valuesHaveTheirTypesAndAllTheirDigits() throws Exception {
    run.with(
        "a",
        TrainingRun.overTable(
            Map.of(
                "k",
                ValueType.INTEGER,
                "d",
                ValueType.decimal(2),
                "f",
                ValueType.FLOAT,
                "day",
                new ValueType.Scalar(Kind.DATE),
                "big",
                ValueType.INTEGER),
            "{name: total, compute: sum, of: row.d}, {name: f, compute: sum, of: row.f}, {name:"
                + " day, compute: last, of: row.day}, {name: big, compute: sum, of: row.big},"
                + " {name: top, compute: top, of: row.d}"));
    run.event(
        "7", 0, "987654321098765.43", "0.5", "\"2026-03-01\"", "18446744073709551615", "\"1.50\"");
    run.event("8", 0, "-0.1", "\"-Infinity\"", "null", "-1", "null");
    write("user,time\n7.0,%1$s\n8.0,%1$s\n,%1$s".formatted(NOW));
    assertEquals(
        List.of(
            "user BIGINT",
            TIME,
            "count BIGINT",
            "total DECIMAL(38,2)",
            "f DOUBLE",
            "day DATE[]",
            "big DECIMAL(38,0)",
            "top STRUCT(\"value\" DECIMAL(38,2), count BIGINT)[]"),
        columns());
    assertEquals(
        List.of(
            "7|1|987654321098765.43|0.5|[2026-03-01]|18446744073709551615|[{'value': 1.50, 'count':"
                + " 1}]",
            "8|1|-0.10|-inf|[]|-1|[]",
            "-|0|0.00|0.0|[]|0|[]"),
        rows());
    assertEquals(
        List.of("" + NOW.toEpochMilli()),
        TrainingRun.duckDb("SELECT DISTINCT epoch_ms(time) FROM '" + file() + "'"));

    write("user,time\n");
    assertEquals("total DECIMAL(38,2)", columns().get(1));
    assertEquals(List.of("0"), TrainingRun.duckDb("SELECT count(*) FROM '" + file() + "'"));
  }

  @Test
  void numbersWithoutATypeAreDecimalsOrTextButNeverDoubles() throws Exception {
    AggregateSpec spec =
        TrainingRun.spec(
            "topic: t, over: [1h], values: [{name: s, compute: sum, of: event.s}, {name: l,"
                + " compute: sum, of: event.l}]");
    String large = "1234567890".repeat(4);
    run.with("a", spec).with("b", spec).event("7", NOW.toEpochMilli() - 1, "0.125", large);
    write("user,time\n8,%1$s\n7,%1$s".formatted(NOW));
    assertEquals("b STRUCT(count_1h BIGINT, s_1h DECIMAL(38,3), l_1h VARCHAR)", columns().get(3));
    assertEquals(
        List.of("0.000 0", "0.125 " + large),
        TrainingRun.duckDb("SELECT a.s_1h || ' ' || a.l_1h FROM '" + file() + "'"));
    assertTrue(
        run.report().get(2).startsWith("warning: the column a.l_1h is text"),
        run.report()::toString);
  }

  @Test
  void theColumnsOfTextLabelsGetTypesThatChangeNoValue() throws Exception {
    withoutValues();
    write(
        ("user,time,won,zip,score,price,day\n"
                + "ada,%1$s,True,10115,1,987654321098765.43,2026-03-01\n"
                + "7,%1$s,FALSE,01067,0.25,,\n")
            .formatted(NOW));
    assertEquals(
        List.of(
            "user VARCHAR",
            TIME,
            "won BOOLEAN",
            "zip VARCHAR",
            "score DOUBLE",
            "price DECIMAL(38,2)",
            "day DATE",
            "count_1h BIGINT"),
        columns());
    assertEquals(
        List.of("ada|true|10115|1.0|987654321098765.43|2026-03-01|0", "7|false|01067|0.25|-|-|0"),
        rows());

    write(
        ("{\"user\":\"7\",\"time\":%1$d,\"tags\":[1,null]}\n"
                + "{\"user\":\"8\",\"time\":%1$d,\"more\":{\"a\":1}}")
            .formatted(NOW.toEpochMilli()));
    assertEquals(
        List.of("user VARCHAR", TIME, "tags BIGINT[]", "more VARCHAR", "count_1h BIGINT"),
        columns());
    assertEquals(List.of("7|[1, NULL]|-|0", "8|-|{\"a\":1}|0"), rows());
  }

  @Test
  void theColumnsOfParquetLabelsKeepTheirTypes() throws Exception {
    withoutValues();
    Path labels = folder.resolve("labels.parquet");
    TrainingRun.duckDb(
        ("COPY (SELECT 7 AS user, %d AS time, 1.50 AS d, 2::DOUBLE AS f, unnest([NULL, 'x'::BLOB])"
                + " AS b, TIMESTAMP_NS '2026-01-01 10:00:00.000000001' AS ns, {'n': ['1']} AS s) TO"
                + " '%s'")
            .formatted(NOW.toEpochMilli(), labels));
    run.run("", "--labels", labels.toString(), "--output", file().toString());
    assertEquals(
        List.of(
            "user BIGINT",
            TIME,
            "d DECIMAL(38,2)",
            "f DOUBLE",
            "b BLOB",
            "ns TIMESTAMP_NS",
            "s STRUCT(n VARCHAR[])",
            "count_1h BIGINT"),
        columns());
    assertEquals("7|1.50|2.0|x|2026-01-01 10:00:00.000000001|{'n': [1]}|0", rows().get(1));
  }

  @Test
  void aFailureLeavesTheEarlierFileAndNoOther() throws Exception {
    withoutValues();
    Path lines = folder.resolve("set.jsonl");
    String labels = "user,time\n7," + NOW;
    run.run(labels, "--output", lines.toString());
    for (Path output : List.of(file(), lines)) {
      assertThrows(
          ByssusException.class, () -> run.run(labels + "\n7,soon", "--output", output.toString()));
    }
    assertEquals(run.run(labels), Files.readAllLines(lines));
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(List.of(lines), files.toList());
    }
  }
}
