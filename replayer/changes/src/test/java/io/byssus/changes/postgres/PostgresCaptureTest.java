package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.databases.PostgresProcess;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.ports.FreePorts;
import io.byssus.tables.SnapshotRequest;
import io.byssus.testkit.Program;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The capture of rows and tables. Each test has its own tables on one server. */
class PostgresCaptureTest {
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
  @Tag("integration")
  @SuppressWarnings("InlineFormatString")
  void aValueHasTheSameJsonInSnapshotsChangesAndVerification() throws Exception {
    String insert =
        """
        INSERT INTO types VALUES (%d, 9223372036854775807, 1.10, 'NaN', 0.1, true, '\\x00ff', 'a',
          '2026-03-29 02:30:00.5', '2026-03-29 02:30:00+02', '0044-03-15 10:00+00 BC', 'infinity',
          '{1,NULL}', '{"b":1.10,"a":[]}', '[1,5]', '1 mon 2 hours', noise(1, 300))
        """;
    server.execute(
        """
        CREATE TABLE types (id int PRIMARY KEY, a bigint, b numeric, c real, d float8, e boolean,
          f bytea, g char(2), h timestamp, i timestamptz, j timestamptz, k date, l int[], m jsonb,
          n int4range, o interval, large text)
        """,
        insert.formatted(1));
    try (var mirrors = new Mirrors(server, "public.TYPES")) {
      mirrors.awaitEqual(server, "public.types");
      server.execute(
          insert.formatted(2), insert.formatted(3), "UPDATE types SET id = 4 WHERE id = 3");
      mirrors.awaitEqual(server, "public.types");
      String json =
          """
          {"id":%d,"a":"9223372036854775807","b":"1.10","c":"NaN","d":0.1,"e":true,"f":"AP8=",\
          "g":"a ","h":"2026-03-29T02:30:00.5","i":"2026-03-29T00:30:00Z",\
          "j":"0044-03-15T10:00:00Z BC","k":"infinity","l":"{1,NULL}",\
          "m":"{\\"a\\": [], \\"b\\": 1.10}","n":"[1,6)","o":"1 mon 02:00:00","large":"%s"}\
          """;
      String large = Mirrors.value(server, "SELECT noise(1, 300)");
      assertEquals(
          IntStream.of(1, 2, 4).mapToObj(id -> json.formatted(id, large)).toList(),
          mirrors.rows("public.types"));
      assertTrue(mirrors.changes("public.types").contains("c{\"id\":4}"));
      mirrors.assertVerified("public.types");
    }
  }

  @Test
  @Tag("slow")
  void aTaskThatStopsWithinATransactionNeitherRepeatsNorLosesChanges() throws Exception {
    server.execute("CREATE TABLE bulk (id int PRIMARY KEY)");
    try (var mirrors = started("public.bulk")) {
      server.execute("INSERT INTO bulk SELECT generate_series(1, 30000)");
      for (int least : new int[] {1, 10_000}) {
        mirrors.until(() -> assertTrue(mirrors.records.size() > 10 + least));
        mirrors.capture.stopTask();
      }
      mirrors.awaitEqual(server, "public.bulk");
      assertEquals(
          IntStream.rangeClosed(1, 30_000).mapToObj(id -> "c{\"id\":" + id + "}").toList(),
          mirrors.changes("public.bulk"));
      assertEquals(List.of(), mirrors.failures);
    }
  }

  @Test
  @Tag("slow")
  void aFullReplicaIdentityDeliversEveryStateWithThePreviousRow() throws Exception {
    server.execute(
        "CREATE TABLE whole (id int PRIMARY KEY, n int, large text)",
        "ALTER TABLE whole REPLICA IDENTITY FULL",
        "INSERT INTO whole VALUES (1, 0, noise(1, 300))");
    try (var mirrors = started("public.whole")) {
      server.execute("UPDATE whole SET n = 1", "UPDATE whole SET n = 2", "DELETE FROM whole");
      mirrors.untilEquals(
          List.of("u{\"id\":1}", "u{\"id\":1}", "d{\"id\":1}"),
          () -> mirrors.changes("public.whole"));
      String large = Mirrors.value(server, "SELECT noise(1, 300)");
      String row = "{\"id\":1,\"n\":%d,\"large\":\"" + large + "\"}";
      String update = "\"before\":" + row.formatted(0) + ",\"after\":" + row.formatted(1);
      assertTrue(mirrors.records.stream().anyMatch(r -> ("" + r.value()).contains(update)));
    }
  }

