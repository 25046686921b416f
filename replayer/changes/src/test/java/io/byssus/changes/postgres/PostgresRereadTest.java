package io.byssus.changes.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import io.byssus.changes.source.Capture.Written;
import io.byssus.databases.PostgresProcess;
import io.byssus.ports.FreePorts;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Cut;
import io.byssus.tables.LoggedRow;
import io.byssus.tables.origin.Table;
import io.byssus.testkit.Program;
import io.byssus.testkit.Seed;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows that capture reads again hold only the readers of the columns that the WAL omits. */
@Tag("slow")
class PostgresRereadTest {
  private static final ColumnUse SMALL = use("id", "n");
  private static final int TRANSACTIONS = 30;

  @AutoClose private static PostgresProcess server;

  @BeforeAll
  static void startServer(@TempDir Path folder) throws Exception {
    server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), folder.resolve("data"), FreePorts.nextUntilExit());
    server.execute(PostgresDifferentialTest.SETUP);
  }

  @Test
  void noCutIncludesATransactionWhoseUpdatesWereNotPublished() throws Exception {
    server.execute(
        "CREATE SCHEMA omitted; SET search_path = omitted",
        "CREATE TABLE a (id int PRIMARY KEY, n int); INSERT INTO a VALUES (1, 1)",
        "CREATE TABLE b (id int PRIMARY KEY, n int); INSERT INTO b VALUES (1, -1)");
    try (var mirrors = new Mirrors(server, "omitted.*").awaitReady()) {
      var sums = new CutSums(mirrors, "omitted.a", "omitted.b");
      sums.await(1);
      String publish = "ALTER PUBLICATION " + mirrors.slot() + " SET (publish = '%s')";
      // Several times, because the periodic check of the catalog may come first.
      for (int id = 2; id <= 5; id++) {
        mirrors.failures.clear();
        server.administer(
            publish.formatted("insert")
                + "; INSERT INTO omitted.a VALUES (%d, 1); UPDATE omitted.b SET n = n - 1"
                    .formatted(id));
        mirrors.untilEquals(false, mirrors.failures::isEmpty);
        server.administer(publish.formatted("insert, update, delete, truncate"));
        sums.await(id);
      }
    }
  }

  private static ColumnUse use(String... columns) {
    return new ColumnUse(Set.of(columns), false);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ", twice int GENERATED ALWAYS AS (n * 2) STORED"})
  void everyCutEqualsItsCommitInTheColumnsThatItCovers(String generated) throws Exception {
    String schema = generated.isEmpty() ? "toasted" : "generated";
    server.execute(
        "CREATE SCHEMA %s; SET search_path = %<s, public".formatted(schema),
        "CREATE TABLE t (id int PRIMARY KEY, n int, large text" + generated + ")",
        "INSERT INTO t SELECT i, 0, noise(i, 300) FROM generate_series(0, 3) i",
        "CREATE TABLE commits (id int PRIMARY KEY, n int); INSERT INTO commits VALUES (0, 0)",
        "CREATE TABLE filler (id int PRIMARY KEY, body text); INSERT INTO filler VALUES (0, '')");
    try (var mirrors = new Mirrors(server, schema + ".*").awaitReady()) {
      var run = new Run(mirrors, schema, Seed.of("PostgresRereadTest").random());
      run.awaitLastCommit();

      run.catchUp(false);
      assertEquals(0, run.held);
      assertTrue(run.wrongWithoutOverlay > 0);

      run.catchUp(true);
      mirrors.awaitEqual(server, run.table);
      run.assertDeletedRowsEndWithTombstones();
      assertEquals(List.of(), mirrors.failures);
    }
  }

  /** Records the table after each commit, and compares each cut with that. */
  private static final class Run {
    private final Mirrors mirrors;
    private final String schema;
    private final String table;
    private final String commits;
    private final RandomGenerator random;
    private final List<String> topics;
    private final List<List<Map<String, String>>> history = new ArrayList<>();
    private final Map<String, Integer> newest = new HashMap<>();
    private int reached = -1;
    private int held;
    private int wrongWithoutOverlay;

    Run(Mirrors mirrors, String schema, RandomGenerator random) throws Exception {
      this.mirrors = mirrors;
      this.schema = schema;
      this.random = random;
      table = schema + ".t";
      commits = schema + ".commits";
      history.add(Mirrors.select(server, table));
      topics = mirrors.capture.requestCuts(table, commits);
      mirrors.capture.onCut = this::check;
      mirrors.onRow = this::checkOrder;
    }

    /** Commits a backlog that needs many polls, so that capture reads rows of later commits. */
    void catchUp(boolean restart) throws Exception {
      for (int i = 0; i < TRANSACTIONS; i++) {
        int n = history.size();
        List<String> statements =
            new ArrayList<>(List.of("SET search_path = " + schema + ", public"));
        statements.add("UPDATE t SET n = %d WHERE id = 0; UPDATE commits SET n = %<d".formatted(n));
        for (int writes = random.nextInt(4); writes > 0; writes--) {
          statements.add(write(n));
        }
        if (i % 3 == 0) {
          // Capture receives at most this much for one poll, which thus ends within the
          // transaction.
          statements.add(
              1 + random.nextInt(statements.size()),
              "UPDATE filler SET body = repeat('x', 4 << 20)");
        }
        server.execute("BEGIN; " + String.join("; ", statements) + "; COMMIT");
        history.add(Mirrors.select(server, table));
      }
      if (restart) {
        mirrors.until(() -> assertTrue(reached > history.size() - TRANSACTIONS));
        mirrors.capture.stopTask();
      }
      awaitLastCommit();
    }

    private String write(int n) {
      int id = 1 + random.nextInt(4);
      return switch (random.nextInt(6)) {
        case 0 -> "DELETE FROM t WHERE id = " + id;
        case 1 ->
            "INSERT INTO t VALUES (%d, %d, noise(%<d, 300)) ON CONFLICT DO NOTHING"
                .formatted(id, n);
        case 2 -> "UPDATE t SET n = %d, large = noise(%<d, 300) WHERE id = %d".formatted(n, id - 1);
        case 3 ->
            "DELETE FROM t WHERE id = %d; UPDATE t SET n = %d, id = %1$d WHERE id = %d"
                .formatted(id, n, 1 + random.nextInt(4));
        case 4 -> "SAVEPOINT s; UPDATE t SET n = %d WHERE id = %d; RELEASE s".formatted(n, id);
        default -> "UPDATE t SET n = %d WHERE id = %d".formatted(n, id);
      };
    }

    void awaitLastCommit() throws Exception {
      mirrors.untilEquals(
          history.size() - 1,
          () -> {
            mirrors.capture.requestCuts(table, commits);
            return reached;
          });
    }

    private void check(Cut cut) {
      if (!cut.covers(topics.get(1), SMALL)) {
        return;
      }
      List<Long> ends = cut.offsets().get(topics.get(1));
      reached = Integer.parseInt(mirrors.rowsBefore(commits, ends, value -> value).get(0).get("n"));
      if (!cut.covers(topics.get(0), SMALL)) {
        held++;
        return;
      }
      for (ColumnUse use :
          List.of(SMALL, use("id", "large"), use("id", "twice"), ColumnUse.WHOLE_ROWS)) {
        if (cut.covers(topics.get(0), use)) {
          assertEquals(
              project(history.get(reached), use),
              project(rows(cut, value -> LoggedRow.overlay(value, use)), use),
              "commit " + reached + ", " + use);
        }
      }
      if (!project(history.get(reached), SMALL).equals(project(rows(cut, value -> value), SMALL))) {
        wrongWithoutOverlay++;
      }
    }

    private List<Map<String, String>> rows(Cut cut, UnaryOperator<byte[]> values) {
      return mirrors.rowsBefore(table, cut.offsets().get(topics.get(0)), values);
    }

    private static Set<Map<String, String>> project(List<Map<String, String>> rows, ColumnUse use) {
      return rows.stream()
          .map(row -> Maps.filterKeys(row, name -> use.wholeRows() || use.named().contains(name)))
          .collect(Collectors.toSet());
    }

    /** Other readers get only rows that have existed, and never an older one after a newer one. */
    private void checkOrder(Written record, String json) {
      if (record.table().toString().equals(table)) {
        int n = Integer.parseInt(Mirrors.texts(json).get("n"));
        assertTrue(n >= newest.merge(record.key(), n, Math::max), record.key() + " went back");
      }
    }

    void assertDeletedRowsEndWithTombstones() {
      Map<String, Written> last = new HashMap<>();
      mirrors.records.stream()
          .filter(record -> record.table().toString().equals(table) && !record.isEnd())
          .forEach(record -> last.put(record.key(), record));
      last.values().removeIf(record -> record.value() == null);
      assertEquals(history.get(history.size() - 1).size(), last.size());
    }
  }

  @Test
  void onlyTheColumnsThatTheWalCanOmitAreCausesForTheDefault() throws Exception {
    server.execute(
        "CREATE TABLE posts (id int PRIMARY KEY, n numeric, code varchar(9), title text, \"Body?\""
            + " text, secret text)",
        "INSERT INTO posts VALUES (1, 1, 'a', 'b', '', '')");
    assertEquals(List.of(), causes(posts()));

    server.execute(
        "UPDATE posts SET \"Body?\" = noise(1, 300), secret = noise(2, 300)", "VACUUM posts");
    assertEquals(List.of("Body?", "secret"), causes(posts()));
    assertEquals(
        Optional.of("can have TOASTed values in column Body? without REPLICA IDENTITY FULL"),
        posts().rereadCause(ColumnUse.WHOLE_ROWS::includes));
    assertEquals(
        Optional.empty(),
        posts()
            .captured("Body?"::equals, "secret"::equals)
            .rereadCause(ColumnUse.WHOLE_ROWS::includes));
    try (Connection migration = server.connect();
        Statement statement = migration.createStatement()) {
      statement.execute("BEGIN; LOCK TABLE posts");
      assertEquals(List.of("title", "Body?", "secret"), causes(posts()));
    }

    server.execute(
        "ALTER TABLE posts REPLICA IDENTITY FULL, ADD twice int GENERATED ALWAYS AS (id * 2)"
            + " STORED");
    boolean published =
        Integer.parseInt(Mirrors.value(server, "SHOW server_version_num")) >= 180_000;
    assertEquals(published ? List.of() : List.of("twice"), causes(posts()));
  }

  private static Table posts() throws Exception {
    try (var catalog =
        Mirrors.origin(server.port()).catalog(file -> PostgresProcess.CAPTURE_PASSWORD)) {
      return catalog.table("public", "posts");
    }
  }

  /** The columns whose readers do not get {@code transaction} by default. */
  static List<String> causes(Table table) {
    return table.columns().keySet().stream()
        .filter(column -> table.rereadCause(use(column)::includes).isPresent())
        .toList();
  }
}
