package io.byssus.tables.types;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.definitions.DefinitionName;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.FieldPaths;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.ListOf;
import io.byssus.expressions.ValueType.Row;
import io.byssus.keys.KeyExpression;
import io.byssus.model.ErrorValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AbsentColumnsTest {
  private static final String TYPE =
      "{'id':'integer','n':'integer','buyer':{'id':'integer','n':'integer'},"
          + "'items':[{'id':'integer','n':'integer'}]}";

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '~',
      textBlock =
          """
          View;   row.n;                       {'id':1};                           true
          View;   row.buyer.n;                 {'id':1,'buyer':{'id':2}};          true
          View;   sum(row.items.map(i, i.n));  {'id':1,'items':[{'id':2}]};        true
          View;   row.n;                       {'id':1,'n':null};                  false
          View;   row.id;                      {'id':1};                           false
          View;   row.undeclared;              {'id':1};                           false
          View;   has(row.n) ? row.n : 0;      {'id':1};                           false
          View;   row.buyer.?n.orValue(0);     {'id':1,'buyer':{'id':2}};          false
          View;   row.buyer.n;                 {'id':1,'buyer':{}};                false
          View;   row.buyer.n;                 {'id':1,'buyer':{'addresses':[]}};  false
          Signal; row.n;                       {'id':1};                           false
          """)
  void onlyANeededColumnOfAViewBecomesAnError(
      String kind, String expression, String json, boolean marked) {
    var type = new TableType((ValueType.Row) ValueType.fromJson(parse(TYPE)), List.of(), true);
    var paths = new FieldPaths(new CelExpression(expression, List.of("row")), "row");
    Map<String, Object> row = parse(json);
    new AbsentColumns(
            new DefinitionName(kind, "input"), Optional.of(type), FieldUses.of(List.of(paths)))
        .mark(row);

    assertEquals(marked, ErrorValue.find(row).isPresent());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '~',
      textBlock =
          """
          has(row.buyer.n) ? row.buyer.n : 0;         true
          'n' in row.buyer ? row.buyer.n : 0;         true
          row.items.map(i, i.?n.orValue(0));          true
          row.buyer.later;                            true
          has(row.buyer.later) ? row.buyer.later : 0; false
          'later' in row.buyer ? row.buyer.later : 0; false
          has(row.n) ? row.n : 0;                     false
          row.?buyer.later.orValue(0);                false
          """)
  void aTestExcusesNoColumnThatATableHasLost(String expression, boolean marked) {
    var columns = new Row(Map.of("id", ValueType.INTEGER, "n", ValueType.INTEGER), true);
    Row document =
        Row.UNTYPED
            .with("n", ValueType.INTEGER)
            .with("buyer", columns)
            .with("items", new ListOf(columns));
    byte[] stored = JsonValues.write(new TableType(document, List.of(), true).toJson());
    TableType type = TableType.fromJson(JsonValues.readObject(stored));
    var paths = new FieldPaths(new CelExpression(expression, List.of("row")), "row");
    Map<String, Object> row = parse("{'id':1,'buyer':{'id':2},'items':[{'id':3}]}");

    new AbsentColumns(
            new DefinitionName("View", "input"), Optional.of(type), FieldUses.of(List.of(paths)))
        .mark(row);

    assertEquals(marked, ErrorValue.find(row).isPresent());
  }

  @Test
  void aTestInOneExpressionExcusesANewColumnInAnother() {
    var type = new TableType(new Row(Map.of("id", ValueType.INTEGER), true), List.of(), true);
    Map<String, Object> row = parse("{'id':1}");

    new AbsentColumns(
            new DefinitionName("View", "input"),
            Optional.of(type),
            uses("has(row.later)", "row.later", "row._sort_key"))
        .mark(row);

    assertEquals(parse("{'id':1}"), row);
  }

  @Test
  void aNewGenerationRequiresTheNestedColumnsThatItTests() {
    var before = new TableType((Row) ValueType.fromJson(parse(TYPE)), List.of(), true);
    var columns = new Row(Map.of("id", ValueType.INTEGER), true);
    var now = new TableType(Row.UNTYPED.with("items", new ListOf(columns)), List.of(), true);

    uses("has(row.n)", "row.items.map(i, i.later)").requireFormer("View/input", before, now);
    var lost =
        assertThrows(
            IllegalStateException.class,
            () ->
                uses("row.n", "row.items.map(i, has(i.n))")
                    .requireFormer("View/input", before, now));

    assertEquals(
        "View/input no longer has the column items.n or n; restore it, or edit the definition",
        lost.getMessage());
  }

  private static FieldUses uses(String... expressions) {
    return FieldUses.of(
        Stream.of(expressions)
            .map(text -> new FieldPaths(new CelExpression(text, List.of("row")), "row"))
            .toList());
  }

  private static Map<String, Object> parse(String json) {
    return JsonValues.readObject(json.replace('\'', '"').getBytes(UTF_8));
  }

  @Test
  void theColumnsOfAKeyAreFoundBesideTheTableAndTheDatabase() {
    var name = new KeyExpression("database + table + ':' + key.id + key['line']");
    assertEquals(Set.of("id", "line"), FieldUses.keyColumns(name));
  }
}
