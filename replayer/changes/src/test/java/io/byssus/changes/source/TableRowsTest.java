package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.tables.ChangeSourceSpec;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class TableRowsTest {
  /** Types of keys, and values in their order. */
  private static final Map<String, List<String>> KEYS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("SMALLINT", List.of("-5", "0", "3")),
              Map.entry("BIGINT UNSIGNED", List.of("9007199254740993", "18446744073709551615")),
              Map.entry("DECIMAL(30,10)", List.of("-0.0000000001", "0", "12345678901234567890.1")),
              Map.entry("FLOAT", List.of("0.1", "0.2", "16777217.5")),
              Map.entry("DOUBLE", List.of("0.1", "0.30000000000000004", "1e300")),
              Map.entry("BIT(12)", List.of("5", "2055")),
              Map.entry("BIT(1)", List.of("0", "1")),
              Map.entry("DATE", List.of("'0000-00-00'", "'0999-12-31'", "'2026-01-01'")),
              Map.entry(
                  "DATETIME(6)", List.of("'2026-03-29 02:30:00'", "'2026-03-29 02:30:00.000001'")),
              Map.entry("TIMESTAMP", List.of("0", "'2026-03-29 02:30:00'", "'2026-07-01 12:00'")),
              Map.entry("TIME", List.of("'-838:59:59'", "'-00:00:01'", "'25:00:00'")),
              Map.entry("YEAR", List.of("1901", "2026")),
              Map.entry("VARCHAR(9)", List.of("''", "'~'", "'a/b~'", "'B'", "'日本'")),
              Map.entry("VARCHAR(9) CHARACTER SET latin1", List.of("'a'", "'Grüße'", "'z'")),
              Map.entry("BINARY(4)", List.of("x'00FF00'", "x'01'")),
              Map.entry("VARBINARY(4)", List.of("x'00'", "x'0000'", "x'FF'")),
              Map.entry("ENUM('z','it''s, a')", List.of("'z'", "'it''s, a'")),
              Map.entry("SET('b','a','c')", List.of("''", "'b'", "'a'", "'b,a'", "'c'")),
              Map.entry(
                  "UUID",
                  List.of(
                      "'00000000-0000-0000-0000-000000000001'",
                      "'123e4567-e89b-42d3-a456-426655440000'")),
              Map.entry("INET4", List.of("'10.0.0.1'", "'192.0.2.1'")),
              Map.entry("INET6", List.of("'::1'", "'2001:db8::1'"))));

  private final EmbeddedMariaDb database = Servers.mariadb();

  @Test
  void rowsAreReadInPagesAndFoundByKeysOfEveryType() throws Exception {
    database.execute("CREATE DATABASE paged");
    List<String> problems = new ArrayList<>();
    int number = 0;
    try (TableRows rows = Capture.rows(Capture.spec(database.port(), "paged.*"))) {
      for (Map.Entry<String, List<String>> type : KEYS.entrySet()) {
        String table = "t" + number++;
        create(table, type.getKey(), type.getValue());
        assertTrue(rows.open(new TableName("paged", table)));
        List<String> read = new ArrayList<>();
        Optional<RowKey> last = Optional.empty();
        List<RowKey> page = new ArrayList<>();
        do {
          page.clear();
          rows.after(last, 1, row -> page.add(row.key()));
          page.forEach(key -> read.add(key.partitionKey() + " " + key.sortKey()));
          last = page.stream().findFirst().or(() -> Optional.empty());
        } while (!page.isEmpty() && read.size() < 100);
        check(type.getKey(), 2 * type.getValue().size(), read, problems);
        Set<RowKey> all = new HashSet<>();
        rows.after(Optional.empty(), 100, row -> all.add(row.key()));
        Set<RowKey> found = new HashSet<>();
        rows.withKeys(all, row -> found.add(row.key()));
        if (!found.equals(all) || !rows.present(all).equals(all)) {
          problems.add(type.getKey() + ": of " + all + " were found " + found);
        }
      }
    }
    assertEquals("", String.join("\n", problems));
  }

  @Test
  void aPageOfKeysIsFoundWithoutScanningTheTable() throws Exception {
    database.execute(
        "CREATE DATABASE probed",
        "CREATE TABLE probed.t(id INT PRIMARY KEY, v SMALLINT, KEY (v))",
        "INSERT INTO probed.t SELECT seq, seq DIV 4 FROM probed.seq_1_to_4000",
        "ANALYZE TABLE probed.t");
    Set<RowKey> keys =
        IntStream.rangeClosed(1, 999)
            .mapToObj(i -> RowKey.of(List.of(String.valueOf(4 * i))))
            .collect(Collectors.toSet());
    try (TableRows rows = Capture.rows(Capture.spec(database.port(), "probed.t"))) {
      assertTrue(rows.open(new TableName("probed", "t")));
      long before = scannedIndexEntries();

      assertEquals(keys, rows.present(keys));

      long scanned = scannedIndexEntries() - before;
      assertTrue(scanned < 4000, scanned + " index entries were scanned");
    }
  }

  private long scannedIndexEntries() throws SQLException {
    try (var connection = database.connect();
        var statement = connection.createStatement();
        var status = statement.executeQuery("SHOW GLOBAL STATUS LIKE 'Handler_read_next'")) {
      assertTrue(status.next());
      return status.getLong("Value");
    }
  }

  private void create(String table, String type, List<String> keys) throws Exception {
    List<String> values = new ArrayList<>();
    keys.forEach(key -> values.add("(" + key + ", 1, 1), (" + key + ", 2, 1)"));
    database.execute(
        "SET time_zone = '+00:00', sql_mode = ''",
        "CREATE TABLE paged." + table + "(k " + type + ", n INT, v INT, PRIMARY KEY (k, n))",
        "INSERT INTO paged." + table + " VALUES " + String.join(", ", values));
  }

  private static void check(String type, int rows, List<String> read, List<String> problems) {
    if (read.size() != rows || new HashSet<>(read).size() != rows) {
      problems.add(type + ": " + rows + " rows were read as " + read);
    }
  }

  @Test
  void whatIsLeftOutOrMaskedIsSoHereToo() throws Exception {
    database.execute(
        "CREATE DATABASE secretive",
        "CREATE TABLE secretive.t(id INT PRIMARY KEY, name VARCHAR(9), phone VARCHAR(9), v INT)",
        "INSERT INTO secretive.t VALUES (1, 'Ada', '123', 7)");
    ChangeSourceSpec open = Capture.spec(database.port(), "secretive.t");
    var spec =
        new ChangeSourceSpec(
            open.origin(),
            open.tables(),
            List.of("secretive.t.phone"),
            List.of("secretive.t.name"),
            open.partitions());
    try (TableRows rows = Capture.rows(spec)) {
      assertFalse(rows.open(new TableName("secretive", "missing")));
      assertTrue(rows.open(new TableName("secretive", "t")));
      rows.after(
          Optional.empty(),
          10,
          row -> assertEquals("{\"id\":1,\"name\":\"***\",\"v\":7}", row.json().toStringUtf8()));
      database.execute("ALTER TABLE secretive.t ADD COLUMN w INT DEFAULT 8");
      assertTrue(rows.open(new TableName("secretive", "t")));
      rows.after(
          Optional.empty(),
          10,
          row ->
              assertEquals(
                  "{\"id\":1,\"name\":\"***\",\"v\":7,\"w\":8}", row.json().toStringUtf8()));
    }
  }
}
