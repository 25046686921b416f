package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.cli.imports.ColumnOptions;
import io.byssus.cli.imports.ImportInput;
import io.byssus.cli.imports.InputFiles;
import io.byssus.cli.imports.InputOptions;
import io.byssus.cli.imports.RecordReader;
import io.byssus.testkit.RandomRuns;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * DuckDB writes files with random schemas, and the import must read the values that DuckDB reads.
 */
class ParquetDifferentialTest {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();
  private static final List<String> CODECS =
      List.of("uncompressed", "snappy", "gzip", "zstd", "lz4_raw");

  /** DuckDB prints some 32-bit floats with more digits than they need. */
  private static final Comparator<JsonNode> AS_FLOATS =
      Comparator.comparing(n -> n.isNumber() ? Float.toString(n.floatValue()) : n.toString());

  private static final String NUMBER = "@::VARCHAR";
  private static final String TEXT = "to_json(@::VARCHAR)::VARCHAR";
  private static final String FLOAT =
      "CASE WHEN isnan(@) THEN '\"NaN\"' WHEN isinf(@) THEN '\"-Infinity\"' ELSE @::VARCHAR END";
  private static final String FLOATS =
      "CASE # % 9 WHEN 0 THEN 'NaN'::DOUBLE WHEN 1 THEN '-inf'::DOUBLE"
          + " ELSE (# % 1999 - 999.5) / 7 * pow(10, (# % 61)::INT - 30) END";
  private static final String MICROS = "(# % 250000000000000000)::BIGINT - 30000000000000000";

  /**
   * A column type.
   *
   * @param value SQL for a value, in which {@code #} is a random unsigned 64-bit number
   * @param json SQL for the expected JSON text of the value {@code @}
   */
  private record Type(String value, String json) {
    String valueOf(String random) {
      return "CASE WHEN hash(#, 0) % 7 > 0 THEN $ END".replace("$", value).replace("#", random);
    }

    String jsonOf(String column) {
      return "CASE WHEN @ IS NULL THEN 'null' ELSE %s END".formatted(json).replace("@", column);
    }
  }

  private static final List<Type> SCALARS =
      List.of(
          new Type("# % 2 = 0", NUMBER),
          new Type("((# % 256)::INT - 128)::TINYINT", NUMBER),
          new Type("(# % 65536)::USMALLINT", NUMBER),
          new Type("((# >> 32)::BIGINT - 2147483648)::INT", NUMBER),
          new Type("(# >> 32)::UINTEGER", NUMBER),
          new Type("(#::HUGEINT - 9223372036854775808)::BIGINT", NUMBER),
          new Type("#", NUMBER),
          new Type("((# % 1999)::INT - 999 || '.05')::DECIMAL(8, 3)", NUMBER),
          new Type("('-0.0000000' || # % 1000)::DECIMAL(18, 12)", NUMBER),
          new Type("(if(# % 2 = 0, '-', '') || # || '.' || # % 999983)::DECIMAL(38, 9)", NUMBER),
          new Type(FLOATS, FLOAT),
          new Type("(" + FLOATS + ")::FLOAT", FLOAT),
          new Type("repeat(chr((# % 300)::INT) || '\"é😀', (# % 4)::INT)", TEXT),
          new Type("(['a', 'b'])[(# % 2)::INT + 1]::ENUM('a', 'b')", TEXT),
          new Type("md5(#::VARCHAR)::UUID", TEXT),
          new Type("DATE '1970-01-01' + ((# % 2000000)::INT - 700000)", TEXT),
          new Type("{'b': unhex(md5(#::VARCHAR))}", "'{\"b\":\"' || base64(@.b) || '\"}'"),
          new Type("json_object('n', #, 'l', [1.5, NULL])", NUMBER),
          new Type("make_timestamp(" + MICROS + ")::TIME", time("DATE '2000-01-01' + @", "", "")),
          new Type("epoch_ms((" + MICROS + ") // 1000)::TIMESTAMP_MS", timestamp("@", "")),
          new Type("make_timestamp(" + MICROS + ")", timestamp("@", "")),
          new Type("make_timestamp_ns((# >> 2)::BIGINT - (1::BIGINT << 61))", timestamp("@", "")),
          new Type(
              "make_timestamptz(" + MICROS + ")", timestamp("make_timestamp(epoch_us(@))", "Z")),
          new Type(
              "to_months((# % 99)::INT) + to_days(3) + to_milliseconds((# % 9999)::INT)",
              "json_object('months', 12 * year(@) + month(@), 'days', day(@),"
                  + " 'milliseconds', millisecond(@))::VARCHAR"));

  @TempDir Path folder;

  private static String timestamp(String value, String zone) {
    return time(value, "%Y-%m-%dT", zone);
  }

