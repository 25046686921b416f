package io.byssus.parquet;

import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.BINARY;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.BOOLEAN;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.DOUBLE;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.INT32;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.INT64;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;

/** The type of a column that {@link ParquetOutput} writes. Every value may be null. */
public final class ParquetType {
  /** The precision of decimals, which is the largest that Spark, DuckDB and Polars read exactly. */
  public static final int DECIMAL_DIGITS = 38;

  private static final int DECIMAL_BYTES = 16;

  private final Function<String, Type> schema;
  private final BiConsumer<RecordConsumer, Object> encoder;

  private ParquetType(Function<String, Type> schema, BiConsumer<RecordConsumer, Object> encoder) {
    this.schema = schema;
    this.encoder = encoder;
  }

  private static ParquetType scalar(
      PrimitiveTypeName stored,
      LogicalTypeAnnotation logical,
      BiConsumer<RecordConsumer, Object> encoder) {
    return new ParquetType(name -> Types.optional(stored).as(logical).named(name), encoder);
  }

  /** For {@code Boolean} values. */
  public static ParquetType bool() {
    return scalar(BOOLEAN, null, (out, value) -> out.addBoolean((Boolean) value));
  }

  /** For {@code Long} values. */
  public static ParquetType int64() {
    return scalar(INT64, null, (out, value) -> out.addLong((Long) value));
  }

  /** For {@code Double} values. */
  public static ParquetType float64() {
    return scalar(DOUBLE, null, (out, value) -> out.addDouble((Double) value));
  }

  /** For {@code String} values. */
  public static ParquetType text() {
    return scalar(
        BINARY,
        LogicalTypeAnnotation.stringType(),
        (out, value) -> out.addBinary(Binary.fromString((String) value)));
  }

  /** For {@code byte[]} values. */
  public static ParquetType binary() {
    return scalar(
        BINARY, null, (out, value) -> out.addBinary(Binary.fromConstantByteArray((byte[]) value)));
  }

  /** For {@code LocalDate} values. */
  public static ParquetType date() {
    return scalar(
        INT32,
        LogicalTypeAnnotation.dateType(),
        (out, value) -> out.addInteger(Math.toIntExact(((LocalDate) value).toEpochDay())));
  }

  /**
   * For {@code Instant} values.
   *
   * @param utc false if they stand for local times, at the offset 0
   * @param nanos whether the unit is nanoseconds instead of microseconds
   */
  public static ParquetType timestamp(boolean utc, boolean nanos) {
    long perSecond = nanos ? 1_000_000_000 : 1_000_000;
    return scalar(
        INT64,
        LogicalTypeAnnotation.timestampType(utc, nanos ? TimeUnit.NANOS : TimeUnit.MICROS),
        (out, value) -> {
          var time = (Instant) value;
          out.addLong(
              Math.multiplyExact(time.getEpochSecond(), perSecond)
                  + time.getNano() / (nanos ? 1 : 1_000));
        });
  }

  /** For {@code BigDecimal} values that fit this scale and {@link #DECIMAL_DIGITS} exactly. */
  public static ParquetType decimal(int scale) {
    return new ParquetType(
        name ->
            Types.optional(FIXED_LEN_BYTE_ARRAY)
                .length(DECIMAL_BYTES)
                .as(LogicalTypeAnnotation.decimalType(scale, DECIMAL_DIGITS))
                .named(name),
        (out, value) -> {
          BigDecimal number = ((BigDecimal) value).setScale(scale);
          byte[] digits = number.unscaledValue().toByteArray();
          byte[] padded = new byte[DECIMAL_BYTES];
          Arrays.fill(padded, (byte) (number.signum() < 0 ? -1 : 0));
          System.arraycopy(digits, 0, padded, DECIMAL_BYTES - digits.length, digits.length);
          out.addBinary(Binary.fromConstantByteArray(padded));
        });
  }

  /** For {@code List} values. */
  public static ParquetType list(ParquetType element) {
    return new ParquetType(
        name -> Types.optionalList().element(element.schema.apply("element")).named(name),
        (out, value) -> {
          List<?> items = (List<?>) value;
          out.startGroup();
          if (!items.isEmpty()) {
            out.startField("list", 0);
            for (Object item : items) {
              out.startGroup();
              element.write(out, "element", 0, item);
              out.endGroup();
            }
            out.endField("list", 0);
          }
          out.endGroup();
        });
  }

  /** For {@code Map} values. There must be at least one field. */
  public static ParquetType struct(Map<String, ParquetType> fields) {
    Map<String, ParquetType> copy = new LinkedHashMap<>(fields);
    return new ParquetType(
        name -> Types.optionalGroup().addFields(schemas(copy).toArray(Type[]::new)).named(name),
        (out, value) -> {
          out.startGroup();
          writeFields(out, copy, (Map<?, ?>) value);
          out.endGroup();
        });
  }

  static List<Type> schemas(Map<String, ParquetType> fields) {
    return fields.entrySet().stream()
        .map(field -> field.getValue().schema.apply(field.getKey()))
        .toList();
  }

  static void writeFields(RecordConsumer out, Map<String, ParquetType> fields, Map<?, ?> values) {
    int index = 0;
    for (Map.Entry<String, ParquetType> field : fields.entrySet()) {
      field.getValue().write(out, field.getKey(), index++, values.get(field.getKey()));
    }
  }

  private void write(RecordConsumer out, String name, int index, Object value) {
    if (value != null) {
      out.startField(name, index);
      encoder.accept(out, value);
      out.endField(name, index);
    }
  }
}
