package io.byssus.views.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.expressions.JsonValues;
import io.byssus.proto.views.v1.FindResponse;
import io.byssus.proto.views.v1.QueryRequest;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Every page of generated queries on generated and real documents equals DuckDB's answer. */
class IndexesEqualSqlTest {
  /** Names a folder with the NASA log and Sakila. */
  private static final String DATA = "byssus.data";

  private static final List<String> GROUPS = List.of("NL", "", "~", "a/b", "7", "07", "\0é");

  /** An index type, and the SQL that converts the same text independently. */
  private enum Column {
    DECIMAL("number", "CAST(%s AS DECIMAL(38, 9))"),
    HUGE("number", "CAST(%s AS BIGNUM)"),
    DOUBLE("number", "CAST(%s AS DOUBLE)"),
    TEXT("text", "%s"),
    TIMESTAMP(
        "time",
        "CAST(trim(regexp_replace(%s, '^(.{10})T?(.*) BC$', '\\1 (BC) \\2')) AS TIMESTAMPTZ)"),
    DURATION("time", "CAST(%s AS INTERVAL)");

    final String type;
    final String sql;

    Column(String type, String sql) {
      this.type = type;
      this.sql = sql;
    }
  }

  private Random random;
  private long compared;

  @Test
  @Tag("random")
  void pagesEqualDuckDb() throws SQLException {
    try (Connection duck = connect()) {
      RandomRuns.of("IndexesEqualSqlTest", 25, 1_000).run(seed -> run(duck, seed));
    }
    assertTrue(compared > 0);
  }

  @Test
  @Tag("random")
  void compositeIndexesListsAndFiltersEqualDuckDb() throws SQLException {
    try (Connection duck = connect()) {
      RandomRuns.of("IndexesEqualSqlTest composite", 25, 1_000)
          .run(seed -> compared += new PostsRun(duck, new Random(seed.random().nextLong())).run());
    }
    assertTrue(compared > 0);
  }

  @Test
  @EnabledIfSystemProperty(named = DATA, matches = ".+")
  void theNasaLogEqualsDuckDb() throws Exception {
    List<String[]> lines =
        data("nasa-http-1995-08-01.tsv.gz").lines().skip(1).map(l -> l.split("\t", -1)).toList();
    assertEquals(30_969, lines.size());
    compareReal(Column.DECIMAL, lines, cells -> cells[0], cells -> cells[6]);
    compareReal(Column.TEXT, lines, cells -> cells[5], cells -> cells[4]);
    compareReal(
        Column.TIMESTAMP,
        lines,
        cells -> cells[4],
        cells -> Instant.ofEpochSecond(Long.parseLong(cells[2])).toString());
  }

  @Test
  @EnabledIfSystemProperty(named = DATA, matches = ".+")
  void sakilaEqualsDuckDb() throws Exception {
    String dump = data("sakila-data.sql.gz");
    List<MatchResult> payments = rows(dump, "payment", "(\\d+),\\d+,\\w+,'([\\d.]+)'");
    List<MatchResult> rentals = rows(dump, "rental", "'[^']+',\\d+,(\\d+),(?:NULL|'([^']+)')");
    List<MatchResult> films = rows(dump, "film", "'([^']+)',.*?,'(G|PG|PG-13|R|NC-17)'");
    assertEquals(
        List.of(16_049, 16_044, 1_000), List.of(payments.size(), rentals.size(), films.size()));
    compareReal(Column.DECIMAL, payments, row -> row.group(1), row -> row.group(2));
    compareReal(Column.TIMESTAMP, rentals, row -> row.group(1), row -> row.group(2));
    compareReal(Column.TEXT, films, row -> row.group(2), row -> row.group(1));
  }

