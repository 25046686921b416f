package io.byssus.simulation.types;

import static io.byssus.simulation.types.Family.BINARY;
import static io.byssus.simulation.types.Family.BOOLEAN;
import static io.byssus.simulation.types.Family.FLOAT;
import static io.byssus.simulation.types.Family.NUMBER;
import static io.byssus.simulation.types.Family.TEXT;
import static io.byssus.simulation.types.Family.TIME;
import static io.byssus.simulation.types.SqlType.Use.JOIN;
import static io.byssus.simulation.types.SqlType.Use.JOIN_WITH_KEY;
import static io.byssus.simulation.types.SqlType.Use.PRIMARY_KEY;
import static io.byssus.simulation.types.SqlType.Use.VALUE;

import java.util.List;

/**
 * A column type with awkward values.
 *
 * @param operand converts the column {@code $} to the value that the manual orders and compares
 * @param literals in SQL
 */
record SqlType(String declared, Family family, Use use, String operand, List<String> literals) {
  private static final String TEXTS =
      "007|7|7.0|7.00|10|9|-1|-10|1e3|0.5|NaN|Z|a|a |a/b|a/10|a/9|~|e9|e10|é|😀||10:00:00|9:00";
  private static final String DECIMALS = "0|0.1|0.2|0.3|2.5|7|9|10|-0.1|-2.5|-2.55|-10";
  private static final String MONEY = DECIMALS + "|987654321098765.43|987654321098765.44";
  private static final String LONG_DECIMALS =
      DECIMALS
          + "|123456789012345678901234567890.0000000001|123456789012345678901234567890.0000000002"
          + "|-99999999999999999999999999999.9|0.0000000001";
  private static final String LONG_INTEGERS =
      "0|7|10|-9|1234567890123456789012345678901234567890|1234567890123456789012345678901234567891"
          + "|999999999999999999999|-999999999999999999999|-1000000000000000000000";
  private static final String INTEGERS = "0|1|7|9|10|-1|-9|-10";
  private static final String BIGINTS =
      INTEGERS + "|9007199254740992|9007199254740993|9223372036854775807|-9223372036854775808";
  private static final String FLOATS = "0|0.5|2.5|8|10|-0.25|-10";
  private static final String DOUBLES = FLOATS + "|0.1|0.2|0.30000000000000004|1e-7|1e30";
  private static final String NOT_FINITE = "|NaN|Infinity|-Infinity";
  private static final String TIMES = "00:00:00|09:59:59.999999|10:00:00|10:00:00.5|10:00:00.25";
  private static final String INSTANTS =
      "2021-02-03 10:00:00|2021-02-03 10:00:00.5|2021-02-03 10:00:00.000001|1999-12-31 23:59:59"
          + "|2021-02-03 11:00:00+02:00";
  private static final String FAR_INSTANTS =
      "|0044-03-15 10:00:00 BC|0100-01-01 00:00:00 BC|12000-01-01 00:00:00|infinity|-infinity";
  private static final String BYTES = "00|0000|01|09|10|7f|d0|f8|ff|00ff|d76df8";
  private static final String JSON = "10|9|2.50|[]|{\"a\": 1}";

  /** What a column can be in addition to an input; each constant includes the earlier ones. */
  enum Use {
    VALUE,
    PRIMARY_KEY,
    /** A join key of a view. */
    JOIN,
    /** Also if the other side is the key of a result. */
    JOIN_WITH_KEY
  }

  static final List<SqlType> POSTGRESQL =
      List.of(
          of("smallint", NUMBER, JOIN_WITH_KEY, INTEGERS + "|-32768"),
          of("integer", NUMBER, JOIN_WITH_KEY, INTEGERS + "|2147483647"),
          of("bigint", NUMBER, JOIN_WITH_KEY, BIGINTS),
          of("numeric", NUMBER, JOIN_WITH_KEY, "2.5|2.50|2.500|7|7.0|0|0.00|10|-2.5|-2.50|-2.55"),
          of("numeric", NUMBER, JOIN_WITH_KEY, LONG_DECIMALS + "|2.50" + NOT_FINITE),
          of("numeric(17,2)", NUMBER, JOIN_WITH_KEY, MONEY + "|NaN"),
          of("numeric(40,10)", NUMBER, JOIN_WITH_KEY, LONG_DECIMALS),
          of("numeric(40,0)", NUMBER, JOIN_WITH_KEY, LONG_INTEGERS),
          of("real", FLOAT, PRIMARY_KEY, FLOATS + NOT_FINITE),
          of("double precision", FLOAT, PRIMARY_KEY, DOUBLES + "|-0" + NOT_FINITE),
          of("text COLLATE \"C\"", TEXT, JOIN_WITH_KEY, TEXTS),
          of("varchar(20) COLLATE \"C\"", TEXT, JOIN_WITH_KEY, TEXTS),
          of("char(4)", TEXT, JOIN, "007|7|10|9|a|Z|1234").asOutput(),
          of("size", TEXT, JOIN_WITH_KEY, "small|large|9|10").asOutput(),
          of("uuid", TEXT, JOIN_WITH_KEY, "00000000|00000010|0000000a|90000000|ffffffff")
              .spelled("'%s-0000-4000-8000-000000000009'"),
          of("interval", TEXT, VALUE, "1 day|24 hours|-1 hour|100 hours").asOutput(),
          of("jsonb", TEXT, VALUE, JSON).asOutput(),
          of("integer[]", TEXT, VALUE, "{}|{9}|{10,NULL}").asOutput(),
          of("boolean", BOOLEAN, JOIN, "true|false"),
          of("bytea", BINARY, JOIN, BYTES + "|").spelled("'\\x%s'"),
          of("date", TIME, JOIN_WITH_KEY, "2021-02-03|1999-12-31" + FAR_INSTANTS),
          of("time", TIME, JOIN, TIMES + "|24:00:00"),
          of("timetz", TIME, PRIMARY_KEY, "10:00+02|09:00+00|09:00:00.5+00|01:00+05:30|23:00-03"),
          of("timestamp", TIME, JOIN, INSTANTS + FAR_INSTANTS),
          of("timestamptz", TIME, JOIN, INSTANTS + FAR_INSTANTS));

