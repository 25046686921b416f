package io.byssus.cli.signals;

import static io.byssus.cli.signals.TrainingRun.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Kind;
import io.byssus.model.ByssusException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Labels as data frames and spreadsheets write them. */
final class LabelFilesTest {
  private static final String ID = "3f2504e0-4f89-11d3-9a0c-0305e82c3301";

  /** 1767268799.123 in seconds. */
  private static final long LABEL_MS = NOW.toEpochMilli() - 877;

  @TempDir private Path folder;

  /** The first key has one row, the second two, and so on. */
  private static TrainingRun keys(ValueType type, String... keys) {
    var run = new TrainingRun().with("a", TrainingRun.overTable(Map.of("k", type), ""));
    for (int i = 0; i < keys.length; i++) {
      for (int row = 0; row <= i; row++) {
        run.event(keys[i], 0);
      }
    }
    return run;
  }

  /** The count is 1 only for the key 7 at exactly {@link #LABEL_MS}. */
  private static TrainingRun exactTime() {
    return new TrainingRun()
        .with("a", TrainingRun.spec("topic: t, over: [1ms]"))
        .event("7", LABEL_MS - 1);
  }

  private static String counts(List<String> lines) {
    return lines.stream()
        .map(line -> line.replaceAll(".*:|}", ""))
        .collect(Collectors.joining(" "));
  }

  private static String csv(TrainingRun run, String cells) throws Exception {
    return counts(run.run("user;time\n" + (cells + "|").replace("|", ";" + NOW + "\n")));
  }

  private static String json(TrainingRun run, String values) throws Exception {
    return counts(
        run.run(
            Stream.of(values.split(" "))
                .map(key -> "{\"user\":" + key + ",\"time\":" + LABEL_MS + "}\n")
                .collect(Collectors.joining())));
  }

  private static void assertRefused(String why, Executable run) {
    String message = assertThrows(ByssusException.class, run).getMessage();
    assertTrue(message.contains(why), message);
  }

  @Test
  void integersMatchInAnyNotation() throws Exception {
    for (ValueType type : List.of(ValueType.INTEGER, ValueType.UNKNOWN)) {
      TrainingRun run = keys(type, "7", "12000000", "9007199254740993");
      assertEquals(
          "1 1 1 1 2 2 2 2 3 0 0 0",
          csv(
              run,
              "7.0|7,00| 7 |7.0E+00|1.2E7|1.2e+07|12,000,000|12 000"
                  + " 000|9007199254740993|7.5||NaN"));
      assertEquals("1 1 2 3 0", json(run, "7.0 \"7.0\" 1.2E7 9007199254740993 null"));
    }
    assertEquals("1 1 2 2", csv(keys(ValueType.decimal(2), "7.00", "1.25"), "7|7.0|1,25|1.250"));
  }

  @Test
  void textIsNotMistakenForANumber() throws Exception {
    String cells = "7.0|7|7.00|007|1.10|12e45";
    assertEquals("2 1 1 0 0 0", csv(keys(ValueType.UNKNOWN, "7", "7.0", "1.1"), cells));
    assertEquals("2 1 0 0 0 0", csv(keys(ValueType.TEXT, "7", "7.0", "1.1"), cells));
    assertEquals("1 2", json(keys(ValueType.TEXT, "7", "7.0"), "7.0 \"7.0\""));
    assertEquals("1", csv(keys(ValueType.UNKNOWN, "1.23457E+11"), "1.23457E+11"));
  }

  @Test
  void booleansUuidsAndTimesMatchInTheirUsualSpellings() throws Exception {
    String upper = ID.toUpperCase(Locale.ROOT);
    assertEquals("1 1 2 1", csv(keys(ValueType.BOOLEAN, "true", "false"), "True|TRUE|False|1"));
    assertEquals("1 2", csv(keys(ValueType.INTEGER, "1", "0"), "True|FALSE"));
    assertEquals("1 2 3", csv(keys(ValueType.UNKNOWN, "true", "False", ID), "TRUE|False|" + upper));
    assertEquals("1", csv(keys(new ValueType.Scalar(Kind.UUID), ID), upper));
    assertEquals("1", csv(keys(ValueType.TEXT, upper), ID));
    assertEquals(
        "1 1",
        csv(keys(new ValueType.Scalar(Kind.DATE), "2026-03-01"), "2026-03-01|2026-03-01 00:00:00"));
    assertEquals(
        "1", csv(keys(ValueType.TIMESTAMP, "2026-03-01T10:00:00Z"), "2026-03-01 11:00:00+01:00"));
  }

