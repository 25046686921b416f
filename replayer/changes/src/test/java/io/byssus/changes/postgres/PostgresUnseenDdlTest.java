package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.SentProbe;
import io.byssus.databases.PostgresProcess;
import io.byssus.ports.FreePorts;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.postgres.PostgresOrigin;
import io.byssus.testkit.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** DDL whose intermediate state capture never finds in the catalog. */
@Tag("slow")
class PostgresUnseenDdlTest {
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
  void aColumnListOrRowFilterRemovesNoColumnAndNoRow() throws Exception {
    server.execute(
        "CREATE SCHEMA narrowed; SET search_path = narrowed",
        "CREATE TABLE listed (id int PRIMARY KEY, n int); INSERT INTO listed VALUES (1, 0)",
        "CREATE TABLE filtered (LIKE listed INCLUDING ALL); INSERT INTO filtered TABLE listed",
        "ALTER TABLE filtered REPLICA IDENTITY FULL",
        "CREATE PUBLICATION narrowed FOR TABLE listed, filtered");
    PostgresOrigin usual = Mirrors.origin(server.port());
    var origin =
        new PostgresOrigin(
            usual.address(),
            usual.database(),
            usual.user(),
            usual.passwordFile(),
            Optional.empty(),
            Optional.of("narrowed"));
    var spec = new ChangeSourceSpec(origin, List.of("narrowed.*"), List.of(), List.of(), 2);
    try (var mirrors = new Mirrors(spec).awaitReady()) {
      List<String> rows = new ArrayList<>();
      mirrors.onRow = (_, json) -> rows.add(json);
      server.execute(
          "SET search_path = narrowed",
          "ALTER PUBLICATION narrowed SET TABLE listed (id), filtered WHERE (n = 0)",
          "UPDATE listed SET n = 1; UPDATE filtered SET n = 1",
          "ALTER PUBLICATION narrowed SET TABLE listed, filtered");

      for (String table : List.of("narrowed.listed", "narrowed.filtered")) {
        mirrors.untilEquals(2L, () -> mirrors.snapshots(table));
        assertEquals(List.of(), mirrors.changes(table));
      }
      assertEquals(List.of("{\"id\":1,\"n\":1}"), rows.stream().distinct().toList());
    }
  }

  @Test
  void aReplacedTableIsInterruptedSoThatItsSnapshotReportsChanges() throws Exception {
    server.execute("CREATE SCHEMA swapped", "CREATE TABLE swapped.t (id int PRIMARY KEY)");
    try (var mirrors = new Mirrors(server, "swapped.t").awaitReady()) {
      for (boolean stopped : List.of(false, true)) {
        mirrors.records.clear();
        if (stopped) {
          mirrors.capture.stopTask();
        }
        server.execute(
            "DROP TABLE swapped.t; CREATE TABLE swapped.t (id int PRIMARY KEY, %s int)"
                .formatted(stopped ? "a" : "b"),
            "INSERT INTO swapped.t VALUES (1, %d)".formatted(stopped ? 1 : 2));

        mirrors.awaitEqual(server, "swapped.t");

        assertTrue(
            mirrors.records.toString().contains(ControlRecords.INTERRUPTED), "stopped: " + stopped);
      }
    }
  }

  @Test
  void aWaitCoversANewColumnThatWasRenamedOrRetyped() throws Exception {
    server.execute(
        "CREATE SCHEMA filled; SET search_path = filled",
        "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t SELECT generate_series(1, 20000)");
    try (var mirrors = new Mirrors(server, "filled.t").awaitReady()) {
      for (String change : List.of("RENAME n TO m", "ALTER n TYPE text")) {
        long before = mirrors.snapshots("filled.t");
        server.execute(
            "SET search_path = filled",
            "ALTER TABLE t ADD n int",
            "UPDATE t SET n = 1 WHERE id = 20000",
            "ALTER TABLE t " + change);

        mirrors.untilEquals(true, new SentProbe(mirrors.capture, "filled.t", false)::isComplete);

        assertEquals(before + 1, mirrors.snapshots("filled.t"), change);
      }
    }
  }
}
