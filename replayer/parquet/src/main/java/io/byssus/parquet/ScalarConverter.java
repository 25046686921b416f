package io.byssus.parquet;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.PrimitiveConverter;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.DateLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.DecimalLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.EnumLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.Float16LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.IntLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.IntervalLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.JsonLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.StringLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.UUIDLogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;

/** Converts the stored values of a column to its logical type, without loss. */
final class ScalarConverter extends PrimitiveConverter {
  private static final long JULIAN_DAY_OF_1970 = 2_440_588;
  private static final long MICROS_PER_DAY = 86_400_000_000L;

  private final LogicalTypeAnnotation type;
  private final boolean int96;
  private final Consumer<Object> sink;

  ScalarConverter(PrimitiveType column, Consumer<Object> sink) {
    this.type = column.getLogicalTypeAnnotation();
    this.int96 = column.getPrimitiveTypeName() == PrimitiveTypeName.INT96;
    this.sink = sink;
  }

  @Override
  public void addBoolean(boolean value) {
    sink.accept(value);
  }

  @Override
  public void addFloat(float value) {
    sink.accept(value);
  }

  @Override
  public void addDouble(double value) {
    sink.accept(value);
  }

  @Override
  public void addInt(int value) {
    addLong(isUnsigned() ? Integer.toUnsignedLong(value) : value);
  }

  @Override
  public void addLong(long value) {
    sink.accept(integer(value));
  }

  /** Copies the bytes, because the page's buffer may be reused before the row is complete. */
  @Override
  public void addBinary(Binary value) {
    sink.accept(binary(value.getBytes()));
  }

  private boolean isUnsigned() {
    return type instanceof IntLogicalTypeAnnotation integer && !integer.isSigned();
  }

  private Object integer(long value) {
    if (type instanceof DecimalLogicalTypeAnnotation decimal) {
      return BigDecimal.valueOf(value, decimal.getScale());
    }
    if (type instanceof DateLogicalTypeAnnotation) {
      return LocalDate.ofEpochDay(value);
    }
    if (type instanceof TimestampLogicalTypeAnnotation timestamp) {
      Instant instant = Instant.EPOCH.plus(value, unit(timestamp.getUnit()));
      return timestamp.isAdjustedToUTC()
          ? instant
          : LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
    }
    if (type instanceof TimeLogicalTypeAnnotation time) {
      return time(value, time);
    }
    return value < 0 && isUnsigned()
        ? new BigDecimal(Long.toUnsignedString(value))
        : (Object) value;
  }

  private static Object time(long value, TimeLogicalTypeAnnotation type) {
    ChronoUnit unit = unit(type.getUnit());
    long day = ChronoUnit.DAYS.getDuration().dividedBy(unit.getDuration());
    if (value == day) {
      // Valid in PostgreSQL and DuckDB, but not as a LocalTime.
      return type.isAdjustedToUTC() ? "24:00:00Z" : "24:00:00";
    }
    if (value < 0 || value > day) {
      return new ParquetValue.Undecoded("has a time outside 00:00:00 to 24:00:00", value);
    }
    LocalTime time = LocalTime.MIDNIGHT.plus(value, unit);
    return type.isAdjustedToUTC() ? time.atOffset(ZoneOffset.UTC) : time;
  }

  private static ChronoUnit unit(TimeUnit unit) {
    return switch (unit) {
      case MILLIS -> ChronoUnit.MILLIS;
      case MICROS -> ChronoUnit.MICROS;
      case NANOS -> ChronoUnit.NANOS;
    };
  }

  private Object binary(byte[] bytes) {
    if (type instanceof StringLogicalTypeAnnotation
        || type instanceof EnumLogicalTypeAnnotation
        || type instanceof JsonLogicalTypeAnnotation) {
      return text(bytes);
    }
    if (type instanceof DecimalLogicalTypeAnnotation decimal) {
      return new BigDecimal(new BigInteger(bytes), decimal.getScale());
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    if (type instanceof UUIDLogicalTypeAnnotation) {
      return new UUID(buffer.getLong(), buffer.getLong());
    }
    buffer.order(ByteOrder.LITTLE_ENDIAN);
    if (type instanceof Float16LogicalTypeAnnotation) {
      return Float.float16ToFloat(buffer.getShort());
    }
    if (type instanceof IntervalLogicalTypeAnnotation) {
      Map<String, Object> interval = new LinkedHashMap<>();
      interval.put("months", (long) buffer.getInt());
      interval.put("days", (long) buffer.getInt());
      interval.put("milliseconds", Integer.toUnsignedLong(buffer.getInt()));
      return interval;
    }
    return int96 ? int96(buffer.getLong(), buffer.getInt()) : bytes;
  }

  private Object text(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (text.indexOf('\uFFFD') >= 0
        && !Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
      return new ParquetValue.Undecoded("has text that is not valid UTF-8", bytes);
    }
    return type instanceof JsonLogicalTypeAnnotation ? new ParquetValue.Json(text) : text;
  }

  /** The timestamp of Spark, Hive and Impala. */
  private static Instant int96(long nanosOfDay, int julianDay) {
    // For very late dates Spark's conversion overflows, and the same overflow here reverses it.
    long micros = (julianDay - JULIAN_DAY_OF_1970) * MICROS_PER_DAY + nanosOfDay / 1_000;
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS).plusNanos(nanosOfDay % 1_000);
  }
}
