package io.byssus.cli.signals;

import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.Kind;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** The types of the values in a file of labels. */
final class LabelTypes {
  private static final String DATE = "\\d{4}-\\d\\d-\\d\\d";
  private static final String DATETIME = DATE + "[T ]\\d\\d:\\d\\d:\\d\\d([.]\\d{1,9})?";

  /** A number with leading zeros or a plus sign is text, such as a postal code. */
  private static final List<Map.Entry<Kind, Pattern>> FORMS =
      List.of(
          Map.entry(Kind.INTEGER, Pattern.compile("0|-?[1-9]\\d{0,99}")),
          Map.entry(
              Kind.DECIMAL,
              Pattern.compile(
                  "-?(0|[1-9]\\d{0,99})[.]\\d{1,99}|-?\\d([.]\\d{1,99})?[eE][-+]?\\d{1,3}")),
          Map.entry(Kind.DECIMAL, OutputColumn.NOT_FINITE),
          Map.entry(Kind.BOOLEAN, Pattern.compile("(?i)true|false")),
          Map.entry(Kind.DATE, Pattern.compile(DATE)),
          Map.entry(Kind.DATETIME, Pattern.compile(DATETIME)),
          Map.entry(Kind.TIMESTAMP, Pattern.compile(DATETIME + "(Z|[-+]\\d\\d:\\d\\d)")));

  private static final Map<Class<?>, Kind> CLASSES =
      Map.of(
          Boolean.class, Kind.BOOLEAN,
          Long.class, Kind.INTEGER,
          BigDecimal.class, Kind.DECIMAL,
          Double.class, Kind.FLOAT,
          Float.class, Kind.FLOAT,
          byte[].class, Kind.BINARY,
          LocalDate.class, Kind.DATE,
          LocalDateTime.class, Kind.DATETIME,
          Instant.class, Kind.TIMESTAMP);

  private LabelTypes() {}

  static ValueType ofCsv(String cell) {
    return new ValueType.Scalar(
        FORMS.stream()
            .filter(form -> form.getValue().matcher(cell).matches())
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(Kind.TEXT));
  }

  static ValueType ofParquet(Object value) {
    if (value instanceof List<?> items) {
      return new ValueType.ListOf(
          items.stream()
              .filter(Objects::nonNull)
              .map(LabelTypes::ofParquet)
              .reduce(LabelTypes::merge)
              .orElse(ValueType.UNKNOWN));
    } else if (value instanceof Map<?, ?> struct) {
      Map<String, ValueType> fields = new LinkedHashMap<>();
      struct.forEach((name, field) -> fields.put((String) name, ofParquet(field)));
      return new ValueType.Row(fields);
    }
    return value == null
        ? ValueType.UNKNOWN
        : new ValueType.Scalar(CLASSES.getOrDefault(value.getClass(), Kind.TEXT));
  }

  /** The items of a list have one type, of which nulls hide different parts. */
  private static ValueType merge(ValueType a, ValueType b) {
    if (a instanceof ValueType.Row left && b instanceof ValueType.Row right) {
      Map<String, ValueType> fields = new LinkedHashMap<>(left.fields());
      right.fields().forEach((name, type) -> fields.merge(name, type, LabelTypes::merge));
      return new ValueType.Row(fields);
    } else if (a.kind() == Kind.LIST && b.kind() == Kind.LIST) {
      return new ValueType.ListOf(merge(a.item(), b.item()));
    }
    return a.equals(ValueType.UNKNOWN) ? b : a;
  }
}
