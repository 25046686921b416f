package io.byssus.views.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.databases.PostgresProcess;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.engine.feed.RowChange;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.config.ConfigException;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.TableRecord;
import io.byssus.testkit.Program;
import io.byssus.testkit.dynamodb.DynamoDbServer;
import io.byssus.testkit.dynamodb.FakeDynamoDb;
import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.plan.ExpressionCheck;
import io.byssus.views.plan.ViewCatalog;
import io.byssus.views.spec.ViewSpec;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Joins among PostgreSQL tables, a namespace and DynamoDB tables. */
@Tag("slow")
final class SourceJoinsTest {
  private static PostgresProcess postgres;
  private static FakeDynamoDb dynamoDb;
  private static SourceDatabases databases;
  private long offset;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    postgres =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), directory.resolve("data"), FreePorts.nextUntilExit());
    postgres.execute(
        "CREATE COLLATION anycase (provider = icu, locale = 'und-u-ks-level2', deterministic ="
            + " false)",
        "CREATE DOMAIN cents AS numeric(10, 2)",
        "CREATE DOMAIN price AS cents",
        """
        CREATE TABLE b (id bigint PRIMARY KEY, number int UNIQUE, amount numeric UNIQUE,
          price numeric(8, 2) UNIQUE, code char(4) UNIQUE, name text UNIQUE, some_id int,
          covered int, span interval UNIQUE, nick text COLLATE anycase UNIQUE, secret text UNIQUE,
          secret_no int UNIQUE, UNIQUE (covered) INCLUDE (name))\
        """,
        "CREATE UNIQUE INDEX ON b (some_id) WHERE some_id > 0",
        """
        CREATE TABLE a (id int PRIMARY KEY, n smallint, b_no int REFERENCES b (number),
          amount numeric, price price, code char(2), name varchar(9), span interval, data bytea,
          ratio float8, flag boolean) PARTITION BY HASH (id)\
        """,
        "CREATE TABLE c (id int PRIMARY KEY, other int NOT NULL CONSTRAINT other UNIQUE)",
        "ALTER TABLE c REPLICA IDENTITY USING INDEX other");
    dynamoDb = FakeDynamoDb.start();
    dynamoDb.createTable("numbers", "id:N");
    dynamoDb.createTable("pairs", "name:S", "data:B");
    Map<String, String> settings =
        Map.of(
            "pg",
            """
            tables: [public.*], maskColumns: [public.b.secret*], postgresql: {
              address: "127.0.0.1:%d", database: shop, user: capture, passwordFile: pg}\
            """
                .formatted(postgres.port()),
            "ns",
            "namespace: users",
            "aws",
            """
            tables: [dynamodb.*], dynamodb: {region: %s, endpoint: "%s", accessKeyIdFile: id,
              secretAccessKeyFile: key}\
            """
                .formatted(DynamoDbServer.REGION, dynamoDb.endpoint()));
    Map<String, String> secrets =
        Map.of(
            "pg", PostgresProcess.CAPTURE_PASSWORD,
            "id", DynamoDbServer.ACCESS_KEY,
            "key", DynamoDbServer.SECRET_KEY);
    databases =
        new SourceDatabases(
            name ->
                Definitions.readStored(
                    definition("ChangeSource", settings.get(name)), ChangeSourceSpec.KIND),
            secrets::get);
  }

  @AfterAll
  static void stop() {
    postgres.close();
    dynamoDb.close();
  }

  private static String definition(String kind, String spec) {
    return "{apiVersion: byssus/v1, kind: %s, metadata: {name: x}, spec: {%s}}"
        .formatted(kind, spec);
  }

  private static String view(String join, String document) {
    return definition(
        "View",
        "from: pg, table: public.a, joins: [{name: j, %s}], document: {v: \"%s\"}"
            .formatted(join, document));
  }

  private static ViewLayout layout(String join) throws Exception {
    String yaml = view(join, "row.id");
    return ViewCatalog.read(Definitions.readStored(yaml, ViewSpec.KIND), databases)
        .layout(yaml, Map.of());
  }

  private RowChange row(String json, String... key) {
    RowKey id = RowKey.of(List.of(key));
    var state =
        new TableRecord.Written(
            id, ByteString.copyFromUtf8(json.replace('\'', '"')), Optional.empty());
    return new RowChange(id, state, offset++, ByteString.EMPTY, 0);
  }

  private static String document(LocalView view) {
    return view.documents().get(new RowKey("1", "")).replace('"', '\'');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          one: public.b, by: n                            | the primary key compared as [exact value]
          one: public.b, by: b_no                         | [number] compared as [exact value]
          one: public.b, by: amount                       | the primary key compared as [numeric value]
          one: public.b, by: n, references: amount        | [amount] compared as [numeric value]
          one: public.b, by: price, references: price     | [price] compared as [exact value]
          one: public.b, by: name, references: name       | [name] compared as [exact value]
          one: public.b, by: n, references: covered       | [covered] compared as [exact value]
          one: public.b, by: code, references: code       | [code] compared as [text without trailing spaces]
          one: public.c, by: n, references: id            | [id] compared as [exact value]
          one: public.c, by: n, references: other         | the primary key compared as [exact value]
          from: ns, one: namespace.users, by: n           | the primary key compared as [exact value]
          from: ns, one: namespace.users, by: "n, name"   | the primary key compared as [exact value, exact value]
          from: ns, many: namespace.users, by: any        | the primary key compared as [numeric value]
          from: aws, one: dynamodb.numbers, by: price     | the primary key compared as [numeric value]
          from: aws, one: dynamodb.pairs, by: "name,data" | the primary key compared as [exact value, bytes]
          """)
  void keysAreComparedByTheirTypes(String join, String key) throws Exception {
    assertEquals(key, layout(join).joins().get(0).toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          one: public.none, by: n                                    | does not capture table
          one: public.b, by: n, references: some_id                  | is not unique
          one: public.b, by: span, references: span                  | is interval, which cannot be used
          one: public.b, by: name, references: nick                  | nondeterministic collation anycase
          one: public.b, by: code, references: name                  | is char(n), and public.b.name is text
          one: public.b, by: name, references: secret                | masked
          one: public.b, by: n, references: secret_no                | masked
          from: ns, one: namespace.other, by: n                      | does not capture table
          from: ns, one: namespace.users, by: n, references: field   | is not unique
          from: ns, one: namespace.users, by: amount                 | is a namespace key
          from: ns, many: namespace.users, by: f, references: ratio  | double precision, which cannot be used
          from: aws, one: dynamodb.none, by: n                       | does not capture table
          from: aws, one: dynamodb.pairs, by: name                   | has the primary key [name, data]
          from: aws, one: dynamodb.numbers, by: name                 | is text, and dynamodb.numbers.id is DynamoDB number
          """)
  void joinsThatCouldBeWrongAreRefused(String join, String problem) {
    String message = assertThrows(ConfigException.class, () -> layout(join)).getMessage();
    assertTrue(message.contains(problem), message);
  }

  @Test
  void numbersMatchExactlyIfPostgresFindsThemEqual() throws Exception {
    String yaml = view("many: public.b, by: amount, references: amount", "row.j.map(b, b.id)");
    String numbers =
        """
        WITH t AS (SELECT * FROM unnest('{0, 0.00, 1, 1.0, 10, 10.00, 100, 0.1, 0.10, 0.01, -1.50, -1.5,
          1.5, NaN, Infinity, -Infinity, 9007199254740993, 9007199254740992.0}'::numeric[])
          WITH ORDINALITY AS u (amount, id))
        SELECT id, amount::text, (SELECT '{"v":["' || string_agg(o.id::text, '","' ORDER BY o.id) || '"]}'
          FROM t o WHERE o.amount = t.amount) FROM t\
        """;
    Map<RowKey, String> expected = new HashMap<>();
    try (var view = new LocalView(databases, yaml);
        Connection connection = postgres.connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(numbers)) {
      while (rows.next()) {
        String id = rows.getString(1);
        String json = "{'id':'%s','amount':'%s'}".formatted(id, rows.getString(2));
        view.write("public.a", List.of(row(json, id)));
        view.write("public.b", List.of(row(json, id)));
        expected.put(new RowKey(id, ""), rows.getString(3));
      }
      assertEquals(expected, view.documents());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          row.ratio                             | ratio
          row.ratio / 8                         | ratio / 8
          (row.ratio + row.ratio) / 8           | (ratio + ratio) / 8
          sum([row.ratio, 2]) / 8               | (ratio + 2) / 8
          row.ratio * row.price                 | ratio * price
          row.ratio > 1                         | ratio > 1
          row.ratio == 'NaN'                    | ratio = 'NaN'
          string(row.ratio)                     | ratio::text
          row.amount > row.price                | amount > price
          row.amount * 0 >= row.amount          | amount * 0 >= amount
          row.amount == 0.1 + 0.2               | amount = 0.1 + 0.2
          -row.amount * (1 + 0.14)              | (-amount * (1 + 0.14))::text
          sum([row.amount, row.price, 0.1])     | (amount + price + 0.1)::text
          row.price - (row.flag ? 0.0 : row.id) | (price - CASE WHEN flag THEN 0.0 ELSE id END)::text
          int(row.flag) + 1                     | flag::int + 1
          """)
  @SuppressWarnings("InlineFormatString")
  void expressionsEqualThoseOfPostgres(String expression, String sql) throws Exception {
    String query =
        """
        SELECT id, json_build_object('id', id, 'ratio', ratio, 'amount', amount::text,
          'price', price::text, 'flag', flag), json_build_object('v', %s)
        FROM (SELECT *, amount::float8 AS ratio, 10.5::price AS price, id > 2 AS flag
          FROM unnest('{3, -7, 0.3, NaN, Infinity, -Infinity}'::numeric[])
          WITH ORDINALITY AS u (amount, id)) t\
        """;
    try (var view = new LocalView(databases, view("one: public.b, by: n", expression));
        Connection connection = postgres.connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query.formatted(sql))) {
      while (rows.next()) {
        view.write("public.a", List.of(row(rows.getString(2), rows.getString(1))));
        String document = view.documents().get(new RowKey(rows.getString(1), ""));
        assertEquals(
            JsonValues.read(rows.getBytes(3)),
            JsonValues.read(document.getBytes(UTF_8)),
            rows.getString(2));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "4, int, float8, true",
    "4, float8, int, true",
    "4, float8, text, true",
    "4, real, float8, false",
    "3, float8, float8, true"
  })
  void aRebuildIsRecommendedIfFloatsAreReadAsAnotherType(
      int format, String before, String after, boolean recommended) throws Exception {
    postgres.execute(
        "DROP TABLE IF EXISTS d", "CREATE TABLE d (id int PRIMARY KEY, x " + before + ")");
    String yaml = definition("View", "from: pg, table: public.d, document: {v: row.x / 2}");
    ViewSpec spec = Definitions.readStored(yaml, ViewSpec.KIND);
    ViewLayout layout = ReleasedLayouts.of(ViewCatalog.read(spec, databases), yaml, format);
    postgres.execute("ALTER TABLE d ALTER x TYPE " + after);

    String warnings =
        new ExpressionCheck(ViewCatalog.read(spec, databases), layout).warnings().toString();
    assertEquals(recommended, warnings.contains("rebuild"), warnings);
  }

  @Test
  void aPartitionKeyAloneFindsTheRecordWithoutASortKey() throws Exception {
    try (var view =
        new LocalView(databases, view("from: ns, one: namespace.users, by: n", "row.j.v"))) {
      view.write("public.a", List.of(row("{'n':7}", "1")));
      view.write("namespace.users", List.of(row("{'v':1}", "7", "a"), row("{'v':2}", "07", "")));
      assertEquals("{'v':null}", document(view));
      view.write("namespace.users", List.of(row("{'v':3}", "7", "")));
      assertEquals("{'v':3}", document(view));
    }
  }

  @Test
  void anyJsonValueCanBeJoinedAndOrdered() throws Exception {
    String join = "from: ns, many: namespace.users, by: a, orderBy: o";
    List<String> ordered =
        List.of(
            "[]", "-1e999", "false", "true", "1.5", "1" + "0".repeat(200), "1e999", "'\\ud800'");
    try (var view = new LocalView(databases, view(join, "row.j.map(u, u.i)"))) {
      view.write("public.a", List.of(row("{'id':1}", "1")));
      for (int i = 0; i < ordered.size(); i++) {
        String json =
            "{'a':%s,'i':%d,'o':%s}".formatted(i % 2 == 0 ? "1.0" : "'1'", i, ordered.get(i));
        view.write("namespace.users", List.of(row(json, "k" + (9 - i), "")));
      }
      for (String other : List.of("{}", "{'a':true}", "{'a':[1]}", "{'a':'01'}", "{'a':1e999}")) {
        view.write("namespace.users", List.of(row(other, other, "")));
      }
      String deep = "{'a':1,'d':" + "[".repeat(100) + "]".repeat(100) + "}";
      String refused = view.refused("namespace.users", List.of(row(deep, "deep", ""))).toString();
      assertTrue(refused.contains("more than 100 levels of nesting"), refused);
      assertEquals("{'v':[0,1,2,3,4,5,6,7]}", document(view));
    }
  }
}