  @Test
  @Tag("slow")
  void thePreviousRowFollowsTheReplicaIdentityOfEachChange() throws Exception {
    server.execute(
        """
        CREATE SCHEMA identities; SET search_path = identities;
        CREATE TABLE plain (id int PRIMARY KEY, n int);
        CREATE TABLE root (id int PRIMARY KEY, n int) PARTITION BY HASH (id);
        CREATE TABLE part PARTITION OF root FOR VALUES WITH (MODULUS 1, REMAINDER 0);
        ALTER TABLE root REPLICA IDENTITY FULL; ALTER TABLE part REPLICA IDENTITY FULL;
        INSERT INTO plain VALUES (1, 1);
        INSERT INTO root VALUES (2, NULL), (3, 3), (4, NULL)
        """);
    try (var mirrors = started("identities.*")) {
      mirrors.records.clear();
      server.execute(
          "SET search_path = identities",
          "ALTER TABLE plain REPLICA IDENTITY FULL; DELETE FROM plain",
          "DELETE FROM root WHERE id = 2",
          "ALTER TABLE part REPLICA IDENTITY DEFAULT; DELETE FROM root WHERE id = 3",
          "ALTER TABLE part REPLICA IDENTITY FULL; DELETE FROM root WHERE id = 4");
      mirrors.untilEquals(3, () -> mirrors.changes("identities.root").size());
      assertEquals(
          List.of("{\"id\":1,\"n\":1}", "{\"id\":2,\"n\":null}", "null", "{\"id\":4,\"n\":null}"),
          mirrors.records.stream()
              .filter(r -> r.value() != null)
              .map(r -> r.value().replaceFirst(".*\"before\":(.*),\"after\".*", "$1"))
              .toList());
    }
  }

  @Test
  @Tag("slow")
  void aTableWithAReservedKeyOrATooLongNameDoesNotStopOthers() throws Exception {
    String name = "$".repeat(50);
    server.execute(
        """
        CREATE SCHEMA names; SET search_path = names;
        CREATE TABLE good (id int PRIMARY KEY); INSERT INTO good VALUES (1);
        CREATE TABLE reserved (byssus text PRIMARY KEY); INSERT INTO reserved VALUES ('truncated');
        CREATE TABLE "%1$s" (id int PRIMARY KEY); INSERT INTO "%1$s" VALUES (1)
        """
            .formatted(name));
    try (var mirrors = started("names.*")) {
      assertEquals(List.of("names." + name, "names.reserved"), mirrors.failing());
      server.execute(
          "ALTER TABLE names.good RENAME id TO byssus; INSERT INTO names.good VALUES (2)",
          "ALTER TABLE names.reserved RENAME byssus TO id",
          "ALTER TABLE names.\"%s\" RENAME TO short".formatted(name));
      mirrors.awaitEqual(server, "names.reserved");
      mirrors.awaitEqual(server, "names.short");
      mirrors.untilEquals(List.of("names.good"), mirrors::failing);
      assertEquals(List.of(), mirrors.failures);
    }
  }

  @Test
  @Tag("slow")
  void theLagIsTheAgeOfTheLatestChange() throws Exception {
    server.execute("CREATE TABLE late (id int PRIMARY KEY)");
    try (var mirrors = new Mirrors(server, "public.late").awaitReady()) {
      assertEquals(0, mirrors.capture.parts().get(0).getLagMs());
      long start = System.nanoTime();
      // Nothing is captured until the test polls again.
      server.execute("INSERT INTO late VALUES (1)", "SELECT pg_sleep(0.3)");
      mirrors.awaitEqual(server, "public.late");
      long lag = mirrors.capture.parts().get(0).getLagMs();
      assertTrue(lag >= 300 && lag <= (System.nanoTime() - start) / 1_000_000 + 1, lag + " ms");
    }
  }

  @Test
  @Tag("slow")
  void aTableWithInheritingTablesCausesAWarning() throws Exception {
    server.execute(
        "CREATE TABLE payments (id int PRIMARY KEY); CREATE TABLE cards () INHERITS (payments)");
    try (var mirrors = started("public.payments")) {
      String warnings = mirrors.capture.parts().get(0).getWarningsList().toString();
      assertTrue(warnings.matches(".*public.payments is captured without .*cards.*"), warnings);
    }
  }

