package io.byssus.systemtests.views;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.Key;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.Trial;
import io.byssus.cluster.NodeRole;
import io.byssus.databases.PostgresProcess;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.ports.FreePorts;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A tried view has the documents that are served afterwards, and a dry run finds its mistakes. */
@Tag("slow")
final class ViewTrialTest {
  private static final String SOURCES =
      """
      --- {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: maria}, spec: {tables: [%s],
        maskColumns: [shop.people.pin], mariadb: {address: "127.0.0.1:%d", user: %s, passwordFile: maria}}}
      --- {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: pg}, spec: {tables: [public.*],
        maskColumns: [public.people.pin],
        postgresql: {address: "127.0.0.1:%d", database: shop, user: capture, passwordFile: pg}}}
      --- {apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: notes}, spec: {namespace: notes}}
      """;
  private static final String ORDERS =
      """
      ---
      apiVersion: byssus/v1
      kind: View
      metadata: {name: %1$s}
      spec:
        from: %1$s
        table: %2$s.orders
        where: row.id != 2
        joins:
          - {name: buyer, one: %2$s.people, by: email, references: email}
          - name: last
            many: %2$s.items
            by: order_id
            orderBy: price
            descending: true
            limit: 2
            joins: [{name: product, one: %2$s.products, by: code}]
          - {name: notes, many: namespace.notes, from: notes, by: _partition_key}
          - {name: mentions, many: namespace.notes, from: notes, by: id}
          - {name: marks, many: %2$s.marks, by: order_id, orderBy: stars, limit: 1}
        having: size(row.buyer) == 0 || row.buyer.name != 'n3'
      """;
  private static final String READER =
      """
      --- {apiVersion: byssus/v1, kind: View, metadata: {name: reader}, spec: {from: notes,
        table: namespace.notes, joins: [{name: order, one: View/pg, by: id}],
        document: {buyer: row.order.buyer.name, third: 'row.order.last[0].price / 3'}}}
      """;

  private ByssusClient client;
  private String endpoint;

  @Test
  void trialsEqualTheServedDocumentsAndDryRunsCheckTables() throws Exception {
    TestCluster.with(
        "view-trials",
        2,
        config -> config.withNodes(1, 1, 1).withEmbedded(NodeRole.values()).withReplayers(1),
        this::run);
  }

