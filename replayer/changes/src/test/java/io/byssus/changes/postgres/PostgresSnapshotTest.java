package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.byssus.changes.source.Capture.Written;
import io.byssus.databases.PostgresProcess;
import io.byssus.keys.TableName;
import io.byssus.ports.FreePorts;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.postgres.PostgresOrigin;
import io.byssus.testkit.Program;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** When snapshots are taken, and that they finish. Each test has its own tables on one server. */
@Tag("slow")
class PostgresSnapshotTest {
  private static final Duration HUGE_VALUE_TIMEOUT = Duration.ofMinutes(5);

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
  @Timeout(1200)
  void aSnapshotFinishesAlthoughAMillionRowsChangeWhileItIsOpen() throws Exception {
    server.execute("CREATE TABLE busy (id int PRIMARY KEY)", "INSERT INTO busy VALUES (0)");
    try (var mirrors = new Mirrors(server, "public.busy").awaitReady()) {
      mirrors.capture.stopTask();
      server.execute("INSERT INTO busy SELECT generate_series(1, 1010000)");
      mirrors.capture.request(request("busy"));
      List<String> read = new ArrayList<>();
      for (boolean ended = false; !ended && read.size() < 2; mirrors.capture.forgetRecords()) {
        List<Written> records = mirrors.capture.poll();
        records.stream()
            .filter(PostgresSnapshotTest::isRead)
            .limit(2)
            .forEach(r -> read.add(r.key()));
        ended = records.stream().anyMatch(Written::isEnd);
      }
      // A second attempt would read the inserted rows too.
      assertEquals(List.of("{\"id\":0}"), read);
    }
  }

  @Test
  void aSnapshotThatKeepsRestartingReportsAnErrorUntilItFinishes() throws Exception {
    server.execute(
        "CREATE TABLE restless (id int PRIMARY KEY) PARTITION BY RANGE (id)",
        "CREATE TABLE restless_0 PARTITION OF restless FOR VALUES FROM (100) TO (MAXVALUE)",
        "INSERT INTO restless SELECT generate_series(100, 60000)");
    try (var mirrors = new Mirrors(server, "public.restless").awaitReady()) {
      mirrors.capture.stopTask();
      mirrors.capture.chunkRows(500);
      mirrors.poll();
      mirrors.capture.request(request("restless"));
      for (int i = 1; i <= 5; i++) {
        assertEquals(List.of(), mirrors.failing());
        mirrors.untilEquals("snapshot of public.restless", mirrors::progress);
        server.execute(
            """
            CREATE TABLE restless_%1$d (id int PRIMARY KEY);
            ALTER TABLE restless ATTACH PARTITION restless_%1$d FOR VALUES FROM (%1$d) TO (%1$d + 1);
            INSERT INTO restless VALUES (%1$d)
            """
                .formatted(i));
        mirrors.untilEquals("following changes", mirrors::progress);
      }
      mirrors.untilEquals("snapshot of public.restless", mirrors::progress);
      assertTrue(
          mirrors.capture.parts().toString().contains("was restarted 5 times"),
          mirrors.capture.parts().toString());
      mirrors.untilEquals(List.of(), mirrors::failing);
      mirrors.awaitEqual(server, "public.restless");
    }
  }

  @Test
  void aLockedTableDoesNotDelayTheFirstSnapshotOfOthers() throws Exception {
    createTables("vacuumed");
    try (Connection locker = server.connect();
        Statement statement = locker.createStatement();
        var mirrors = new Mirrors(server, "vacuumed.*")) {
      statement.execute("BEGIN; LOCK TABLE vacuumed.b IN SHARE UPDATE EXCLUSIVE MODE");
      assertOnlyTheLockedTableWaits(mirrors, "vacuumed", statement);
    }
  }

  @Test
  void aTableThatIsLockedDuringTheFirstSnapshotDoesNotDelayChangesOfOthers() throws Exception {
    createTables("locked");
    try (Connection locker = server.connect();
        Statement statement = locker.createStatement();
        var mirrors = new Mirrors(server, "locked.*")) {
      mirrors.untilEquals("snapshot of locked.a", mirrors::progress);
      statement.execute("BEGIN; LOCK TABLE locked.b");
      assertOnlyTheLockedTableWaits(mirrors, "locked", statement);
    }
  }

