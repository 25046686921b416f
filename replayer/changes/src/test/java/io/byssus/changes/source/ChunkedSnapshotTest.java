package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.tables.ChangeSourceSpec;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots of MariaDB and MySQL in chunks. */
@Tag("slow")
class ChunkedSnapshotTest {
  /** The columns and the key of a table, and its keys. Each row also has the column n. */
  private static final List<List<String>> TABLES =
      List.of(
          List.of("a INT, b INT, PRIMARY KEY (a, b DESC)", "1,1", "1,2", "1,3", "2,1", "2,2"),
          List.of("a INT, b INT, PRIMARY KEY (b DESC, a)", "1,1", "1,2", "2,1", "3,1", "2,2"),
          List.of("a INT NOT NULL, b INT NOT NULL, UNIQUE (b, a)", "1,1", "1,2", "2,1"),
          List.of("a BIGINT UNSIGNED PRIMARY KEY", "0", "~1", "~0"),
          List.of("a DECIMAL(40,20) PRIMARY KEY", "-1", "1.00000000000000000001", "1"),
          List.of("a FLOAT PRIMARY KEY", "0.1", "0.2", "16777216", "16777218", "-3e38"),
          List.of("a DOUBLE(9,2) PRIMARY KEY", "0.1", "0.11", "-7"),
          List.of("a BIT(64) PRIMARY KEY", "0", "1", "~1", "~0"),
          List.of("a YEAR PRIMARY KEY", "0", "1901", "2155"),
          List.of("a DATE PRIMARY KEY", "'0000-00-00'", "'2021-02-00'", "'2021-02-30'", "20210301"),
          List.of("a TIME(6) PRIMARY KEY", "'-838:59:59'", "'-0:00:00.5'", "'0:00:00'", "'25:00'"),
          List.of("a TIMESTAMP(6) PRIMARY KEY", "0", "'2026-03-29 02:30:00.1'", "'2026-04-01'"),
          List.of("a ENUM('z','m','1'), b INT, PRIMARY KEY (a, b)", "0,1", "0,2", "1,1", "3,1"),
          List.of("a ENUM('z','m','1'), b INT, PRIMARY KEY (a DESC, b)", "0,1", "1,1", "3,1"),
          List.of("a INT, b ENUM('2','a''),(','?'), PRIMARY KEY (a, b)", "1,1", "1,3", "2,2"),
          List.of("a SET('z','m','a') PRIMARY KEY", "''", "'z'", "'a'", "'z,m'"),
          List.of("a VARBINARY(4) PRIMARY KEY", "x''", "x'00'", "x'0000'", "x'20'", "x'ff'"),
          List.of("a CHAR(4) PRIMARY KEY", "''", "'a'", "'B'", "'ß'", "'😀'", "'a\\'b'"),
          List.of("a VARCHAR(4) CHARSET utf16 PRIMARY KEY", "'a'", "'Z'", "'ä1'"),
          // The server converts the byte 0x81 to a question mark, which precedes the letters.
          List.of("a VARCHAR(4) CHARSET cp1250 PRIMARY KEY", "'a'", "x'81'", "x'8161'", "x'8a'"),
          List.of("a VARCHAR(40), b INT, PRIMARY KEY (a(2), b)", "'abz',1", "'aba',2", "'b',1"),
          List.of(
              "a VARCHAR(2000) CHARSET latin1, b INT, PRIMARY KEY (a(2), b)",
              "CONCAT(REPEAT('x', 1500), 'c'),1",
              "CONCAT(REPEAT('x', 1500), 'b'),2",
              "CONCAT(REPEAT('x', 1500), 'a'),3"));