  private static String data(String file) throws IOException {
    try (var in =
        new GZIPInputStream(Files.newInputStream(Path.of(System.getProperty(DATA), file)))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  /** The rows of a table in a dump; the pattern matches the columns after the primary key. */
  private static List<MatchResult> rows(String dump, String table, String columns) {
    int start = dump.indexOf("INSERT INTO " + table + " ");
    return Pattern.compile("\\(\\d+," + columns)
        .matcher(dump)
        .region(start, dump.indexOf("COMMIT", start))
        .results()
        .toList();
  }

  private <T> void compareReal(
      Column column, List<T> records, Function<T, String> group, Function<T, String> value)
      throws SQLException {
    random = new Random(records.size());
    MemoryIndex index = index(column);
    List<List<String>> rows = new ArrayList<>();
    for (T one : records) {
      index.put(rows.size(), document(column, group.apply(one), value.apply(one)));
      rows.add(Arrays.asList("" + rows.size(), group.apply(one), value.apply(one)));
    }
    assertEquals(List.of(), index.plan.warnings(index));
    List<String> groups = records.stream().map(group).toList();
    List<String> values = records.stream().map(value).filter(Objects::nonNull).toList();
    compared = 0;
    try (Connection duck = connect()) {
      load(duck, column, rows);
      for (int query = 0; query < 30; query++) {
        compare(duck, index, column, groups, values);
      }
    }
    assertTrue(compared > rows.size(), compared + " documents were compared");
  }

  private static Connection connect() throws SQLException {
    Connection duck = DriverManager.getConnection("jdbc:duckdb:");
    update(duck, "SET threads = 1", List.of());
    update(duck, "SET TimeZone = 'UTC'", List.of());
    return duck;
  }

  private static MemoryIndex index(Column column) {
    return new MemoryIndex(
        "[{name: both, by: g, orderBy: {n.v: %s}}, {name: all, orderBy: {n.v: %s}},"
                .formatted(column.type, column.type)
            + " {name: equal, by: g}]");
  }

  /** Replaces the table t; each row has an id, a group and a value. */
  private static void load(Connection duck, Column column, List<List<String>> rows)
      throws SQLException {
    String statement = "CREATE OR REPLACE TABLE t AS";
    for (int from = 0; from < rows.size(); from += 500) {
      List<List<String>> batch = rows.subList(from, Math.min(rows.size(), from + 500));
      update(
          duck,
          "%s SELECT CAST(id AS INT) AS id, g, %s AS v FROM (VALUES %s) r(id, g, text)"
              .formatted(
                  statement,
                  column.sql.formatted("text"),
                  String.join(", ", Collections.nCopies(batch.size(), "(?, ?, CAST(? AS TEXT))"))),
          batch.stream().flatMap(List::stream).toList());
      statement = "INSERT INTO t";
    }
  }

  private void run(Connection duck, Seed seed) throws SQLException {
    random = new Random(seed.random().nextLong());
    Column column =
        List.of(Column.values()).get(Math.floorMod(seed.value(), Column.values().length));
    MemoryIndex index = index(column);
    List<String> values = Stream.generate(() -> value(column)).limit(25).toList();
    Map<Integer, List<String>> rows = new TreeMap<>();
    for (int change = 0; change < 80; change++) {
      int id = random.nextInt(-10, 40);
      List<String> row = new ArrayList<>(List.of("" + id, pick(GROUPS), pick(values)));
      if (random.nextInt(6) == 0) {
        row.set(random.nextInt(1, 3), null);
      }
      rows.put(id, row);
      index.put(id, document(column, row.get(1), row.get(2)));
      if (change > 0 && rows.size() > 1 && random.nextInt(8) == 0) {
        rows.remove(id);
        index.put(id, null);
      }
    }
    load(duck, column, List.copyOf(rows.values()));
    for (int query = 0; query < 6; query++) {
      compare(duck, index, column, GROUPS, values);
    }
  }

  private String document(Column column, String group, String value) {
    boolean bare =
        value != null
            && column.type.equals("number")
            && Character.isDigit(value.charAt(value.length() - 1))
            && random.nextBoolean();
    return "{\"skipped\":[{\"g\":1}],\"g\":%s,\"n\":%s}"
        .formatted(
            "7".equals(group) && random.nextBoolean() ? "7" : json(group),
            value == null
                ? pick(List.of("null", "{}", "{\"v\":null}"))
                : "{\"v\":" + (bare ? value : json(value)) + "}");
  }

  private void compare(
      Connection duck, MemoryIndex index, Column column, List<String> groups, List<String> values)
      throws SQLException {
    QueryRequest.Builder request =
        MemoryIndex.query(pick(List.of("both", "all", "all", "equal")))
            .setReverse(random.nextBoolean())
            .setLimit(pick(List.of(1, 3, 20)));
    List<String> conditions = new ArrayList<>();
    List<String> parameters = new ArrayList<>();
    if (!request.getIndex().equals("all")) {
      conditions.add("g = ?");
      parameters.add(request.addBy(pick(groups)).getBy(0));
    }
    String direction = request.getReverse() ? " DESC" : "";
    String order = "id" + direction;
    if (!request.getIndex().equals("equal")) {
      order = "v" + direction + (request.getReverse() ? " NULLS FIRST, " : " NULLS LAST, ") + order;
      conditions.add("TRUE");
      for (String operator : List.of(pick(List.of("", ">=", ">")), pick(List.of("", "<", "<=")))) {
        String bound = random.nextBoolean() ? pick(values) : value(column);
        switch (operator) {
          case ">=" -> request.setFrom(bound);
          case ">" -> request.setAbove(bound);
          case "<" -> request.setTo(bound);
          case "<=" -> request.setThrough(bound);
          default -> {
            continue;
          }
        }
        conditions.add("v " + operator + " " + column.sql.formatted("CAST(? AS TEXT)"));
        parameters.add(bound);
      }
    }
    String sql =
        "SELECT id FROM t WHERE " + String.join(" AND ", conditions) + " ORDER BY " + order;
    List<String> expected = new ArrayList<>();
    try (PreparedStatement statement = prepare(duck, sql, parameters);
        ResultSet result = statement.executeQuery()) {
      while (result.next()) {
        expected.add(result.getString(1));
      }
    }
    int at = 0;
    do {
      FindResponse page = index.page(request).join();
      int end = Math.min(expected.size(), at + request.getLimit());
      assertEquals(
          expected.subList(at, end),
          page.getDocumentsList().stream().map(found -> found.getPartitionKey()).toList(),
          () -> column + " " + sql + " " + parameters + " " + index.documents);
      assertEquals(end == expected.size(), page.getNextPageToken().isEmpty());
      request.setPageToken(page.getNextPageToken());
      compared += end - at;
      at = end;
    } while (at < expected.size());
  }

  private String value(Column column) {
    return switch (column) {
      case DECIMAL -> new BigDecimal(integer(90), random.nextInt(10)).toPlainString();
      case HUGE -> integer(3_000).toString();
      case DOUBLE ->
          random.nextInt(4) == 0
              ? pick(List.of("NaN", "Infinity", "-Infinity", "0.0", "-0.0", "4.9E-324", "1E308"))
              : Double.toString(random.nextGaussian() * Math.pow(10, random.nextInt(-300, 300)));
      case TEXT -> text();
      case TIMESTAMP -> random.nextInt(12) == 0 ? pick(List.of("infinity", "-infinity")) : date();
      case DURATION -> pick(List.of("", "-")) + clock(pick(List.of(0, 0, 9, 25, 100, 838)));
    };
  }

  private BigInteger integer(int maxBits) {
    BigInteger number = new BigInteger(random.nextInt(random.nextBoolean() ? 5 : maxBits), random);
    return random.nextBoolean() ? number : number.negate();
  }

  private String text() {
    var text = new StringBuilder(pick(List.of("", "", "x".repeat(70))));
    for (int i = random.nextInt(4); i > 0; i--) {
      text.append(pick(List.of("\0", "\1", "\2", "0", "1", "9", "a", "/", "é", "\uffff", "😀")));
    }
    return text.toString();
  }

  private String date() {
    boolean bc = random.nextInt(6) == 0;
    String date =
        pick(bc ? List.of("0001", "0044") : List.of("0001", "0999", "2025", "2026", "12026"))
            + pick(List.of("-01-01", "-02-28", "-03-01", "-12-31"));
    String zone = pick(bc ? List.of("", "Z") : List.of("", "Z", "Z", "+02:00", "-05:30"));
    String time = random.nextInt(4) == 0 ? "" : "T" + clock(pick(List.of(0, 2, 23))) + zone;
    return date + time + (bc ? " BC" : "");
  }

  private String clock(int hour) {
    return String.format(
        Locale.ROOT,
        "%02d:%02d:%02d%s",
        hour,
        pick(List.of(0, 30, 59)),
        pick(List.of(0, 0, 59)),
        pick(List.of("", "", ".5", ".05", ".000001", ".999999")));
  }

  private static String json(String text) {
    return new String(JsonValues.write(text), UTF_8);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  static void update(Connection duck, String sql, List<String> parameters) throws SQLException {
    try (PreparedStatement statement = prepare(duck, sql, parameters)) {
      statement.execute();
    }
  }

  static PreparedStatement prepare(Connection duck, String sql, List<String> parameters)
      throws SQLException {
    PreparedStatement statement = duck.prepareStatement(sql);
    for (int i = 0; i < parameters.size(); i++) {
      statement.setString(i + 1, parameters.get(i));
    }
    return statement;
  }
}