  static final List<SqlType> MYSQL =
      List.of(
          of("TINYINT", NUMBER, JOIN_WITH_KEY, INTEGERS + "|-128"),
          of("TINYINT(1)", NUMBER, JOIN_WITH_KEY, "0|1"),
          of("SMALLINT", NUMBER, JOIN_WITH_KEY, INTEGERS + "|-32768"),
          of("MEDIUMINT", NUMBER, JOIN_WITH_KEY, INTEGERS + "|8388607"),
          of("INT UNSIGNED", NUMBER, JOIN_WITH_KEY, "0|7|9|10|4294967295"),
          of("YEAR", NUMBER, JOIN_WITH_KEY, "0000|1901|2155").read("$ + 0"),
          of("BIGINT", NUMBER, JOIN_WITH_KEY, BIGINTS),
          of(
              "BIGINT UNSIGNED",
              NUMBER,
              JOIN_WITH_KEY,
              "0|9|10|9223372036854775808|18446744073709551614|18446744073709551615"),
          of("DECIMAL(17,2)", NUMBER, JOIN_WITH_KEY, MONEY),
          of("DECIMAL(40,10)", NUMBER, JOIN_WITH_KEY, LONG_DECIMALS),
          of("DECIMAL(40,0)", NUMBER, JOIN_WITH_KEY, LONG_INTEGERS),
          of("FLOAT", FLOAT, PRIMARY_KEY, FLOATS),
          of("DOUBLE", FLOAT, PRIMARY_KEY, DOUBLES),
          of("VARCHAR(20)", TEXT, JOIN_WITH_KEY, TEXTS),
          of("CHAR(10)", TEXT, JOIN_WITH_KEY, TEXTS),
          of("TEXT", TEXT, VALUE, TEXTS),
          of("ENUM('small','large','9','10')", TEXT, JOIN_WITH_KEY, "small|large|9|10")
              .read("CAST($ AS CHAR)"),
          of("SET('b','a','10')", TEXT, PRIMARY_KEY, "|a|b,a|10").read("CAST($ AS CHAR)"),
          of("JSON", TEXT, VALUE, JSON).read("CAST(CAST($ AS CHAR) AS CHAR(20))"),
          of("POINT", TEXT, VALUE, "1 2.5|10 0|9 0")
              .spelled("ST_GeomFromText('POINT(%s)')")
              .read("CAST(ST_AsText($) AS CHAR(20))"),
          of("BINARY(3)", BINARY, JOIN, BYTES).spelled("x'%s'"),
          of("VARBINARY(3)", BINARY, JOIN, BYTES + "|").spelled("x'%s'"),
          of("BLOB", BINARY, VALUE, BYTES).spelled("x'%s'"),
          of("BIT(12)", BINARY, PRIMARY_KEY, "0000|0001|00ff|0100|0fff")
              .spelled("x'%s'")
              .read("UNHEX(LPAD(HEX($), 4, '0'))"),
          of("DATE", TIME, JOIN_WITH_KEY, "0000-00-00|0999-12-31|2021-02-00|2021-02-03|9999-12-31"),
          of("TIME(6)", TIME, JOIN, TIMES + "|-838:59:59|-01:00:00|-00:00:00.5|100:00:00"),
          of("DATETIME", TIME, JOIN, INSTANTS + "|0000-00-00 00:00:00"),
          of("DATETIME(6)", TIME, JOIN, INSTANTS + "|9999-12-31 23:59:59.999999"),
          of("TIMESTAMP(6)", TIME, JOIN, INSTANTS + "|0000-00-00 00:00:00"));

  private static SqlType of(String declared, Family family, Use use, String values) {
    return new SqlType(declared, family, use, "$", List.of(values.split("[|]", -1)))
        .spelled("'%s'");
  }

  private SqlType spelled(String format) {
    List<String> all =
        literals.stream().map(one -> format.replace("%s", one.replace("'", ""))).toList();
    return new SqlType(declared, family, use, operand, all);
  }

  private SqlType read(String other) {
    return new SqlType(declared, family, use, other, literals);
  }

  /** A PostgreSQL type that is ordered by its output text. */
  private SqlType asOutput() {
    return read("(CASE WHEN $ IS NOT NULL THEN concat($) END) COLLATE \"C\"");
  }

  boolean allows(Use other) {
    return use.compareTo(other) >= 0;
  }
}
