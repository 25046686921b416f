package io.byssus.expressions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorValue;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErrorReadsTest {
  private static final ErrorValue LARGE = new ErrorValue(ErrorValue.TOO_LARGE, "too large");
  private static final Map<String, Object> VARIABLES =
      variables(
          """
          {"n":2,"none":null,"text":"secret","scan":ERROR,"list":[1,ERROR],"empty":[],
           "joined":{"id":1,"scan":ERROR}}
          """
              .replace("ERROR", LARGE.toJson()));

  private static Map<String, Object> variables(String row) {
    return Map.of("row", JsonValues.readObject(row.getBytes(UTF_8)));
  }

  private static List<CelExpression> forms(String text) {
    var plain = new CelExpression(text, List.of("row"));
    return List.of(plain, plain.overColumns(false), plain.overUntypedColumns(false));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "row.scan",
        "row['scan']",
        "row.?scan.orValue('')",
        "row.scan == null",
        "row.scan != 'x'",
        "row.scan + 1",
        "size(row.scan)",
        "row.scan.field",
        "has(row.scan.field)",
        "[row.scan]",
        "row.joined.scan",
        "row.absent == 1 || row.scan == 1",
        "row.none > 1 || row.scan == 1",
        "row.list.map(item, item)",
        "row.list.all(item, item != 7)",
        "7 in row.list",
        "row.none in row.list",
        "row.list == [1, 2]",
        "sum(row.list)",
        "row.list.join(',')",
        "row.list[1]"
      })
  void anExpressionThatNeedsAnErrorValueFailsWithIt(String text) {
    for (CelExpression expression : forms(text)) {
      var failure = assertThrows(ErrorValueException.class, () -> expression.evaluate(VARIABLES));
      assertEquals(LARGE, expression.errorValue(failure));
      assertFalse(expression.failsOnlyOnNull(VARIABLES));
      assertFalse(expression.isNull(failure, VARIABLES));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "row.n + 1 == 3",
        "row.scan == 1 || row.n == 2",
        "!(row.scan == 1 && row.n == 3)",
        "row.n == 2 ? true : row.scan",
        "row.joined.id == 1 && row.joined != null && 'scan' in row.joined",
        "size(row.list) == 2 && row.list.exists(item, item == 1)",
        "has(row.scan) && has(row.scan.byssus_error)"
      })
  void anErrorValueThatIsNotNeededHasNoEffect(String text) {
    forms(text).forEach(expression -> assertTrue(expression.holds(VARIABLES)));
  }

  @Test
  void aRowThatIsAnErrorValueHasOnlyItsKnownMembers() {
    var marker =
        variables("{\"byssus_error\":\"ROW_TOO_LARGE\",\"id\":7,\"who\":null,\"bytes\":9}");
    assertEquals(7L, forms("row.id").get(0).evaluate(marker));
    for (String text :
        List.of("row", "row.amount", "has(row.amount)", "row.who", "row.bytes", "row.?amount")) {
      assertThrows(ErrorValueException.class, () -> forms(text).get(1).evaluate(marker), text);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "row.none + 1",
        "row.absent",
        "row['absent'] * 2",
        "row.none.field",
        "row.empty[0].name",
        "row.none.split(',')",
        "row.absent.map(item, item)",
        "row.none ? 1 : 2",
        "row.absent > 1 || row.none > 1"
      })
  void nullsAndAbsentFieldsMakeANull(String text) {
    for (CelExpression expression : forms(text)) {
      var failure =
          assertThrows(IllegalArgumentException.class, () -> expression.evaluate(VARIABLES));
      assertTrue(expression.isNull(failure, VARIABLES));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "row.n / 0",
        "int(row.text)",
        "timestamp(row.text)",
        "row.text.field",
        "row.absent > 1 || row.n / 0 > 1"
      })
  void otherFailuresMakeAnErrorValueThatQuotesNoValue(String text) {
    for (CelExpression expression : forms(text)) {
      var failure =
          assertThrows(IllegalArgumentException.class, () -> expression.evaluate(VARIABLES));
      assertFalse(expression.isNull(failure, VARIABLES));
      assertEquals(
          new ErrorValue(
              ErrorValue.EVALUATION_FAILED,
              text + " failed on a row; 'byssus describe' shows the reason"),
          expression.errorValue(failure));
    }
  }
}