  private static void assertOnlyTheLockedTableWaits(
      Mirrors mirrors, String schema, Statement locker) throws Exception {
    mirrors.awaitReady();
    server.execute("INSERT INTO " + schema + ".a VALUES (2)");
    mirrors.awaitEqual(server, schema + ".a");
    // Sinks are not ready while a topic lacks the end of a snapshot.
    assertTrue(mirrors.capture.hasTopic(new TableName(schema, "b")));
    assertEquals(0, mirrors.snapshots(schema + ".b"));
    mirrors.untilEquals(List.of(schema + ".b"), mirrors::failing);
    locker.execute("INSERT INTO " + schema + ".b VALUES (2); COMMIT");
    assertEquals(2, mirrors.awaitEqual(server, schema + ".b"));
    mirrors.untilEquals(List.of(), mirrors::failing);
    assertEquals(List.of(), mirrors.failures);
  }

  @Test
  void aTableThatIsRewrittenDuringTheFirstSnapshotKeepsItsRows() throws Exception {
    createTables("rewritten");
    server.administer("CREATE ACCESS METHOD other TYPE TABLE HANDLER heap_tableam_handler");
    try (var mirrors = new Mirrors(server, "rewritten.*")) {
      mirrors.untilEquals("snapshot of rewritten.a", mirrors::progress);
      server.execute("ALTER TABLE rewritten.b SET ACCESS METHOD other");
      mirrors.until(() -> assertTrue(mirrors.snapshots("rewritten.b") > 0));
      assertEquals(List.of("{\"id\":1}"), mirrors.rows("rewritten.b"));
    }
  }

  @Test
  void theTransactionThatDelaysTheSlotIsReportedAndTheWaitEndsWithTheTask() throws Exception {
    createTables("delayed");
    try (Connection writer = server.connect();
        Statement statement = writer.createStatement();
        var mirrors = new Mirrors(server, "delayed.*")) {
      statement.execute("BEGIN; INSERT INTO delayed.a VALUES (2)");
      mirrors.untilEquals(List.of("capture"), mirrors::failing);
      String error = mirrors.capture.parts().get(0).getError();
      int process = writer.unwrap(PGConnection.class).getBackendPID();
      assertTrue(error.contains("(process " + process + ", database shop)"), error);

      // A slot that is being created holds back vacuum, so it must not outlast its task.
      mirrors.capture.stopTask();
      statement.setQueryTimeout(60);
      statement.execute(
          """
          DO $$ BEGIN
            WHILE EXISTS (SELECT FROM pg_replication_slots WHERE confirmed_flush_lsn IS NULL) LOOP
              PERFORM pg_sleep(0.1);
            END LOOP;
          END $$
          """);
      statement.execute("COMMIT");
      assertEquals(2, mirrors.awaitEqual(server, "delayed.a"));
      assertEquals(List.of(), mirrors.failing());
    }
  }

  @Test
  void aNewTableWhoseWritersAlwaysOverlapIsCaptured() throws Exception {
    createTables("overlap");
    try (Connection first = server.connect();
        Connection second = server.connect();
        var mirrors = new Mirrors(server, "overlap.*").awaitReady()) {
      server.execute("CREATE TABLE overlap.c (id serial PRIMARY KEY)");
      var writers = new ArrayList<>(List.of(first, second));
      Mirrors.Check write =
          () -> {
            Collections.reverse(writers);
            try (Statement statement = writers.get(0).createStatement()) {
              statement.execute("COMMIT; BEGIN; INSERT INTO overlap.c DEFAULT VALUES");
            }
          };
      write.run();
      mirrors.until(
          () -> {
            write.run();
            assertFalse(mirrors.changes("overlap.c").isEmpty());
          });
      for (Connection writer : writers) {
        try (Statement statement = writer.createStatement()) {
          statement.execute("COMMIT");
        }
      }
      mirrors.awaitEqual(server, "overlap.c");
    }
  }

