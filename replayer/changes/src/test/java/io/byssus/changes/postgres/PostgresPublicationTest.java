package io.byssus.changes.postgres;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.OptionalColumns;
import io.byssus.changes.source.SentProbe;
import io.byssus.clustermap.Threads;
import io.byssus.databases.PostgresProcess;
import io.byssus.ports.FreePorts;
import io.byssus.tables.postgres.PostgresOrigin;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publications, privileges and poolers. Each test has its own schema on one server. */
@Tag("slow")
class PostgresPublicationTest {
  private static final String PUBLICATIONS =
      """
      SELECT string_agg(oid || ':' || xmin, ',' ORDER BY oid) FROM (SELECT oid, xmin
        FROM pg_publication UNION ALL SELECT oid, xmin FROM pg_publication_rel) AS catalog
      """;

  private static PostgresProcess server;

  @BeforeAll
  static void startServer(@TempDir Path folder) throws Exception {
    server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(),
            folder.resolve("data"),
            FreePorts.nextUntilExit(),
            "autovacuum_naptime=1s");
    server.execute(PostgresDifferentialTest.SETUP);
    server.administer(
        "CREATE ROLE reader LOGIN REPLICATION",
        "ALTER ROLE reader SET default_transaction_read_only = on",
        "ALTER DEFAULT PRIVILEGES FOR ROLE app GRANT USAGE ON SCHEMAS TO reader",
        "ALTER DEFAULT PRIVILEGES FOR ROLE app GRANT SELECT ON TABLES TO reader");
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  private static Mirrors readOnly(String publication, String schema) {
    PostgresOrigin usual = Mirrors.origin(server.port());
    var origin =
        new PostgresOrigin(
            usual.address(),
            usual.database(),
            "reader",
            "password",
            Optional.empty(),
            Optional.of(publication));
    return new Mirrors(OptionalColumns.leaveOut(origin, "*.*.secret", schema + ".*"));
  }

  @Test
  void aReadOnlyUserCapturesAnExistingPublicationWhoseGapsAreNamed() throws Exception {
    String publication = Session.identifier("Gap's, \"all\"");
    server.execute(
        """
        CREATE SCHEMA gaps; SET search_path = gaps;
        CREATE TABLE good (id int PRIMARY KEY, n int, large text);
        CREATE TABLE missing (LIKE good INCLUDING ALL); CREATE TABLE filtered (LIKE good INCLUDING ALL);
        CREATE TABLE narrow (LIKE good INCLUDING ALL); CREATE TABLE denied (LIKE good INCLUDING ALL);
        CREATE TABLE hiding (id int PRIMARY KEY, secret text);
        CREATE TABLE root (id int PRIMARY KEY) PARTITION BY HASH (id);
        CREATE TABLE part PARTITION OF root FOR VALUES WITH (MODULUS 1, REMAINDER 0);
        INSERT INTO good VALUES (1, 0, public.noise(1, 300)); INSERT INTO filtered VALUES (1);
        REVOKE SELECT ON denied FROM reader;
        CREATE PUBLICATION %s FOR TABLE good, filtered WHERE (id > 5), narrow (id, n), denied,
          hiding (id), root
        """
            .formatted(publication));
    String published;
    try (var mirrors = readOnly("Gap's, \"all\"", "gaps")) {
      published = Mirrors.value(server, PUBLICATIONS);
      mirrors.awaitReady().awaitEqual(server, "gaps.good");
      Map.of(
              "missing",
                  "ALTER PUBLICATION " + publication + " ADD TABLE ONLY \"gaps\".\"missing\"",
              "filtered", "has a row filter",
              "narrow", "omits large;",
              "denied", "SELECT ON \"gaps\".\"denied\"",
              "root", "publish_via_partition_root = true")
          .forEach((table, text) -> assertContains(mirrors.error("gaps." + table), text));
      server.execute("UPDATE gaps.good SET n = 1", "INSERT INTO gaps.hiding VALUES (1, 'a')");
      mirrors.awaitEqual(server, "gaps.good");
      mirrors.untilEquals(List.of("{\"id\":1}"), () -> mirrors.rows("gaps.hiding"));
      assertEquals(List.of("c{\"id\":1}"), mirrors.changes("gaps.hiding"));
      mirrors.assertVerified("gaps.good");
      assertEquals(published, Mirrors.value(server, PUBLICATIONS));

      server.execute(
          "ALTER PUBLICATION %s SET TABLE gaps.filtered, gaps.hiding (id)".formatted(publication));
      published = Mirrors.value(server, PUBLICATIONS);
      assertEquals(1, mirrors.awaitEqual(server, "gaps.filtered"));
      mirrors.until(() -> assertContains(mirrors.error("gaps.good"), "is not in publication"));
      assertEquals(List.of(), mirrors.failures);
    }
    assertEquals(published, Mirrors.value(server, PUBLICATIONS));
    assertEquals("0", Mirrors.value(server, "SELECT count(*) FROM pg_replication_slots"));
  }

