package io.byssus.views.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.NullValue;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.engine.feed.RowChange;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.model.ErrorValue;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.tables.TableRecord;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import io.byssus.views.plan.ViewProblems;
import io.byssus.views.run.RandomArithmetic.Term;
import io.byssus.views.spec.ViewSpec;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Expressions over numeric columns, before and after migrations. A subclass supplies the server.
 */
abstract class NumberCases {
  private static final String WIDEN =
      "ALTER TABLE orders MODIFY shop BIGINT, MODIFY cents BIGINT, MODIFY fee BIGINT";

  private long offset;

  abstract TestServer server();

  @BeforeEach
  void createOrders() throws SQLException {
    server()
        .execute(
            "CREATE TABLE orders (id INT PRIMARY KEY, shop INT, cents INT, fee INT, big BIGINT,"
                + " price DECIMAL(8,2), active BOOLEAN, note TEXT)",
            "CREATE TABLE parts (id INT PRIMARY KEY, order_id INT, n INT)",
            "INSERT INTO orders VALUES (1, 7, 100, 20, 9, 1.50, 1, NULL),"
                + " (2, 8, 300, 40, 10, 2.50, 1, NULL), (3, 7, 1, 2, 11, 3.50, 0, NULL)",
            "INSERT INTO parts VALUES (1, 1, 10), (2, 1, 9), (3, 1, 100), (4, 1, 1)");
  }

  private static String yaml(String table, String settings) {
    return "{apiVersion: byssus/v1, kind: View, metadata: {name: v}, spec: {from: db, table: shop.%s, %s}}"
        .formatted(table, settings);
  }

  /** Writes rows in their captured form to a view. */
  private void capture(LocalView view, String table, String where) throws SQLException {
    List<List<String>> columns = server().query("SHOW COLUMNS FROM " + table);
    for (List<String> texts : server().query("SELECT * FROM " + table + " WHERE " + where)) {
      Map<String, Object> row = new LinkedHashMap<>();
      for (int i = 0; i < texts.size(); i++) {
        String text = texts.get(i);
        row.put(columns.get(i).get(0), text == null ? null : captured(columns.get(i).get(1), text));
      }
      var key = new RowKey(texts.get(0), "");
      var state =
          new TableRecord.Written(
              key, ByteString.copyFrom(JsonValues.write(row)), Optional.empty());
      view.write(table, List.of(new RowChange(key, state, offset++, ByteString.EMPTY, 0)));
    }
  }

  private static Object captured(String type, String text) {
    if (type.equals("double")) {
      return Double.valueOf(text);
    }
    return type.matches("(tiny)?int.*") ? (Object) Long.valueOf(text) : text;
  }

  private ViewProblems problems(String yaml) {
    return new ViewProblems(Definitions.readStored(yaml, ViewSpec.KIND), server().databases());
  }

  private static PartStatus status(ViewProblems problems, LocalView view, int seconds) {
    long failures = view.plan.filterFailures() + view.template.failures();
    problems.update(view.plan, failures, Instant.ofEpochSecond(seconds));
    PartStatus.Builder part = PartStatus.newBuilder();
    problems.report(part);
    return part.build();
  }

  @Test
  @Tag("random")
  void randomExpressionsEqualSqlAcrossAWidening() {
    RandomRuns.of("arithmetic", 5, 300).run(this::compareWithSql);
  }

  private void compareWithSql(Seed seed) throws Exception {
    var random = new RandomArithmetic(seed.random());
    List<Term> terms = Stream.generate(random::next).limit(40).toList();
    server().execute("DROP TABLE IF EXISTS numbers", RandomArithmetic.TABLE);
    String fields = terms.stream().map(t -> "'" + t.cel() + "'").collect(Collectors.joining(","));
    try (var view =
        new LocalView(server().databases(), yaml("numbers", "document: {all: [" + fields + "]}"))) {
      for (int id = 0; id < 40; id++) {
        if (id == 20) {
          capture(view, "numbers", "TRUE");
          server().execute("ALTER TABLE numbers MODIFY w BIGINT");
        }
        server().execute(random.insert(id, id < 20 ? 31 : 63));
      }
      capture(view, "numbers", "id >= 10");
      Map<RowKey, String> documents = view.documents();
      String sql = terms.stream().map(Term::sql).collect(Collectors.joining(", "));
      for (List<String> row : server().query("SELECT id, " + sql + " FROM numbers")) {
        byte[] document = documents.get(new RowKey(row.get(0), "")).getBytes(UTF_8);
        List<?> values = (List<?>) JsonValues.readObject(document).get("all");
        for (int i = 0; i < terms.size(); i++) {
          requireEqual(terms.get(i), row.get(i + 1), values.get(i));
        }
      }
    }
  }

  private static void requireEqual(Term term, String sql, Object found) {
    String about = term + " is " + sql + " in SQL, but " + found;
    if (ErrorValue.is(found)) {
      // A division by zero, which is NULL in MySQL and MariaDB.
      assertTrue(sql == null && (term.cel().contains("/") || term.cel().contains("%")), about);
      return;
    }
    if (sql == null || found instanceof NullValue) {
      assertEquals(sql == null, found instanceof NullValue, about);
      return;
    }
    switch (term.type()) {
      case BOOLEAN -> assertEquals(sql.equals("1"), found, about);
      case DOUBLE -> assertEquals(Double.parseDouble(sql), (Double) found, 0.0, about);
      case INTEGER ->
          assertEquals(
              new BigDecimal(sql).toPlainString(),
              assertInstanceOf(Number.class, found, about).toString(),
              about);
      case DECIMAL -> assertEquals(new BigDecimal(sql).toPlainString(), found, about);
    }
  }

