package io.byssus.spark;

import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.spark.sql.Row;
import org.duckdb.DuckDBAppender;
import org.duckdb.DuckDBConnection;

/** Computes in DuckDB what the tables must contain, from the records as they were sent. */
final class IngestOracle implements AutoCloseable {
  private static final String SCHEMA =
      """
      set TimeZone = 'UTC';
      create table sent(tab int, topic text, part int, off bigint, written_ms bigint,
          key text, value text, committed boolean);
      create table deleted(tab int, id text, hour bigint);
      create view events as
      with fields as (
        select *,
            case when json_valid(value) then json_extract_string(value, '$.id') end as given_id,
            case when json_valid(value) then json_extract_string(value, '$.time') end as t
        from sent where committed),
      timed as (
        select *,
            coalesce(case when trim(given_id) <> '' then given_id end,
                concat_ws('/', topic, part, off, written_ms)) as id,
            case
              when value like '{%' and not json_valid(value) then null
              when t is null then written_ms * 1000
              when regexp_full_match(t, '\\d{12,14}') then t::bigint * 1000
              else epoch_us(try_cast(t as timestamptz))
            end as micros
        from fields)
      select *, micros // 3600000000 as hour from timed;
      """;

  private static final String COLUMNS = "key, id, micros, topic, part, off, written_ms, value";

  private final DuckDBConnection duck;

  IngestOracle() throws SQLException {
    Properties settings = new Properties();
    settings.setProperty("autoinstall_known_extensions", "false");
    settings.setProperty("threads", "1");
    duck = (DuckDBConnection) DriverManager.getConnection("jdbc:duckdb:", settings);
    try (Statement statement = duck.createStatement()) {
      statement.execute(SCHEMA);
    }
  }

  /** A record, where Kafka put it, and whether its transaction, if any, was committed. */
  record Written(EventGenerator.Sent sent, RecordMetadata place, boolean committed) {}

  void add(List<Written> records) throws SQLException {
    try (DuckDBAppender rows = duck.createAppender("main", "sent")) {
      for (Written record : records) {
        rows.beginRow()
            .append(record.sent().table())
            .append(record.place().topic())
            .append(record.place().partition())
            .append(record.place().offset())
            .append(record.sent().writtenAt())
            .append(record.sent().key())
            .append(record.sent().value())
            .append(record.committed())
            .endRow();
      }
    }
  }

  /** Notes rows that a user deleted, each an id and an hour since 1970. */
  void deleted(int table, List<Row> events) throws SQLException {
    try (DuckDBAppender rows = duck.createAppender("main", "deleted")) {
      for (Row event : events) {
        rows.beginRow().append(table).append(event.getString(0)).append(event.getLong(1)).endRow();
      }
    }
  }

  List<String> raw(int table) throws SQLException {
    return query(
        "select %s from events where tab = %d and micros is not null".formatted(COLUMNS, table));
  }

  List<String> unreadable(int table) throws SQLException {
    return query(
        "select key, topic, part, off, value from events where micros is null and tab = " + table);
  }

  List<String> hourly(int table, Instant closedBy) throws SQLException {
    return query(
        """
        select %s from events anti join deleted using (tab, id, hour)
        where tab = %d and (hour + 1) * 3600 <= %d
        qualify row_number() over (partition by id, hour order by written_ms, topic, part, off) = 1
        """
            .formatted(COLUMNS, table, closedBy.getEpochSecond()));
  }

  /** The rows of a raw or hourly table, in the form of the expected ones. */
  static List<String> actual(String table) {
    return rows(
        table,
        "key",
        "event_id",
        "unix_micros(event_time)",
        "topic",
        "partition",
        "offset",
        "unix_millis(written_at)",
        "value");
  }

  static List<String> actualUnreadable(String table) {
    return rows(table, "key", "topic", "partition", "offset", "string(value)");
  }

  private static List<String> rows(String table, String... columns) {
    Stage.session().catalog().refreshTable(table);
    return Stage.session().table(table).selectExpr(columns).collectAsList().stream()
        .map(row -> row.mkString(" | "))
        .toList();
  }

  private List<String> query(String sql) throws SQLException {
    List<String> lines = new ArrayList<>();
    try (Statement statement = duck.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      int columns = rows.getMetaData().getColumnCount();
      while (rows.next()) {
        List<String> cells = new ArrayList<>();
        for (int i = 1; i <= columns; i++) {
          cells.add(rows.getString(i));
        }
        lines.add(String.join(" | ", cells));
      }
    }
    return lines;
  }

  @Override
  public void close() throws SQLException {
    duck.close();
  }
}
