package io.byssus.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.changes.ChangeKind;
import io.byssus.client.changes.DatabaseChange;
import io.byssus.model.ErrorValue;
import io.byssus.testkit.RandomRuns;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.spark.Spark3Util;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.Trigger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random changes of a table in DuckDB, loaded by runs that fail at random steps. */
@Tag("slow")
@Tag("random")
final class TableIngestDifferentialTest {
  private static final List<String> FAILURES = List.of(" changes to ", "merged the changes");

  private final List<DatabaseChange> log = new ArrayList<>();
  private RandomGenerator random;
  private Statement duck;
  private int generation;
  private long offset;

  @Test
  void currentRowsEqualTheTable() {
    RandomRuns.of("tables in Iceberg", 1, 20)
        .run(
            seed -> {
              random = seed.random();
              log.clear();
              String name = "lake.tables.t" + Long.toHexString(seed.value());
              try (var connection = DriverManager.getConnection("jdbc:duckdb:");
                  var statement = connection.createStatement()) {
                duck = statement;
                duck.execute("create table t (a bigint, b bigint, v bigint, primary key (a, b))");
                for (int round = 0; round < 2; round++) {
                  for (int i = 0; i < 60; i++) {
                    change();
                  }
                  try (Trap trap =
                      Trap.set(FAILURES.get(random.nextInt(2)), IllegalStateException::new)) {
                    assertThrows(IllegalStateException.class, () -> load(name, Instant.now()));
                    assertTrue(trap.wasSprung());
                  }
                  write();
                  load(name, disturb(name));
                  assertEqual(name);
                }
              }
            });
  }

  @Test
  void valuesThatDoNotFitAreNamedAndTypesWiden() {
    String name = "lake.tables.odd";
    var types = Map.of("day", "date");
    add(
        ChangeKind.WRITTEN,
        0,
        "{\"id\":1}",
        """
        {"day":"0044-03-15 BC","n":1,"N":true,"_file":{"x":[1.10]},"a`; b":null}\
        """,
        0);
    load(name, Instant.now(), types);
    add(ChangeKind.WRITTEN, 0, "{\"id\":2}", "{\"day\":\"0999-12-31\",\"n\":0.5,\"a`; b\":7}", 0);
    add(ChangeKind.WRITTEN, 0, "{\"id\":3}", "", 0);
    load(name, Instant.now(), types);

    assertEquals(
        List.of(
            "{null, 1.0, true, {\"x\":[1.10]}, null, [day]}",
            "{0999-12-31, 0.5, null, null, 7, []}",
            "{null, null, null, null, null, [*]}"),
        select("day, n, N_, _file_, a___b, byssus_unreadable", name));
    assertEquals(4, Stage.session().table(name + "_changes").count());
    assertThrows(
        IllegalArgumentException.class,
        () -> new CurrentTable(Stage.session(), name, "another source"));
  }

  @Test
  void aColumnChangesItsTypeInsteadOfRoundingATotal() {
    String name = "lake.tables.totals";
    add(ChangeKind.WRITTEN, 0, "[1]", "{\"total\":0.125,\"n\":9007199254740993,\"x\":0.1}", 0);
    load(name, Instant.now());
    String huge = "1234567890".repeat(4) + ".43";
    String row = "{\"total\":987654321098765.43,\"n\":0.5,\"x\":1.0E-7,\"huge\":" + huge + "}";
    add(ChangeKind.WRITTEN, 0, "[2]", row, 0);
    load(name, Instant.now());

    assertEquals(
        List.of(
            "{0.125, 9007199254740993.0, 0.1, null}",
            "{987654321098765.430, 0.5, 1.0E-7, " + huge + "}"),
        select("total, n, x, huge", name));
  }

