package io.byssus.views.run;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Generates rows of numeric columns, and expressions over them in both CEL and SQL. */
final class RandomArithmetic {
  static final String TABLE =
      "CREATE TABLE numbers (id INT PRIMARY KEY, i INT, w INT, b BIGINT, u BIGINT UNSIGNED,"
          + " d DECIMAL(20,4), z DECIMAL(15,0), f DOUBLE)";

  private static final List<String> INTEGERS = List.of("i", "w", "b", "u");

  private final RandomGenerator random;

  enum Type {
    INTEGER,
    DECIMAL,
    DOUBLE,
    BOOLEAN
  }

  record Term(String cel, String sql, Type type) {}

  RandomArithmetic(RandomGenerator random) {
    this.random = random;
  }

  /** A statement that adds a row whose column {@code w} has up to so many bits. */
  String insert(int id, int bits) {
    List<String> values =
        List.of(
            signed(31).toString(),
            signed(bits).toString(),
            signed(63).toString(),
            signed(64).abs().toString(),
            new BigDecimal(signed(63), 4).toPlainString(),
            signed(48).toString(),
            Double.toString(random.nextInt(-40, 40) / 4.0));
    return values.stream()
        .map(value -> random.nextInt(15) == 0 ? "NULL" : value)
        .collect(Collectors.joining(", ", "INSERT INTO numbers VALUES (" + id + ", ", ")"));
  }

  /** Small, at the limit, or anywhere between. */
  private BigInteger signed(int bits) {
    BigInteger limit = BigInteger.ONE.shiftLeft(bits);
    BigInteger amount =
        switch (random.nextInt(3)) {
          case 0 -> BigInteger.valueOf(random.nextInt(5));
          case 1 -> limit.subtract(BigInteger.valueOf(random.nextInt(1, 3)));
          default -> BigInteger.valueOf(random.nextLong()).mod(limit);
        };
    return random.nextBoolean() ? amount : amount.negate();
  }

  /** An expression that is null in SQL exactly if it fails in CEL, and has under 65 digits. */
  Term next() {
    Term left = operation(column(), operand());
    return switch (random.nextInt(6)) {
      case 0 -> left;
      case 1 -> new Term("-" + left.cel, "-" + left.sql, left.type);
      case 2 -> binary(left, pick(List.of("<", "<=", ">", ">=")), operand(), Type.BOOLEAN);
      case 3 -> {
        Term item = column();
        yield new Term(
            "%s in [%s, 0, 1, -2]".formatted(left.cel, item.cel),
            "IF(%1$s IS NULL, NULL, %1$s <=> %2$s OR %1$s IN (0, 1, -2))"
                .formatted(left.sql, item.sql),
            Type.BOOLEAN);
      }
      case 4 ->
          binary(left, pick(List.of("+", "*")), new Term("row.f", "f", Type.DOUBLE), Type.DOUBLE);
      default -> operation(left, operand());
    };
  }

  private Term operation(Term left, Term right) {
    boolean integer = left.type == Type.INTEGER && right.type == Type.INTEGER;
    String operator =
        pick(integer ? List.of("+", "-", "*", "%", "/") : List.of("+", "-", "*", "%"));
    if (operator.equals("/")) {
      // DIV is limited to 64 bits.
      return new Term(
          "(%s / %s)".formatted(left.cel, right.cel),
          "TRUNCATE((%1$s - %1$s %% %2$s) / %2$s, 0)".formatted(left.sql, right.sql),
          Type.INTEGER);
    }
    if (!integer && random.nextInt(5) == 0 && left.type == Type.DECIMAL) {
      String literal = pick(List.of("1.1", "0.07", "2.5"));
      return binary(left, operator, new Term(literal, literal, Type.DECIMAL), Type.DECIMAL);
    }
    return binary(left, operator, right, integer ? Type.INTEGER : Type.DECIMAL);
  }

  private static Term binary(Term left, String operator, Term right, Type type) {
    String sql = "(%s %s %s)".formatted(left.sql, operator, right.sql);
    return new Term(
        "(%s %s %s)".formatted(left.cel, operator, right.cel),
        // MariaDB's remainder can be a negative zero, which it orders below 0.
        operator.equals("%") ? "IF(ABS(%1$s) = 0, 0, %1$s)".formatted(sql) : sql,
        type);
  }

  private Term operand() {
    String literal = Integer.toString(random.nextInt(-3, 4));
    return random.nextInt(4) == 0 ? new Term(literal, literal, Type.INTEGER) : column();
  }

  /** The cast keeps the server from rejecting results beyond 64 bits. */
  private Term column() {
    String name = pick(List.of("i", "w", "b", "u", "d", "z"));
    return INTEGERS.contains(name)
        ? new Term("row." + name, "CAST(" + name + " AS DECIMAL(20,0))", Type.INTEGER)
        : new Term("row." + name, name, Type.DECIMAL);
  }

  private <T> T pick(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }
}
