package io.byssus.changes.binlog;

import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.jdbc.MariaDbFieldReader;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Calendar;
import java.util.TimeZone;

/** Reads the columns of a table: dates and times as the texts that the server sends. */
final class ExactFieldReader extends MariaDbFieldReader {
  private final Calendar utc = Calendar.getInstance(TimeZone.getTimeZone("UTC"));

  ExactFieldReader(MariaDbConnectorConfig config) {
    super(config);
  }

  @Override
  public Object readField(ResultSet row, int index, Column column, Table table)
      throws SQLException {
    if (!Times.isTime(column)) {
      return Addresses.isAddress(column)
          ? row.getString(index)
          : super.readField(row, index, column, table);
    }
    String text = row.getString(index);
    if (text == null || !Times.hasDateAndTime(column) || !Times.isInCalendar(text)) {
      return text;
    }
    // The driver's text went through this process' time zone, which may lack an hour each spring.
    return LocalDateTime.ofInstant(row.getTimestamp(index, utc).toInstant(), ZoneOffset.UTC);
  }
}
