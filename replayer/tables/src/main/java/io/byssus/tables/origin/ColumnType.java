package io.byssus.tables.origin;

import io.byssus.expressions.ValueShape;
import io.byssus.expressions.ValueShape.Scalar;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * The type of a column in captured rows, independent of its database. Kind and shape are separate:
 * {@code INT} and {@code BIGINT} are both integers, but only the first is a JSON number.
 *
 * @param name identifies the type in messages; columns with equal names have the same type
 * @param kind what the values mean
 * @param shape the JSON type of the values; {@link ValueShape#ANY} if expressions are not checked
 * @param operand the type of the values in expressions that compute with quoted numbers
 * @param scale the number of places of a {@link Kind#DECIMAL}; otherwise 0
 */
public record ColumnType(String name, Kind kind, ValueShape shape, ValueShape operand, int scale) {
  /** The type of an undeclared field. */
  public static final ColumnType JSON = new ColumnType("a JSON value", Kind.JSON, ValueShape.ANY);

  private static final Set<Kind> NUMBERS =
      EnumSet.of(Kind.INTEGER, Kind.DECIMAL, Kind.NUMBER, Kind.SHORTEST_NUMBER);

  /** The kinds whose text can be a namespace key. */
  private static final Set<Kind> KEY_TEXTS =
      EnumSet.of(Kind.KEY, Kind.JSON, Kind.TEXT, Kind.INTEGER, Kind.SHORTEST_NUMBER, Kind.LABEL);

  /** Classifies values by how they are compared. Unless stated, equal values have equal texts. */
  public enum Kind {
    /** An integer of any size. */
    INTEGER,
    /** A decimal with a fixed number of places. */
    DECIMAL,
    /** A decimal with any number of places, so that equal values can have different texts. */
    NUMBER,
    /** A decimal without trailing zeros. */
    SHORTEST_NUMBER,
    /** Text, whose equality the column's collation defines. */
    TEXT,
    /** Text whose trailing spaces are not significant. */
    PADDED_TEXT,
    /** Bytes, which are Base64 in rows and hexadecimal in keys. */
    BINARY,
    /** True or false. */
    BOOLEAN,
    /** A date and time without a zone, in ISO 8601. */
    DATETIME,
    /** An instant, in ISO 8601 and UTC. */
    TIMESTAMP,
    /** A UUID, a date or an enum value, whose text is the same in every database. */
    LABEL,
    /** The partition key or the sort key of a namespace. */
    KEY,
    /** Any JSON value; the type can differ from row to row. */
    JSON,
    /** A value in a notation of its database. */
    OTHER,
    /** A value whose text does not determine equality, so that it cannot be joined. */
    INCOMPARABLE
  }

  /** A type whose operand follows from its kind and its shape. */
  public ColumnType(String name, Kind kind, ValueShape shape) {
    this(name, kind, shape, operand(kind, shape), 0);
  }

  private static ValueShape operand(Kind kind, ValueShape shape) {
    if (!shape.equals(Scalar.STRING) || !NUMBERS.contains(kind)) {
      return shape;
    }
    return kind == Kind.INTEGER ? Scalar.BIGINT : Scalar.DECIMAL;
  }

  /** Returns this type with another type in expressions. */
  public ColumnType withOperand(ValueShape other) {
    return new ColumnType(name, kind, shape, other, scale);
  }

  /**
   * Returns the type of a database's column. Kinds that several types of a database share have one
   * name, so that those types can be joined.
   *
   * @param declared the database's name of the type
   * @param scale the number of places of a {@link Kind#DECIMAL}
   */
  public static ColumnType of(String declared, Kind kind, int scale, ValueShape shape) {
    if (kind == Kind.DECIMAL && scale == 0) {
      return of(declared, Kind.INTEGER, 0, shape).withOperand(operand(kind, shape));
    }
    String name =
        switch (kind) {
          case INTEGER -> "whole number";
          case DECIMAL -> "decimal with " + scale + " places";
          case NUMBER -> "number";
          case TEXT -> "text";
          case PADDED_TEXT -> "char(n)";
          case BINARY -> "binary";
          default -> declared;
        };
    return new ColumnType(
        name, kind, shape, operand(kind, shape), kind == Kind.DECIMAL ? scale : 0);
  }

  /** The type after the change source has replaced each value by a string of stars. */
  ColumnType masked() {
    return new ColumnType(
        "masked by its change source",
        Kind.INCOMPARABLE,
        shape instanceof Scalar ? Scalar.STRING : shape);
  }

  /** Returns the kind as which two types are compared; empty if their values cannot be equal. */
  public Optional<Kind> commonKind(ColumnType other) {
    if (name.equals(other.name)) {
      return Optional.of(kind);
    }
    Set<Kind> both = EnumSet.of(kind, other.kind);
    if (both.contains(Kind.KEY)) {
      return Optional.of(Kind.KEY).filter(key -> KEY_TEXTS.containsAll(both));
    }
    if (both.equals(Set.of(Kind.DATETIME)) || both.equals(Set.of(Kind.TIMESTAMP))) {
      return Optional.of(kind);
    }
    if (both.contains(Kind.JSON)) {
      Kind declared = kind == Kind.JSON ? other.kind : kind;
      return Optional.of(NUMBERS.contains(declared) ? Kind.NUMBER : declared);
    }
    boolean anyScale = both.contains(Kind.NUMBER) || both.contains(Kind.SHORTEST_NUMBER);
    return Optional.of(Kind.NUMBER).filter(number -> anyScale && NUMBERS.containsAll(both));
  }

  @Override
  public String toString() {
    return name;
  }
}