  @Test
  void roundedAndAmbiguousCellsAreRefused() {
    for (ValueType type : List.of(ValueType.INTEGER, ValueType.UNKNOWN)) {
      TrainingRun run = keys(type, "123457000000", "1");
      for (String key :
          List.of("1.23457E+11", "1,23457E+11", "1.23457e+11", "9007199254740992.0")) {
        assertRefused(
            "line 3: its key " + key + " may have been rounded", () -> csv(run, "1|" + key));
      }
      assertRefused("may have been rounded", () -> json(run, "1.2345678901234568e+18"));
      assertRefused("can mean 1000 or 1", () -> csv(run, "1.000"));
    }
    assertRefused("may have been rounded", () -> exactTime().run("user,time\n7,1.76727E+12"));
    assertRefused("number of days", () -> exactTime().run("user,time\n7,46023.5"));
  }

  @Test
  void timesKeepTheirMillisecond() throws Exception {
    for (String time :
        List.of(
            "1767268799123.0",
            "1.767268799123E12",
            "1.767268799123e+12",
            "2026-01-01 11:59:59.123000+00:00",
            "2026-01-01T11:59:59.123999999+0000")) {
      assertEquals("1", counts(exactTime().run("user,time\n7," + time)), time);
    }
    for (String time : List.of("1767268799.123", "1.767268799122999907e+09")) {
      assertEquals(
          "1", counts(exactTime().run("user,time\n7," + time, "--time-unit", "seconds")), time);
    }
  }

  @Test
  void anIndexColumnTitlesAndOmittedNullsAreAccepted() throws Exception {
    assertEquals(
        List.of("{\"_c0\":\"0\",\"user\":\"7.0\",\"time\":\"" + LABEL_MS + "\",\"count_1ms\":1}"),
        exactTime().run(",user,time\n0,7.0," + LABEL_MS));
    assertEquals(
        "1",
        counts(
            exactTime()
                .run("\uFEFFLabels;;\r\n;;\r\nUser ;Time;\r\n7;" + LABEL_MS + ";\r\n;;\r\n")));
    assertEquals(
        "0 1",
        counts(exactTime().run("{\"time\":%1$d}\n{\"User\":7,\"time\":%1$d}".formatted(LABEL_MS))));

    Path file =
        Files.writeString(
            folder.resolve("l.csv"), "user,time\nZoë," + LABEL_MS, Charset.forName("windows-1252"));
    TrainingRun run = keys(ValueType.TEXT, "Zoë");
    assertRefused("--encoding windows-1252", () -> run.run("", "--labels", file.toString()));
    assertEquals(
        "1", counts(run.run("", "--labels", file.toString(), "--encoding", "windows-1252")));
  }

  @Test
  void aDirectoryOfCsvPartsIsReadWithItsPartitionColumns() throws Exception {
    Path seven = Files.createDirectories(folder.resolve("user=7"));
    Path none = Files.createDirectories(folder.resolve("user=__HIVE_DEFAULT_PARTITION__"));
    Files.createFile(folder.resolve("_SUCCESS"));
    new GZIPOutputStream(Files.newOutputStream(seven.resolve("part-0.csv.gz"))).close();
    Files.writeString(seven.resolve("part-1.csv"), "time,won\n" + LABEL_MS + ",1\n");
    Files.writeString(seven.resolve(".part-1.csv.crc"), "crc");
    Path last = Files.writeString(none.resolve("part-0.csv"), "time,won\n" + LABEL_MS + ",0\n");
    assertEquals("1 0", counts(exactTime().run("", "--labels", folder.toString())));

    Files.writeString(last, "time,won\n" + LABEL_MS);
    assertRefused(
        last + ": line 2: has 1 of 2", () -> exactTime().run("", "--labels", folder.toString()));
  }

  @Test
  void parquetDoublesAndNanosecondsAreRead() throws Exception {
    Path file = folder.resolve("labels.parquet");
    String copy =
        "COPY (SELECT unnest([%s]) AS user, TIMESTAMP_NS '2026-01-01 11:59:59.123456789' AS time)"
            + " TO '"
            + file
            + "'";
    String[] arguments = {"--labels", file.toString(), "--time-zone", "UTC"};
    TrainingRun.duckDb(copy.formatted("7::DOUBLE, NULL, 'NaN'::DOUBLE"));
    assertEquals("1 0 0", counts(exactTime().run("", arguments)));

    TrainingRun.duckDb(copy.formatted("123456789::FLOAT"));
    assertRefused("may have been rounded", () -> exactTime().run("", arguments));
  }
}
