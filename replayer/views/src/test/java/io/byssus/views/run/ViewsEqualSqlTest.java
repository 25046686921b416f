package io.byssus.views.run;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.RowKey;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.byssus.views.run.RandomSchema.Relation;
import io.byssus.views.run.RandomSchema.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares random views of random schemas with the server's own joins, while rows change. */
@Tag("integration")
@Tag("random")
final class ViewsEqualSqlTest {
  /** The defaults of all supported versions, and other frequent collations. */
  private static final List<String> COLLATIONS =
      List.of(
          "utf8mb4_general_ci",
          "utf8mb4_uca1400_ai_ci",
          "utf8mb4_0900_ai_ci",
          "latin1_swedish_ci",
          "utf8mb3_general_ci",
          "utf8mb4_unicode_ci",
          "utf8mb4_unicode_520_ci",
          "utf8mb4_uca1400_as_ci",
          "utf8mb4_0900_as_cs",
          "utf8mb4_czech_ci",
          "utf8mb4_bin",
          "utf8mb4_0900_bin");

  private static final int ROUNDS = 3;
  private static final int STATEMENTS_PER_ROUND = 15;

  private long statements;
  private long changes;
  private long documents;

  @ParameterizedTest
  @EnumSource(Engine.class)
  void documentsEqualTheJoinsOfTheServer(Engine engine, @TempDir Path directory) throws Exception {
    try (var server = new TestServer(engine, directory)) {
      compare(engine, server);
    }
  }

  private void compare(Engine engine, TestServer server) throws Exception {
    List<String> collations = COLLATIONS.stream().filter(server.collations()::contains).toList();
    // MariaDB's indexes on CHAR columns with a NO PAD collation disagree with its =: lookups miss
    // equal rows, and a unique key accepts them.
    List<String> charCollations =
        collations.stream()
            .filter(name -> engine == Engine.MYSQL || !name.contains("0900"))
            .toList();
    RandomRuns.of("ViewsEqualSqlTest on " + engine, 9, 500)
        .run(seed -> run(server, collations, charCollations, seed));
    System.out.printf(
        "%s: %d statements, %d row changes, %d documents compared%n",
        engine, statements, changes, documents);
    assertTrue(documents > 0);
  }

  private void run(
      TestServer server, List<String> collations, List<String> charCollations, Seed seed)
      throws Exception {
    RandomGenerator random = seed.random();
    var schema = new RandomSchema(random, collations, charCollations);
    var view = new RandomView(schema, random);
    List<Relation> ledgers =
        random.nextInt(40) == 0 ? List.of(schema.addLedger(view.root)) : List.of();
    ledgers.forEach(view::addTotal);
    server.reset("COLLATE " + schema.collation);
    server.execute(schema.definitions().toArray(String[]::new));
    String about =
        "%s in %s\n%s"
            .formatted(String.join(";\n", schema.definitions()), schema.collation, view.yaml());

    try (var local = new LocalView(server.databases(), view.yaml())) {
      List<TableLog> changing = new ArrayList<>();
      for (Table table : schema.tables) {
        if (local.reads(table.name())) {
          changing.add(new TableLog(table, random));
          execute(server, schema.change(table, true), changing.get(changing.size() - 1), false);
        }
      }
      List<TableLog> logs = new ArrayList<>(changing);
      for (Relation ledger : ledgers) {
        logs.add(new TableLog(ledger.holder(), random));
        execute(
            server,
            schema.fill(ledger, random.nextInt(9_000, 14_000)),
            logs.get(logs.size() - 1),
            false);
      }
      for (int round = 0; round < ROUNDS; round++) {
        for (int n = 0; n < STATEMENTS_PER_ROUND; n++) {
          TableLog log = schema.pick(changing);
          execute(server, schema.change(log.table, false), log, random.nextInt(8) == 0);
          schema.pick(logs).deliverSome(local);
          if (random.nextInt(4) == 0) {
            local.documents();
          }
        }
        logs.forEach(log -> log.deliverAll(local));
        requireEqual(
            assertDoesNotThrow(() -> view.documents(server), about), local.documents(), about);
      }
      changes += logs.stream().mapToLong(TableLog::size).sum();
    }
  }

  private void execute(TestServer server, String sql, TableLog log, boolean lose) throws Exception {
    server.execute(sql);
    log.capture(server, lose);
    statements++;
  }

  private void requireEqual(
      Map<List<String>, String> sql, Map<RowKey, String> found, String about) {
    Map<RowKey, String> expected = new HashMap<>();
    sql.forEach((key, document) -> expected.put(RowKey.of(key), document));
    Set<RowKey> keys = new HashSet<>(expected.keySet());
    keys.addAll(found.keySet());
    for (RowKey key : keys) {
      assertEquals(expected.get(key), found.get(key), () -> key + " of\n" + about);
    }
    documents += keys.size();
  }
}
