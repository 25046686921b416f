package io.byssus.changes.postgres;

import static io.byssus.changes.postgres.RandomTypes.oneOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.postgres.RandomTable.Ddl;
import io.byssus.changes.source.Capture.Written;
import io.byssus.changes.source.MigrationCheck;
import io.byssus.databases.PostgresProcess;
import io.byssus.keys.TableName;
import io.byssus.ports.FreePorts;
import io.byssus.tables.SnapshotRequest;
import io.byssus.testkit.Program;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random types, values, transactions, DDL and restarts. Each mirror must equal its table as the
 * JDBC driver reads it, no row may go back to an older state, and capture may make no write fail.
 */
@Tag("slow")
@Tag("random")
class PostgresDifferentialTest {
  static final String SETUP =
      """
      CREATE EXTENSION citext;
      CREATE FUNCTION noise(seed int, blocks int) RETURNS text IMMUTABLE LANGUAGE sql
        RETURN (SELECT string_agg(md5(seed || '.' || i), '') FROM generate_series(1, blocks) i)
      """;

  private static final int ROUNDS = 3;
  private static final int STEPS = 150;

  /** A duplicate key, a lock timeout, and a value that is too long for an index. */
  private static final Set<String> EXPECTED_ERRORS = Set.of("23505", "55P03", "54000");

  @TempDir private Path folder;
  private PostgresProcess server;
  private long rows;
  private long records;
  private long claims;

