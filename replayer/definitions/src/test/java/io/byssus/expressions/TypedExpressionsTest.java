package io.byssus.expressions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@link ValueType} and {@link TypeInference}, and expressions over the values that they convert.
 */
class TypedExpressionsTest {
  private static final String TYPES =
      """
      {"id":"integer","price":"decimal(2 places)","total":"decimal","real":"float","zip":"text",
       "city":"caseless_text","at":"timestamp","items":[{"price":"decimal(2 places)"}]}
      """;
  private static final String ROW =
      """
      {"id":"7","price":"0.10","total":987654321098765.43,"real":3,"zip":"10","city":"9",
       "at":"2026-01-01T00:00:00Z","items":[{"price":"0.10"},{"price":"0.20"}],"a":"10","b":"9",
       "m":{"7":1}}
      """;
  private static final ValueType TYPE = ValueType.fromJson(JsonValues.read(TYPES.getBytes(UTF_8)));

  @Test
  void theStoredFormStaysAsItIs() {
    assertEquals(JsonValues.read(TYPES.getBytes(UTF_8)), TYPE.toJson());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
"""
row.id + 1; integer; 8
row.id / 2; integer; 3
row.id * 0.5; float; 3.5
row.price * row.price; decimal(4 places); "0.0100"
row.price + 0.2; decimal; "0.30"
row.price / 4; decimal; "0.025"
-row.total; decimal; -987654321098765.43
row.total + 0.01; decimal; 987654321098765.44
row.total + row.price; decimal; "987654321098765.53"
row.real / 2; float; 1.5
row.real * row.total > 0; boolean; true
row.zip + row.city; text; "109"
row.zip < row.city; boolean; true
row.a < row.b; boolean; false
row.at < '2026-01-01T00:00:00.500Z'; boolean; true
row.at >= '2026-01-01T00:00:00.500Z'; boolean; false
row.at > '2026-01-01T00:00:00'; boolean; false
row.at >= '2026'; boolean; true
row.at == '2026-01-01'; boolean; true
row.at < '2026-01-01 00:00:01'; boolean; true
row.at > '2026-01-01T01:00:00+02:00'; boolean; true
timestamp(row.at) < timestamp('2026-01-02T00:00:00Z'); boolean; true
(row.id > 0 ? 5 : row.price) / 2; decimal; 2.5
(row.id > 0 ? 3 : row.real) / 2; float; 1.5
row.id > 0 ? 3 : row.real; float; 3
(row.id > 0 ? 0.5 : 1.5) * row.price; decimal; "0.050"
row.a; json; "10"
row.m[row.id]; json; 1
row.id in row.m; boolean; true
row.price in row.m; boolean; false
int(row.total); integer; 987654321098765
string(row.total); text; "987654321098765.43"
type(row.total) == double; boolean; true
row.total in [row.total + 0.01, row.total]; boolean; true
row.price in [0.1]; boolean; true
row.id > 0 ? row.price : row.id; decimal; "0.10"
row.id > 0 ? row.city : row.zip; caseless text; "9"
row.id > 0 ? row.at : null; timestamp; "2026-01-01T00:00:00Z"
row.?price.orValue(0.5); decimal; "0.10"
row.items[row.id - 6].price; decimal(2 places); "0.20"
row.items[?5].?price; decimal(2 places); null
row.items.filter(i, i.price > 0.1).map(i, i.price); list of decimal(2 places); ["0.20"]
sum(row.items.map(i, i.price)); decimal(2 places); "0.30"
{'p': row.price, 'n': size(row.items)}; {p: decimal(2 places), n: integer}; {"p":"0.10","n":2}
""")
  void anExpressionHasATypeAndAValue(String text, String type, String json) {
    var expression = new CelExpression(text, List.of("row"));
    Map<String, ValueType> types = Map.of("row", TYPE);
    Object row = TYPE.convert(JsonValues.readExact(ROW.getBytes(UTF_8)));
    Object value = expression.overColumns(false, types).evaluate(Map.of("row", row));
    assertEquals(type, TypeInference.of(expression, types, true).toString());
    assertEquals(json, JsonValues.Written.of(value).json());
  }
}
