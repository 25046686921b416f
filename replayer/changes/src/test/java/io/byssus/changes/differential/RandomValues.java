package io.byssus.changes.differential;

import io.byssus.changes.differential.Catalog.Column;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/**
 * SQL literals for columns, with a bias towards extremes. Sessions are not strict, so the server
 * clamps a value that is out of range.
 */
final class RandomValues {
  /** A number that only transactions that are rolled back insert. */
  static final String NEVER_COMMITTED = "1987654321";

  private static final List<String> TEXTS =
      List.of(
          "",
          " ",
          "a",
          "A",
          "a  ",
          "  a",
          "Grüße",
          "€ ŠŒ",
          "Привет",
          "αβγ",
          "שלום",
          "ไทย",
          "日本語",
          "한국어",
          "😀",
          "it's",
          "\"q\"",
          "back\\slash",
          "~/~",
          "¥‾―～",
          "two\nlines\t",
          "nul\0x",
          "\ufeffmark",
          "\u2028\u007f",
          "NULL",
          "[]{}@^`|");

  /** Ranges of code points, for the character sets that are not Unicode. */
  private static final int[][] SCRIPTS = {
    {0x20, 0x17f},
    {0x370, 0x6ff},
    {0x2010, 0x2670},
    {0x3000, 0x33ff},
    {0x4e00, 0x9fa5},
    {0xac00, 0xd7a3},
    {0xe000, 0xffe6},
    {0x1f300, 0x1f64f}
  };

  private final Choices choose;

  RandomValues(Choices choose) {
    this.choose = choose;
  }

  String of(Column column) {
    if (column.nullable() && choose.oneIn(8)) {
      return "NULL";
    }
    return switch (column.type()) {
      case "tinyint" -> integer(8, column);
      case "smallint" -> integer(16, column);
      case "mediumint" -> integer(24, column);
      case "int" -> integer(32, column);
      case "bigint" -> integer(64, column);
      case "decimal" -> decimal(column);
      case "float", "double" -> floating();
      case "bit" -> new BigInteger(1, bytes(8)).shiftRight(64 - column.length(1)).toString();
      case "year" -> choose.of("0", "1901", "1970", "2000", "2069", "2155");
      case "date" -> "'" + date() + "'";
      case "datetime" -> "'" + date() + " " + timeOfDay() + "'";
      case "timestamp" -> timestamp();
      case "time" -> time();
      case "enum" -> String.valueOf(choose.between(0, column.declared().split("','", -1).length));
      case "set" ->
          new BigInteger(1, bytes(8)).shiftRight(choose.of(List.of(0, 58, 62))).toString();
      case "uuid" -> "'" + uuid() + "'";
      case "inet4" ->
          "'" + choose.several(4, 4, ".", () -> choose.of("0", "1", "192", "255")) + "'";
      case "inet6" -> "'" + inet6() + "'";
      case "json" -> json();
      default -> {
        if (ServerText.GEOMETRIES.contains(column.type())) {
          yield geometry(column.type());
        }
        yield column.charset() == null ? binary() : text(column);
      }
    };
  }

  private String integer(int bits, Column column) {
    BigInteger min =
        column.isUnsigned() ? BigInteger.ZERO : BigInteger.ONE.shiftLeft(bits - 1).negate();
    BigInteger range = BigInteger.ONE.shiftLeft(bits);
    return switch (choose.between(0, 6)) {
      case 0 -> min.toString();
      case 1 -> min.add(range).subtract(BigInteger.ONE).toString();
      case 2 -> min.add(range.shiftRight(1)).toString();
      case 3 -> min.add(new BigInteger(1, bytes(8)).mod(range)).toString();
      default -> String.valueOf(choose.between(1, 30));
    };
  }

  private String decimal(Column column) {
    return choose.maybe(3, "-")
        + choose.of(
            "0",
            "0.1",
            "9".repeat(65),
            "0." + "0".repeat(choose.between(0, 30)) + "1",
            digits(choose.between(1, Math.min(27, column.length(10)))) + "." + digits(30));
  }

  private String digits(int count) {
    return choose.several(count, count, "", () -> String.valueOf(choose.between(0, 9)));
  }

  private String floating() {
    return choose.maybe(3, "-")
        + choose.of(
            "0e0",
            "0.1",
            "1.1",
            "16777217.5",
            "3.4028234e38",
            "1.17549435e-38",
            "1e-45",
            "2e23",
            "1.7976931348623157e308",
            "4.9e-324",
            "1e15",
            "1e-7",
            "123456.789",
            "0." + digits(17) + "e" + choose.between(-20, 20));
  }

  private String date() {
    return choose.of(
        "0000-00-00",
        "0000-01-01",
        "0001-01-01",
        "0099-12-31",
        "0999-12-31",
        "1000-01-01",
        "1500-02-28",
        "1582-10-10",
        "1883-11-18",
        "1969-12-31",
        "1970-01-01",
        "2020-00-00",
        "2021-04-00",
        "2021-02-30",
        "2024-02-29",
        "2026-03-29",
        "9999-12-31",
        format(
            "%04d-%02d-%02d",
            choose.between(1, 9999), choose.between(1, 12), choose.between(1, 28)));
  }

  private String timeOfDay() {
    return choose.of("00:00:00", "02:30:00", "23:59:59", "12:34:56") + fraction();
  }

  private String fraction() {
    return choose.of("", ".5", ".000001", ".01", ".001", "." + digits(choose.between(1, 6)));
  }

  private String timestamp() {
    return choose.of(
        "0",
        "FROM_UNIXTIME(1)",
        "FROM_UNIXTIME(0.5)",
        "FROM_UNIXTIME(2147483647)",
        "'2026-03-29 02:30:00" + fraction() + "'",
        "'" + choose.between(1971, 2037) + "-10-25 " + timeOfDay() + "'");
  }

