package io.byssus.views.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.Sweep;
import io.byssus.keys.RowKey;
import io.byssus.runtime.config.ConfigException;
import io.byssus.tables.TableRecord;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.plan.ViewCatalog;
import io.byssus.views.spec.ViewSpec;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Resolves, checks and repairs joins against the catalog of a real server. */
@Tag("integration")
final class JoinsTest {
  private static final String BY_NUMBER = "{name: buyer, one: shop.customers, by: customer_no}";
  private static TestServer server;
  private long offset;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    server = new TestServer(Engine.MARIADB, directory);
  }

  @AfterAll
  static void stop() throws SQLException {
    server.close();
  }

  @BeforeEach
  void createTables() throws SQLException {
    server.reset("COLLATE utf8mb4_general_ci");
    server.execute(
        "CREATE TABLE customers (id INT PRIMARY KEY, number INT UNIQUE, email VARCHAR(50) UNIQUE,"
            + " account INT UNIQUE, tenant INT, seat INT, region INT, UNIQUE (tenant, seat),"
            + " KEY (region))",
        "CREATE TABLE invoices (id INT PRIMARY KEY, customer_no INT, email VARCHAR(50), tenant INT,"
            + " seat INT, region INT, account INT, FOREIGN KEY (customer_no) REFERENCES customers"
            + " (NUMBER), FOREIGN KEY (tenant, seat) REFERENCES customers (tenant, seat),"
            + " FOREIGN KEY (region) REFERENCES customers (region))",
        "CREATE TABLE items (invoice INT, n INT, PRIMARY KEY (invoice, n))");
  }

  @Nested
  final class Numbers extends NumberCases {
    @Override
    TestServer server() {
      return server;
    }
  }

  private static String yaml(String join, String more) {
    return "{apiVersion: byssus/v1, kind: View, metadata: {name: v}, spec: {from: db, table:"
        + " shop.invoices, joins: [%s]%s}}".formatted(join, more);
  }

  private static ViewCatalog catalog(String join) throws Exception {
    return ViewCatalog.read(
        Definitions.readStored(yaml(join, ""), ViewSpec.KIND), server.databases());
  }

  private static ViewLayout layout(String join, int format) throws Exception {
    return ReleasedLayouts.of(catalog(join), yaml(join, ""), format);
  }

  private RowChange row(String json, Object... key) {
    RowKey id = RowKey.of(List.of(key).stream().map(Object::toString).toList());
    var state =
        new TableRecord.Written(
            id, ByteString.copyFromUtf8(json.replace('\'', '"')), Optional.empty());
    return new RowChange(id, state, offset++, ByteString.EMPTY, 0);
  }

  private static String document(LocalView view, int id) {
    return view.documents().get(new RowKey("" + id, "")).replace('"', '\'');
  }

  @Test
  void aForeignKeyToAUniqueColumnJoinsThatColumn() throws Exception {
    try (var view = new LocalView(server.databases(), yaml(BY_NUMBER, ""))) {
      view.write(
          "customers", List.of(row("{'id':1,'number':2}", 1), row("{'id':2,'number':1}", 2)));
      view.write("invoices", List.of(row("{'customer_no':1}", 7)));
      assertEquals("{'customer_no':1,'buyer':{'id':2,'number':1}}", document(view, 7));
    }
  }

  @Test
  void textsMatchByCollationAndDocumentsShowNoWeights() throws Exception {
    String join = "{name: buyer, one: shop.customers, by: email, references: email}";
    try (var view = new LocalView(server.databases(), yaml(join, ""))) {
      view.write("invoices", List.of(row("{'email':'ZOE@x  '}", 7)));
      assertEquals("{'email':'ZOE@x  ','buyer':null}", document(view, 7));
      view.write("customers", List.of(row("{'email':'zoë@x'}", 1)));
      assertEquals("{'email':'ZOE@x  ','buyer':{'email':'zoë@x'}}", document(view, 7));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          by: seat | by: a foreign key makes shop.invoices.seat reference shop.customers.seat, not the primary key column id
          by: region | by: [region] of shop.customers is not unique
          by: account, references: region | references: [region] of shop.customers is not unique
          by: account, references: numbr | references: shop.customers has no column numbr; did you mean number?
          by: account, references: 'tenant, seat' | references: must name as many columns as 'by'
          by: account, references: email | by: shop.invoices.account is whole number, and shop.customers.email is text; joined columns must have the same type, so change one of them or join by others
          """)
  void aJoinWithoutOneClearRowIsRefused(String settings, String problem) {
    String join = "{one: shop.customers, " + settings + "}";
    var refused = assertThrows(ConfigException.class, () -> layout(join, 3));
    assertTrue(refused.getMessage().contains(problem), refused::getMessage);
  }

  @Test
  void aGenerationOfFormat2WithAPlainJoinNeedsNoRebuild() throws Exception {
    ViewCatalog catalog = catalog("{many: shop.items, by: invoice}");
    assertEquals(List.of(), catalog.warnings(ViewLayout.plain(catalog.spec())));
  }

  @Test
  void aGenerationThatJoinsOtherwiseThanTheDatabaseIsReported() throws Exception {
    ViewCatalog catalog = catalog(BY_NUMBER);
    ViewLayout layout = layout(BY_NUMBER, 3);
    assertEquals(List.of(), catalog.warnings(layout));
    requireWarning(
        catalog.warnings(ViewLayout.plain(catalog.spec())),
        "join buyer may be wrong: the view was built to join on the primary key compared as [exact"
            + " value], but the current database schema requires a join on [number]");

    String email = "{one: shop.customers, by: email, references: email}";
    layout = layout(email, 3);
    server.execute("ALTER TABLE invoices MODIFY email VARCHAR(50) COLLATE utf8mb4_bin");
    requireWarning(catalog(email).warnings(layout), "text without trailing spaces");
    server.execute("ALTER TABLE customers DROP KEY email");
    requireWarning(catalog(email).warnings(layout), "is not unique");

    String account = "{one: shop.customers, by: account}";
    requireWarning(catalog(account).warnings(layout(account, 3)), "the unique key [account]");
  }

  @Test
  void setsWithTheCollationBinaryMatchByTheirBytes() throws Exception {
    server.execute(
        "ALTER TABLE customers ADD tags SET('a', 'A') CHARACTER SET binary UNIQUE",
        "ALTER TABLE invoices ADD tags SET('a', 'A') CHARACTER SET binary");
    String join = "{name: buyer, one: shop.customers, by: tags, references: tags}";
    try (var view = new LocalView(server.databases(), yaml(join, ""))) {
      view.write("customers", List.of(row("{'tags':'a'}", 1), row("{'tags':'A'}", 2)));
      view.write("invoices", List.of(row("{'tags':'A'}", 7)));
      assertEquals("{'tags':'A','buyer':{'tags':'A'}}", document(view, 7));
    }
  }

  @Test
  void aJoinedTableThatWasDroppedIsReported() throws Exception {
    String join = "{one: shop.customers, by: account}";
    ViewLayout layout = layout(join, 3);
    server.execute("DROP TABLE customers");
    requireWarning(catalog(join).warnings(layout), "may be wrong");
  }

  private static void requireWarning(List<String> warnings, String part) {
    assertTrue(warnings.size() == 1 && warnings.get(0).contains(part), warnings::toString);
  }

  @Test
  void repairingAFewRowsReadsAFewRows() throws Exception {
    String total = ", document: {n: size(row.items)}";
    try (var view =
        new LocalView(server.databases(), yaml("{many: shop.items, by: invoice}", total))) {
      view.write("invoices", IntStream.range(0, 1_000).mapToObj(id -> row("{}", id)).toList());
      view.write(
          "items",
          IntStream.range(0, 3_000)
              .mapToObj(n -> row("{'invoice':" + n / 3 + "}", n / 3, n % 3))
              .toList());
      assertEquals("{'n':3}", document(view, 5));

      view.store.reads = 0;
      long begin = offset;
      view.write("items", List.of(row("{'invoice':5}", 5, 1)));
      view.sweep("items", new Sweep(begin, List.of("5", "404404")));
      view.sweep("invoices", new Sweep(begin, List.of("6")));
      Map<RowKey, String> documents = view.documents();
      assertEquals("{'n':1}", document(view, 5));
      assertFalse(documents.containsKey(new RowKey("6", "")));
      assertEquals(999, documents.size());
      assertTrue(view.store.reads < 30, view.store.reads + " reads");
    }
  }

  @Test
  void aLongListIsCompleteOrItsDocumentIsMarked() throws Exception {
    String total = ", document: {n: size(row.items), sum: 'sum(row.items.map(i, i.n))'}";
    try (var view =
        new LocalView(server.databases(), yaml("{many: shop.items, by: invoice}", total))) {
      view.write("invoices", List.of(row("{}", 1)));
      view.write("items", items(0, 25_000, ""));
      assertEquals("{'n':25000,'sum':312487500}", document(view, 1));
      view.write("items", items(25_000, 25_150, "x".repeat(100_000)));
      assertTrue(document(view, 1).contains("DOCUMENT_FAILED"));
    }
  }

  private List<RowChange> items(int from, int to, String note) {
    return IntStream.range(from, to)
        .mapToObj(n -> row("{'invoice':1,'n':" + n + ",'note':'" + note + "'}", 1, n))
        .toList();
  }
}