  @Test
  void aNewLoginThatMayNotReadATableWaitsInsteadOfEmptyingIt() throws Exception {
    server.execute(
        "CREATE SCHEMA narrower",
        "CREATE TABLE narrower.a (id int PRIMARY KEY); INSERT INTO narrower.a VALUES (1)",
        "CREATE PUBLICATION narrower FOR TABLE narrower.a");
    server.administer("CREATE ROLE narrower LOGIN REPLICATION");
    try (var mirrors = readOnly("narrower", "narrower").awaitReady()) {
      mirrors.capture.reconnect(false, Map.of("postgresql.user", "narrower"));
      server.execute("INSERT INTO narrower.a VALUES (2)");
      mirrors.until(
          () -> assertContains(mirrors.error("capture"), "new login can read narrower.a"));
      assertEquals(1, mirrors.rows("narrower.a").size());
      server.execute(
          "GRANT USAGE ON SCHEMA narrower TO narrower", "GRANT SELECT ON narrower.a TO narrower");
      mirrors.untilEquals(List.of("c{\"id\":2}"), () -> mirrors.changes("narrower.a"));
      assertEquals(1, mirrors.snapshots("narrower.a"));
    }
  }

  @Test
  void aMissingPublicationOrOperationStopsCaptureUntilItIsCorrected() throws Exception {
    server.execute(
        "CREATE SCHEMA operations",
        "CREATE TABLE operations.a (id int PRIMARY KEY); INSERT INTO operations.a VALUES (1), (2)");
    try (var mirrors = readOnly("operations", "operations")) {
      mirrors.until(() -> assertContains(mirrors.failures, "\"operations\" does not exist"));
      server.administer("CREATE PUBLICATION operations FOR TABLES IN SCHEMA operations");
      mirrors.awaitEqual(server, "operations.a");
      server.administer("ALTER PUBLICATION operations SET (publish = 'insert, update')");
      server.execute("DELETE FROM operations.a WHERE id = 1");
      mirrors.until(() -> assertContains(mirrors.failures, "does not publish delete, truncate"));
      server.administer(
          "ALTER PUBLICATION operations SET (publish = 'insert, update, delete, truncate')");
      server.execute("UPDATE operations.a SET id = 2");
      mirrors.untilEquals(true, new SentProbe(mirrors.capture, "operations.a", false)::isComplete);
      assertEquals(List.of("{\"id\":2}"), mirrors.rows("operations.a"), "stale but proven fresh");
      assertEquals(List.of("u{\"id\":2}", "d{\"id\":1}"), mirrors.changes("operations.a"));
      assertContains(mirrors.capture.gaps(), "the publication was altered");

      mirrors.capture.stopTask();
      server.execute(
          "ALTER TABLE operations.a SET SCHEMA public",
          "INSERT INTO public.a VALUES (3)",
          "ALTER TABLE public.a SET SCHEMA operations");
      assertEquals(2, mirrors.awaitEqual(server, "operations.a"));
    }
  }

