package io.byssus.views.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.expressions.ValueShape;
import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.runtime.config.ConfigException;
import io.byssus.tables.origin.Collation;
import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.ColumnType;
import io.byssus.tables.origin.ColumnType.Kind;
import io.byssus.tables.origin.Table;
import io.byssus.views.plan.CatalogCheck;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CatalogCheckTest {
  private static final String NUMBER = "whole number";

  private static final Map<ViewTable, Table> TABLES =
      Map.of(
          table("orders"),
          columns(
              column("id", NUMBER, "", 1),
              column("customer_id", NUMBER, "", 0),
              column("code", "text", "utf8mb4_general_ci", 0),
              column("exact", "text", "utf8mb4_bin", 0)),
          table("customers"),
          columns(
              column("id", NUMBER, "", 1),
              column("name", "text", "utf8mb4_bin", 0),
              new Declared(
                  new Column(
                      "tags",
                      new ColumnType("text[]", Kind.INCOMPARABLE, ValueShape.ANY),
                      Collation.EXACT),
                  false)),
          table("lines"),
          columns(
              column("order_id", NUMBER, "", 1),
              column("line", NUMBER, "", 2),
              column("hash", "float", "", 0)),
          table("codes"),
          columns(column("code", "text", "utf8mb4_unicode_ci", 1)),
          table("hashes"),
          columns(column("hash", "float", "", 1)),
          table("gone"),
          columns());

  private record Declared(Column column, boolean primary) {}

  private static Declared column(String name, String type, String collation, int place) {
    Kind kind =
        Map.of(NUMBER, Kind.INTEGER, "text", Kind.TEXT).getOrDefault(type, Kind.INCOMPARABLE);
    var declared = new ColumnType(type, kind, type.equals(NUMBER) ? Scalar.INT : Scalar.STRING);
    return new Declared(new Column(name, declared, new Collation(collation, true)), place > 0);
  }

  private static ViewTable table(String name) {
    return new ViewTable("shop", "shop." + name);
  }

  private static Table columns(Declared... columns) {
    Map<String, Column> byName = new LinkedHashMap<>();
    List.of(columns).forEach(each -> byName.put(each.column.name(), each.column));
    List<String> key =
        Stream.of(columns).filter(Declared::primary).map(each -> each.column.name()).toList();
    return new Table(byName, key, List.of(Set.copyOf(key)), List.of());
  }

  @Test
  void joinsOnKeysOfOneKindAreTaken() {
    read(
        "{one: shop.customers, by: customer_id}",
        "{many: shop.lines, by: order_id, orderBy: line}");
    read("{one: shop.codes, by: exact}");
  }

  @Test
  void anIndexOnAColumnThatIsNotThereIsRefused() {
    String indexed = "{name: buyer, one: shop.customers, by: customer_id}\n  indexes: ";
    read(indexed + "[{name: a, by: buyer.name, orderBy: {id: number}}]");
    ConfigException refused =
        assertThrows(ConfigException.class, () -> read(indexed + "[{name: a, by: buyer.nam}]"));
    String problem = refused.problems().get(0).text();
    assertTrue(problem.matches("spec.indexes\\[0].by: .*did you mean name.*"), problem);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {}                      | each: lines, by: lines.lin  | by: shop.lines has no column lin; did you mean line?
          {all: row.lines}        | each: all, by: all.lin      | by: shop.lines has no column lin; did you mean line?
          {a: {all: row.lines}}   | each: a.al, by: a.al.line   | each: the document has no field a.al; a has [all]
          {who: row.buyer}        | by: [who.nam]               | by: shop.customers has no column nam; did you mean name?
          {}                      | by: lines.line              | by: lines is a list; to index its elements, set 'each: lines'
          {}                      | by: [id, lines]             | by: lines is a list; to index its elements, set 'each: lines'
          {}                      | each: lines, by: lines      | by: lines is an object; name one of its fields [order_id, line, hash]
          {}                      | each: buyer, by: buyer.name | each: buyer is not a list; remove 'each', or name a 'many' join
          {tags: row.code}        | each: tags, by: tags        | each: tags is text, not a list. Array, SET and JSON columns are captured as text; build a list in 'document', as 'Index rules' in the manual shows
          {}                      | each: buyer.tags, by: buyer.tags | each: buyer.tags is text, not a list. Array, SET and JSON columns are captured as text; build a list in 'document', as 'Index rules' in the manual shows
          """)
  void anIndexThatWouldStayEmptyIsRefused(String document, String index, String problem) {
    ConfigException refused = assertThrows(ConfigException.class, () -> indexed(document, index));
    assertEquals(
        List.of("spec.indexes[0]." + problem),
        refused.problems().stream().map(each -> each.text()).toList());
  }

  @Test
  void indexesThatCanHaveEntriesOrThatFormat4AcceptedAreAccepted() {
    indexed("{}", "each: lines, by: [lines.line, buyer.name], orderBy: {lines.hash: number desc}");
    indexed("{tags: \"row.code.split(',')\"}", "each: tags, by: tags");
    indexed("{tags: [row.code, row.exact]}", "each: tags, by: tags");
    indexed("{tags: 'row.lines.filter(l, l.line > 1).map(l, l.line)'}", "each: tags, by: tags");
    indexed("{tags: \"row.lines.map(l, {'n': l.line})\"}", "each: tags, by: tags.n");
    indexed("{tags: 'has(row.later) ? row.later : []'}", "each: tags, by: tags.name");
    indexed("{who: row.buyer}", "by: who.later");
    indexed("{}", "by: lines");
  }

  private static void indexed(String document, String index) {
    read(
        "{name: buyer, one: shop.customers, by: customer_id}",
        "{many: shop.lines, by: order_id}\n  indexes: [{name: a, %s}]%s"
            .formatted(index, document.equals("{}") ? "" : "\n  document: " + document));
  }

  @Test
  void eachProblemIsNamedWithItsLineAndANextStep() {
    problems(
        List.of(
            "{name: buyer, one: shop.customers, by: custmer_id}",
            "{name: line, one: shop.lines, by: id}",
            "{one: shop.customers, by: exact}",
            "{one: shop.codes, by: code}",
            "{one: shop.gone, by: id}",
            "{many: shop.lines, by: order_id, orderBy: price}"),
        "8: spec.joins[0].by: shop.orders has no column custmer_id; did you mean customer_id?",
        "9: spec.joins[1].by: shop.lines has the primary key [order_id, line]; list the same number"
            + " of columns in 'by', or name other columns to match in 'references'",
        "10: spec.joins[2].by: shop.orders.exact is text, and shop.customers.id is whole number;"
            + " joined columns must have the same type, so change one of them or join by others",
        "11: spec.joins[3].by: shop.orders.code has the collation utf8mb4_general_ci, and"
            + " shop.codes.code has utf8mb4_unicode_ci; give both the same collation",
        "12: spec.joins[4].one: ChangeSource shop does not capture table shop.gone;"
            + " check the table's name, the source's tables setting, and that the database"
            + " user may read it",
        "13: spec.joins[5].orderBy: shop.lines has no column price; it has order_id, line, hash");
  }

  @Test
  void floatingPointKeysCannotBeJoined() {
    problems(
        List.of("{many: shop.lines, by: order_id, joins: [{one: shop.hashes, by: hash}]}"),
        "8: spec.joins[0].joins[0].by: shop.hashes.hash is float, which cannot be"
            + " used in a join; use another key");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          row.cod | shop.orders has no column cod; did you mean code?
          row['cod'].size() | shop.orders has no column cod; did you mean code?
          row.byer.name | shop.orders has no column byer; did you mean buyer?
          row.buyer.nam + '!' | shop.customers has no column nam; did you mean name?
          row.lines[0].lin | shop.lines has no column lin; did you mean line?
          row.lines.filter(l, true).map(l, {'n': l.lin}) | shop.lines has no column lin; did you mean line?
          row.lines.exists(row, row.lin > 1) | shop.lines has no column lin; did you mean line?
          row.lines.line | a list has no column line; write .map(r, r.line) for the values of all rows, or [0].line for the first row
          """)
  void aColumnThatIsNotThereIsRefusedWhereverAnExpressionReadsIt(
      String expression, String problem) {
    problems(withField(expression), "10: spec.document.field: " + problem);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "size(row.buyer) == 0 ? row.code : row.buyer.name",
        "row.lines.map(l, {'n': l.line}).map(m, m.n)",
        "has(row.later) ? row.later : 0",
        "'later' in row ? row['later'] : 0",
        "row[row.code]",
        "int(row.code) > 100 && row.code != null && row.lines.exists_one(l, l.line == 1)"
      })
  void whatMayBeThereIsAccepted(String expression) {
    assertEquals(
        Map.of("field", expression), read(withField(expression).toArray(String[]::new)).document());
  }

  @Test
  void filtersSeeOnlyTheColumnsOfTheirOwnTable() {
    problems(
        List.of(
            "{name: buyer, one: shop.customers, by: id, where: row.nam != ''}\n"
                + "  where: row.buyer.id > 0"),
        "8: spec.joins[0].where: shop.customers has no column nam; did you mean name?",
        "9: spec.where: cannot use joined rows; move that condition to the view's 'having'");
  }

  @ParameterizedTest
  @CsvSource({
    "row.code > 100, string > int mixes types",
    "row.code in [1], string in int mixes types",
    "row.id == true, int == bool mixes types",
    "row.code * 1.5 > 2.0, string * double mixes types",
    "row.id, a condition is of type int",
    "true && !row.id, a condition is of type int"
  })
  void aFilterThatNoRowCouldPassIsRefused(String filter, String problem) {
    ConfigException refused =
        assertThrows(
            ConfigException.class, () -> read("{one: shop.customers, by: id}\n  where: " + filter));
    assertTrue(refused.getMessage().contains("spec.where: " + problem), refused::getMessage);
  }

  private static List<String> withField(String expression) {
    return List.of(
        "{name: buyer, one: shop.customers, by: customer_id}",
        "{many: shop.lines, by: order_id}\n  document: {field: \"" + expression + "\"}");
  }

  private static void problems(List<String> joins, String... expected) {
    ConfigException refused =
        assertThrows(ConfigException.class, () -> read(joins.toArray(String[]::new)));
    List<String> found =
        refused.problems().stream().map(problem -> problem.line() + ": " + problem.text()).toList();
    assertEquals(String.join("\n", expected), String.join("\n", found));
  }

  private static ViewSpec read(String... joins) {
    String yaml =
        """
        apiVersion: byssus/v1
        kind: View
        metadata: {name: orders}
        spec:
          from: shop
          table: shop.orders
          joins:
            - \
        """
            + String.join("\n    - ", joins)
            + "\n";
    return Definitions.readStored(yaml, ViewSpec.checked(new CatalogCheck(TABLES, true)));
  }
}