  @Test
  void maintenanceAndARebuildLeaveTheRightColumns() throws Exception {
    String name = "lake.tables.kept";
    var spark = Stage.session();
    add(ChangeKind.WRITTEN, 0, "[1]", "{\"Name\":\"a\",\"n\":\"text\"}", 0);
    add(ChangeKind.SNAPSHOT_ENDED, 0, "", "", 0);
    load(name, Instant.now());
    spark.sql("alter table " + name + " add column note string");
    spark.sql("update " + name + " set note = 'mine'");
    var current = new IcebergTable(spark, name);
    current.setProperty("history.expire.max-snapshot-age-ms", "86400000");
    long retained = current.history().current().orElseThrow().id();
    // As after a compaction, no snapshot has the cursor.
    new IcebergTable(spark, name + "_changes").mark(Map.of());
    Stage.expireSnapshots(name + "_changes");

    add(ChangeKind.WRITTEN, 0, "[1]", "{\"Name\":\"b\",\"n\":7}", 0);
    add(ChangeKind.WRITTEN, 0, "[2]", "{\"n\":1,\"byssus_error\":\"ROW_TOO_LARGE\"}", 0);
    add(ChangeKind.SNAPSHOT_ENDED, 0, "", "", 0);
    try (Trap trap = Trap.set("merged the changes", () -> new ValidationException("conflict"))) {
      new Schedule(Optional.empty(), Optional.empty()).follow(() -> load(name, Instant.now()));
      assertTrue(trap.wasSprung());
    }
    assertEquals(
        List.of("{b, 7, mine, []}", "{null, null, null, [*]}"),
        select("name, n, note, byssus_unreadable", name));
    assertEquals(6, spark.table(name + "_changes").count());
    assertTrue(current.history().find(retained).isPresent());

    generation++;
    add(ChangeKind.WRITTEN, 0, "[1]", "{\"name\":\"c\",\"n\":7}", 0);
    add(ChangeKind.SNAPSHOT_ENDED, 0, "", "", 0);
    load(name, Instant.now());
    assertEquals(List.of("{c, bigint}"), select("name, typeof(n)", name));
  }

  @Test
  void anErrorValueIsUnreadableAndChangesNoType() throws Exception {
    String name = "lake.tables.errors";
    String error = new ErrorValue(ErrorValue.TOO_LARGE, "too large").toJson();
    add(ChangeKind.WRITTEN, 0, "[1]", "{\"n\":1,\"text\":\"a\"}", 0);
    add(ChangeKind.WRITTEN, 0, "[2]", "{\"n\":" + error + ",\"text\":\"é\"}", 0);
    add(ChangeKind.WRITTEN, 0, "[3]", "{\"n\":3,\"text\":[" + error + "]}", 0);
    add(ChangeKind.WRITTEN, 0, "[4]", error, 0);
    add(ChangeKind.SNAPSHOT_ENDED, 0, "", "", 0);
    load(name, Instant.now());
    assertEquals(
        List.of(
            "{1, a, bigint, []}",
            "{3, null, bigint, [text]}",
            "{null, null, bigint, [*]}",
            "{null, é, bigint, [n]}"),
        select("n, text, typeof(n), byssus_unreadable", name).stream().sorted().toList());
  }

  @Test
  void incrementalReadersGetEveryChangeEvenWithoutColumnBounds() throws Exception {
    String name = "lake.tables.followed";
    var spark = Stage.session();
    var table = new IcebergTable(spark, name + "_changes");
    append(run(name), 1);
    long first = table.history().current().orElseThrow().id();
    table.setProperty("write.metadata.metrics.default", "none");
    spark.sql("alter table " + table + " add column note string first");
    append(run(name), 2);
    append(run(name), 3);

    long last = table.history().current().orElseThrow().id();
    assertEquals(List.of("2", "3"), keys(table.appendedBetween(first, last)));
    spark
        .readStream()
        .table(name + "_changes")
        .writeStream()
        .format("memory")
        .queryName("followed")
        .trigger(Trigger.AvailableNow())
        .start()
        .awaitTermination();
    assertEquals(List.of("1", "2", "3"), keys(spark.table("followed")));
  }

  @Test
  void onlyASecondJobOrARollbackConflictsWithAnAppend() throws Exception {
    String name = "lake.tables.shared";
    var table = new IcebergTable(Stage.session(), name + "_changes");
    for (int key = 1; key <= 2; key++) {
      ChangelogTable slow = run(name);
      append(run(name), key);
      assertThrows(ValidationException.class, () -> append(slow, 9));
    }
    long kept = table.history().current().orElseThrow().id();
    ChangelogTable changes = run(name);
    table.delete("op = 'reset'");
    append(changes, 3);
    assertEquals(List.of("1", "2", "3"), keys(table.read()));

    Spark3Util.loadIcebergTable(Stage.session(), table.toString())
        .manageSnapshots()
        .rollbackTo(kept)
        .commit();
    assertThrows(ValidationException.class, () -> append(changes, 4));
  }

  private static ChangelogTable run(String name) {
    var changes = new ChangelogTable(Stage.session(), name, "db.t");
    changes.resume(0, Instant.now());
    return changes;
  }

  private void append(ChangelogTable changes, int key) {
    log.clear();
    add(ChangeKind.WRITTEN, 0, "[" + key + "]", "{}", 0);
    changes.add(log, "" + key);
    changes.finish("" + key);
  }

