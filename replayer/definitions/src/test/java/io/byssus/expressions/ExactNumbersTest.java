package io.byssus.expressions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Expressions over events whose numbers are read without rounding. */
class ExactNumbersTest {
  private static final byte[] EVENT =
      """
      {"a":0.1,"b":0.2,"half":0.5,"one":1.0,"zero":0.0,"power":1e3,"long":987654321098765.43,
       "list":["x","y"],"fractions":[0.5,1.50]}
      """
          .getBytes(UTF_8);

  private static String outcome(Supplier<Object> evaluation) {
    try {
      return JsonValues.Written.of(evaluation.get()).json();
    } catch (IllegalArgumentException e) {
      return "fails";
    }
  }

  private static String evaluate(String text, Map<String, Object> event) {
    var expression = new CelExpression(text);
    return outcome(() -> expression.evaluate(Map.of("event", event)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
"""
event.a + event.b == 0.3; true
event.a * 3; 0.3
event.long; 987654321098765.43
event.long - 0.01; 987654321098765.42
event.long > 987654321098765.4; true
event.long in [987654321098765.4]; false
event.?long.orValue(0.0); 987654321098765.43
string(event.long); "987654321098765.43"
sum([event.long, event.a]); 987654321098765.53
""")
  void nothingIsRounded(String text, String json) {
    assertEquals(json, evaluate(text, JsonValues.readExact(EVENT)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "type(event.half) == double",
        "type(event.one) == int",
        "string(event.half)",
        "string(event.one)",
        "string(event.power)",
        "int(event.long)",
        "uint(event.one)",
        "double(event.half)",
        "-event.half",
        "event.fractions",
        "event.one / 3",
        "event.one / event.zero",
        "event.half / 2",
        "event.one * 2",
        "event.list[event.one]",
        "event.list[event.half]",
        "event.list[?event.one]",
        "event.list[?event.half]",
        "event.one in [1]",
        "1.5 in event.fractions",
        "event.fractions == [0.5, 1.5]",
        "{1: 'x'}[event.one]",
        "{1: 'x'}[?event.one]",
        "event.one in {1: 'x'}",
        "{0.5: 'x'}[event.half]",
        "optional.ofNonZeroValue(event.zero).hasValue()",
        "optional.ofNonZeroValue(event.half)",
        "event.?half == optional.of(0.5)",
        "event.fractions.first()",
        "event.fractions.map(f, f * 2)",
        "sum(event.fractions)"
      })
  void aFractionIsUsedAsADoubleIs(String text) {
    assertEquals(
        evaluate(text, JsonValues.readObject(EVENT)), evaluate(text, JsonValues.readExact(EVENT)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
"""
sum(joined.map(j, j.total)); 987654321098765.73
sum(joined.map(j, j.price)); "0.30"
sum(joined.map(j, j.id)); 9007199254740996
sum(joined.map(j, j.real)); 3.5
sum(joined.map(j, j.id * 0.5)) > 0; true
sum(joined.filter(j, j.total < 1).map(j, j.id * 0.5)); 1.5
sum(joined.map(j, j.price * 1.1)); "0.330"
sum(joined.map(j, j.special)); "NaN"
joined[size(joined) - 1].total; 0.2
0.2 in joined.map(j, j.price); true
joined.exists(j, j.total + 0.1 == 0.3); true
""")
  void aLongListHasTheValueOfAShortOne(String text, String json) {
    byte[] rows =
        """
        {"all":[
          {"id":"9007199254740993","total":987654321098765.43,"price":"0.00","real":1,"special":"Infinity"},
          {"id":"1","total":0.1,"price":"0.10","real":2,"special":"1"},
          {"id":"2","total":0.2,"price":"0.20","real":0.5,"special":"-Infinity"}]}
        """
            .getBytes(UTF_8);
    var type =
        new ValueType.Row(
            Map.of(
                "id",
                ValueType.INTEGER,
                "total",
                ValueType.DECIMAL,
                "price",
                ValueType.decimal(2),
                "real",
                ValueType.FLOAT,
                "special",
                ValueType.DECIMAL));
    var joined =
        (List<?>) new ValueType.ListOf(type).convert(JsonValues.readExact(rows).get("all"));
    var plain = new CelExpression(text, List.of("event", "joined"));
    var evaluation =
        new LongListExpression(plain, "joined", part -> part.overColumnsOfEvents(false, Map.of()))
            .start(Map.of());
    while (!evaluation.isDone()) {
      joined.forEach(item -> evaluation.add(() -> item, 1));
      evaluation.endPass();
    }
    assertEquals(
        json,
        outcome(
            () -> plain.overColumnsOfEvents(false, Map.of()).evaluate(Map.of("joined", joined))));
    assertEquals(json, outcome(() -> evaluation.result(CelExpression.newBudget())));
  }
}
