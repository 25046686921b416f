package io.byssus.changes.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Column types in all their spellings, and character set clauses. */
final class RandomTypes {
  /** One of the server's collations. */
  record Collation(String name, String charset) {}

  private static final List<String> OPTIONS =
      List.of(
          "a",
          "B",
          "it''s",
          "",
          "1",
          "0",
          " lead",
          "two words",
          "Grüße",
          "日本",
          "q\"uote",
          "(x)",
          "back\\\\slash",
          "end\\\\",
          "line\\nbreak",
          "tab\\t",
          "100%",
          "😀",
          "NULL",
          "a`b",
          "/* c */");

  private final Choices choose;
  private final List<Collation> collations;

  RandomTypes(Choices choose, List<Collation> collations) {
    this.choose = choose;
    this.collations = collations;
  }

  /** A clause for a database, a table or a column; may be empty. */
  String charset() {
    String charset =
        choose.oneIn(2)
            ? choose.of("latin1", "utf8mb4", "utf8mb3", "binary", "cp1251", "utf16")
            : choose.of(collations.stream().map(Collation::charset).distinct().toList());
    String collation =
        choose.of(collations.stream().filter(c -> c.charset.equals(charset)).toList()).name;
    return choose.of(
        "",
        "",
        " CHARACTER SET " + charset,
        " CHARSET " + charset.toUpperCase(Locale.ROOT).replace("UTF8MB3", "utf8"),
        " COLLATE `" + collation + "`",
        " COLLATE '" + collation.replace("utf8mb3", "utf8") + "'",
        " CHARACTER SET " + charset + " COLLATE `" + collation + "`");
  }

  /** A type that a key can have without a prefix length. */
  String key() {
    return switch (choose.between(0, 11)) {
      case 0, 1 -> integer();
      case 2 -> choose.of("VARCHAR(20)", "CHAR(8)") + charset();
      case 3 -> choose.of("BINARY(16)", "VARBINARY(12)", "BIT(20)", "DECIMAL(12,3)");
      // The server compares a YEAR(2) without its century.
      case 4 -> temporal().replace("YEAR(2)", "YEAR");
      case 5 -> choose.mysql() ? "CHAR(36)" : choose.of("UUID", "INET6", "INET4");
      case 6 -> choose.of("ENUM('z', 'it''s', 'a')", "SET('b', 'a')", "DOUBLE", "INT");
      default -> "INT";
    };
  }

  String any() {
    return switch (choose.between(0, 13)) {
      case 0, 1, 2 -> integer();
      case 3 -> decimal();
      case 4 -> floating();
      case 5, 6 -> temporal();
      case 7, 8, 9 -> text();
      case 10 -> bytes();
      case 11 -> options();
      case 12 -> choose.mysql() ? "JSON" : choose.of("JSON", "UUID", "INET6", "INET4");
      default -> choose.oneIn(2) ? "JSON" : geometry();
    };
  }

  private String sign() {
    return choose.of(
        "", "", " SIGNED", " UNSIGNED", " unsigned", " ZEROFILL", " UNSIGNED ZEROFILL");
  }

  private String integer() {
    if (choose.oneIn(10)) {
      return choose.of("BOOL", "BOOLEAN", "TINYINT(1)", "TINYINT(1) UNSIGNED");
    }
    return choose.of(
            "TINYINT",
            "INT1",
            "SMALLINT",
            "INT2",
            "MEDIUMINT",
            "INT3",
            "MIDDLEINT",
            "INT",
            "INTEGER",
            "integer",
            "INT4",
            "BIGINT",
            "INT8")
        + choose.maybe(3, "(" + choose.between(1, 20) + ")")
        + sign();
  }

  private String decimal() {
    int digits = choose.between(1, 65);
    int scale = choose.between(0, Math.min(digits, choose.mysql() ? 30 : 38));
    return choose.of("DECIMAL", "DEC", "NUMERIC", "FIXED")
        + choose.of("", "(" + digits + ")", "(" + digits + "," + scale + ")", "(10,2)")
        + sign();
  }