  @Test
  void filtersJoinsAndOrderSurviveAWidening() throws Exception {
    String yaml =
        yaml(
            "orders",
            "where: row.shop == 7 && row.active, joins: [{name: parts, many: shop.parts, by:"
                + " order_id, where: row.n > 5, orderBy: n}], document: {total: row.cents +"
                + " row.fee, sum: 'sum(row.parts.map(p, p.n))', ids: 'row.parts.map(p, p.id)', big:"
                + " row.big}");
    Map<RowKey, String> expected =
        Map.of(new RowKey("1", ""), "{\"total\":120,\"sum\":119,\"ids\":[2,1,3],\"big\":\"9\"}");
    try (var view = new LocalView(server().databases(), yaml)) {
      capture(view, "orders", "TRUE");
      capture(view, "parts", "TRUE");
      assertEquals(expected, view.documents());

      server().execute(WIDEN, "ALTER TABLE parts MODIFY order_id BIGINT, MODIFY n BIGINT UNSIGNED");
      capture(view, "parts", "id IN (2, 4)");
      assertEquals(expected, view.documents());
      capture(view, "orders", "TRUE");
      assertEquals(expected, view.documents());
      assertEquals(PartStatus.getDefaultInstance(), status(problems(yaml), view, 0));
    }
  }

  @Test
  void aRenamedTableIsAnErrorUntilItReturns() throws Exception {
    String yaml = yaml("orders", "partitions: 1");
    ViewProblems problems = problems(yaml);
    try (var view = new LocalView(server().databases(), yaml)) {
      server().execute("RENAME TABLE orders TO purchases");
      String error = status(problems, view, 0).getError();
      assertTrue(error.contains("table shop.orders was dropped or renamed"), error);
      server().execute("RENAME TABLE purchases TO orders");
      assertEquals("", status(problems, view, 60).getError());
    }
  }

  @Test
  void aFilterOnADroppedColumnIsAnErrorAndIsCounted() throws Exception {
    String yaml = yaml("orders", "where: row.note == null && row.shop == 7");
    ViewProblems problems = problems(yaml);
    try (var view = new LocalView(server().databases(), yaml)) {
      assertEquals("", status(problems, view, 0).getError());
      server().execute("ALTER TABLE orders DROP shop");
      capture(view, "orders", "TRUE");

      assertEquals(Map.of(), view.documents());
      assertEquals(3, view.plan.filterFailures());
      String error = status(problems, view, 5).getError();
      assertTrue(error.contains("shop.orders has no column shop"), error);
      assertTrue(error.contains("documents are omitted"), error);

      server().execute("ALTER TABLE orders ADD shop INT");
      PartStatus repaired = status(problems, view, 1_000);
      assertEquals("", repaired.getError());
      assertTrue(repaired.getWarnings(0).contains("documents are omitted"), repaired::toString);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          4 | row.cents + row.fee | DROP fee | has no column fee |
          4 | row.shop == 7 | MODIFY shop TEXT | string == int mixes types | shop is now text
          4 | row.cents + row.fee | MODIFY cents TEXT, MODIFY fee TEXT | | cents is now text
          4 | row.note.startsWith('a') | MODIFY note INT | startsWith() does not accept |
          4 | row.active == true | MODIFY active TEXT | string == bool mixes types | active is now text
          4 | row.cents / 3 | MODIFY cents DECIMAL(9,2) | | cents is now decimal
          4 | has(row.later) ? row.later + 1 : 0 | ADD later BIGINT | | later is now whole number
          4 | row.cents + row.big | MODIFY fee TEXT, ADD later BIGINT | |
          3 | row.shop == 7 | MODIFY shop BIGINT | string == int mixes types | rebuild
          3 | row.cents + row.fee | MODIFY cents BIGINT, MODIFY fee BIGINT | | rebuild
          3 | row.big < row.price | FORCE | | rebuild
          3 | sum([row.big]) | FORCE | | rebuild
          3 | [int(row.big), row.big == '9', 'a' + row.big + row.price, sum([row.price])] | FORCE | |
          3 | row.big != null && row.active == 1 ? row.price : null | FORCE | |
          """)
  void theStatusShowsWhatAMigrationDidToAnExpression(
      int format, String expression, String migration, String error, String warning)
      throws Exception {
    String yaml = yaml("orders", "document: {field: \"" + expression + "\"}");
    try (var view = new LocalView(server().databases(), yaml, format)) {
      server().execute("ALTER TABLE orders " + migration);
      ViewProblems problems = problems(yaml);
      PartStatus status = status(problems, view, 0);
      requireText(error, status.getError());
      assertEquals(error == null ? 0 : 1, problems.schemaErrors());
      requireText(warning, String.join("\n", status.getWarningsList()));
    }
  }

  private static void requireText(String expected, String found) {
    assertTrue(expected == null ? found.isEmpty() : found.contains(expected), found);
  }

  @Test
  void aGenerationOfAnEarlierFormatKeepsItsResults() throws Exception {
    String yaml = yaml("orders", "document: {twice: row.big + row.big}");
    try (var view = new LocalView(server().databases(), yaml, 3)) {
      capture(view, "orders", "id = 1");
      assertEquals(Map.of(new RowKey("1", ""), "{\"twice\":\"99\"}"), view.documents());
    }
  }
}