  private static DatabaseServer server(String engine) {
    return engine.equals("mysql") ? Servers.mysql() : Servers.mariadb();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mariadb", "mysql"})
  void everyRowIsReadOnceWhateverTheKeyAndAlthoughTasksEnd(String engine) throws Exception {
    DatabaseServer server = server(engine);
    server.execute("CREATE DATABASE chunked CHARACTER SET utf8mb4");
    Map<String, List<String>> expected = new TreeMap<>();
    for (int t = 0; t < TABLES.size(); t++) {
      List<String> table = TABLES.get(t);
      List<Integer> rows = IntStream.range(1, table.size()).boxed().toList();
      server.execute(
          "SET sql_mode = 'ALLOW_INVALID_DATES'",
          "CREATE TABLE chunked.t%d (n INT, %s)".formatted(t, table.get(0)),
          rows.stream()
              .map(n -> "(" + n + "," + table.get(n) + ")")
              .collect(Collectors.joining(",", "INSERT INTO chunked.t" + t + " VALUES ", "")));
      expected.put("t" + t, rows.stream().map(String::valueOf).toList());
    }
    try (var capture = Capture.of("chunked-" + engine, Capture.spec(server, "chunked.*"))) {
      capture.chunkRows(1);
      for (int rows : List.of(1, 14, 21)) {
        var left = new AtomicInteger(rows);
        capture.until(r -> !r.isEnd() && left.decrementAndGet() == 0);
        assertFalse(capture.isReady());
        capture.stopTask();
      }
      Map<String, List<String>> read =
          capture.untilReady().stream()
              .filter(r -> !r.isEnd())
              .sorted((a, b) -> number(a).compareTo(number(b)))
              .collect(
                  Collectors.groupingBy(
                      r -> r.table().table(),
                      TreeMap::new,
                      Collectors.mapping(ChunkedSnapshotTest::number, Collectors.toList())));
      assertEquals(expected, read);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mariadb", "mysql"})
  void snapshotsAndVerificationsExamineOnlyTheRowsOfOnePage(String engine) throws Exception {
    DatabaseServer server = server(engine);
    List<String> keys = List.of("a, b", "a DESC, b", "c, b DESC", "c, a, b");
    int rows = 1_500;
    int page = 70;
    String values =
        IntStream.range(0, rows)
            .mapToObj(i -> "(%d, %d, %d, 0)".formatted(1 + i % 3, i, i % 2))
            .collect(Collectors.joining(","));
    server.execute("CREATE DATABASE ranged");
    for (int t = 0; t < keys.size(); t++) {
      server.execute(
          "CREATE TABLE ranged.t%d (a ENUM('z','m','b'), b INT, c INT, v INT, PRIMARY KEY (%s))"
              .formatted(t, keys.get(t)),
          "INSERT INTO ranged.t" + t + " VALUES " + values,
          "ANALYZE TABLE ranged.t" + t);
    }
    ChangeSourceSpec spec = Capture.spec(server, "ranged.*");
    server.execute("SET GLOBAL log_output = 'TABLE', long_query_time = 0, slow_query_log = ON");
    try (var capture = Capture.of("ranged-" + engine, spec);
        TableRows reader = Capture.rows(spec)) {
      capture.chunkRows(page);
      List<Capture.Written> records = capture.untilReady();
      for (int t = 0; t < keys.size(); t++) {
        var table = new TableName("ranged", "t" + t);
        assertEquals(rows, Mirror.byKey(table, records).size());
        assertTrue(reader.open(table));
        Deque<RowKey> read = new ArrayDeque<>();
        for (int i = 0; i <= rows / page; i++) {
          reader.after(Optional.ofNullable(read.peekLast()), page, row -> read.add(row.key()));
        }
        assertEquals(rows, Set.copyOf(read).size());
      }
    } finally {
      server.execute("SET GLOBAL slow_query_log = OFF, long_query_time = 10, log_output = 'FILE'");
    }
    String worst =
        " FROM mysql.slow_log WHERE sql_text LIKE 'SELECT%`ranged`.%LIMIT%' ORDER BY rows_examined"
            + " DESC LIMIT 1";
    int examined = Integer.parseInt(text(server, "SELECT rows_examined" + worst));
    assertTrue(
        examined <= 2 * page,
        examined + " rows: " + text(server, "SELECT CONVERT(sql_text USING utf8mb4)" + worst));
  }

  private static String number(Capture.Written record) {
    return record.value().replaceFirst("(?s).*?\"after\":\\{\"n\":(\\d+).*", "$1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mariadb", "mysql"})
  void aStalledTaskHoldsNoLockAndAChangedOrderLosesNoRow(String engine) throws Exception {
    DatabaseServer server = server(engine);
    server.execute(
        "CREATE DATABASE stalled",
        "CREATE TABLE stalled.t (id VARCHAR(9) COLLATE utf8mb4_bin PRIMARY KEY)",
        "INSERT INTO stalled.t VALUES ('X'), ('Y'), ('Z'), ('a'), ('b')");
    String transactions =
        "SELECT COUNT(*) FROM information_schema.innodb_trx WHERE trx_mysql_thread_id > 0";
    String flushes = "SHOW GLOBAL STATUS LIKE 'Com_flush'";
    String before = text(server, flushes);
    try (var capture = Capture.of("stalled-" + engine, Capture.spec(server, "stalled.t"))) {
      capture.chunkRows(1);
      capture.until(r -> r.key().contains("X"));

      assertEquals("0", text(server, transactions));
      server.execute(
          "SET lock_wait_timeout = 1",
          "ALTER TABLE stalled.t MODIFY id VARCHAR(9) COLLATE utf8mb4_general_ci");

      assertEquals(5, Mirror.of(new TableName("stalled", "t"), capture.untilReady()).size());
      assertEquals(before, text(server, flushes));
    }
  }

  private static String text(DatabaseServer server, String query) throws SQLException {
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getString(row.getMetaData().getColumnCount());
    }
  }
}
