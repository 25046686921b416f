package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.keys.TableName;
import io.byssus.mariadb.EmbeddedMariaDb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every column type, as a snapshot and as the binlog have it, against the table in
 * ops/docs/details/capture.md.
 */
@Tag("integration")
class ColumnTypesTest {
  /** A column's type, a value in SQL, and that value in the topic. */
  private record Sample(String type, String sql, String json) {}

  private static final List<Sample> SAMPLES =
      List.of(
          new Sample("TINYINT", "-128", "-128"),
          new Sample("TINYINT UNSIGNED", "255", "255"),
          new Sample("BOOLEAN", "TRUE", "1"),
          new Sample("SMALLINT", "-32768", "-32768"),
          new Sample("SMALLINT UNSIGNED", "65535", "65535"),
          new Sample("MEDIUMINT", "-8388608", "-8388608"),
          new Sample("MEDIUMINT UNSIGNED", "16777215", "16777215"),
          new Sample("INT", "-2147483648", "-2147483648"),
          new Sample("INT UNSIGNED", "4294967295", "4294967295"),
          new Sample("BIGINT", "-9223372036854775808", "\"-9223372036854775808\""),
          new Sample("BIGINT UNSIGNED", "18446744073709551615", "\"18446744073709551615\""),
          new Sample("DECIMAL(10,2)", "-0.10", "\"-0.10\""),
          new Sample(
              "DECIMAL(65,30)",
              "12345678901234567890123456789012345.000000000000000000000000000001",
              "\"12345678901234567890123456789012345.000000000000000000000000000001\""),
          new Sample("FLOAT", "16777217.5", "1.6777218E7"),
          new Sample("DOUBLE", "0.1", "0.1"),
          new Sample("BIT(1)", "b'1'", "\"AQ==\""),
          new Sample("BIT(12)", "b'100000000011'", "\"CAM=\""),
          new Sample("DATE", "'0999-12-31'", "\"0999-12-31\""),
          new Sample("DATETIME", "'2026-03-29 02:30:00'", "\"2026-03-29T02:30:00\""),
          new Sample(
              "DATETIME(6)", "'9999-12-31 23:59:59.999999'", "\"9999-12-31T23:59:59.999999\""),
          new Sample("TIMESTAMP", "'2026-07-01 12:00:00'", "\"2026-07-01T12:00:00Z\""),
          new Sample(
              "TIMESTAMP(6)", "'2026-03-29 02:30:00.000001'", "\"2026-03-29T02:30:00.000001Z\""),
          new Sample("DATE", "'0000-00-00'", "\"0000-00-00\""),
          new Sample("DATETIME(3)", "0", "\"0000-00-00T00:00:00\""),
          new Sample("TIMESTAMP", "0", "\"0000-00-00T00:00:00Z\""),
          new Sample("TIME", "'-838:59:59'", "\"-838:59:59\""),
          new Sample("TIME(6)", "'25:00:00.5'", "\"25:00:00.5\""),
          new Sample("YEAR", "1901", "1901"),
          new Sample("CHAR(5)", "'a  '", "\"a\""),
          new Sample("VARCHAR(20)", "'Grüße 😀  '", "\"Grüße 😀  \""),
          new Sample("VARCHAR(20) CHARACTER SET latin1", "'Grüße €'", "\"Grüße €\""),
          new Sample("VARCHAR(20) CHARACTER SET ucs2", "'Grüße'", "\"Grüße\""),
          new Sample("TINYTEXT", "'a'", "\"a\""),
          new Sample("TEXT", "'two\\nlines'", "\"two\\nlines\""),
          new Sample("MEDIUMTEXT", "''", "\"\""),
          new Sample("LONGTEXT", "'日本'", "\"日本\""),
          new Sample("BINARY(4)", "x'00FF00'", "\"AP8AAA==\""),
          new Sample("VARBINARY(4)", "x'00FF00'", "\"AP8A\""),
          new Sample("TINYBLOB", "x'00'", "\"AA==\""),
          new Sample("BLOB", "x'FFFE'", "\"//4=\""),
          new Sample("MEDIUMBLOB", "''", "\"\""),
          new Sample("LONGBLOB", "'a'", "\"YQ==\""),
          new Sample("ENUM('small','it''s, big')", "'it''s, big'", "\"it's, big\""),
          new Sample("SET('a','b','c')", "'c,a'", "\"a,c\""),
          new Sample(
              "JSON", "'{\"b\": 1.10, \"a\": [null]}'", "\"{\\\"b\\\": 1.10, \\\"a\\\": [null]}\""),
          new Sample(
              "UUID",
              "'123e4567-e89b-12d3-a456-426655440000'",
              "\"123e4567-e89b-12d3-a456-426655440000\""),
          new Sample("INET4", "'192.0.2.1'", "\"192.0.2.1\""),
          new Sample("INET6", "'2001:db8::1'", "\"2001:db8::1\""),
          new Sample("POINT", "ST_PointFromText('POINT(1 2.5)')", "\"POINT(1 2.5)\""),
          new Sample(
              "GEOMETRY", "ST_GeomFromText('LINESTRING(0 0,1 1)')", "\"LINESTRING(0 0,1 1)\""));

  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void snapshotAndBinlogAgreeOnEveryType() throws Exception {
    EmbeddedMariaDb database = Servers.mariadb();
    List<String> columns = new ArrayList<>();
    for (int i = 0; i < SAMPLES.size(); i++) {
      columns.add("c" + i + " " + SAMPLES.get(i).type + " NULL");
    }
    String values = SAMPLES.stream().map(Sample::sql).collect(Collectors.joining(", "));
    String nulls = SAMPLES.stream().map(s -> "NULL").collect(Collectors.joining(", "));
    database.execute(
        "CREATE DATABASE types",
        "SET time_zone = '+00:00', sql_mode = ''",
        "CREATE TABLE types.t(id INT PRIMARY KEY, " + String.join(", ", columns) + ")",
        "INSERT INTO types.t VALUES (1, " + values + "), (2, " + nulls + ")");
    try (var capture = Capture.of("types", Capture.spec(database.port(), "types.t"))) {
      List<Capture.Written> snapshot = capture.until(Capture.Written::isEnd);
      database.execute(
          "SET time_zone = '+00:00', sql_mode = ''",
          "INSERT INTO types.t VALUES (3, " + values + "), (4, " + nulls + ")");
      List<Capture.Written> all = capture.until(r -> r.key().equals("{\"id\":4}"));
      List<String> problems = new ArrayList<>();
      JsonNode copied = row(snapshot, 1);
      JsonNode followed = row(all, 3);
      for (int i = 0; i < SAMPLES.size(); i++) {
        Sample sample = SAMPLES.get(i);
        check(sample, "snapshot", copied.get("c" + i), problems);
        check(sample, "binlog", followed.get("c" + i), problems);
        for (int id : List.of(2, 4)) {
          if (!row(all, id).get("c" + i).isNull()) {
            problems.add(sample.type + ": NULL is " + row(all, id).get("c" + i) + " in row " + id);
          }
        }
      }
      assertEquals("", String.join("\n", problems));
      Map<String, String> read = new TreeMap<>();
      try (TableRows rows = Capture.rows(Capture.spec(database.port(), "types.t"))) {
        var table = new TableName("types", "t");
        assertTrue(rows.open(table));
        rows.after(
            Optional.empty(),
            10,
            row -> read.put(row.key().partitionKey(), row.json().toStringUtf8()));
        assertEquals(Mirror.of(table, all), read, "rows as a verification reads them");
      }
    }
  }

  @Test
  void theTableInTheReadmeIsOfTheseSamples() throws IOException {
    String table =
        SAMPLES.stream()
            .map(s -> "| `" + s.type + "` | `" + s.json + "` |\n")
            .collect(Collectors.joining());
    assertTrue(
        Files.readString(Path.of("../../ops/docs/details/capture.md")).contains(table),
        "ops/docs/details/capture.md must have this table:\n" + table);
  }

  private static void check(Sample sample, String way, JsonNode value, List<String> problems) {
    if (!String.valueOf(value).equals(sample.json)) {
      problems.add(sample.type + ": " + sample.json + " is " + value + " by the " + way);
    }
  }

  private static JsonNode row(List<Capture.Written> records, int id) throws IOException {
    String key = "{\"id\":" + id + "}";
    for (Capture.Written record : records) {
      if (record.key().equals(key)) {
        return JSON.readTree(record.value()).get("after");
      }
    }
    throw new AssertionError(key + " is not among " + records);
  }
}
