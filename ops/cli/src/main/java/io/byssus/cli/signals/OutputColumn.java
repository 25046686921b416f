package io.byssus.cli.signals;

import com.fasterxml.jackson.core.io.NumberOutput;
import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Kind;
import io.byssus.parquet.ParquetType;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Chooses the Parquet type of a column from all its values, because a {@link ValueType} can be
 * unknown and has no precision. If no other type holds them all exactly, the column is text.
 */
final class OutputColumn {
  static final Pattern NOT_FINITE = Pattern.compile("(?i)nan|-?inf(inity)?");

  private static final Set<Kind> NUMBERS = EnumSet.of(Kind.INTEGER, Kind.DECIMAL, Kind.FLOAT);
  private static final long MAX_NANOS_SECONDS = Long.MAX_VALUE / 1_000_000_000;

  /** Whether fractions are doubles if that changes no digit, as data frames read them. */
  private final boolean prefersDoubles;

  private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);
  private final Map<String, OutputColumn> fields = new LinkedHashMap<>();
  private OutputColumn items;
  private long integerDigits;
  private int scale;
  private boolean fitsLong = true;
  private boolean fitsDouble = true;
  private boolean finite = true;
  private boolean needsNanos;
  private boolean fitsNanos = true;

  /** A Parquet type, and the conversion of a JSON value that is not null. */
  record Encoding(ParquetType type, Function<JsonNode, Object> converter) {
    Object convert(JsonNode value) {
      return value.isNull() || value.isMissingNode() ? null : converter.apply(value);
    }
  }

  OutputColumn(boolean prefersDoubles) {
    this.prefersDoubles = prefersDoubles;
  }

  /** Gives the column a type that it has even without values. */
  void declare(ValueType type) {
    if (type.kind() != Kind.JSON) {
      kinds.add(type.kind());
    }
    scale = Math.max(scale, type.scale());
    if (type instanceof ValueType.Row row) {
      row.fields().forEach((name, field) -> field(name).declare(field));
    } else if (type.kind() == Kind.LIST) {
      items().declare(type.item());
    }
  }

  private OutputColumn field(String name) {
    return fields.computeIfAbsent(name, any -> new OutputColumn(prefersDoubles));
  }

  private OutputColumn items() {
    if (items == null) {
      items = new OutputColumn(prefersDoubles);
    }
    return items;
  }

  /** Takes account of a value. If its type is unknown, its JSON decides. */
  void add(JsonNode value, ValueType type) {
    if (value.isNull() || value.isMissingNode()) {
      return;
    }
    Kind kind = type.kind() == Kind.JSON ? kindOf(value) : type.kind();
    try {
      kinds.add(fits(value, kind, type) ? kind : Kind.TEXT);
    } catch (IllegalArgumentException | DateTimeException e) {
      // For example MySQL's 0000-00-00, or a value from before a migration.
      kinds.add(Kind.TEXT);
    }
  }

  private static Kind kindOf(JsonNode value) {
    if (value.isNumber()) {
      return value.isIntegralNumber() ? Kind.INTEGER : Kind.DECIMAL;
    }
    return value.isBoolean() ? Kind.BOOLEAN : value.isArray() ? Kind.LIST : Kind.TEXT;
  }

  private boolean fits(JsonNode value, Kind kind, ValueType type) {
    String text = value.asText();
    switch (kind) {
      case BOOLEAN -> {
        return text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false");
      }
      case INTEGER, DECIMAL, FLOAT -> addNumber(text, kind);
      case DATE -> LocalDate.parse(text);
      case BINARY -> Base64.getDecoder().decode(text);
      case DATETIME, TIMESTAMP -> {
        Instant time = instant(text, kind);
        needsNanos |= time.getNano() % 1_000 != 0;
        fitsNanos &= Math.abs(time.getEpochSecond()) < MAX_NANOS_SECONDS;
        return Math.abs(time.getEpochSecond()) < MAX_NANOS_SECONDS * 1_000;
      }
      case LIST -> {
        value.forEach(item -> items().add(item, type.item()));
        return value.isArray();
      }
      case ROW -> {
        value
            .properties()
            .forEach(one -> field(one.getKey()).add(one.getValue(), type.field(one.getKey())));
        return value.isObject();
      }
      default -> {}
    }
    return true;
  }

  private void addNumber(String text, Kind kind) {
    if (NOT_FINITE.matcher(text).matches()) {
      finite = false;
      return;
    }
    var written = new BigDecimal(text);
    BigDecimal number = written.stripTrailingZeros();
    long digits = number.signum() == 0 ? 0 : (long) number.precision() - number.scale();
    integerDigits = Math.max(integerDigits, digits);
    scale = Math.max(scale, (kind == Kind.INTEGER ? number : written).scale());
    fitsLong =
        fitsLong
            && number.scale() <= 0
            && digits < 20
            && number.toBigInteger().bitLength() < Long.SIZE;
    if (prefersDoubles && fitsDouble) {
      double nearest = number.doubleValue();
      fitsDouble =
          Double.isFinite(nearest)
              && new BigDecimal(NumberOutput.toString(nearest, true)).compareTo(number) == 0;
    }
  }

  private static Instant instant(String text, Kind kind) {
    return OffsetDateTime.parse(text.replace(' ', 'T') + (kind == Kind.DATETIME ? "Z" : ""))
        .toInstant();
  }

  /** The kind that holds all values. */
  private Kind kind() {
    if (kinds.isEmpty() || !NUMBERS.containsAll(kinds)) {
      boolean fits =
          kinds.size() == 1
              && (fitsNanos || !needsNanos)
              && !(kinds.contains(Kind.ROW) && fields.isEmpty());
      return fits ? kinds.iterator().next() : Kind.TEXT;
    } else if (kinds.equals(Set.of(Kind.INTEGER)) && fitsLong && finite) {
      return Kind.INTEGER;
    } else if (kinds.contains(Kind.FLOAT) || (prefersDoubles && fitsDouble)) {
      return Kind.FLOAT;
    }
    return finite && integerDigits + scale <= ParquetType.DECIMAL_DIGITS ? Kind.DECIMAL : Kind.TEXT;
  }

  /** The paths of the columns that are text, although they have numbers, times or other values. */
  List<String> demoted(String path) {
    List<String> paths = new ArrayList<>();
    switch (kind()) {
      case ROW -> fields.forEach((name, field) -> paths.addAll(field.demoted(path + "." + name)));
      case LIST -> paths.addAll(items().demoted(path));
      case TEXT -> {
        if (kinds.stream().anyMatch(kind -> kind.isTime() || !kind.isString())) {
          paths.add(path);
        }
      }
      default -> {}
    }
    return paths;
  }

  /** Call it after the last {@link #add}. */
  Encoding encoding() {
    Kind kind = kind();
    return switch (kind) {
      case BOOLEAN -> parsed(ParquetType.bool(), Boolean::valueOf);
      case INTEGER -> parsed(ParquetType.int64(), text -> new BigDecimal(text).longValueExact());
      case DECIMAL -> parsed(ParquetType.decimal(scale), BigDecimal::new);
      case FLOAT -> parsed(ParquetType.float64(), OutputColumn::toDouble);
      case DATE -> parsed(ParquetType.date(), LocalDate::parse);
      case BINARY -> parsed(ParquetType.binary(), Base64.getDecoder()::decode);
      case DATETIME, TIMESTAMP ->
          parsed(
              ParquetType.timestamp(kind == Kind.TIMESTAMP, needsNanos),
              text -> instant(text, kind));
      case LIST -> list(items().encoding());
      case ROW -> struct();
      default ->
          new Encoding(
              ParquetType.text(),
              value -> value.isTextual() ? value.textValue() : value.toString());
    };
  }

  private static Encoding parsed(ParquetType type, Function<String, Object> parser) {
    return new Encoding(type, value -> parser.apply(value.asText()));
  }

  private static double toDouble(String text) {
    return Double.parseDouble(
        text.replaceFirst("(?i)inf(inity)?", "Infinity").replaceFirst("(?i)nan", "NaN"));
  }

  private static Encoding list(Encoding item) {
    return new Encoding(
        ParquetType.list(item.type()),
        value -> {
          List<Object> list = new ArrayList<>();
          value.forEach(one -> list.add(item.convert(one)));
          return list;
        });
  }

  private Encoding struct() {
    Map<String, Encoding> encodings = encodings(fields);
    return new Encoding(ParquetType.struct(types(encodings)), value -> convert(value, encodings));
  }

  static Map<String, Encoding> encodings(Map<String, OutputColumn> columns) {
    Map<String, Encoding> encodings = new LinkedHashMap<>();
    columns.forEach((name, column) -> encodings.put(name, column.encoding()));
    return encodings;
  }

  static Map<String, ParquetType> types(Map<String, Encoding> encodings) {
    Map<String, ParquetType> types = new LinkedHashMap<>();
    encodings.forEach((name, encoding) -> types.put(name, encoding.type()));
    return types;
  }

  static Map<String, Object> convert(JsonNode row, Map<String, Encoding> encodings) {
    Map<String, Object> values = new HashMap<>();
    encodings.forEach((name, encoding) -> values.put(name, encoding.convert(row.path(name))));
    return values;
  }
}
