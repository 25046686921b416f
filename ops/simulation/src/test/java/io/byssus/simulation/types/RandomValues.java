package io.byssus.simulation.types;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** Generates expressions and conditions over the fields of a row. */
final class RandomValues {
  private final Database database;
  private final Random random;

  /** A condition in both languages. */
  record Filter(String cel, String sql) {
    Filter and(Filter other) {
      return new Filter(cel + " && " + other.cel, sql + " AND " + other.sql);
    }
  }

  RandomValues(Database database, Random random) {
    this.database = database;
    this.random = random;
  }

  <T> T pick(List<T> among) {
    return among.get(random.nextInt(among.size()));
  }

  /** A field, or a calculation with it. */
  Field value(List<Field> fields) {
    Field a = pick(fields);
    Field b = partner(a, fields);
    if (random.nextInt(3) > 0) {
      return a;
    } else if (a.family() == Family.TEXT) {
      return computed(a, b, a.cel() + " + " + b.cel(), database.concat(a.sql(), b.sql()));
    } else if (a.family().isNumeric() && random.nextInt(3) == 0) {
      return new Field(
          "(%1$s == null ? dyn(7) : %1$s)".formatted(a.cel()),
          "coalesce(" + a.sql() + ", 7)",
          Field.computed(a.family()),
          a.total());
    } else if (a.family() != Family.NUMBER) {
      return a;
    }
    String form = pick(List.of("$A + $B", "$A - $B", "$A * 3 - $B", "$A + $B * row.n"));
    // A decimal operand keeps SQL's integers from overflowing.
    return computed(
        a,
        b,
        form.replace("$A", a.cel()).replace("$B", b.cel()),
        form.replace("row.", "r.")
            .replace("$A", "(" + a.sql() + " + 0.0)")
            .replace("$B", "(" + b.sql() + " + 0.0)"));
  }

  private static Field computed(Field a, Field b, String cel, String sql) {
    return new Field(
        "(%s == null || %s == null ? null : dyn(%s))".formatted(a.cel(), b.cel(), cel),
        "(" + sql + ")",
        Field.computed(a.family()),
        a.total() || b.total());
  }

  private Field partner(Field field, List<Field> fields) {
    return pick(fields.stream().filter(other -> other.family() == field.family()).toList());
  }

  /** A comparison; empty if the chosen field has none. */
  Optional<Field> comparison(List<Field> fields) {
    Field a = pick(fields);
    Field b = partner(a, fields);
    String operator = pick(List.of("<", ">=", "==", "!="));
    String sql = operator.replace("==", "=");
    // PostgreSQL also compares the zones of times of day that are the same instant.
    boolean times =
        a.family() == Family.TIME
            && a.type().equals(b.type())
            && !Set.of("timetz", "computed").contains(a.type().declared());
    if (!a.family().isNumeric() && a.family() != Family.TEXT && !times) {
      return Optional.empty();
    } else if (a.family().isNumeric() && random.nextBoolean()) {
      String literal = pick(List.of("0.3", "2.5", "7", "-1"));
      b = new Field(literal, literal, a.type(), false);
    }
    // PostgreSQL's UUIDs have the order of their texts.
    String cast = a.family() == Family.TEXT && database.isPostgres() ? "::text COLLATE \"C\"" : "";
    String present =
        a.cel() + " != null && " + (b.cel().startsWith("row.") ? b.cel() + " != null && " : "");
    return Optional.of(
        new Field(
            "(%s%s %s %s)".formatted(present, a.cel(), operator, b.cel()),
            "(%s%s %s %s%s)".formatted(a.sql(), cast, sql, b.sql(), cast),
            a.type(),
            a.total() || b.total()));
  }

  /** A condition that most rows pass. */
  Filter filter(List<Field> fields) {
    return comparison(fields)
        .filter(any -> random.nextInt(3) == 0)
        .map(
            test ->
                new Filter(
                    "(" + test.cel() + " || row.n % 2 == 0)",
                    "(" + test.sql() + " OR r.n % 2 = 0)"))
        .orElse(new Filter("row.n > 0", "r.n > 0"));
  }

  /** The rows in which a field can be a key, which is neither null nor empty. */
  Filter hasKey(Field key) {
    return new Filter(
        "%s != null && string(%s) != ''".formatted(key.cel(), key.cel()),
        database.text(key) + " <> ''");
  }
}
