package io.byssus.changes.columns;

import io.byssus.runtime.FaultPoint;
import io.byssus.tables.mysql.MySqlType;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.jdbc.MariaDbValueConverters;
import io.debezium.relational.Column;
import io.debezium.relational.ValueConverter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Function;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;

/**
 * Converts column values to the forms in ops/docs/details/capture.md: a number, a string or bytes.
 * The input is a cell from {@link BinlogRows}, or the server's text or bytes from {@link
 * ExactFieldReader}. None of Debezium's own conversions is used.
 */
public final class ExactValues extends MariaDbValueConverters {
  private static final int UUID_BYTES = 16;

  private final CharacterSets characterSets;

  public ExactValues(MariaDbConnectorConfig config, CharacterSets characterSets) {
    super(
        config.getDecimalMode(),
        config.getTemporalPrecisionMode(),
        config.getBigIntUnsignedHandlingMode().asBigIntUnsignedMode(),
        config.binaryHandlingMode(),
        time -> time,
        config.getEventConvertingFailureHandlingMode(),
        config.getServiceRegistry(),
        config.getUnavailableValuePlaceholder());
    this.characterSets = characterSets;
  }

  @Override
  public SchemaBuilder schemaBuilder(Column column) {
    MySqlType type = ColumnTypes.of(column);
    Schema.Type written =
        switch (type.shape()) {
          case INT -> Schema.Type.INT64;
          case DOUBLE -> type == MySqlType.FLOAT ? Schema.Type.FLOAT32 : Schema.Type.FLOAT64;
          default -> type.isBytes() ? Schema.Type.BYTES : Schema.Type.STRING;
        };
    return SchemaBuilder.type(written).optional();
  }

  @Override
  public ValueConverter converter(Column column, Field field) {
    if (field.index() < 0) {
      // Debezium is converting the column's default, which must never replace a NULL.
      return value -> null;
    }
    Function<Object, Object> convert = conversion(column);
    return value -> value == null ? null : convert.apply(value);
  }

  private Function<Object, Object> conversion(Column column) {
    String declared = column.typeName().toUpperCase(Locale.ROOT);
    boolean unsigned = declared.contains("UNSIGNED") || declared.contains("ZEROFILL");
    MySqlType type = ColumnTypes.of(column);
    return switch (type) {
      case TINYINT -> value -> integer(value, 8, unsigned);
      case SMALLINT ->
          value -> integer(value, 16, unsigned) + (FaultPoint.SMALLINT_ERROR.isPlanted() ? 1 : 0);
      case MEDIUMINT -> value -> integer(value, 24, unsigned);
      case INT -> value -> integer(value, 32, unsigned);
      case BIGINT -> value -> bigint(value, unsigned);
      // A YEAR(2) has no zero value; the server reads that byte as 1900.
      case YEAR -> value -> Math.max(integer(value, 16, true), column.length() == 2 ? 1900 : 0);
      case DECIMAL -> ExactValues::decimal;
      // Adding zero turns -0.0 into 0.0, as the server's text does.
      case FLOAT -> value -> (float) floating(value) + 0f;
      case DOUBLE -> value -> floating(value) + 0d;
      case BIT -> value -> bits(value, column.length());
      case DATE, TIME, DATETIME, TIMESTAMP -> value -> Times.text(type, value);
      // The binlog omits the trailing zero bytes of fixed-length values.
      case BINARY -> value -> padded((byte[]) value, column.length() < 0 ? 1 : column.length());
      case VARBINARY, BLOB -> value -> (byte[]) value;
      case UUID -> value -> value instanceof byte[] stored ? uuid(stored) : value;
      case INET4 -> value -> value instanceof byte[] stored ? Addresses.inet4(stored) : value;
      case INET6 -> value -> value instanceof byte[] stored ? Addresses.inet6(stored) : value;
      case GEOMETRY -> value -> WellKnownText.of((byte[]) value);
      case ENUM, SET -> {
        Options options = Options.of(column);
        yield value -> value instanceof Number stored ? options.text(stored.longValue()) : value;
      }
      case CHAR, VARCHAR, TEXT, JSON -> {
        Function<byte[], String> decoder =
            characterSets.decoder(type == MySqlType.JSON ? "utf8mb4" : column.charsetName());
        yield value -> value instanceof byte[] stored ? decoder.apply(stored) : value;
      }
    };
  }

  /** The binlog's integers are read as signed. */
  private static long integer(Object value, int bits, boolean unsigned) {
    if (value instanceof String text) {
      return Long.parseLong(text);
    }
    long number = ((Number) value).longValue();
    return unsigned ? number & ((1L << bits) - 1) : number;
  }

  private static String bigint(Object value, boolean unsigned) {
    if (value instanceof Long number) {
      return unsigned ? Long.toUnsignedString(number) : number.toString();
    }
    return decimal(value);
  }

  private static String decimal(Object value) {
    // Parsing removes the zeros of ZEROFILL.
    return (value instanceof String text ? new BigDecimal(text) : (BigDecimal) value)
        .toPlainString();
  }

  private static double floating(Object value) {
    return value instanceof String text ? Double.parseDouble(text) : ((Number) value).doubleValue();
  }

  /** Big-endian, as the server sends them. */
  private static byte[] bits(Object value, int length) {
    if (!(value instanceof BitSet bits)) {
      return (byte[]) value;
    }
    byte[] bytes = new byte[(length + 7) / 8];
    bits.stream().forEach(bit -> bytes[bytes.length - 1 - bit / 8] |= (byte) (1 << (bit % 8)));
    return bytes;
  }

  private static byte[] padded(byte[] stored, int length) {
    return stored.length < length ? Arrays.copyOf(stored, length) : stored;
  }

  private static String uuid(byte[] stored) {
    ByteBuffer bytes = ByteBuffer.wrap(padded(stored, UUID_BYTES));
    return new UUID(bytes.getLong(), bytes.getLong()).toString();
  }
}