  @Test
  void mirrorsEqualTheirTables() throws Exception {
    server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), folder.resolve("data"), FreePorts.nextUntilExit());
    try {
      server.execute(SETUP);
      // The text of values must not depend on these.
      server.administer(
          "ALTER ROLE capture SET TimeZone = 'Asia/Kathmandu'",
          "ALTER ROLE capture SET IntervalStyle = sql_standard",
          "ALTER ROLE capture SET bytea_output = escape",
          "ALTER ROLE capture SET extra_float_digits = -3");
      RandomRuns.of("PostgresDifferentialTest", 2, 30).run(seed -> new Run(seed).run());
      System.out.printf(
          "PostgresDifferentialTest: %d rows compared, %d records, %d ends of migrations%n",
          rows, records, claims);
      assertTrue(rows > 0);
    } finally {
      server.close();
    }
  }

  private final class Run {
    private final RandomGenerator random;
    private final String schema;
    private final List<RandomTable> tables = new ArrayList<>();
    private final Set<String> names = new HashSet<>();
    private final List<Connection> writers = new ArrayList<>();
    private final Map<String, Long> revisions = new HashMap<>();
    private final List<String> wentBack = new ArrayList<>();
    private Mirrors mirrors;

    Run(Seed seed) {
      random = seed.random();
      schema = "s" + seed.value();
    }

    void run() throws Exception {
      server.execute("CREATE SCHEMA " + schema);
      connect();
      ddl(RandomTable.ddl(RandomTypes.DEFINITIONS + "; CREATE SEQUENCE revisions"));
      ddl(RandomTable.ddl("CREATE TABLE keyless (n int); INSERT INTO keyless VALUES (1)"));
      createTable();
      createTable();
      try (var opened = new Mirrors(server, schema + ".*")) {
        mirrors = opened;
        mirrors.capture.chunkRows(5);
        mirrors.onRow = this::noteRevision;
        // Creates the topic of requests.
        mirrors.poll();
        for (int round = 0; round < ROUNDS; round++) {
          // Capture keeps up in some rounds, and lags in others.
          int pace = oneOf(random, List.of(2, 5, 40));
          for (int i = 0; i < STEPS; i++) {
            step();
            if (random.nextInt(pace) == 0) {
              mirrors.poll();
            }
          }
          compare();
        }
        records += mirrors.records.size();
        var migrations = new MigrationCheck();
        mirrors.records.forEach(migrations::apply);
        migrations.assertClaimsHold();
        claims +=
            mirrors.records.stream()
                .filter(r -> r.isEnd() && r.value().contains("stale_columns"))
                .count();
        assertEquals(
            List.of(), mirrors.failures.stream().filter(f -> !f.contains("a request to")).toList());
      } finally {
        writers.forEach(Session::disconnect);
      }
      server.execute("DROP SCHEMA " + schema + " CASCADE");
    }

    private void noteRevision(Written record, String json) {
      Map<String, String> row = Mirrors.texts(json);
      long revision = Long.parseLong(row.get("revision"));
      Long before = revisions.put(record.table() + row.get("origin") + record.key(), revision);
      if (before != null && before > revision) {
        wentBack.add(
            "%s %s: %d after %d".formatted(record.table(), record.key(), revision, before));
      }
    }

    private void connect() throws SQLException {
      writers.forEach(Session::disconnect);
      writers.clear();
      for (int i = 0; i < 3; i++) {
        writers.add(server.connect());
        execute(i, "SET search_path = " + schema + ", public; SET lock_timeout = '20ms'");
      }
      execute(2, "SET synchronous_commit = off");
    }

    private void step() throws Exception {
      int writer = random.nextInt(writers.size());
      RandomTable table = oneOf(random, tables);
      int choice = random.nextInt(208);
      if (choice < 140) {
        execute(writer, table.write());
      } else if (choice < 155) {
        execute(writer, "BEGIN; SAVEPOINT a; " + table.write() + "; SAVEPOINT b; " + table.write());
        if (random.nextInt(4) == 0) {
          execute(writer, "BEGIN; SAVEPOINT a; " + table.write() + "; ROLLBACK TO a");
        }
      } else if (choice < 180) {
        execute(writer, random.nextInt(5) == 0 ? "ROLLBACK" : "COMMIT");
      } else if (choice < 182) {
        execute(writer, "UPDATE keyless SET n = n + 1");
      } else if (choice < 188) {
        alter(table);
      } else if (choice < 190) {
        alterSchema(table);
      } else if (choice < 194) {
        List<String> keys =
            random.nextBoolean() ? List.of() : List.of("" + random.nextInt(30), "x");
        mirrors.capture.request(
            new SnapshotRequest(Optional.of(new TableName(schema, table.name)), keys));
      } else if (choice < 199) {
        mirrors.capture.stopTask();
      } else if (choice < 207) {
        ddl(table.migrate());
      } else if (random.nextBoolean()) {
        crash();
      }
    }

    private void crash() throws Exception {
      // A sequence may repeat numbers whose WAL was not flushed.
      server.administer("CHECKPOINT");
      server.close();
      server =
          PostgresProcess.start(
              Program.POSTGRESQL.require(), folder.resolve("data"), server.port());
      connect();
    }

    private void alter(RandomTable table) throws SQLException {
      Ddl ddl = table.alter();
      boolean mixed = random.nextBoolean() && !ddl.sql().startsWith("VACUUM");
      ddl(mixed ? new Ddl(table.write() + "; " + ddl.sql(), ddl.applied()) : ddl);
    }

    private void alterSchema(RandomTable table) throws SQLException {
      RandomTable other = oneOf(random, tables);
      String fresh = "t" + names.size();
      switch (random.nextInt(5)) {
        case 0 -> createTable();
        case 1 -> {
          names.add(fresh);
          ddl(
              new Ddl(
                  "ALTER TABLE " + table.name + " RENAME TO " + fresh, () -> table.name = fresh));
        }
        case 2 -> {
          String label = "l" + random.nextInt(1_000_000);
          ddl(
              RandomTable.ddl(
                  ("DO $$ BEGIN EXECUTE format('ALTER TYPE mood RENAME VALUE %%L TO %s',"
                          + " enum_first(NULL::mood)); END $$")
                      .formatted("''" + label + "''")));
        }
        case 3 -> {
          if (tables.size() > 1) {
            ddl(new Ddl("DROP TABLE " + table.name, () -> tables.remove(table)));
          }
        }
        default -> swap(table, other);
      }
    }

    private void swap(RandomTable one, RandomTable other) throws SQLException {
      String first = one.name;
      String second = other.name;
      if (!first.equals(second)) {
        ddl(
            new Ddl(
                "ALTER TABLE %1$s RENAME TO x; ALTER TABLE %2$s RENAME TO %1$s; ALTER TABLE x RENAME TO %2$s"
                    .formatted(first, second),
                () -> {
                  one.name = second;
                  other.name = first;
                }));
      }
    }

    private void createTable() throws SQLException {
      var table = new RandomTable(random, "t" + names.size());
      names.add(table.name);
      ddl(new Ddl(table.create() + "; " + table.write(), () -> tables.add(table)));
    }

    private void ddl(Ddl ddl) throws SQLException {
      commitAll();
      if (execute(0, ddl.sql())) {
        ddl.applied().run();
      }
    }

    private void commitAll() throws SQLException {
      for (int writer = 0; writer < writers.size(); writer++) {
        execute(writer, "COMMIT");
      }
    }

    private boolean execute(int writer, String sql) throws SQLException {
      try (Statement statement = writers.get(writer).createStatement()) {
        statement.setEscapeProcessing(false);
        statement.execute(sql);
        return true;
      } catch (SQLException e) {
        if (!EXPECTED_ERRORS.contains(e.getSQLState())) {
          throw new SQLException(sql + ": " + e.getMessage(), e);
        }
        execute(writer, "ROLLBACK");
        return false;
      }
    }

    private void compare() throws Exception {
      commitAll();
      Set<String> gone = new HashSet<>(names);
      tables.forEach(table -> gone.remove(table.name));
      for (String name : gone) {
        mirrors.untilEquals(List.of(), () -> mirrors.rows(schema + "." + name));
      }
      for (RandomTable table : tables) {
        String name = schema + "." + table.name;
        rows += mirrors.awaitEqual(server, name);
        mirrors.until(() -> mirrors.assertVerified(name));
      }
      assertEquals(List.of(), wentBack);
    }
  }
}