  @Test
  void aPublicationOfAllTablesSuppliesOnlyTheSelectedOnes() throws Exception {
    server.execute("CREATE SCHEMA every", "CREATE TABLE every.a (id int PRIMARY KEY)");
    server.administer(
        "CREATE PUBLICATION every FOR ALL TABLES WITH (publish_via_partition_root = true)");
    try (var mirrors = readOnly("every", "every").awaitReady()) {
      server.execute(
          "CREATE TABLE unselected AS SELECT 1 AS id",
          "CREATE TABLE every.root (id int NOT NULL UNIQUE, n int) PARTITION BY HASH (id)",
          "CREATE TABLE every.part PARTITION OF every.root FOR VALUES WITH (MODULUS 1, REMAINDER"
              + " 0)",
          "ALTER TABLE every.root REPLICA IDENTITY FULL; INSERT INTO every.root VALUES (1), (2)");
      mirrors.until(() -> assertContains(mirrors.error("every.root"), "FULL on every partition"));
      server.execute("ALTER TABLE every.part REPLICA IDENTITY FULL");
      mirrors.awaitEqual(server, "every.root");
      server.execute("UPDATE every.root SET id = 3 WHERE id = 1");
      mirrors.awaitEqual(server, "every.root");
      assertEquals(List.of("d{\"id\":1}", "c{\"id\":3}"), mirrors.changes("every.root"));
      assertTrue(mirrors.records.stream().allMatch(r -> r.table().database().equals("every")));
    } finally {
      server.administer("DROP PUBLICATION every");
    }
  }

  @Test
  void aWriteFromBeforeTheAdministratorAddedItsTableIsNotLost() throws Exception {
    server.execute(
        "CREATE SCHEMA added; SET search_path = added",
        "CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int PRIMARY KEY)",
        "CREATE PUBLICATION added FOR TABLE a");
    try (var mirrors = readOnly("added", "added").awaitReady();
        Connection writer = server.connect();
        Statement statement = writer.createStatement()) {
      statement.execute("BEGIN; INSERT INTO added.b VALUES (1)");
      server.execute("ALTER PUBLICATION added ADD TABLE added.b");
      mirrors.until(() -> assertContains(mirrors.error("added.b"), "before it was published"));
      statement.execute("COMMIT");
      assertEquals(1, mirrors.awaitEqual(server, "added.b"));
    }
  }

  @Test
  void aFullReplicaIdentityMakesAUniqueIndexOfRequiredColumnsTheKey() throws Exception {
    server.execute(
        """
        CREATE SCHEMA keys; SET search_path = keys;
        CREATE TABLE good (a int UNIQUE, b int NOT NULL, c int NOT NULL, d int NOT NULL UNIQUE);
        CREATE UNIQUE INDEX ON good (b) WHERE b > 5; CREATE UNIQUE INDEX pair ON good (c, b) INCLUDE (a);
        CREATE TABLE plain (id int NOT NULL UNIQUE); CREATE TABLE nullable (id int UNIQUE);
        CREATE TABLE deferred (id int NOT NULL UNIQUE DEFERRABLE);
        CREATE TABLE computed (id int NOT NULL); CREATE UNIQUE INDEX ON computed (abs(id));
        CREATE TABLE root (id int NOT NULL UNIQUE) PARTITION BY HASH (id);
        CREATE TABLE part PARTITION OF root FOR VALUES WITH (MODULUS 1, REMAINDER 0);
        INSERT INTO good VALUES (NULL, 1, 1, 1), (NULL, 1, 2, 2)
        """);
    for (String table : List.of("good", "nullable", "deferred", "computed", "root", "part")) {
      server.execute("ALTER TABLE keys." + table + " REPLICA IDENTITY FULL");
    }
    String members =
        "SELECT string_agg(tablename, ',') FROM pg_publication_tables WHERE schemaname = 'keys'";
    try (var mirrors = new Mirrors(server, "keys.*");
        var catalog =
            Mirrors.origin(server.port()).catalog(f -> PostgresProcess.CAPTURE_PASSWORD)) {
      mirrors.awaitEqual(server, "keys.good");
      server.execute(
          "UPDATE keys.good SET d = 3 WHERE c = 1", "UPDATE keys.good SET b = 2 WHERE c = 2");
      mirrors.awaitEqual(server, "keys.good");
      assertEquals(
          List.of("u{\"c\":1,\"b\":1}", "d{\"c\":2,\"b\":1}", "c{\"c\":2,\"b\":2}"),
          mirrors.changes("keys.good"));
      mirrors.assertVerified("keys.good");
      assertEquals(List.of("c", "b"), catalog.table("keys", "good").primaryKey());
      assertEquals("good", Mirrors.value(server, members));
      assertEquals(
          List.of("keys.computed", "keys.deferred", "keys.nullable", "keys.plain", "keys.root"),
          mirrors.failing());

      if (Integer.parseInt(Mirrors.value(server, "SHOW server_version_num")) >= 180_000) {
        server.execute("ALTER TABLE keys.good ADD NOT NULL a NOT VALID");
        assertEquals(List.of("c", "b"), catalog.table("keys", "good").primaryKey());
        server.execute("ALTER TABLE keys.good ALTER a DROP NOT NULL");
      }

      server.execute("DROP INDEX keys.pair");
      server.execute("UPDATE keys.good SET b = 0, c = 0");
      mirrors.awaitEqual(server, "keys.good");
      server.execute("ALTER TABLE keys.good REPLICA IDENTITY DEFAULT");
      mirrors.untilEquals(null, () -> Mirrors.value(server, members));
      server.execute("DELETE FROM keys.good");
    }
  }