  private static List<String> keys(Dataset<Row> changes) {
    return changes
        .where("op = 'write'")
        .orderBy("sequence")
        .selectExpr("key[0]")
        .as(Encoders.STRING())
        .collectAsList();
  }

  private static List<String> select(String columns, String table) {
    return Stage.session()
        .sql("select string(struct(%s)) from %s order by byssus_key".formatted(columns, table))
        .as(Encoders.STRING())
        .collectAsList();
  }

  /** Does what an operator may do between two runs, and returns the time of the next one. */
  private Instant disturb(String name) {
    switch (random.nextInt(8)) {
      case 0 -> Stage.session().sql("drop table " + name);
      case 1 -> Stage.session().sql("drop table " + name + "_changes");
      case 2 -> Stage.session().sql("delete from " + name + "_changes where sequence % 7 = 0");
      case 3 -> {
        return Instant.now().plus(Duration.ofDays(7));
      }
      default -> {}
    }
    return Instant.now();
  }

  private void change() throws SQLException {
    int a = random.nextInt(8);
    switch (random.nextInt(100)) {
      case 0 -> {
        duck.execute("truncate t");
        List.of(0, 1).forEach(partition -> add(ChangeKind.TRUNCATED, partition, "", "", 0));
      }
      case 1 -> {
        generation ^= 1;
        offset = 0;
        snapshot("true", "");
      }
      case 2 -> snapshot("true", "");
      case 3, 4, 5 -> snapshot("a = " + a, "[\"" + a + "\"]");
      case 6, 7 -> duck.execute("alter table t add column if not exists c" + a + " varchar");
      default -> {
        if (random.nextInt(4) > 0) {
          write();
        } else {
          int b = random.nextInt(4);
          duck.execute("delete from t where a = " + a + " and b = " + b);
          add(ChangeKind.DELETED, a % 2, "{\"a\":\"%d\",\"b\":%d}".formatted(a, b), "", 0);
        }
      }
    }
  }

  private void write() throws SQLException {
    int a = random.nextInt(8);
    int b = random.nextInt(4);
    duck.execute(
        "insert or replace into t (a, b, v) values (%d, %d, %d)"
            .formatted(a, b, random.nextLong()));
    publish("a = " + a + " and b = " + b);
  }

  /** Deletes rows without a change, and then reads the others again. */
  private void snapshot(String condition, String keys) throws SQLException {
    duck.execute("delete from t where b = " + random.nextInt(4) + " and " + condition);
    long begin = offset;
    publish(condition);
    List.of(0, 1).forEach(partition -> add(ChangeKind.SNAPSHOT_ENDED, partition, keys, "", begin));
  }

  private void publish(String condition) throws SQLException {
    try (var rows =
        duck.executeQuery(
            "select a, to_json({a: a, b: b}), to_json(t) from t where " + condition)) {
      while (rows.next()) {
        add(ChangeKind.WRITTEN, rows.getInt(1) % 2, rows.getString(2), rows.getString(3), 0);
      }
    }
  }

  private void add(ChangeKind kind, int partition, String key, String after, long begin) {
    log.add(
        new DatabaseChange(
            kind,
            "db.t",
            key,
            "",
            after,
            Instant.EPOCH,
            false,
            false,
            generation,
            partition,
            offset++,
            begin,
            false,
            Optional.empty()));
  }

  private void load(String name, Instant now) {
    load(name, now, Map.of());
  }

  private void load(String name, Instant now, Map<String, String> declared) {
    var changes = new ChangelogTable(Stage.session(), name, "db.t");
    var current = new CurrentTable(Stage.session(), name, "db.t");
    int from = changes.resume(current.applied(), now).map(Integer::parseInt).orElse(0);
    changes.add(log.subList(from, log.size()), "" + log.size());
    changes.finish("" + log.size());
    current.apply(changes, () -> declared, Map.of());
    changes.expire(Instant.now());
    current.expire(Instant.now());
  }

  private void assertEqual(String name) throws SQLException {
    String files =
        Stage.session().table(name + ".files").select("file_path").collectAsList().stream()
            .map(row -> "'" + row.getString(0).replaceFirst("^file:", "") + "'")
            .collect(Collectors.joining(","));
    assertEquals(
        rows("t"),
        rows(
            "(select columns(lambda c: c not like 'byssus%') from read_parquet(["
                + files
                + "], union_by_name = true))"));
  }

  private String rows(String table) throws SQLException {
    try (var rows =
        duck.executeQuery(
            "select string_agg(json_merge_patch('{}', to_json(r)), ' ' order by a, b) from "
                + table
                + " r")) {
      rows.next();
      return rows.getString(1);
    }
  }
}
