package io.byssus.tables.types;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.DefinitionName;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.FieldPaths;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.model.ErrorValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    new AbsentColumns(new DefinitionName(kind, "input"), Optional.of(type), paths.needed())
        .mark(row);
    assertEquals(marked, ErrorValue.find(row).isPresent());
  }

  private static Map<String, Object> parse(String json) {
    return JsonValues.readObject(json.replace('\'', '"').getBytes(UTF_8));
  }
}
