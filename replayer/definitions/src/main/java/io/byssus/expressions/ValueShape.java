package io.byssus.expressions;

import io.byssus.runtime.config.Spelling;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** What is known of a value before an expression is evaluated. */
public sealed interface ValueShape {
  /** Nothing is known: any use is accepted. */
  ValueShape ANY = new Any();

  /** See {@link #ANY}. */
  record Any() implements ValueShape {}

  /**
   * A row with these fields.
   *
   * @param table for messages
   * @param open whether it may have other fields too
   */
  record Row(String table, Map<String, ValueShape> fields, boolean open) implements ValueShape {
    /** What is wrong with reading a field, with a hint; empty: it is there. */
    public Optional<String> problem(String field) {
      if (open || fields.containsKey(field)) {
        return Optional.empty();
      }
      String hint =
          Spelling.nearest(field, fields.keySet())
              .map(other -> "did you mean " + other + "?")
              .orElse("it has " + String.join(", ", fields.keySet()));
      return Optional.of(table + " has no column " + field + "; " + hint);
    }
  }

  /** What a column or a constant is to CEL. */
  enum Scalar implements ValueShape {
    STRING,
    INT,
    DOUBLE,
    BOOL,
    /** An integer that is also a condition, as the {@code BOOLEAN} of MariaDB and MySQL is. */
    TINYINT,
    /** An integer that is a {@link QuotedNumber}. */
    BIGINT,
    /** A floating-point number whose JSON can be an integer, or a string if it is not finite. */
    FLOAT,
    /** A decimal, which is always a {@link QuotedNumber}. */
    DECIMAL;

    /** Whether it can be an operand of arithmetic. */
    public boolean isNumber() {
      return this != STRING && this != BOOL;
    }

    boolean isQuoted() {
      return this == BIGINT || this == FLOAT || this == DECIMAL;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A list. */
  record ListOf(ValueShape item) implements ValueShape {}
}
