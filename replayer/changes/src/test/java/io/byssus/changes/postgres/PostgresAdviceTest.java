package io.byssus.changes.postgres;

import static io.byssus.proto.internal.v1.ConnectionCheck.CONNECTION_CHECK_PASSED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.source.ChangeSourceConfig;
import io.byssus.databases.PostgresProcess;
import io.byssus.ports.FreePorts;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.postgres.PostgresOrigin;
import io.byssus.testkit.Program;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The statements that the checks recommend enable capture, and do not harm the application. */
@Tag("slow")
class PostgresAdviceTest {
  private static final int MAX_ROUNDS = 5;

  @AutoClose private static PostgresProcess server;

  @BeforeAll
  static void startServer(@TempDir Path folder) throws Exception {
    server =
        PostgresProcess.start(
            Program.POSTGRESQL18.require(),
            folder.resolve("data"),
            FreePorts.nextUntilExit(),
            "max_replication_slots=1");
  }

  @Test
  void tablesOfASuperuserArePublishedAndStayWritable() throws Exception {
    server.administer(
        """
        CREATE SCHEMA restored; SET search_path = restored;
        CREATE TABLE parent (id int PRIMARY KEY, n int); CREATE TABLE child () INHERITS (parent);
        CREATE TABLE computed (id int PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (n * 2) STORED);
        ALTER TABLE computed REPLICA IDENTITY FULL;
        CREATE TABLE root (id int PRIMARY KEY, n int) PARTITION BY HASH (id);
        CREATE TABLE part PARTITION OF root FOR VALUES WITH (MODULUS 1, REMAINDER 0);
        CREATE PUBLICATION inserts FOR TABLE child WITH (publish = 'insert')
        """);
    List<String> create = statements(check("restored", "cdc"));
    assertEquals(create, statements(check("restored", null)));
    assertEquals(create, statements(check("restored", "inserts")));

    assertEquals(
        Set.of("restored.parent", "restored.computed", "restored.root"),
        follow("restored", "cdc", "parent", "computed", "root"));
  }

  @Test
  void aPublishedGeneratedColumnIsNotReadAgain() throws Exception {
    server.execute(
        """
        CREATE SCHEMA computed; SET search_path = computed;
        CREATE TABLE t (id int PRIMARY KEY, n int, kept int GENERATED ALWAYS AS (n * 2) STORED);
        CREATE TABLE v (id int PRIMARY KEY, derived int GENERATED ALWAYS AS (id * 2) VIRTUAL);
        CREATE PUBLICATION with_stored FOR TABLE t, v WITH (publish_generated_columns = stored);
        CREATE PUBLICATION with_list FOR TABLE t (id, n, kept);
        CREATE PUBLICATION with_none FOR TABLE t
        """);
    assertEquals(List.of(), rereadCauses(null, "t"));
    assertEquals(List.of(), rereadCauses("with_stored", "t"));
    assertEquals(List.of(), rereadCauses("with_list", "t"));
    assertEquals(List.of("kept"), rereadCauses("with_none", "t"));
    assertEquals(List.of("derived"), rereadCauses(null, "v"));
    try (var mirrors = new Mirrors(server, "computed.t").awaitReady()) {
      List<String> states = new ArrayList<>();
      mirrors.onRow = (record, json) -> states.add(Mirrors.texts(json).get("kept"));
      server.execute("INSERT INTO computed.t VALUES (1, 1)", "UPDATE computed.t SET n = 2");
      mirrors.untilEquals(List.of("2", "4"), () -> states);
    }
  }

  private static List<String> rereadCauses(String publication, String table) throws Exception {
    PostgresOrigin own = Mirrors.origin(server.port());
    var origin =
        new PostgresOrigin(
            own.address(),
            own.database(),
            own.user(),
            own.passwordFile(),
            own.tls(),
            Optional.ofNullable(publication));
    try (var catalog = origin.catalog(file -> PostgresProcess.CAPTURE_PASSWORD)) {
      return PostgresRereadTest.causes(catalog.table("computed", table));
    }
  }