  @Test
  void aValueThatIsNotInUnicodeIsReportedAndASnapshotSkipsItsChange() throws Exception {
    server.administer("CREATE DATABASE legacy OWNER app ENCODING WIN1252 TEMPLATE template0");
    var address = Mirrors.origin(server.port()).address();
    var origin =
        new PostgresOrigin(
            address, "legacy", PostgresProcess.CAPTURE_USER, "password", Optional.empty());
    var spec = new ChangeSourceSpec(origin, List.of("public.*"), List.of(), List.of(), 2);
    String url = "jdbc:postgresql://" + address + "/legacy?user=app&password=&sslmode=disable";
    try (Connection writer = DriverManager.getConnection(url);
        Statement statement = writer.createStatement();
        var mirrors = new Mirrors(spec)) {
      statement.execute("CREATE TABLE notes (id int PRIMARY KEY, note text)");
      mirrors.awaitReady();
      statement.execute("INSERT INTO notes VALUES (1, convert_from('\\x81', 'WIN1252'))");
      mirrors.until(() -> assertTrue(mirrors.failures.size() >= 5));
      mirrors.failures.forEach(text -> assertTrue(text.contains("0x81"), text));
      statement.execute("UPDATE notes SET note = 'a'");
      mirrors.capture.request(new SnapshotRequest(Optional.empty(), List.of()));
      mirrors.untilEquals(List.of("{\"id\":1,\"note\":\"a\"}"), () -> mirrors.rows("public.notes"));
      mirrors.capture.stopTask();
      mirrors.poll();
      assertEquals(1, mirrors.capture.gaps().size());
      assertTrue(mirrors.capture.gaps().get(0).contains("0x81"), mirrors.capture.gaps()::toString);
    }
  }

  @Test
  void aStalledSnapshotBlocksNoMigrationAndItsSuccessorContinuesIt() throws Exception {
    createTables("migrated");
    server.execute("INSERT INTO migrated.a SELECT generate_series(2, 40)");
    try (var mirrors = new Mirrors(server, "migrated.*")) {
      mirrors.capture.chunkRows(4);
      mirrors.until(() -> assertTrue(mirrors.rows("migrated.a").size() > 10));
      mirrors.capture.stopTask();
      mirrors.awaitReady();
      assertEquals(41, mirrors.records.stream().filter(PostgresSnapshotTest::isRead).count());

      mirrors.capture.request(new SnapshotRequest(Optional.empty(), List.of()));
      mirrors.untilEquals("snapshot of migrated.a", mirrors::progress);
      // The task is not polled, so a lock or a snapshot of it would never be released.
      server.execute(
          "SET lock_timeout = '4s'",
          "CREATE INDEX CONCURRENTLY ON migrated.b (id)",
          "ALTER TABLE migrated.a ADD added int DEFAULT 7");
      mirrors.awaitEqual(server, "migrated.a");
      assertEquals(List.of(), mirrors.failures);
    }
  }

  @Test
  void aSnapshotLosesNoRowIfTheCollationOfItsKeyChanges() throws Exception {
    server.execute(
        "CREATE TABLE sorted (id text COLLATE \"C\" PRIMARY KEY)",
        "INSERT INTO sorted VALUES ('X'), ('Y'), ('Z'), ('a'), ('b')");
    try (var mirrors = new Mirrors(server, "public.sorted")) {
      mirrors.capture.chunkRows(1);
      mirrors.until(() -> assertFalse(mirrors.rows("public.sorted").isEmpty()));
      server.execute("ALTER TABLE sorted ALTER id TYPE text COLLATE \"und-x-icu\"");
      mirrors.awaitReady();
      assertEquals(5, mirrors.rows("public.sorted").size());
    }
  }

  @Test
  void aValueLargerThanTheHeapIsCaptured() throws Exception {
    // The server sends 600 MB, because bytea is hexadecimal.
    String huge = "repeat('x', 300000000)::bytea";
    server.execute(
        "CREATE TABLE files (data bytea, kept bytea, escapes text, id int PRIMARY KEY)",
        "ALTER TABLE files REPLICA IDENTITY FULL");
    var spec =
        new ChangeSourceSpec(
            Mirrors.origin(server.port()), List.of("*.files"), List.of("*.*.data"), List.of(), 2);
    try (var mirrors = new Mirrors(spec).awaitReady()) {
      var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      server.execute(
          "INSERT INTO files VALUES (%s, NULL, 'a', 1)".formatted(huge),
          "UPDATE files SET escapes = 'b'");
      long before = threads.getCurrentThreadAllocatedBytes();
      List<String> updated = List.of("{\"kept\":null,\"escapes\":\"b\",\"id\":1}");
      mirrors.until(HUGE_VALUE_TIMEOUT, () -> assertEquals(updated, mirrors.rows("public.files")));

      server.execute(
          "INSERT INTO files VALUES ('', %s, 'x' || repeat(E'\\t\\\\', 3000000), 2)"
              .formatted(huge),
          "INSERT INTO files VALUES ('', '', E'\\t', 3)");
      awaitOneTooLargeRow(mirrors);
      mirrors.records.clear();
      mirrors.capture.request(request("files"));
      awaitOneTooLargeRow(mirrors);
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      assertTrue(allocated < 600_000_000, allocated + " bytes");
      assertEquals(List.of(), mirrors.failures);
    }
  }