  @Test
  void updatesSucceedWhileAnIndexIsBuiltToReplaceADroppedKey() throws Exception {
    server.execute(
        """
        CREATE SCHEMA rekeyed; SET search_path = rekeyed;
        CREATE TABLE a (id int PRIMARY KEY, n int); CREATE TABLE b (LIKE a INCLUDING ALL);
        INSERT INTO a VALUES (1, 0); INSERT INTO b VALUES (1, 0)
        """);
    String published =
        "SELECT count(*) FROM pg_publication_rel WHERE prrelid = 'rekeyed.a'::regclass";
    try (var mirrors = new Mirrors(server, "rekeyed.*").awaitReady();
        Connection reader = server.connect();
        Statement statement = reader.createStatement()) {
      // The index waits for this snapshot. Capture reads the catalog only while it is polled.
      statement.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
      server.execute("ALTER TABLE rekeyed.a DROP CONSTRAINT a_pkey");
      var index =
          inBackground(
              () -> server.execute("CREATE UNIQUE INDEX CONCURRENTLY k ON rekeyed.a (id)"));
      server.execute(until("SELECT FROM pg_locks WHERE locktype = 'virtualxid' AND NOT granted"));
      mirrors.untilEquals("0", () -> Mirrors.value(server, published));
      server.execute("UPDATE rekeyed.a SET n = 1", "UPDATE rekeyed.b SET n = 1");
      mirrors.awaitEqual(server, "rekeyed.b");

      statement.execute("COMMIT");
      index.get();
      server.execute("ALTER TABLE rekeyed.a ADD PRIMARY KEY USING INDEX k");
      mirrors.awaitEqual(server, "rekeyed.a");
    }
  }

