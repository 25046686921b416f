package io.byssus.changes.binlog;

import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.jdbc.MariaDbValueConverters;
import io.debezium.relational.Column;
import io.debezium.relational.ValueConverter;
import java.nio.ByteBuffer;
import java.sql.Types;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Function;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.SchemaBuilder;

/** What column values become: texts where Debezium's own way loses something. */
final class ExactValues extends MariaDbValueConverters {
  private static final int UUID_BYTES = 16;

  ExactValues(MariaDbConnectorConfig config) {
    super(
        config.getDecimalMode(),
        config.getTemporalPrecisionMode(),
        config.getBigIntUnsignedHandlingMode().asBigIntUnsignedMode(),
        config.binaryHandlingMode(),
        time -> time,
        config.getEventConvertingFailureHandlingMode(),
        config.getServiceRegistry());
  }

  @Override
  public SchemaBuilder schemaBuilder(Column column) {
    return Times.isTime(column) || Addresses.isAddress(column)
        ? SchemaBuilder.string()
        : super.schemaBuilder(column);
  }

  @Override
  public ValueConverter converter(Column column, Field field) {
    if (Times.isTime(column)) {
      return text(value -> Times.text(column, value));
    }
    if (Addresses.isAddress(column)) {
      return text(value -> Addresses.text(column, value));
    }
    if (column.typeName().toUpperCase(Locale.ROOT).equals("UUID")) {
      return text(value -> value instanceof byte[] stored ? uuid(stored) : value.toString());
    }
    ValueConverter usual = super.converter(column, field);
    // It turns the bytes of a BIT around where they are, and a key's are converted twice.
    return column.jdbcType() == Types.BIT
        ? value -> usual.convert(value instanceof byte[] bytes ? bytes.clone() : value)
        : usual;
  }

  private static ValueConverter text(Function<Object, String> text) {
    return value -> value == null ? null : text.apply(value);
  }

  /** The binlog leaves out the last zeros. */
  private static String uuid(byte[] stored) {
    ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(stored, UUID_BYTES));
    return new UUID(bytes.getLong(), bytes.getLong()).toString();
  }

  /** Debezium marks commas within an option, for lists that nobody reads here. */
  @Override
  protected List<String> extractEnumAndSetOptions(Column column) {
    return super.extractEnumAndSetOptions(column).stream().map(o -> o.replace("\\,", ",")).toList();
  }
}
