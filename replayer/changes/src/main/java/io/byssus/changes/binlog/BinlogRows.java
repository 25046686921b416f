package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.RotateEventData;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.RotateEventDataDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.TableMapEventDataDeserializer;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import io.debezium.config.CommonConnectorConfig.EventProcessingFailureHandlingMode;
import io.debezium.connector.binlog.event.RowDeserializers;
import java.io.IOException;
import java.io.Serializable;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads rows from the binlog as Debezium does, except for dates: a text keeps those that the
 * calendar does not have, such as 0000-00-00.
 */
final class BinlogRows {
  private static final EventProcessingFailureHandlingMode FAIL =
      EventProcessingFailureHandlingMode.FAIL;

  private BinlogRows() {}

  /** Lets a reader of events read rows so. */
  static EventDeserializer readBy(EventDeserializer events) {
    Map<Long, TableMapEventData> tables = new HashMap<>();
    events.setEventDataDeserializer(
        EventType.TABLE_MAP,
        new TableMapEventDataDeserializer() {
          @Override
          public TableMapEventData deserialize(ByteArrayInputStream in) throws IOException {
            TableMapEventData table = super.deserialize(in);
            tables.put(table.getTableId(), table);
            return table;
          }
        });
    events.setEventDataDeserializer(
        EventType.ROTATE,
        new RotateEventDataDeserializer() {
          @Override
          public RotateEventData deserialize(ByteArrayInputStream in) throws IOException {
            // Each file names its tables anew.
            tables.clear();
            return super.deserialize(in);
          }
        });
    events.setEventDataDeserializer(EventType.WRITE_ROWS, new Writes(tables));
    events.setEventDataDeserializer(EventType.UPDATE_ROWS, new Updates(tables));
    events.setEventDataDeserializer(EventType.DELETE_ROWS, new Deletes(tables));
    events.setEventDataDeserializer(
        EventType.EXT_WRITE_ROWS, new Writes(tables).setMayContainExtraInformation(true));
    events.setEventDataDeserializer(
        EventType.EXT_UPDATE_ROWS, new Updates(tables).setMayContainExtraInformation(true));
    events.setEventDataDeserializer(
        EventType.EXT_DELETE_ROWS, new Deletes(tables).setMayContainExtraInformation(true));
    JsonCells.readBy(events, tables);
    return events;
  }

  private static String date(ByteArrayInputStream in) throws IOException {
    int value = in.readInteger(3);
    return String.format("%04d-%02d-%02d", value >> 9, (value >> 5) & 15, value & 31);
  }

  /** Before MariaDB 10.1, and with mysql56_temporal_format=OFF, without a fraction. */
  private static String dateTime(ByteArrayInputStream in) throws IOException {
    long value = in.readLong(8);
    return dateTime(
        (int) (value / 10_000_000_000L),
        (int) (value / 100_000_000 % 100),
        (int) (value / 1_000_000 % 100),
        (int) (value / 10_000 % 100),
        (int) (value / 100 % 100),
        (int) (value % 100),
        0);
  }

  /** A sign, 17 bits for year × 13 + month, then 5, 5, 6 and 6 bits; after it the fraction. */
  private static String dateTime(int digits, ByteArrayInputStream in) throws IOException {
    long value = bigEndian(in, 5);
    int months = (int) (value >> 22) & 0x1FFFF;
    int bytes = (digits + 1) / 2;
    long fraction = bigEndian(in, bytes);
    for (int i = bytes; i < 3; i++) {
      fraction *= 100;
    }
    return dateTime(
        months / 13,
        months % 13,
        (int) (value >> 17) & 31,
        (int) (value >> 12) & 31,
        (int) (value >> 6) & 63,
        (int) value & 63,
        fraction);
  }

  private static String dateTime(
      int year, int month, int day, int hour, int minute, int second, long micros) {
    return String.format(
        "%04d-%02d-%02d %02d:%02d:%02d.%06d", year, month, day, hour, minute, second, micros);
  }

  private static long bigEndian(ByteArrayInputStream in, int bytes) throws IOException {
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value = value << 8 | in.read();
    }
    return value;
  }

  private static final class Writes extends RowDeserializers.WriteRowsDeserializer {
    Writes(Map<Long, TableMapEventData> tables) {
      super(tables, FAIL);
    }

    @Override
    protected Serializable deserializeDate(ByteArrayInputStream in) throws IOException {
      return date(in);
    }

    @Override
    protected Serializable deserializeDatetime(ByteArrayInputStream in) throws IOException {
      return dateTime(in);
    }

    @Override
    protected Serializable deserializeDatetimeV2(int digits, ByteArrayInputStream in)
        throws IOException {
      return dateTime(digits, in);
    }
  }

  private static final class Updates extends RowDeserializers.UpdateRowsDeserializer {
    Updates(Map<Long, TableMapEventData> tables) {
      super(tables, FAIL);
    }

    @Override
    protected Serializable deserializeDate(ByteArrayInputStream in) throws IOException {
      return date(in);
    }

    @Override
    protected Serializable deserializeDatetime(ByteArrayInputStream in) throws IOException {
      return dateTime(in);
    }

    @Override
    protected Serializable deserializeDatetimeV2(int digits, ByteArrayInputStream in)
        throws IOException {
      return dateTime(digits, in);
    }
  }

  private static final class Deletes extends RowDeserializers.DeleteRowsDeserializer {
    Deletes(Map<Long, TableMapEventData> tables) {
      super(tables, FAIL);
    }

    @Override
    protected Serializable deserializeDate(ByteArrayInputStream in) throws IOException {
      return date(in);
    }

    @Override
    protected Serializable deserializeDatetime(ByteArrayInputStream in) throws IOException {
      return dateTime(in);
    }

    @Override
    protected Serializable deserializeDatetimeV2(int digits, ByteArrayInputStream in)
        throws IOException {
      return dateTime(digits, in);
    }
  }
}