  @Test
  @Tag("slow")
  void aRowThatWasReadAheadDoesNotGoBackAfterARestart() throws Exception {
    server.execute(
        "CREATE TABLE hot (id int PRIMARY KEY, n int, large text)",
        "INSERT INTO hot VALUES (0, 0, noise(1, 300))");
    try (var mirrors = started("public.hot")) {
      mirrors.capture.stopTask();
      server.execute(
          "UPDATE hot SET n = 1",
          "INSERT INTO hot SELECT generate_series(1, 20000)",
          "UPDATE hot SET n = 2, large = 'small' WHERE id = 0",
          "UPDATE hot SET n = 3 WHERE id = 0");
      var seen = new StringBuilder();
      mirrors.onRow =
          (r, json) ->
              seen.append(r.key().equals("{\"id\":0}") ? Mirrors.texts(json).get("n") : "");
      mirrors.untilEquals("3", seen::toString);
      mirrors.capture.stopTask();
      server.execute("INSERT INTO hot VALUES (-1)");
      mirrors.awaitEqual(server, "public.hot");
      assertTrue(seen.toString().matches("3+"), seen.toString());
    }
  }

  @Test
  @Tag("slow")
  void tablesThatCannotBeCapturedStayWritableAndAreCapturedOnceCorrected() throws Exception {
    server.execute(
        """
        CREATE SCHEMA odd; SET search_path = odd;
        CREATE TABLE keyless (id int); CREATE TABLE deferred (id int PRIMARY KEY DEFERRABLE);
        CREATE TABLE nothing (id int PRIMARY KEY); ALTER TABLE nothing REPLICA IDENTITY NOTHING;
        CREATE UNLOGGED TABLE unlogged (id int PRIMARY KEY);
        CREATE TABLE secured (id int PRIMARY KEY);
        ALTER TABLE secured ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        CREATE TABLE indexed (id int NOT NULL); CREATE UNIQUE INDEX one ON indexed (id);
        ALTER TABLE indexed REPLICA IDENTITY USING INDEX one;
        CREATE TABLE "Good ""one\""" (id int PRIMARY KEY); INSERT INTO "Good ""one\""" VALUES (1)
        """);
    server.administer("CREATE TABLE odd.foreign (id int PRIMARY KEY)");
    try (var mirrors = new Mirrors(server, "odd.*")) {
      mirrors.awaitEqual(server, "odd.Good \"one\"");
      for (String table : List.of("keyless", "deferred", "nothing", "unlogged", "indexed")) {
        server.execute(
            "INSERT INTO odd.%1$s VALUES (1); UPDATE odd.%1$s SET id = 2".formatted(table));
      }
      mirrors.awaitEqual(server, "odd.indexed");
      assertEquals(
          List.of(
              "odd.deferred",
              "odd.foreign",
              "odd.keyless",
              "odd.nothing",
              "odd.secured",
              "odd.unlogged"),
          mirrors.failing());
      String status = mirrors.capture.parts().toString();
      assertTrue(
          status.contains("CREATE PUBLICATION") && !status.contains("GRANT postgres"), status);

      server.execute("ALTER TABLE odd.keyless ADD PRIMARY KEY (id)", "DROP INDEX odd.one");
      mirrors.awaitEqual(server, "odd.keyless");
      mirrors.untilEquals(List.of(), () -> mirrors.rows("odd.indexed"));
      server.execute("UPDATE odd.indexed SET id = 3");
      assertTrue(mirrors.failing().contains("odd.indexed"));

      mirrors.capture.stopTask();
      server.execute("ALTER TABLE odd.indexed ADD PRIMARY KEY (id), REPLICA IDENTITY DEFAULT");
      mirrors.awaitEqual(server, "odd.indexed");
    }
  }

