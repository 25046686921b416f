package io.byssus.views.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.expressions.JsonValues;
import io.byssus.proto.views.v1.FindRequest;
import io.byssus.proto.views.v1.FindResponse;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every page of generated queries on generated documents equals DuckDB's answer. */
class IndexesEqualSqlTest {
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
    try (Connection duck = DriverManager.getConnection("jdbc:duckdb:")) {
      update(duck, "SET threads = 1", List.of());
      update(duck, "SET TimeZone = 'UTC'", List.of());
      RandomRuns.of("IndexesEqualSqlTest", 18, Duration.ofSeconds(1), 1_000)
          .run(seed -> run(duck, seed));
    }
    assertTrue(compared > 0);
  }

  private void run(Connection duck, Seed seed) throws SQLException {
    random = new Random(seed.random().nextLong());
    Column column =
        List.of(Column.values()).get(Math.floorMod(seed.value(), Column.values().length));
    var index =
        new MemoryIndex(
            "[{name: both, by: g, orderBy: {n.v: %s}}, {name: all, orderBy: {n.v: %s}},"
                    .formatted(column.type, column.type)
                + " {name: equal, by: g}]");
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
    update(
        duck,
        "CREATE OR REPLACE TABLE t AS SELECT CAST(id AS INT) AS id, g, %s AS v FROM (VALUES %s) r(id, g, text)"
            .formatted(
                column.sql.formatted("text"),
                String.join(", ", Collections.nCopies(rows.size(), "(?, ?, CAST(? AS TEXT))"))),
        rows.values().stream().flatMap(List::stream).toList());
    for (int query = 0; query < 6; query++) {
      compare(duck, index, column, values);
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

  private void compare(Connection duck, MemoryIndex index, Column column, List<String> values)
      throws SQLException {
    FindRequest.Builder request =
        MemoryIndex.query(pick(List.of("both", "all", "all", "equal")))
            .setReverse(random.nextBoolean())
            .setLimit(pick(List.of(1, 3, 20)));
    List<String> conditions = new ArrayList<>();
    List<String> parameters = new ArrayList<>();
    if (!request.getIndex().equals("all")) {
      conditions.add("g = ?");
      parameters.add(request.setBy(pick(GROUPS)).getBy());
    }
    String direction = request.getReverse() ? " DESC" : "";
    String order = "id" + direction;
    if (!request.getIndex().equals("equal")) {
      order = "v" + direction + ", " + order;
      conditions.add("v IS NOT NULL");
      for (String operator : List.of(pick(List.of("", ">=", ">")), pick(List.of("", "<", "<=")))) {
        String bound = random.nextBoolean() ? pick(values) : value(column);
        switch (operator) {
          case ">=" -> request.setFrom(bound);
          case ">" -> request.setAfter(bound);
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

  private static void update(Connection duck, String sql, List<String> parameters)
      throws SQLException {
    try (PreparedStatement statement = prepare(duck, sql, parameters)) {
      statement.execute();
    }
  }

  private static PreparedStatement prepare(Connection duck, String sql, List<String> parameters)
      throws SQLException {
    PreparedStatement statement = duck.prepareStatement(sql);
    for (int i = 0; i < parameters.size(); i++) {
      statement.setString(i + 1, parameters.get(i));
    }
    return statement;
  }
}
