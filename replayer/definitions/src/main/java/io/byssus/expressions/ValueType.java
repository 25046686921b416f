package io.byssus.expressions;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What the JSON values of a column or of an expression mean. A type does not determine their form:
 * a decimal is a string in a captured row, and a JSON number in a total. Any value can be null, and
 * a value that does not fit its type, as after a migration, is left as it is.
 */
public sealed interface ValueType {
  /** The scale of a decimal whose values can have different numbers of places. */
  int ANY_SCALE = -1;

  Scalar UNKNOWN = new Scalar(Kind.JSON);
  Scalar TEXT = new Scalar(Kind.TEXT);
  Scalar BOOLEAN = new Scalar(Kind.BOOLEAN);
  Scalar INTEGER = new Scalar(Kind.INTEGER);
  Scalar DECIMAL = new Scalar(Kind.DECIMAL);
  Scalar FLOAT = new Scalar(Kind.FLOAT);
  Scalar TIMESTAMP = new Scalar(Kind.TIMESTAMP);

  /** The names are stored, in lower case. */
  enum Kind {
    /** Any JSON value; no type is known. */
    JSON,
    TEXT,
    /** Text that its database compares without regard to letter case. */
    CASELESS_TEXT,
    UUID,
    BOOLEAN,
    INTEGER,
    DECIMAL,
    FLOAT,
    DATE,
    /** A time of day, or a duration in MariaDB and MySQL. */
    TIME,
    /** A date and time without a zone. */
    DATETIME,
    /** An instant. */
    TIMESTAMP,
    /** Bytes in Base64. */
    BINARY,
    LIST,
    ROW;

    public boolean isNumber() {
      return this == INTEGER || this == DECIMAL || this == FLOAT;
    }

    public boolean isTime() {
      return this == DATE || this == TIME || this == DATETIME || this == TIMESTAMP;
    }

    /** Whether the values are strings that are not numbers. */
    public boolean isString() {
      return this == TEXT || this == CASELESS_TEXT || this == UUID || this == BINARY || isTime();
    }
  }

  Kind kind();

  /** The number of places of a decimal; otherwise {@link #ANY_SCALE}. */
  int scale();

  /** The type of a row's field; {@link #UNKNOWN} for other types. */
  ValueType field(String name);

  /** The type of a list's items; {@link #UNKNOWN} for other types. */
  ValueType item();

  /**
   * Converts a result of {@link JsonValues#readExact} to the operand that expressions compute with.
   * Rows and lists are changed in place.
   */
  Object convert(Object json);

  /** The stored form: a name, an object of fields, or a list with the type of its items. */
  Object toJson();

  /** A type without parts. */
  record Scalar(Kind kind, int scale) implements ValueType {
    private static final Pattern NAME = Pattern.compile("([a-z_]+)(?:\\((\\d+) places\\))?");

    public Scalar(Kind kind) {
      this(kind, ANY_SCALE);
    }

    @Override
    public ValueType field(String name) {
      return UNKNOWN;
    }

    @Override
    public ValueType item() {
      return UNKNOWN;
    }

    @Override
    public Object convert(Object json) {
      if (!kind.isNumber()) {
        return json;
      } else if (json instanceof String text) {
        return QuotedNumber.parse(text, kind == Kind.INTEGER);
      } else if (kind == Kind.INTEGER || !(json instanceof Number number)) {
        return json;
      } else if (kind == Kind.DECIMAL) {
        return JsonNumbers.isFinite(number) ? JsonNumbers.exact(number) : json;
      } else {
        return json instanceof BigDecimal ? number.doubleValue() : FloatOperand.ofColumn(number);
      }
    }

    @Override
    public String toJson() {
      return kind.name().toLowerCase(Locale.ROOT) + (scale < 0 ? "" : "(" + scale + " places)");
    }

    @Override
    public String toString() {
      return toJson().replace('_', ' ');
    }
  }

  /**
   * A JSON object. A field that is not listed has no known type.
   *
   * @param ofTable whether it is the whole row of a table, which lacks only columns that the table
   *     lacks. {@link #toJson} omits this
   */
  record Row(Map<String, ValueType> fields, boolean ofTable) implements ValueType {
    public static final Row UNTYPED = new Row(Map.of());

