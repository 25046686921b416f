package io.byssus.changes.postgres;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Column types with random values, among them the extreme ones of each type. */
final class RandomTypes {
  /** Creates the user-defined types in the current schema. */
  static final String DEFINITIONS =
      """
      CREATE TYPE mood AS ENUM ('sad', 'it''s, ok', 'größer');
      CREATE TYPE pair AS (n int, m mood, t text);
      CREATE DOMAIN amount AS numeric(12, 3); CREATE DOMAIN counter AS int;
      CREATE DOMAIN nested AS counter; CREATE DOMAIN moment AS timestamptz;
      CREATE DOMAIN blob AS bytea; CREATE DOMAIN feeling AS mood
      """;

  /**
   * A type.
   *
   * @param value returns an SQL expression
   */
  record ColumnType(String sql, boolean isKey, Function<RandomGenerator, String> value) {
    String random(RandomGenerator random) {
      return "(" + value.apply(random) + ")::" + sql;
    }
  }

  private static final String CHARACTERS = "aZ0 '\"\\\t\n\r\b\f\013\001,{}()/~$%ßЖ日😀\u2028";
  private static final String MOOD = "(enum_range(NULL::mood))[%d]";

  static final List<ColumnType> ALL =
      List.of(
          key("smallint", r -> "" + (short) r.nextInt(), "-32768", "32767"),
          key("int", r -> "" + r.nextInt(), "-2147483648", "0"),
          key("bigint", r -> "" + r.nextLong(), "-9223372036854775808", "9223372036854775807"),
          key(
              "numeric",
              RandomTypes::decimal,
              "NaN",
              "Infinity",
              "-Infinity",
              "1.0",
              "1.00",
              "1e-300"),
          key("numeric(7, -2)", r -> "" + r.nextInt(100_000), "NaN"),
          key("real", r -> "" + Float.intBitsToFloat(r.nextInt()), "NaN", "-0", "-Infinity"),
          key(
              "float8",
              r -> "" + Double.longBitsToDouble(r.nextLong()),
              "Infinity",
              "5e-324",
              "-0"),
          key("boolean", r -> "" + r.nextBoolean(), "t"),
          key("text", RandomTypes::text, "", "\\N", "\\.", "~", "NULL"),
          key("varchar(40)", RandomTypes::text, " "),
          key("char(12)", RandomTypes::text, ""),
          key("bytea", RandomTypes::bytes, "\\x", "\\x00"),
          key("uuid", r -> new UUID(r.nextLong(), r.nextLong()).toString(), "0".repeat(32)),
          key("date", RandomTypes::date, "infinity", "-infinity", "4713-01-01 BC", "5874897-12-31"),
          key(
              "timestamp",
              RandomTypes::timestamp,
              "infinity",
              "0044-03-15 10:00 BC",
              "294276-12-31"),
          key("timestamptz", r -> timestamp(r) + "+05:30", "-infinity", "0001-01-01 00:00+14"),
          key("time", RandomTypes::time, "24:00"),
          key("timetz", r -> time(r) + "-03:30", "00:00+15:59"),
          key("interval", r -> r.nextInt(99) + " mons -3 days " + time(r), "-178000000 years", "0"),
          key("inet", r -> "10.0.0." + r.nextInt(256), "2001:db8::1/64"),
          key("varbit", r -> Long.toBinaryString(r.nextLong()), ""),
          key("bit(3)", r -> "10" + r.nextInt(2), "000"),
          key("money", r -> r.nextInt() + ".05", "-92233720368547758.08"),
          key("int[]", r -> "{" + r.nextInt() + ",NULL}", "{}", "[0:1][2:2]={{1},{2}}"),
          key("int4range", r -> "(" + r.nextInt(9) + ",)", "empty"),
          key("tstzrange", r -> "[" + timestamp(r) + "+01,infinity]", "(,)"),
          key("nummultirange", r -> "{[" + decimal(r) + ",)}", "{}"),
          key("jsonb", r -> "{\"b\": " + decimal(r) + ", \"a\": [null, \"\\n\"]}", "null", "1.10"),
          key("amount", r -> r.nextInt(1000) + ".1", "NaN"),
          key("nested", r -> "" + r.nextInt(), "0"),
          key("moment", r -> timestamp(r) + "-08", "infinity"),
          key("blob", RandomTypes::bytes, "\\xff"),
          key("public.citext", RandomTypes::text, "A", "a", "B"),
          new ColumnType("mood", true, r -> MOOD.formatted(1 + r.nextInt(3))),
          new ColumnType("feeling", true, r -> MOOD.formatted(1 + r.nextInt(3))),
          new ColumnType("mood[]", true, r -> "enum_range(NULL::mood)"),
          new ColumnType(
              "text[]", true, r -> "ARRAY[" + Session.literal(text(r)) + ", NULL, 'NULL']"),
          new ColumnType("json", false, r -> "'{\"a\":  1, \"a\": " + decimal(r) + "}'"),
          new ColumnType("point", false, r -> "point(" + r.nextDouble() + ", 1e300)"),
          new ColumnType("tsvector", false, r -> "'a:1 b:" + (1 + r.nextInt(9)) + "'"),
          new ColumnType("pair", false, r -> r.nextBoolean() ? "'(,,)'" : "'(1,,\"a,b\")'"),
          new ColumnType("text", false, RandomTypes::large),
          new ColumnType("bytea", false, r -> "decode(" + large(r) + ", 'hex')"),
          new ColumnType("jsonb", false, r -> "jsonb_build_array(" + large(r) + ")"));

  static final List<ColumnType> KEYS = ALL.stream().filter(ColumnType::isKey).toList();

  private RandomTypes() {}

  static <T> T oneOf(RandomGenerator random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** An expression for a text that does not compress, and is therefore stored out of line. */
  static String large(RandomGenerator random) {
    return "public.noise(%d, %d)".formatted(random.nextInt(1_000_000), 150 + random.nextInt(150));
  }

  private static ColumnType key(
      String sql, Function<RandomGenerator, String> usual, String... extremes) {
    return new ColumnType(
        sql,
        true,
        r -> Session.literal(r.nextInt(3) == 0 ? oneOf(r, List.of(extremes)) : usual.apply(r)));
  }

  private static String decimal(RandomGenerator r) {
    var digits = new BigInteger(1 + r.nextInt(200), new Random(r.nextLong()));
    return new BigDecimal(r.nextBoolean() ? digits : digits.negate(), r.nextInt(40))
        .toPlainString();
  }

  private static String text(RandomGenerator r) {
    int[] all = CHARACTERS.codePoints().toArray();
    return IntStream.range(0, r.nextInt(12))
        .mapToObj(i -> Character.toString(all[r.nextInt(all.length)]))
        .collect(Collectors.joining());
  }

  private static String bytes(RandomGenerator r) {
    var bytes = new byte[r.nextInt(90)];
    r.nextBytes(bytes);
    return "\\x" + HexFormat.of().formatHex(bytes);
  }

  private static String date(RandomGenerator r) {
    return "%04d-%02d-%02d".formatted(1 + r.nextInt(12_000), 1 + r.nextInt(12), 1 + r.nextInt(28));
  }

  private static String time(RandomGenerator r) {
    return "%02d:%02d:%02d.%d"
        .formatted(r.nextInt(24), r.nextInt(60), r.nextInt(60), r.nextInt(1_000_000));
  }

  private static String timestamp(RandomGenerator r) {
    return date(r) + " " + time(r);
  }
}