  @Test
  @Tag("slow")
  void virtualColumnsAreReadFromTheTableAndNeverMakeAnUpdateFail(@TempDir Path folder)
      throws Exception {
    try (var newest =
        PostgresProcess.start(
            Program.POSTGRESQL18.require(), folder.resolve("data"), FreePorts.nextUntilExit())) {
      newest.execute(
          "CREATE TABLE virtual_a (id int PRIMARY KEY, n int GENERATED ALWAYS AS (id * 2) VIRTUAL)",
          "CREATE TABLE virtual_b (LIKE virtual_a INCLUDING ALL)",
          "ALTER TABLE virtual_b REPLICA IDENTITY FULL");
      try (var mirrors = new Mirrors(newest, "public.virtual_*").awaitReady()) {
        newest.execute(
            "INSERT INTO virtual_a VALUES (1)",
            "INSERT INTO virtual_b VALUES (1); UPDATE virtual_b SET id = 2");
        mirrors.untilEquals(List.of("{\"id\":1,\"n\":2}"), () -> mirrors.rows("public.virtual_a"));
        assertEquals(List.of("public.virtual_b"), mirrors.failing());
      }
    }
  }

  @Test
  @Tag("slow")
  void aTransactionThatWroteBeforeItsTableWasPublishedIsNotLost() throws Exception {
    server.execute("CREATE SCHEMA late", "CREATE TABLE late.first (id int PRIMARY KEY)");
    try (var mirrors = started("late.*");
        Connection writer = server.connect();
        Statement statement = writer.createStatement()) {
      server.execute("CREATE TABLE late.second (id int PRIMARY KEY)");
      statement.execute("BEGIN; INSERT INTO late.second VALUES (1)");
      mirrors.untilEquals(List.of("late.second"), mirrors::failing);
      statement.execute("INSERT INTO late.second VALUES (2); COMMIT");
      assertEquals(2, mirrors.awaitEqual(server, "late.second"));
    }
  }

  @Test
  @Tag("slow")
  void aPartitionThatExistedOnlyWhileCaptureWasStoppedLeavesNoRows() throws Exception {
    server.execute(
        "CREATE TABLE events (id int PRIMARY KEY) PARTITION BY LIST (id)",
        "CREATE TABLE events_1 PARTITION OF events FOR VALUES IN (1)");
    try (var mirrors = started("public.events*")) {
      mirrors.capture.stopTask();
      server.execute(
          "CREATE TABLE events_2 PARTITION OF events FOR VALUES IN (2)",
          "INSERT INTO events VALUES (2)",
          "DROP TABLE events_2",
          "INSERT INTO events VALUES (1)");
      assertEquals(1, mirrors.awaitEqual(server, "public.events"));
      server.execute("TRUNCATE events_1");
      mirrors.awaitEqual(server, "public.events");
    }
  }

  @Test
  @Tag("slow")
  void requestsReadSomeKeysOrAllTablesAndAWatermarkFollowsEarlierCommits() throws Exception {
    server.execute("CREATE TABLE asked (id int PRIMARY KEY)", "INSERT INTO asked VALUES (1), (2)");
    var table = new TableName("public", "asked");
    try (var mirrors = started("public.asked")) {
      mirrors.records.clear();
      mirrors.capture.request(new SnapshotRequest(Optional.of(table), List.of("2", "x'", "9")));
      mirrors.until(() -> assertTrue(mirrors.snapshots("public.asked") > 0));
      assertEquals(
          List.of("{\"id\":2}"),
          mirrors.records.stream().filter(r -> !r.isEnd()).map(r -> r.key()).toList());

      server.execute("SET synchronous_commit = off", "INSERT INTO asked VALUES (3)");
      mirrors.capture.request(SnapshotRequest.ofWatermark(table, "mark"));
      mirrors.until(() -> assertTrue(mirrors.records.toString().contains("watermark")));
      assertEquals(3, mirrors.rows("public.asked").size());

      mirrors.records.clear();
      mirrors.capture.request(new SnapshotRequest(Optional.empty(), List.of()));
      mirrors.until(() -> assertTrue(mirrors.snapshots("public.asked") > 0));
      assertEquals(3, mirrors.records.stream().filter(r -> !r.isEnd()).count());
      try (var rows = mirrors.reader()) {
        assertTrue(rows.open(table));
        assertEquals(
            Set.of(new RowKey("1", "")),
            rows.present(List.of(new RowKey("x", ""), new RowKey("1", ""))));
      }
    }
  }

  private static Mirrors started(String tables) throws Exception {
    return new Mirrors(server, tables).awaitReady();
  }
}