  @Test
  void publishingATableNeverWaitsForAMigration() throws Exception {
    server.execute("CREATE SCHEMA moving", "CREATE TABLE moving.first (id int PRIMARY KEY)");
    try (var mirrors = new Mirrors(server, "moving.*").awaitReady();
        Connection writer = server.connect();
        Statement statement = writer.createStatement()) {
      server.execute(
          "CREATE TABLE moving.a (id int PRIMARY KEY); CREATE TABLE moving.b (id int PRIMARY KEY)");
      statement.execute("BEGIN; INSERT INTO moving.a VALUES (1); INSERT INTO moving.b VALUES (1)");
      var index = inBackground(() -> server.execute("CREATE INDEX CONCURRENTLY ON moving.b (id)"));
      statement.execute(
          until("SELECT FROM pg_locks WHERE locktype = 'virtualxid' AND NOT granted"));
      // A lock that capture holds while it waits for this writer would abort the ALTER TABLE.
      String published =
          "SELECT FROM pg_locks WHERE relation = 'moving.a'::regclass AND NOT granted"
              + " UNION SELECT FROM pg_publication_rel WHERE prrelid = 'moving.a'::regclass";
      var migration =
          inBackground(
              () -> statement.execute(until(published) + "; ALTER TABLE moving.a ADD n int"));
      mirrors.until(() -> assertTrue(migration.isDone()));
      migration.get();
      mirrors.until(() -> assertContains(mirrors.error("moving.b"), "has locked it"));
      statement.execute("COMMIT");
      mirrors.until(() -> assertTrue(index.isDone()));
      index.get();
      assertEquals(1, mirrors.awaitEqual(server, "moving.a"));
      assertEquals(1, mirrors.awaitEqual(server, "moving.b"));
    }
  }

  @Test
  void autovacuumYieldsToThePublication() throws Exception {
    // With these settings, vacuuming the table takes several minutes.
    server.execute(
        """
        CREATE TABLE vacuumed (id int PRIMARY KEY, pad char(900) DEFAULT '') WITH (fillfactor = 10,
          autovacuum_vacuum_cost_delay = 100, autovacuum_vacuum_cost_limit = 1);
        INSERT INTO vacuumed SELECT generate_series(1, 3000)
        """);
    String locked = "SELECT 1 FROM pg_locks WHERE relation = 'vacuumed'::regclass";
    await().atMost(Duration.ofMinutes(1)).until(() -> Mirrors.value(server, locked) != null);
    try (var mirrors = new Mirrors(server, "public.vacuumed")) {
      assertEquals(3000, mirrors.awaitEqual(server, "public.vacuumed"));
    } finally {
      server.execute("DROP TABLE vacuumed");
    }
  }

  /** A statement that returns when a query has a row. */
  private static String until(String query) {
    return "DO $$ BEGIN WHILE NOT EXISTS (%s) LOOP PERFORM pg_sleep(0.01); END LOOP; END $$"
        .formatted(query);
  }

  private static FutureTask<Void> inBackground(Mirrors.Check work) {
    var task =
        new FutureTask<Void>(
            () -> {
              work.run();
              return null;
            });
    Threads.start("migration", task);
    return task;
  }

  @Test
  void aPoolerIsRejectedBeforeAnySessionSetting() throws Exception {
    try (var pooler = new PoolerRelay(server.port());
        var mirrors = new Mirrors(server, "public.*")) {
      Map<String, String> config = mirrors.capture.config();
      String direct = config.put("postgresql.address", "127.0.0.1:" + pooler.port());
      mirrors.poll();
      config.put("postgresql.address", direct);
      assertContains(mirrors.failures, "connection pooler");
      PostgresOrigin origin = Mirrors.origin(pooler.port());
      assertContains(
          assertThrows(
              IOException.class, () -> origin.catalog(f -> PostgresProcess.CAPTURE_PASSWORD)),
          "connection pooler");
      assertEquals(
          Set.of("SELECT pg_catalog.pg_backend_pid()"), Set.copyOf(pooler.statements), "" + pooler);
    }
  }

  @Test
  void aTableThatAnUpgradeWouldMakeReadOnlyCausesAWarning() throws Exception {
    server.execute(
        "CREATE TABLE doubled (id int PRIMARY KEY, n int GENERATED ALWAYS AS (id * 2) STORED)",
        "ALTER TABLE doubled REPLICA IDENTITY FULL");
    try (var mirrors = new Mirrors(server, "public.doubled")) {
      List<String> warnings = new PostgresDatabase(mirrors.capture.config()).check().warnings();
      assertEquals(
          Integer.parseInt(Mirrors.value(server, "SHOW server_version_num")) < 180_000,
          warnings.toString().matches(".*public.doubled.*publish_generated_columns = stored.*"),
          warnings.toString());
    }
  }

  private static void assertContains(Object actual, String text) {
    assertTrue(actual.toString().contains(text), actual.toString());
  }
}
