package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.Capture;
import io.byssus.changes.source.MigrationCheck;
import io.byssus.changes.source.OptionalColumns;
import io.byssus.changes.source.SentProbe;
import io.byssus.clustermap.Threads;
import io.byssus.databases.PostgresProcess;
import io.byssus.keys.TableName;
import io.byssus.ports.FreePorts;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.SnapshotRequest;
import io.byssus.testkit.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which keys and schema changes cause a snapshot. Each test has its own schema on one server. */
@Tag("slow")
class PostgresSchemaTest {
  private static final AtomicInteger MARKERS = new AtomicInteger();
  private static PostgresProcess server;

  @BeforeAll
  static void startServer(@TempDir Path folder) throws Exception {
    server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), folder.resolve("data"), FreePorts.nextUntilExit());
    server.execute(PostgresDifferentialTest.SETUP);
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Test
  void rowsWithKeysAboveTheStoresLimitAreCaptured() throws Exception {
    String insert = "INSERT INTO long_keys VALUES (repeat('%s', 50000), 0, noise(1, 300))";
    server.execute(
        "CREATE TABLE long_keys (k text PRIMARY KEY, n int, large text)", insert.formatted("a"));
    try (var mirrors = new Mirrors(server, "public.long_keys").awaitReady()) {
      server.execute(insert.formatted("b"), insert.formatted("c"), "UPDATE long_keys SET n = 1");
      server.execute("DELETE FROM long_keys WHERE k LIKE 'b%'");
      assertEquals(2, mirrors.awaitEqual(server, "public.long_keys"));
    }
  }

  @Test
  void rowsAreReadByKeyWithTheOperatorsOfTheIndex() throws Exception {
    server.administer(
        """
        CREATE OPERATOR CLASS public.elsewhere FOR TYPE int USING btree AS OPERATOR 1 <,
          OPERATOR 2 <=, OPERATOR 3 =, OPERATOR 4 >=, OPERATOR 5 >, FUNCTION 1 btint4cmp(int, int)
        """);
    server.execute("CREATE SCHEMA keys; CREATE EXTENSION btree_gist");
    String table =
        """
        CREATE TABLE keys.%s (id int NOT NULL, k %s NOT NULL, n int, large text);
        INSERT INTO keys.%1$s SELECT i / 10, %s, 0, noise(i, 300) FROM generate_series(1, 20) i;
        """;
    String index =
        "CREATE UNIQUE INDEX %1$s_key ON keys.%1$s (%2$s);"
            + " ALTER TABLE keys.%1$s REPLICA IDENTITY USING INDEX %1$s_key";
    String letter = "chr(65 + i / 2 + i % 2 * 32)";
    List<String> names = new ArrayList<>(List.of("a", "b", "c"));
    server.execute(
        table.formatted("a", "int", "i") + index.formatted("a", "id elsewhere, k DESC"),
        table.formatted("b", "varchar(9)", letter)
            + index.formatted("b", "k COLLATE \"POSIX\" varchar_pattern_ops NULLS FIRST"),
        // The column's type treats keys as equal that the index distinguishes.
        table.formatted("c", "citext", letter) + index.formatted("c", "k text_ops"));
    if (Integer.parseInt(Mirrors.value(server, "SHOW server_version_num")) >= 180_000) {
      names.add("d");
      server.execute(
          table.formatted("d", "int4range", "int4range(i, i + 1)")
              + "ALTER TABLE keys.d ADD PRIMARY KEY (id, k WITHOUT OVERLAPS)");
    }
    try (var mirrors = new Mirrors(server, "keys.*")) {
      for (String name : names) {
        mirrors.untilEquals(1L, () -> mirrors.snapshots("keys." + name));
        server.execute("UPDATE keys." + name + " SET n = 1");
        mirrors.awaitEqual(server, "keys." + name);
        assertEquals(20, mirrors.changes("keys." + name).size(), name);
        mirrors.assertVerified("keys." + name);
      }
    }
  }

  @Test
  void changesOfATableThatWasAlteredDuringAStopAreReportedAsSkipped() throws Exception {
    server.execute(
        "CREATE SCHEMA stopped; SET search_path = stopped, public",
        "CREATE TABLE written (id int PRIMARY KEY, n numeric(9,2), large text)",
        "INSERT INTO written VALUES (1, 1, noise(1, 300))",
        "CREATE TABLE idle (LIKE written INCLUDING ALL); CREATE TABLE kept (LIKE written INCLUDING"
            + " ALL)",
        "INSERT INTO kept TABLE written");
    try (var mirrors = new Mirrors(server, "stopped.*").awaitReady()) {
      mirrors.capture.stopTask();
      server.execute(
          "SET search_path = stopped",
          "UPDATE written SET n = 2",
          "ALTER TABLE written ALTER n TYPE numeric(12,3); ALTER TABLE idle ALTER n TYPE"
              + " numeric(12,3)",
          "UPDATE kept SET n = 2",
          "UPDATE kept SET n = 3");
      mirrors.awaitEqual(server, "stopped.written");
      mirrors.awaitEqual(server, "stopped.kept");

      List<String> gaps = mirrors.capture.gaps();
      assertEquals(1, gaps.size(), gaps::toString);
      assertTrue(gaps.get(0).contains("stopped.written was read again"), gaps::toString);
      assertTrue(mirrors.records.toString().contains("\"reread\":true"));

      server.execute("TRUNCATE stopped.kept");
      mirrors.awaitEqual(server, "stopped.kept");
      assertTrue(mirrors.records.toString().contains("\"truncated\",\"source\":{\"ts_ms\":1"));
    }
  }

  @Test
  void theEndOfAMigrationNamesItsColumns() throws Exception {
    var masking =
        new ChangeSourceSpec(
            Mirrors.origin(server.port()),
            List.of("some_columns.*"),
            List.of(),
            List.of("some_columns.t.b"),
            2);
    server.execute(
        "CREATE SCHEMA some_columns; SET search_path = some_columns, public",
        "CREATE TABLE t (id int PRIMARY KEY, a int, b int, large text); INSERT INTO t VALUES (1, 1,"
            + " 2, noise(1, 300)), (2, 3, 4, ''), (3, 5, 6, '')");
    String swap = "$ RENAME a TO x; $ RENAME b TO a; $ RENAME x TO b;";
    String write = "UPDATE t SET a = a + 1 WHERE id < 3;";
    try (var mirrors = new Mirrors(server, "some_columns.*").awaitReady()) {
      assertEquals("c", migrate(mirrors, "$ ADD c float DEFAULT random();" + write));
      assertEquals("b", migrate(mirrors, write + "$ ALTER b TYPE int USING b * 2"));
      assertEquals("c", migrate(mirrors, "$ DROP c, ADD c float"));
      assertEquals("a,b", migrate(mirrors, swap + write + swap));
      mirrors.capture.stopTask();
      assertEquals("d", migrate(mirrors, write + "$ ADD d int DEFAULT 1;" + write));
      assertEquals("c", migrate(mirrors, "$ DROP c, ALTER d SET NOT NULL;" + write));
      assertEquals("", migrate(mirrors, "$ ALTER id TYPE int USING id + 10"));
      mirrors.awaitEqual(server, "some_columns.t");
      var check = new MigrationCheck();
      mirrors.records.forEach(check::apply);
      check.assertClaimsHold();
    }
    try (var mirrors = new Mirrors(masking).awaitReady()) {
      assertEquals("e", migrate(mirrors, "$ ADD e int; UPDATE t SET e = 1"));
    }
  }

  @Test
  void aWaitCoversAChangeToACompositeType() throws Exception {
    server.execute(
        "CREATE SCHEMA composite; SET search_path = composite",
        "CREATE TYPE part AS (a int); CREATE TYPE whole AS (p part)",
        "CREATE TABLE t (id int PRIMARY KEY, w whole[])",
        "INSERT INTO t VALUES (1, ARRAY[ROW(ROW(1))::whole])");
    try (var mirrors = new Mirrors(server, "composite.t").awaitReady()) {
      for (int i = 0; i < 4; i++) {
        long before = mirrors.snapshots("composite.t");
        server.execute("ALTER TYPE composite.part ADD ATTRIBUTE b" + i + " int");
        var probe = new SentProbe(mirrors.capture, "composite.t", false);
        mirrors.until(() -> assertTrue(probe.isComplete()));
        assertEquals(before + 1, mirrors.snapshots("composite.t"));
      }
    }
  }

  @Test
  void cutsAreAtCommitsAcrossDdlAndRowsThatAreReadAgain() throws Exception {
    server.execute(
        "CREATE SCHEMA cuts; SET search_path = cuts, public",
        "CREATE TABLE a (id int PRIMARY KEY, n int, large text); INSERT INTO a VALUES (1, 1,"
            + " noise(1, 300))",
        "CREATE TABLE b (id int PRIMARY KEY, n int) PARTITION BY RANGE (id); CREATE TABLE b0"
            + " PARTITION OF b DEFAULT; INSERT INTO b VALUES (1, -1)");
    try (var mirrors = new Mirrors(server, "cuts.*").awaitReady()) {
      var sums = new CutSums(mirrors, "cuts.a", "cuts.b");
      sums.await(1);
      for (String ddl :
          List.of(
              "TRUNCATE b0; INSERT INTO b VALUES (2, -2)",
              "ALTER TABLE b ALTER n TYPE int USING n - 1",
              "ALTER TABLE b DROP n, ADD n int DEFAULT -4",
              "ALTER PUBLICATION " + mirrors.slot() + " DROP TABLE b; UPDATE b SET n = -5",
              "DROP TABLE b; CREATE TABLE b (id int PRIMARY KEY, n int); INSERT INTO b VALUES (1,"
                  + " -6)")) {
        String sql = "SET search_path = cuts; " + ddl + "; UPDATE a SET n = n + 1";
        if (ddl.contains("PUBLICATION")) {
          server.administer(sql);
        } else {
          server.execute(sql);
        }
        sums.await(sums.first + 1);
      }
      CutMigrations.replaceTable(server, mirrors, sums);
      int transferred = sums.first + 3;
      String transfer =
          "BEGIN; SAVEPOINT s; UPDATE cuts.a SET n = n + 1; RELEASE s; UPDATE cuts.b SET n = n - 1;"
              + " COMMIT";
      // Every poll reads the row again, and finds the id of a subtransaction.
      mirrors.until(
          () -> {
            server.execute(transfer);
            assertTrue(sums.first >= transferred);
          });
      var racing =
          new FutureTask<Void>(
              () -> {
                server.execute(
                    Collections.nCopies(100, transfer + "; SELECT pg_sleep(random() / 50)")
                        .toArray(String[]::new));
                return null;
              });
      int last = Integer.parseInt(Mirrors.value(server, "SELECT n + 100 FROM cuts.a"));
      Threads.start("transfers", racing);
      sums.await(last);
      racing.get();
      CutMigrations.dropKey(server, mirrors, sums);
    }
  }

  /** Returns the stale columns that the end of the snapshot names. */
  private static String migrate(Mirrors mirrors, String sql) throws Exception {
    long before = mirrors.snapshots("some_columns.t");
    server.execute("SET search_path = some_columns; " + sql.replace("$", "ALTER TABLE t"));
    mirrors.untilEquals(before + 1, () -> mirrors.snapshots("some_columns.t"));

    return mirrors
        .records
        .get(mirrors.records.size() - 1)
        .value()
        .replaceAll("^[^\\[]*\\[?|].*|\"", "");
  }

  @Test
  void ddlThatKeepsAllCapturedValuesCausesNoSnapshot() throws Exception {
    String everyType =
        IntStream.range(0, RandomTypes.ALL.size())
            .mapToObj(i -> ", c" + i + " " + RandomTypes.ALL.get(i).sql())
            .collect(Collectors.joining());
    server.execute(
        "CREATE SCHEMA kept; SET search_path = kept, public; " + RandomTypes.DEFINITIONS,
        "CREATE TYPE size AS ENUM ('s')",
        "CREATE TABLE t (id varchar(9) PRIMARY KEY, v varchar(9) DEFAULT '', e size, photo int"
            + everyType
            + ")",
        "ALTER TABLE t ADD n numeric(5, 1) DEFAULT 1; INSERT INTO t (id) VALUES ('0')");
    List<String> statements =
        """
        CREATE INDEX CONCURRENTLY i# ON t (v)
        COMMENT ON COLUMN t.v IS '#'
        VACUUM FULL t
        ALTER TABLE t ALTER v SET DEFAULT '#', ALTER v SET NOT NULL, ALTER v SET STATISTICS #
        ALTER TABLE t ALTER v TYPE varchar(#0), ALTER n TYPE numeric(#0, 1)
        ALTER TABLE t ALTER id TYPE varchar(#0)
        ALTER TABLE t ADD CHECK (n > 0), ADD FOREIGN KEY (id) REFERENCES t; GRANT SELECT (v) ON t TO PUBLIC
        ALTER TYPE size ADD VALUE 'size#'
        UPDATE t SET e = 'size#'
        ALTER TABLE t ALTER photo TYPE bigint USING #
        CLUSTER t USING t_pkey
        ALTER TABLE t DROP photo, ADD photo int\
        """
            .lines()
            .toList();
    try (var mirrors = withoutPhotos("kept.t")) {
      int id = 0;
      for (String statement : statements) {
        server.execute(
            "SET search_path = kept",
            statement.replace("#", "1"),
            "INSERT INTO t (id) VALUES (" + ++id + ")");
        awaitObservation(mirrors, "kept");
      }
      // Capture cannot distinguish a rewrite together with an altered column from a USING clause.
      mirrors.capture.stopTask();
      for (String statement : statements) {
        if (!statement.matches("VACUUM.*|CLUSTER.*|.*USING #")) {
          server.execute(
              "SET search_path = kept",
              statement.replace("#", "2"),
              "INSERT INTO t (id) VALUES (" + ++id + ")");
        }
      }
      awaitObservation(mirrors, "kept");
      assertEquals(id, mirrors.changes("kept.t").stream().filter(c -> c.startsWith("c")).count());
      assertEquals(1, mirrors.snapshots("kept.t"));
      mirrors.assertVerified("kept.t");

      var table = TableName.parse("kept.t");
      mirrors.capture.request(new SnapshotRequest(Optional.of(table), List.of()));
      mirrors.untilEquals(2L, () -> mirrors.snapshots("kept.t"));
      assertEquals(1, Capture.schemas(mirrors.records, table));
      server.execute("ALTER TABLE kept.t ALTER n TYPE numeric(20, 2)");
      mirrors.untilEquals(3L, () -> mirrors.snapshots("kept.t"));
      assertEquals(2, Capture.schemas(mirrors.records, table));
    }
  }

  @Test
  void ddlThatChangesValuesCausesASnapshotEvenIfItRestoresTheDefinition() throws Exception {
    List<String> scripts =
        """
        ALTER TABLE t# ALTER a TYPE int USING a + 1
        ALTER TABLE t# ALTER b TYPE int USING b + 1
        ALTER TABLE t# DROP b, ADD b int DEFAULT 5
        ALTER TABLE t# RENAME a TO x; UPDATE t# SET b = 3; ALTER TABLE t# RENAME x TO a
        ALTER TABLE t# ALTER a TYPE oid; UPDATE t# SET a = 4294967295; ALTER TABLE t# ALTER a TYPE int
        ALTER TABLE t# ADD x int; UPDATE t# SET b = 3; ALTER TABLE t# DROP x
        ALTER TYPE e# RENAME VALUE 'a' TO 'b'
        ALTER TYPE e# ADD VALUE 'b'; UPDATE t# SET e = 'b'; ALTER TYPE e# RENAME VALUE 'b' TO 'c'\
        """
            .lines()
            .toList();
    server.execute("CREATE SCHEMA changed");
    for (int i = 0; i < 2 * scripts.size(); i++) {
      server.execute(
          """
          SET search_path = changed; CREATE TYPE e# AS ENUM ('a');
          CREATE TABLE t# (id int PRIMARY KEY, e e#, a int, b int DEFAULT 2);
          INSERT INTO t# VALUES (1, 'a', 1)
          """
              .replace("#", "" + i));
    }
    try (var mirrors = withoutPhotos("changed.t*")) {
      for (int i = 0; i < 2 * scripts.size(); i++) {
        if (i == scripts.size()) {
          awaitObservation(mirrors, "changed");
          mirrors.capture.stopTask();
        }
        String script = "SET search_path = changed; " + scripts.get(i % scripts.size());
        server.execute(script.replace("#", "" + i).split("; ", -1));
      }
      awaitObservation(mirrors, "changed");
      for (int i = 0; i < 2 * scripts.size(); i++) {
        mirrors.awaitEqual(server, "changed.t" + i);
      }
    }
  }

  private static Mirrors withoutPhotos(String tables) throws Exception {
    String schema = tables.substring(0, tables.indexOf('.'));
    var spec =
        OptionalColumns.leaveOut(
            Mirrors.origin(server.port()), "*.*.photo", tables, schema + ".marker*");
    var mirrors = new Mirrors(spec).awaitReady();
    awaitObservation(mirrors, schema);
    return mirrors;
  }

  /** Waits until capture has read the catalog, and has taken the snapshots that follow from it. */
  private static void awaitObservation(Mirrors mirrors, String schema) throws Exception {
    String marker = schema + ".marker" + MARKERS.incrementAndGet();
    server.execute("CREATE TABLE " + marker + " (id int PRIMARY KEY)");
    mirrors.until(() -> assertTrue(mirrors.snapshots(marker) > 0));
    mirrors.until(() -> assertEquals(1, mirrors.capture.parts().size()));
  }
}