    public Row(Map<String, ValueType> fields) {
      this(fields, false);
    }

    public Row {
      fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
    }

    @Override
    public Kind kind() {
      return Kind.ROW;
    }

    @Override
    public int scale() {
      return ANY_SCALE;
    }

    @Override
    public ValueType item() {
      return UNKNOWN;
    }

    @Override
    public ValueType field(String name) {
      return fields.getOrDefault(name, UNKNOWN);
    }

    /** Returns this type with another field. */
    public Row with(String name, ValueType type) {
      Map<String, ValueType> all = new LinkedHashMap<>(fields);
      all.put(name, type);
      return new Row(all, ofTable);
    }

    @Override
    @SuppressWarnings("unchecked") // The types that JsonValues reads.
    public Object convert(Object json) {
      if (json instanceof Map<?, ?> row && !fields.isEmpty()) {
        ((Map<String, Object>) row).replaceAll((name, value) -> field(name).convert(value));
      }
      return json;
    }

    @Override
    public Map<String, Object> toJson() {
      Map<String, Object> json = new LinkedHashMap<>();
      fields.forEach((name, type) -> json.put(name, type.toJson()));
      return json;
    }

    @Override
    public String toString() {
      return fields.entrySet().stream()
          .map(field -> field.getKey() + ": " + field.getValue())
          .collect(Collectors.joining(", ", "{", "}"));
    }
  }

  /** A JSON array. */
  record ListOf(ValueType item) implements ValueType {
    @Override
    public Kind kind() {
      return Kind.LIST;
    }

    @Override
    public int scale() {
      return ANY_SCALE;
    }

    @Override
    public ValueType field(String name) {
      return UNKNOWN;
    }

    @Override
    @SuppressWarnings("unchecked") // The types that JsonValues reads.
    public Object convert(Object json) {
      if (json instanceof List<?> items) {
        ((List<Object>) items).replaceAll(item::convert);
      }
      return json;
    }

    @Override
    public List<Object> toJson() {
      return List.of(item.toJson());
    }

    @Override
    public String toString() {
      return "list of " + item;
    }
  }

  /** A decimal with a fixed number of places, or with {@link #ANY_SCALE}. */
  static Scalar decimal(int scale) {
    return new Scalar(Kind.DECIMAL, scale);
  }

  /** Reads {@link #toJson}. */
  static ValueType fromJson(Object json) {
    if (json instanceof Map<?, ?> fields) {
      Map<String, ValueType> types = new LinkedHashMap<>();
      fields.forEach((name, type) -> types.put((String) name, fromJson(type)));
      return new Row(types);
    } else if (json instanceof List<?> item) {
      return new ListOf(fromJson(item.get(0)));
    }
    Matcher name = Scalar.NAME.matcher(String.valueOf(json));
    if (!name.matches()) {
      throw new IllegalArgumentException("not a type: " + json);
    }
    return new Scalar(
        Kind.valueOf(name.group(1).toUpperCase(Locale.ROOT)),
        name.group(2) == null ? ANY_SCALE : Integer.parseInt(name.group(2)));
  }

  /** The type of values that can have either of two types. */
  static ValueType common(ValueType a, ValueType b) {
    if (a.equals(b)) {
      return a;
    } else if (a instanceof ListOf && b instanceof ListOf) {
      return new ListOf(common(a.item(), b.item()));
    } else if (a instanceof Row left && b instanceof Row right) {
      Map<String, ValueType> fields = new LinkedHashMap<>(left.fields);
      right.fields.forEach((name, type) -> fields.merge(name, type, ValueType::common));
      return new Row(fields);
    }
    Set<Kind> both = EnumSet.of(a.kind(), b.kind());
    if (Set.of(Kind.INTEGER, Kind.DECIMAL).containsAll(both)) {
      return DECIMAL;
    } else if (both.equals(Set.of(Kind.INTEGER, Kind.FLOAT))) {
      return FLOAT;
    } else if (both.equals(Set.of(Kind.TEXT, Kind.CASELESS_TEXT))) {
      return new Scalar(Kind.CASELESS_TEXT);
    }
    return a.kind().isString() && b.kind().isString() ? TEXT : UNKNOWN;
  }
}
