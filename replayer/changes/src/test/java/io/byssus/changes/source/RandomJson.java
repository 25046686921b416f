package io.byssus.changes.source;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Generates statements that write MySQL's JSON to columns {@code a} and {@code b}. */
final class RandomJson {
  private static final int ROWS = 12;
  private static final int UPDATES = 60;

  private static final List<String> KEYS =
      List.of("a", "b", "é", "aa", "x y", "", "q\\\\\"", "1", "a.b");

  private static final List<String> SCALARS =
      List.of(
          "NULL",
          "TRUE",
          "FALSE",
          "-32768",
          "65535",
          "-2147483648",
          "4294967295",
          "CAST(65535 AS UNSIGNED)",
          "CAST(4294967295 AS UNSIGNED)",
          "-9223372036854775808",
          "18446744073709551615",
          "1.10",
          "-0.000",
          "-12345678901234567890.000000001",
          "0e0",
          "-0e0",
          "1e14",
          "1e15",
          "1e-15",
          "1e-16",
          "5e-324",
          "2e23",
          "1234567890123456.7e0",
          "1.7976931348623157e308",
          "''",
          "'Grüße 😀 /'",
          "'\"\\\\\\n\\t\\r\\b\\0\\Z'",
          "CHAR(12, 127 USING utf8mb4)",
          "REPEAT('x', 200)",
          "REPEAT('y', 70000)",
          "DATE '0999-12-31'",
          "TIME '-838:59:59'",
          "TIME '-00:00:01.5'",
          "TIMESTAMP '9999-12-31 23:59:59.999999'",
          "x'00ff'",
          "b'101'",
          "CAST(REPEAT('z', 100) AS BINARY)",
          "ST_GeomFromText('POINT(1 2.5)')");

  private final RandomGenerator random;

  RandomJson(RandomGenerator random) {
    this.random = random;
  }

  /** Replaces the table's rows, then updates parts of their documents. */
  String[] statements(String table) {
    List<String> sql = new ArrayList<>();
    sql.add("SET binlog_row_value_options = PARTIAL_JSON");
    sql.add("SET binlog_transaction_compression = " + (random.nextInt(3) == 0));
    sql.add("BEGIN");
    sql.add("DELETE FROM " + table);
    for (int id = 0; id < ROWS; id++) {
      sql.add(
          "INSERT INTO %s VALUES (%d, %s, 0, %s)".formatted(table, id, container(3), container(2)));
    }
    for (int i = 0; i < UPDATES; i++) {
      String column = pick(List.of("a", "b"));
      sql.add(
          "UPDATE %s SET n = n + 1, %s = %s WHERE id %% 3 = %d"
              .formatted(
                  table,
                  column,
                  change(random.nextBoolean() ? column : change(column)),
                  random.nextInt(3)));
    }
    sql.add("COMMIT");
    return sql.toArray(String[]::new);
  }

  private String change(String document) {
    return switch (random.nextInt(3)) {
      case 0 -> "JSON_REMOVE(%s, %s)".formatted(document, path());
      case 1 -> "JSON_REPLACE(%s, %s, %s)".formatted(document, path(), value(1));
      default ->
          "JSON_SET(%s, %s, %s, %s, %s)".formatted(document, path(), value(1), path(), value(0));
    };
  }

  private String path() {
    var path = new StringBuilder("'$");
    for (int steps = random.nextInt(1, 4); steps > 0; steps--) {
      path.append(
          random.nextBoolean()
              ? ".\"" + pick(KEYS) + "\""
              : pick(List.of("[0]", "[1]", "[2]", "[9]", "[last]", "[last-1]", "[last-9]")));
    }
    return path + "'";
  }

  private String value(int depth) {
    if (depth > 0 && random.nextBoolean()) {
      return container(depth);
    }
    return switch (random.nextInt(6)) {
      case 0 ->
          (random.nextDouble(1, 10) * (random.nextBoolean() ? 1 : -1))
              + "e"
              + random.nextInt(-20, 20);
      case 1 -> Long.toString(random.nextLong() >> random.nextInt(64));
      default -> pick(SCALARS);
    };
  }

  private String container(int depth) {
    boolean object = random.nextBoolean();
    return IntStream.range(0, random.nextInt(7))
        .mapToObj(
            i -> (object ? "'" + pick(KEYS).replace("\\", "") + "', " : "") + value(depth - 1))
        .collect(Collectors.joining(", ", object ? "JSON_OBJECT(" : "JSON_ARRAY(", ")"));
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