  private static String time(String value, String date, String zone) {
    return "'\"' || regexp_replace(strftime(%s, '%s%%H:%%M:%%S.%%n'), '(\\.0{9}|0{6}|000)$', '') || '%s\"'"
        .formatted(value, date, zone);
  }

  @Test
  @Tag("random")
  void theImportReadsWhatDuckDbReads() throws Exception {
    try (var duck = new DuckDb()) {
      RandomRuns.of("ParquetDifferentialTest", 1, 100).run(seed -> compare(duck, seed.random()));
    }
  }

  private void compare(DuckDb duck, RandomGenerator random) throws Exception {
    int rows = random.nextInt(10) == 0 ? random.nextInt(2_049, 5_000) : random.nextInt(100);
    List<String> values = new ArrayList<>(List.of("id"));
    List<String> json = new ArrayList<>(List.of("'{\"id\":' || id"));
    for (Type scalar : SCALARS) {
      Type type = nest(scalar, random.nextInt(3), random);
      String name = (scalar.value().endsWith("::FLOAT") ? "float" : "c") + values.size();
      // Few distinct values make the writer use a dictionary.
      int distinct = random.nextBoolean() ? 5 : rows + 1;
      values.add(
          type.valueOf("hash(id %% %d, %d)".formatted(distinct, random.nextInt())) + " AS " + name);
      json.add("',\"" + name + "\":' || " + type.jsonOf(name));
    }
    Path file =
        duck.write(
            folder.resolve("random.parquet"),
            "SELECT %s FROM range(%d) t(id)".formatted(String.join(", ", values), rows),
            "COMPRESSION " + CODECS.get(random.nextInt(CODECS.size())),
            "PARQUET_VERSION V" + random.nextInt(1, 3),
            "ROW_GROUP_SIZE 2048");
    List<String> expected =
        duck.strings("SELECT concat(%s, '}') FROM '%s'".formatted(String.join(", ", json), file));
    assertEquals(rows, expected.size());
    assertImported(expected, file);
  }

  private static Type nest(Type type, int depth, RandomGenerator random) {
    if (depth == 0) {
      return type;
    }
    Type inner = nest(type, depth - 1, random);
    String e = "e" + depth;
    String list =
        "list_transform(range((# %% 4)::INT), lambda %s: %s)"
            .formatted(e, inner.valueOf("hash(#, " + e + ")"));
    String join = "coalesce(array_to_string(list_transform(%s, lambda " + e + ": %s), ','), '')";
    return switch (random.nextInt(3)) {
      case 0 -> new Type(list, "'[' || " + join.formatted("@", inner.jsonOf(e)) + " || ']'");
      case 1 ->
          new Type(
              "{'f': " + inner.valueOf("hash(#, 1)") + "}",
              "'{\"f\":' || " + inner.jsonOf("(@).f") + " || '}'");
      default ->
          new Type(
              "map(range((# % 4)::INT), " + list + ")",
              "'{' || "
                  + join.formatted(
                      "map_entries(@)",
                      "'\"' || " + e + ".key || '\":' || " + inner.jsonOf("(" + e + ").value"))
                  + " || '}'");
    };
  }

  /** With 400 columns, a page of more than 62 KB exceeds its share of the heap. */
  @Test
  @Tag("slow")
  void pagesThatExceedTheHeapBudgetAreRead() throws Exception {
    List<String> columns = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      columns.add("NULL::INT AS c" + i);
    }
    String query =
        "SELECT id, repeat(md5(id::VARCHAR), 200 + id) AS plain, repeat('ab', 40000) AS same, %s"
            + " FROM range(20) t(id)";
    try (var duck = new DuckDb()) {
      for (String codec : CODECS) {
        Path file =
            duck.write(
                folder.resolve(codec),
                query.formatted(String.join(", ", columns)),
                "COMPRESSION " + codec);
        assertImported(duck.strings("SELECT to_json(t) FROM read_parquet('" + file + "') t"), file);
      }
    }
  }

  private static void assertImported(List<String> expected, Path file) throws Exception {
    var options = new InputOptions(Optional.empty(), Optional.empty(), Optional.empty(), List.of());
    try (ImportInput input =
        ImportInput.open(
            InputFiles.of(file, options).orElseThrow(),
            options,
            new ColumnOptions(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty()))) {
      RecordReader records = input.records(Optional.empty(), Optional.empty());
      for (String line : expected) {
        JsonNode row = JSON.readTree(line);
        JsonNode actual = JSON.readTree(records.next().orElseThrow().value());
        assertEquals(row.size(), actual.size());
        for (var column : row.properties()) {
          JsonNode value = actual.get(column.getKey());
          if (!column.getKey().startsWith("float") || !column.getValue().equals(AS_FLOATS, value)) {
            assertEquals(column.getValue(), value, column.getKey());
          }
        }
      }
      assertTrue(records.next().isEmpty());
    }
  }
}