  private String time() {
    return "'"
        + choose.maybe(2, "-")
        + choose.of("00:00:00", "00:00:01", "00:59:59", "24:00:00", "100:01:02", "838:59:59")
        + fraction()
        + "'";
  }

  private String uuid() {
    return choose.of(
        "00000000-0000-0000-0000-000000000000",
        "ffffffff-ffff-ffff-ffff-ffffffffffff",
        "123e4567-e89b-12d3-a456-426655440000",
        new UUID(choose.random().nextLong(), choose.random().nextLong()).toString(),
        UUID.nameUUIDFromBytes(bytes(4)).toString());
  }

  private String inet6() {
    return choose.oneIn(3)
        ? choose.of("::", "::1", "::ffff:192.0.2.1", "::192.0.2.1", "::ffff:0:0", "::1:0", "1::")
        : choose.several(8, 8, ":", () -> choose.of("0", "0", "1", "ffff", "db8"));
  }

  private String binary() {
    return switch (choose.between(0, 5)) {
      case 0 -> choose.of("''", "x'00'", "x'2020'", "x'610000'", "x'ff'");
      case 1 -> "REPEAT(x'" + HexFormat.of().formatHex(bytes(3)) + "', 150)";
      default -> "x'" + HexFormat.of().formatHex(bytes(choose.between(1, 16))) + "'";
    };
  }

  private byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    choose.random().nextBytes(bytes);
    return bytes;
  }

  private String text(Column column) {
    // MariaDB's JSON is such a column, with a check constraint.
    if (column.type().equals("longtext") && column.charset().equals("utf8mb4")) {
      return json();
    }
    if (column.key()) {
      return quoted(choose.of(TEXTS) + choose.between(0, 9));
    }
    return switch (choose.between(0, 6)) {
      case 0 -> "REPEAT(" + quoted(choose.of(TEXTS)) + ", 120)";
      case 1, 2 -> quoted(choose.several(1, 30, "", this::character));
      case 3 -> column.charset().matches("utf.*|ucs2") ? quoted(character()) : binary();
      default -> quoted(choose.of(TEXTS));
    };
  }

  private String character() {
    int[] script = SCRIPTS[choose.between(0, SCRIPTS.length - 1)];
    return Character.toString(choose.between(script[0], script[1]));
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "''").replace("\0", "\\0") + "'";
  }

  String json() {
    if (choose.mysql() && choose.oneIn(4)) {
      // MySQL stores these scalars with their SQL type.
      return "JSON_OBJECT('a', "
          + choose.of(
              "CAST('" + timeOfDay() + "' AS TIME(6))",
              "CAST(" + time() + " AS TIME)",
              "CAST('2026-03-29 " + timeOfDay() + "' AS DATETIME(6))",
              "DATE '0999-12-31'",
              "-1.50",
              "12345678901234567890123.000000001",
              "x'00ff'",
              "REPEAT('long ', 14000)")
          + ", 'b', JSON_ARRAY(1, 70000, TRUE))";
    }
    return quoted(json(3));
  }

  private String json(int depth) {
    return switch (choose.between(depth == 0 ? 2 : 0, depth == 3 ? 2 : 4)) {
      case 0 -> "[" + choose.several(0, 3, ", ", () -> json(depth - 1)) + "]";
      case 1 ->
          "{"
              + choose.several(
                  0,
                  3,
                  ",",
                  () -> choose.of("\"a\"", "\"b\"", "\"\"", "\"ü\\n\"") + ":" + json(depth - 1))
              + "}";
      case 2 ->
          choose.of(
              "null",
              "true",
              "false",
              "0",
              "-32769",
              "65535",
              "4294967295",
              "1.10",
              "1.0",
              "-0.0",
              "-9223372036854775808",
              "18446744073709551615",
              "1e15",
              "1e16",
              "1.5e-7",
              "2e23");
      case 3 ->
          choose.of("\"\"", "\"Grüße 😀\"", "\"a\\\"b\\\\/\"", "\"\\u0000\\b\\t\\u001f\\u007f\"");
      default -> floating();
    };
  }

  private String geometry(String type) {
    String srid = choose.of("0", "0", "3857", "4326");
    return "ST_GeomFromText('" + shape(type, srid.equals("4326")) + "', " + srid + ")";
  }

  private String shape(String type, boolean degrees) {
    String x = degrees ? "12.5" : choose.of("-1", "0.1", "1e15", "1e-7", "123456789.125", "2e23");
    String point = x + " " + choose.of("0", "2.5", "-33.333333333333336");
    String ring = "((0 0," + point + ",7 8,0 0))";
    return switch (type) {
      case "point" -> "POINT(" + point + ")";
      case "linestring" -> "LINESTRING(" + point + ",1 1)";
      case "polygon" -> "POLYGON" + ring;
      case "multipoint" -> "MULTIPOINT(" + point + ",1 1)";
      case "multilinestring" -> "MULTILINESTRING((" + point + ",1 1),(2 2,3 3))";
      case "multipolygon" -> "MULTIPOLYGON(" + ring + "," + ring + ")";
      case "geometry" ->
          shape(choose.of("point", "polygon", "multipoint", "geometrycollection"), degrees);
      default ->
          choose.oneIn(4)
              ? "GEOMETRYCOLLECTION EMPTY"
              : "GEOMETRYCOLLECTION(POINT(" + point + ")," + shape("multipoint", degrees) + ")";
    };
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static String format(String format, Object... arguments) {
    return String.format(Locale.ROOT, format, arguments);
  }
}
