package io.byssus.expressions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class CelExpressionTest {
  private static final Map<String, ?> EVENT =
      Map.of(
          CelExpression.EVENT,
          Map.of("größe", "12.5", "note", "a", "at", "b", "items", List.of("one"), "name", "x"));

  private static Object evaluate(String text) {
    return new CelExpression(text).evaluate(EVENT);
  }

  @Test
  void aLongInvalidExpressionIsRefusedWithoutOverflowingTheStack() {
    assertThrows(IllegalArgumentException.class, () -> new CelExpression("a ".repeat(20_000)));
  }

  @Test
  void functionsThatEarlierReleasesLackAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> new CelExpression("'%.2f'.format([2.5])"));
  }

  @Test
  void fieldsInBracketsAreOfAnyType() {
    assertEquals(true, evaluate("double(event[\"größe\"]) > 12.0"));
    assertEquals("ab", evaluate("event[\"note\"] + event[\"at\"]"));
    assertEquals(true, evaluate("event[\"note\"] < event[\"at\"]"));
    assertEquals(1L, evaluate("size(event[\"items\"])"));
    assertEquals(1L, evaluate("size(event.items)"));
    assertEquals(true, evaluate("has(event.name) && event.name == \"x\""));
  }

  private static final String JSON =
      """
      {"whole": 120, "real": 120.0, "half": 120.5, "seven": 7, "two": 2, "none": null,
       "large": 18446744073709551617, "max": 9223372036854775807, "near": 9007199254740993,
       "items": [{"price": 1}, {"price": 2.5}], "name": " Ada Lovelace ", "time": 48600000}
      """;

  private static Map<String, ?> variables(String json) {
    return Map.of("event", JsonValues.readObject(json.getBytes(UTF_8)));
  }

  private static String json(String expression) {
    return new String(
        JsonValues.write(new CelExpression(expression).evaluate(variables(JSON))), UTF_8);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "event.half > 100 && event.whole > 100.0 && 100 < event.half && event.real <= 120",
        "event.whole == event.real && event.real == 120 && event.whole != 120.5",
        "event.real in [120] && event.whole in [1, 120.0] && !(event.half in [120])",
        "[event.whole, {'a': 1}] == [120.0, {'a': 1.0}]",
        "event.whole * 1.5 == 180 && double(event.whole) == 120 && size(event.items) < 2.5",
        "event.half + 1 > 121.25 && event.half % 2 == 0.5 && -event.half < 0",
        "event.large > event.max && event.large == event.large + 0 && event.large > 1u",
        "event.near > 9007199254740992.0 && event.near != 9007199254740992.0",
        "event.none == null && event.whole != null && !(null in [1]) && event.none in [null]",
        "event.items.exists(i, i.price > 2) && event.items[1.0 * 1 == 1 ? 1 : 0].price == 2.5",
        "!event.?coupon.hasValue() && event.?half.orValue(0) > 120",
        "event.name.trim().lowerAscii().split(' ') == ['ada', 'lovelace']",
        "event.name.matches('^( [A-Za-z]{3,8}){2} $') && 'whole' in event",
        "timestamp('2026-01-01T00:00:00Z') + duration('1h') > timestamp('2026-01-01T00:30:00Z')"
      })
  void conditionsHold(String condition) {
    assertEquals("true", json(condition));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          event.whole + 1; 121
          event.half * 2; 241.0
          event.whole / 2; 60
          event.seven / 2; 3.5
          event.seven / event.two; 3.5
          (event.seven + 2) / 2; 4.5
          event.?seven.orValue(0) / 2; 3.5
          event.items.map(i, i.price / 2); [0.5,1.25]
          int(event.seven) / 2; 3
          7 / 2; 3
          event.whole / 50 * 50; 100
          event.half / 50 * 50; 100
          event.time / 3600000 % 24; 13
          event.time / 1000 / 3600 % 24; 13
          event.items[event.seven / 4].price; 2.5
          event.whole > 0 ? 0.8 : 1; 0.8
          string(event.half + 1) + string(event.whole + 1); "121.5121"
          event.large; 18446744073709551617
          event.large - 1; 18446744073709551616
          -event.large % 10; -7
          string(event.large); "18446744073709551617"
          event.max + 1; 9223372036854775808
          sum([event.max, event.max]); 18446744073709551614
          18446744073709551615u; 18446744073709551615
          {'a': event.?coupon, ?'b': event.?coupon, 'c': event.?two}; {"a":null,"c":2}
          event.?coupon; null
          event.name.replace('a', 'o').substring(1, 4); "Ado"
          """)
  void valuesAreExact(String expression, String expected) {
    assertEquals(expected, json(expression));
  }

  @Test
  void integerColumnsAndKeysDivideAsIntegers() {
    var row = Map.of("row", Map.of("minutes", 90L, "rate", 3.0));
    assertEquals(1L, new CelExpression("row.minutes / 60", List.of("row")).evaluate(row));
    assertEquals(1.5, new CelExpression("row.minutes / 60.0", List.of("row")).evaluate(row));
    assertEquals(1.5, new CelExpression("row.rate / 2", List.of("row")).evaluate(row));
    assertEquals(3L, CelExpression.forKey("event.seven / 2").evaluate(variables(JSON)));
  }

  @Test
  void failuresSayWhatIsWrong() {
    assertThrows(MissingFieldException.class, () -> json("event.coupon"));
    assertThrows(MissingFieldException.class, () -> json("event['coupon'] > 1 && true"));
    assertEquals(
        Optional.empty(), new CelExpression("event.a.b").evaluateIfPresent(variables(JSON)));
    assertEquals(
        "event.half / 0: division by zero",
        assertThrows(IllegalArgumentException.class, () -> json("event.half / 0")).getMessage());
    String mixed =
        assertThrows(IllegalArgumentException.class, () -> json("event.name > 1")).getMessage();
    assertTrue(mixed.contains("> does not accept operands of these types"), mixed);
  }

  static Stream<String> costlyExpressions() {
    String ten = "[0,1,2,3,4,5,6,7,8,9]";
    String loops = (ten + ".all(a, ").repeat(9) + "true" + ")".repeat(9);
    return Stream.of(
        loops + " || true",
        (ten + ".exists(a, ").repeat(9) + "event.absent" + ")".repeat(9),
        "['ab']" + ".map(a, a + a)".repeat(40),
        "[b'ab']" + ".map(a, a + a)".repeat(40),
        "[[1]]" + ".map(a, a + a)".repeat(40),
        "[1]" + ".map(a, [a, a])".repeat(40),
        "[1]" + ".map(a, {'l': a, 'r': a})".repeat(40),
        "event.name" + ".replace('', '0123456789')".repeat(12),
        "event.name.matches('((a{1000}){1000}){1000}')");
  }

  @ParameterizedTest
  @MethodSource("costlyExpressions")
  @Timeout(20)
  void theCostLimitEndsEvaluation(String expression) {
    String message = assertThrows(CostLimitException.class, () -> json(expression)).getMessage();
    assertTrue(message.contains("exceeds the cost limit of 2000000 steps"), message);
  }

  @Test
  void theCostLimitAllowsLongLists() {
    var event = Map.of("event", Map.of("items", Collections.nCopies(50_000, Map.of("price", 2L))));
    assertEquals(
        100_000L,
        new CelExpression("sum(event.items.filter(i, i.price > 1).map(i, i.price))")
            .evaluate(event));
  }

  @Test
  void evaluationsShareABudget() {
    var filter = new CelExpression("event.items.exists(i, i.price > 2)");
    var budget = new CostBudget(100);
    for (int i = 0; i < 100; i++) {
      budget.refill(50);
      assertTrue(filter.holds(variables(JSON), budget));
    }
    assertThrows(
        CostLimitException.class,
        () -> IntStream.range(0, 10).forEach(i -> filter.holds(variables(JSON), budget)));
  }

  /** The oracle is decimal arithmetic on the numbers' texts; quarters are exact as doubles. */
  @Test
  @Tag("random")
  void resultsDoNotDependOnHowNumbersAreWritten() {
    var all =
        new CelExpression(
            "[event.a + event.b, event.a - event.b, event.a * event.b, event.a / event.b,"
                + " event.a % event.b, event.a < event.b, event.a <= event.b, event.a == event.b]");
    RandomRuns.of("numbers", 2_500, 200_000)
        .run(
            seed -> {
              var random = new SplittableRandom(seed.value());
              BigDecimal a = BigDecimal.valueOf(random.nextInt(-40, 40) * 25L, 2);
              BigDecimal b =
                  BigDecimal.valueOf(
                      random.nextInt(1, 40) * (random.nextBoolean() ? 25L : -100L), 2);
              String event = "{\"a\":" + spell(a, random) + ",\"b\":" + spell(b, random) + "}";
              int order = a.compareTo(b);
              List<Object> expected =
                  List.of(
                      a.add(b).doubleValue(),
                      a.subtract(b).doubleValue(),
                      a.multiply(b).doubleValue(),
                      a.divide(b, MathContext.DECIMAL128).doubleValue(),
                      a.remainder(b).doubleValue(),
                      order < 0,
                      order <= 0,
                      order == 0);
              assertEquals(
                  JsonNumbers.canonical(expected),
                  JsonNumbers.canonical(all.evaluate(variables(event))),
                  event);
            });
  }

  private static String spell(BigDecimal number, SplittableRandom random) {
    return switch (random.nextInt(3)) {
      case 0 -> number.stripTrailingZeros().toPlainString();
      case 1 -> number.toPlainString();
      default -> number.unscaledValue() + "e-2";
    };
  }
}