  private static void awaitOneTooLargeRow(Mirrors mirrors) throws Exception {
    mirrors.until(
        HUGE_VALUE_TIMEOUT,
        () -> {
          String records = mirrors.records.toString();
          assertTrue(records.contains("\"escapes\":{\"byssus_error\":{\"code\""), records);
          assertTrue(records.contains("{\"kept\":\"\",\"escapes\":\"\\t\",\"id\":3}"), records);
        });
  }

  private static void createTables(String schema) throws Exception {
    server.execute(
        """
        CREATE SCHEMA %1$s; SET search_path = %1$s;
        CREATE TABLE a (id int PRIMARY KEY); INSERT INTO a VALUES (1);
        CREATE TABLE b (id int PRIMARY KEY); INSERT INTO b VALUES (1)
        """
            .formatted(schema));
  }

  @Test
  void aNewPartitionCausesASnapshotOnlyIfItHasRows() throws Exception {
    server.execute(
        "CREATE TABLE days (id int PRIMARY KEY, n int, large text) PARTITION BY LIST (id)",
        "CREATE TABLE days_1 PARTITION OF days FOR VALUES IN (1)",
        "INSERT INTO days VALUES (1, 0, noise(1, 300))");
    try (var mirrors = new Mirrors(server, "public.days*").awaitReady()) {
      long snapshots = mirrors.snapshots("public.days");
      server.execute(
          "CREATE TABLE days_2 PARTITION OF days FOR VALUES IN (2)",
          "UPDATE days SET n = 1",
          // Its snapshot shows that capture has read the catalog.
          "CREATE TABLE days_later (id int PRIMARY KEY); INSERT INTO days_later VALUES (1)");
      mirrors.awaitEqual(server, "public.days_later");
      server.execute("INSERT INTO days VALUES (2)");
      mirrors.awaitEqual(server, "public.days");
      mirrors.capture.stopTask();
      server.execute("UPDATE days SET n = 2 WHERE id = 2");
      mirrors.awaitEqual(server, "public.days");
      assertEquals(
          List.of("u{\"id\":1}", "c{\"id\":2}", "u{\"id\":2}"), mirrors.changes("public.days"));
      assertEquals(snapshots, mirrors.snapshots("public.days"));

      server.execute(
          """
          CREATE TABLE days_3 (LIKE days); INSERT INTO days_3 VALUES (3);
          ALTER TABLE days ATTACH PARTITION days_3 FOR VALUES IN (3)
          """);
      assertEquals(3, mirrors.awaitEqual(server, "public.days"));
      server.execute("DROP TABLE days_2");
      assertEquals(2, mirrors.awaitEqual(server, "public.days"));
    }
  }

  @Test
  void aSnapshotReplacesAChangeWhoseRowCannotBeReadBecauseOfALock() throws Exception {
    server.execute(
        "CREATE TABLE toasted (id int PRIMARY KEY, n int, large text)",
        "INSERT INTO toasted VALUES (1, 0, noise(1, 300))");
    try (var mirrors = new Mirrors(server, "public.toasted").awaitReady();
        Connection locker = server.connect();
        Statement statement = locker.createStatement()) {
      server.execute("UPDATE toasted SET n = 1");
      statement.execute("BEGIN; LOCK TABLE toasted");
      mirrors.until(
          () -> assertTrue(mirrors.capture.parts().toString().contains("could not be read")));
      statement.execute("COMMIT");
      mirrors.awaitEqual(server, "public.toasted");
      assertFalse(mirrors.changes("public.toasted").contains("u{\"id\":1}"));
      assertTrue(mirrors.capture.gaps().toString().contains("could not be read"));

      server.execute("UPDATE toasted SET n = 2", "UPDATE toasted SET n = 3");
      mirrors.until(() -> assertTrue(mirrors.capture.parts().toString().contains("IDENTITY FULL")));
    }
  }

  private static SnapshotRequest request(String table) {
    return new SnapshotRequest(Optional.of(new TableName("public", table)), List.of());
  }

  private static boolean isRead(Written record) {
    return record.value() != null && record.value().startsWith("{\"op\":\"r\"");
  }
}