  private String floating() {
    return choose.of(
            "FLOAT",
            "FLOAT4",
            "FLOAT(10)",
            "FLOAT(30)",
            "FLOAT(9,3)",
            "DOUBLE",
            "FLOAT8",
            "DOUBLE PRECISION",
            "DOUBLE(16,4)",
            "REAL",
            "REAL(12,2)")
        + sign();
  }

  private String temporal() {
    String fraction = choose.maybe(2, "(" + choose.between(0, 6) + ")");
    return choose.of(
        "DATE",
        "DATETIME" + fraction,
        "DATETIME" + fraction,
        "TIMESTAMP" + fraction,
        "TIME" + fraction,
        choose.of("YEAR", "YEAR(4)", "SQL_TSI_YEAR", choose.mysql() ? "YEAR" : "YEAR(2)"));
  }

  private String text() {
    String length = "(" + choose.of("0", "1", "10", "64", "100", "255") + ")";
    if (choose.oneIn(8)) {
      return choose.of(
              "NCHAR",
              "NVARCHAR",
              "NATIONAL CHAR",
              "NATIONAL VARCHAR",
              "NCHAR VARYING",
              "NCHAR VARCHAR",
              "NATIONAL CHARACTER VARYING")
          + length;
    }
    String type =
        choose.oneIn(2)
            ? choose.of("CHAR", "CHARACTER", "VARCHAR", "CHAR VARYING", "CHARACTER VARYING")
                + length
            : choose.of(
                "CHAR",
                "VARCHAR(700)",
                "TINYTEXT",
                "TEXT",
                "TEXT(100)",
                "MEDIUMTEXT",
                "LONGTEXT",
                "LONG",
                "LONG VARCHAR",
                "LONG CHAR VARYING");
    return type
        + (type.matches("VARCHAR.*|.*TEXT") ? compressed() : "")
        + (choose.oneIn(8) ? choose.of(" BINARY", " ASCII", " UNICODE", " BYTE") : charset());
  }

  private String compressed() {
    return choose.mysql() || !choose.oneIn(12)
        ? ""
        : choose.of(" COMPRESSED", " COMPRESSED=zlib", " /*M!100301 COMPRESSED*/");
  }

  private String bytes() {
    return choose.oneIn(2)
        ? choose.of("BINARY", "BINARY(7)", "BIT", "BIT(64)", "BIT(" + choose.between(1, 64) + ")")
        : choose.of(
                "VARBINARY(9)",
                "VARBINARY(300)",
                "TINYBLOB",
                "BLOB",
                "BLOB(70000)",
                "MEDIUMBLOB",
                "LONGBLOB",
                "LONG VARBINARY")
            + compressed();
  }

  private String options() {
    boolean set = choose.oneIn(2);
    if (choose.oneIn(6)) {
      return IntStream.range(0, set ? 64 : 300)
          .mapToObj(i -> "'o" + i + "'")
          .collect(Collectors.joining(",", set ? "SET(" : "ENUM(", ")"));
    }
    List<String> left = new ArrayList<>(OPTIONS);
    if (!set) {
      left.addAll(List.of("a, b", "c\\\\,d"));
    }
    return (set ? "SET(" : "ENUM(")
        + choose.several(
            1, 6, ", ", () -> "'" + left.remove(choose.between(0, left.size() - 1)) + "'")
        + ")"
        + choose.maybe(3, charset());
  }

  private String geometry() {
    return choose.of(
        "GEOMETRY",
        "GEOMETRY",
        "POINT",
        "LINESTRING",
        "POLYGON",
        "MULTIPOINT",
        "MULTILINESTRING",
        "MULTIPOLYGON",
        "GEOMETRYCOLLECTION");
  }
}