  @Test
  void aNewLoginTakesOverThePublicationWithoutASnapshot() throws Exception {
    server.execute("CREATE SCHEMA renewed", "CREATE TABLE renewed.a (id int PRIMARY KEY)");
    server.administer(
        "CREATE ROLE renewed LOGIN REPLICATION IN ROLE app PASSWORD '%s'"
            .formatted(PostgresProcess.CAPTURE_PASSWORD));
    try (var mirrors = new Mirrors(server, "renewed.*").awaitReady()) {
      mirrors.capture.reconnect(false, Map.of("postgresql.user", "renewed"));
      server.execute("INSERT INTO renewed.a VALUES (1)");
      mirrors.awaitEqual(server, "renewed.a");
      assertEquals(CONNECTION_CHECK_PASSED, mirrors.capture.connectionCheck());
      String advice = "ALTER PUBLICATION " + mirrors.slot() + " OWNER TO renewed";
      String warnings = mirrors.capture.parts().get(0).getWarningsList().toString();
      assertTrue(warnings.contains(advice), warnings);

      server.administer(advice);
      server.execute(
          "INSERT INTO renewed.a VALUES (2)", "CREATE TABLE renewed.b (id int PRIMARY KEY)");
      mirrors.untilEquals(1L, () -> mirrors.snapshots("renewed.b"));
      assertEquals(List.of("c{\"id\":1}", "c{\"id\":2}"), mirrors.changes("renewed.a"));
      assertEquals(1, mirrors.snapshots("renewed.a"));

      // A new owner does not hide a change of the options.
      mirrors.capture.stopTask();
      server.administer(
          "ALTER PUBLICATION " + mirrors.slot() + " OWNER TO app",
          "ALTER PUBLICATION " + mirrors.slot() + " SET (publish = 'insert')");
      server.execute("DELETE FROM renewed.a WHERE id = 1");
      assertEquals(1, mirrors.awaitEqual(server, "renewed.a"));
    }
  }

  @Test
  void anOwnerWithoutAccessToTheSchemaGetsTheGrant() throws Exception {
    server.administer(
        "CREATE SCHEMA closed",
        "CREATE TABLE closed.a (id int PRIMARY KEY, n int)",
        "ALTER TABLE closed.a OWNER TO app");
    assertEquals(Set.of(), check("closed", null).tables().keySet());
    assertEquals(Set.of("closed.a"), follow("closed", null, "a"));
  }

  @Test
  void aServerWithoutAFreeSlotIsRefused() throws Exception {
    server.administer("SELECT pg_create_physical_replication_slot('other')");
    String problems = check("public", null).problems().toString();
    server.administer("SELECT pg_drop_replication_slot('other')");
    assertTrue(problems.contains("max_replication_slots is 1"), problems);
  }

  /** Executes the advice, updates tables after each statement, and returns the captured tables. */
  private static Set<String> follow(String schema, String publication, String... updated)
      throws SQLException {
    for (int round = 0; round < MAX_ROUNDS; round++) {
      for (String statement : statements(check(schema, publication))) {
        server.administer(statement);
        for (String table : updated) {
          server.administer("UPDATE %s.%s SET n = 1".formatted(schema, table));
        }
      }
    }
    return check(schema, publication).tables().keySet();
  }

  private static List<String> statements(DatabaseCheck check) {
    return Stream.concat(check.problems().stream(), check.leftOut().values().stream())
        .filter(finding -> finding.contains("execute "))
        .map(finding -> finding.replaceFirst(".*?execute ", "").replace("\"", ""))
        .distinct()
        .toList();
  }

  private static DatabaseCheck check(String schema, String publication) {
    PostgresOrigin usual = Mirrors.origin(server.port());
    var origin =
        new PostgresOrigin(
            usual.address(),
            usual.database(),
            usual.user(),
            "password",
            Optional.empty(),
            Optional.ofNullable(publication));
    var spec = new ChangeSourceSpec(origin, List.of(schema + ".*"), List.of(), List.of(), 1);
    return ChangeSourceConfig.check("advice", spec, file -> PostgresProcess.CAPTURE_PASSWORD);
  }
}