  private void run(TestCluster cluster) throws Exception {
    Path folder = cluster.directory();
    Files.writeString(folder.resolve("secrets/maria"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    Files.writeString(folder.resolve("secrets/pg"), PostgresProcess.CAPTURE_PASSWORD);
    endpoint = cluster.processes().addresses(NodeRole.DISPATCHER).get(0);
    String executable = Program.POSTGRESQL.require();
    try (var maria = EmbeddedMariaDb.start(folder.resolve("mariadb"));
        var postgres =
            PostgresProcess.start(executable, folder.resolve("pg"), FreePorts.nextUntilExit());
        ByssusClient opened = cluster.client().build()) {
      client = opened;
      maria.execute("CREATE DATABASE shop CHARACTER SET utf8mb4");
      maria.execute(
          tables("USE shop", "VARBINARY(4)", "UNHEX(LPAD(seq MOD 7, 2, '0'))", "seq_1_to_%d"));
      postgres.execute(
          tables(
              "SELECT 1",
              "bytea",
              "decode(lpad((seq % 7)::text, 2, '0'), 'hex')",
              "generate_series(1, %d) seq"));
      command(0, "", "namespaces create notes --change-retention 1h");
      IntStream.range(0, 6)
          .forEach(
              i ->
                  client.namespace("notes").put(Key.of("" + i % 3, "s" + i), "{\"id\":" + i + "}"));
      String sources =
          SOURCES.formatted("%s", maria.port(), EmbeddedMariaDb.CAPTURE_USER, postgres.port());
      String five =
          sources.formatted("shop.orders, shop.people, shop.items, shop.products, shop.marks");
      String views = ORDERS.formatted("maria", "shop") + ORDERS.formatted("pg", "public");
      command(0, five + views, "apply --dry-run")
          .expect(0, "View pg were not checked: ChangeSource pg is not running");
      String misspelt = five.replace("people.pin", "people.pni");
      command(0, misspelt, "apply --dry-run").expect(0, "does not use new connection settings");
      command(2, misspelt, "apply")
          .expect(2, "did you mean shop.people.pin?", "did you mean public.people.pin?");
      assertEquals(List.of(), client.definitions().list());
      command(0, five, "apply --wait");
      command(2, misspelt, "apply --dry-run").expect(2, "shop.people.pni, which matched no column");
      String marked =
          misspelt.replaceAll("maskColumns: (\\S+),", "maskColumns: $1, optionalColumns: $1,");
      command(0, marked, "apply --dry-run");
      checkMistakes(sources);

      List<Key> keys = IntStream.rangeClosed(0, 9).mapToObj(i -> Key.of("" + i)).toList();
      List<Trial> trials = List.of(trial(views, "maria", keys), trial(views, "pg", keys));
      assertEquals(
          List.of("1", "4", "5"),
          trial(views, "pg", List.of()).results().stream()
              .map(each -> each.partitionKey())
              .toList());
      assertEquals(3, client.definitions().list().size());
      command(0, views, "apply --wait");
      trials.forEach(this::requireServed);
      assertTrue(
          trials.stream()
              .allMatch(
                  each -> each.toString().contains("***") && !each.toString().contains("secret")));

      Trial derived =
          trial(READER, "", List.of(Key.of("1", "s1"), Key.of("2", "s2"), Key.of("1", "s4")));
      command(0, READER, "apply --wait");
      requireServed(derived);
      checkOutput();
      checkAggregates();
      checkResults(keys);
      checkCollations(maria, keys);

      try (Connection migration = postgres.connect();
          Statement statement = migration.createStatement()) {
        migration.setAutoCommit(false);
        statement.execute("LOCK TABLE marks");
        // Exit code 4 would mean that the command had repeated the query until its timeout.
        attempt(views, "views try --name pg 1").expect(2, "failed to read public.marks");
      }

      try (Connection migration = maria.connect();
          Statement statement = migration.createStatement()) {
        statement.execute("LOCK TABLES shop.orders WRITE");
        attempt(views, "views try --name maria 1").expect(2, "failed to read shop.orders");
      }

      // These trials do not wait until capture has noticed the renames.
      postgres.execute("ALTER TABLE people RENAME pin TO code");
      requireRefused(attempt(views, "views try --name pg 1"), "is withheld");
      maria.execute("ALTER TABLE shop.people CHANGE pin code TEXT");
      requireRefused(attempt(views, "views try --name maria 1"), "shop.people cannot be read");
      Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .until(
              () ->
                  client
                      .definitions()
                      .get("ChangeSource", "maria")
                      .toString()
                      .contains("TABLE_WITHHELD"));
      requireRefused(attempt(views, "views try --name maria 1"), "is withheld");
      // The masks no longer match, but no new generation would start with them.
      command(0, five, "apply");
    }
  }

  private static void requireRefused(CommandResult trial, String reason) {
    assertTrue(trial.exitCode() > 0 && trial.err().contains(reason), trial::toString);
    assertFalse(trial.output().contains("secret"), trial::toString);
  }

  /**
   * Order 1 has more items than a trial may read. MariaDB matches the addresses in any case, and
   * orders the marks, which all tie, differently than a view.
   */
  private static String[] tables(String first, String binary, String code, String series) {
    return new String[] {
      first,
      "CREATE TABLE people (id INT PRIMARY KEY, email VARCHAR(20) UNIQUE, name TEXT, pin TEXT)",
      "CREATE TABLE orders (id BIGINT PRIMARY KEY, email VARCHAR(20), placed DATE)",
      "CREATE TABLE products (code %s PRIMARY KEY, title TEXT)".formatted(binary),
      "CREATE TABLE items (id INT PRIMARY KEY, order_id BIGINT, code %s, price DECIMAL(9, 2))"
          .formatted(binary),
      "CREATE INDEX by_order ON items (order_id)",
      "CREATE TABLE later (id INT PRIMARY KEY)",
      "CREATE TABLE marks (name VARCHAR(9) PRIMARY KEY, order_id BIGINT, stars INT, judge NUMERIC)",
      "INSERT INTO marks SELECT CONCAT(CASE seq WHEN 1 THEN 'B' ELSE 'a' END, seq), 4, 5, 3.00 FROM"
          + " "
          + series.formatted(120),
      "INSERT INTO people SELECT seq, CONCAT('o''', seq), CONCAT('n', seq), 'secret' FROM "
          + series.formatted(6),
      "INSERT INTO orders SELECT seq, CONCAT(CASE seq WHEN 5 THEN 'O''' ELSE 'o''' END, NULLIF(seq,"
          + " 6)), '2026-03-29' FROM "
          + series.formatted(8),
      "INSERT INTO products SELECT %s, CONCAT('p', seq) FROM %s"
          .formatted(code, series.formatted(5)),
      "INSERT INTO items SELECT seq, CASE WHEN seq < 20 THEN seq %% 8 ELSE 1 END, %s, NULLIF(seq %% 997, 4) * 1.5 FROM %s"
          .formatted(code, series.formatted(20_100))
    };
  }

  private void checkMistakes(String sources) {
    String wrong = ORDERS.formatted("pg", "public").replace("orderBy: price", "orderBy: prize");
    String problem =
        "<stdin>:14:7: spec.joins[1].orderBy: public.items has no column prize; did you mean"
            + " price?";
    command(2, wrong, "apply --dry-run").expect(2, problem);
    command(2, wrong, "views try").expect(2, problem);
    String later =
        "--- {apiVersion: byssus/v1, kind: View, metadata: {name: later}, spec: {from: maria,"
            + " table: shop.later, document: {a: 'has(row.a) ? row.a : 0'}}}\n";
    command(2, later, "apply --dry-run").expect(2, "does not capture table shop.later");
    assertFalse(
        command(0, sources.formatted("shop.*") + later, "apply --dry-run")
            .err()
            .contains("not checked"));
    command(0, later, "apply").expect(0, "warning: <stdin>:1:", "View later is created");
    command(2, later, "apply --dry-run").expect(2, "does not capture table shop.later");
    client.definitions().delete("View", "later");
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> client.definitions().list().size() == 3);
  }

  private void checkOutput() {
    for (String line :
        List.of(
            "views get raeder 1",
            "views scan raeder",
            "views find raeder i",
            "views watch raeder",
            "views freshness raeder",
            "views explain raeder 1",
            "views get raeder 1 --after now",
            "describe View raeder",
            "signals query raeder 1")) {
      attempt("", line).expect(3, "did you mean");
    }
    String changed = READER.replace("/ 3'", "/ 0', added: row._sort_key");
    command(0, changed, "views try 1/s4 9/x")
        .expect(
            0,
            "differs from the served document",
            "+ third: {\"byssus_error\":{\"code\":\"EVALUATION_FAILED\"",
            "+ added: \"s4\"",
            "failed: row.order.last[0].price / 0",
            "9/x (the view's table has no row with this key)");
    String indexed =
        READER.replace("document:", "indexes: [{name: i, orderBy: {buyer: time}}], document:");
    command(0, indexed, "views try 1/s4")
        .expect(0, "failed: index i omits the document: buyer must be a time");
    assertThrows(InvalidRequestException.class, () -> trial(READER, "", List.of(Key.of(""))));
    command(0, READER, "views try 1/s4").expect(0, " bytes, as served");
    command(2, READER + ORDERS.formatted("pg", "public"), "views try").expect(2, "[pg, reader]");
  }

  private void checkAggregates() {
    String totals =
        """
        --- {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: %1$s-totals}, spec: {from: %1$s,
          table: %2$s.items, by: row.order_id, values: [{name: sum, compute: sum, of: row.price},
          {name: last, compute: max, of: row.price}]}}
        """;
    String both = totals.formatted("pg", "public") + totals.formatted("maria", "shop");
    command(2, both.replace("of: row.price}]", "of: row.prize}]"), "apply --dry-run")
        .expect(2, "did you mean price?");
    command(2, both, "views try --name pg-totals 1").expect(2, "more than 20,000 rows");
    command(0, both, "views try --name pg-totals x").expect(0, "no row counts for this key");
    List<Trial> trials =
        List.of(
            trial(both, "pg-totals", List.of(Key.of("4"))),
            trial(both, "maria-totals", List.of(Key.of("3"))));
    command(0, both, "apply --wait");
    for (Trial trial : trials) {
      Trial.Result result = trial.results().get(0);
      assertEquals(
          command(
                  0,
                  "",
                  "signals values " + trial.name() + " " + result.partitionKey() + " --after now")
              .out()
              .strip(),
          result.json().orElseThrow());
    }
  }

  /** Without 'document', a result shows every field of the rows that were read. */
  private void checkResults(List<Key> keys) {
    command(
        0,
        "{apiVersion: byssus/v1, kind: Segment, metadata: {name: big}, spec: {from:"
            + " Aggregate/pg-totals, while: row.sum > 0}}",
        "apply --wait");
    String views =
        """
        --- {apiVersion: byssus/v1, kind: View, metadata: {name: copy}, spec: {from: View/pg}}
        --- {apiVersion: byssus/v1, kind: View, metadata: {name: sorted}, spec: {from: View/reader,
          joins: [{name: same, many: View/reader, by: _sort_key, references: _sort_key}]}}
        --- {apiVersion: byssus/v1, kind: View, metadata: {name: whole}, spec: {from: pg,
          table: public.orders, joins: [{name: view, one: View/pg, by: id},
          {name: big, one: Segment/big, by: id}, {name: marks, many: public.marks, by: order_id,
           limit: 1, joins: [{name: person, one: public.people, by: judge}]}]}}
        --- {apiVersion: byssus/v1, kind: View, metadata: {name: nested}, spec: {from: pg,
          table: public.orders, joins: [{name: newest, many: public.orders,
          by: placed, references: placed, descending: true, limit: 2, joins: [{name: items,
          many: public.items, by: order_id}]}, {name: others, many: public.orders, by: placed,
          references: placed, where: row.id != 1, joins: [{name: items, many: public.items,
          by: order_id}]}]}}
        """;
    List<Trial> trials =
        List.of(
            trial(views, "copy", keys),
            trial(views, "whole", keys),
            // The joins omit order 1, whose items exceed the limit of a trial.
            trial(views, "nested", keys),
            trial(views, "sorted", List.of()));
    command(0, views, "apply --wait");
    trials.forEach(this::requireServed);
    assertTrue(trials.get(1).toString().contains("since"), trials::toString);
  }

  private void checkCollations(EmbeddedMariaDb maria, List<Key> keys) throws Exception {
    command(0, CollatedJoins.createSource(maria), "apply --wait");
    List<String> views = CollatedJoins.views();
    List<Trial> trials = views.stream().map(yaml -> trial(yaml, "", keys)).toList();
    command(0, String.join("", views), "apply --wait");
    trials.forEach(this::requireServed);
  }

  private Trial trial(String yaml, String name, List<Key> keys) {
    return client.definitions().withDeadline(Duration.ofMinutes(1)).trial(yaml, name, keys);
  }

  private void requireServed(Trial trial) {
    ViewsRun.awaitFresh(client, trial.name());
    assertEquals(List.of(), trial.warnings());
    assertTrue(trial.results().stream().filter(each -> each.json().isPresent()).count() > 2);
    for (Trial.Result result : trial.results()) {
      Optional<StoredRecord> served =
          client.namespace(trial.name()).get(Key.of(result.partitionKey(), result.sortKey()));
      assertEquals(served.map(StoredRecord::valueUtf8), result.json(), result::toString);
    }
  }

  private CommandResult command(int exitCode, String yaml, String line) {
    return attempt(yaml, line).expect(exitCode);
  }

  private CommandResult attempt(String yaml, String line) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(List.of("--timeout", "2m", "--endpoint", endpoint));
    words.addAll(yaml.isEmpty() ? List.of() : List.of("-f", "-"));
    return CommandResult.run(words, yaml);
  }
}
