package io.byssus.expressions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ColumnValuesTest {
  /** The fields {@code qty} and {@code cost} are undeclared, as DynamoDB's numbers are. */
  private static final String ROW =
      """
      {"id":"7","one":"1","max":"9223372036854775807","unsigned":"18446744073709551615",
       "price":"10.50","whole":"5","tiny":"0.000000000000000000000000000001","nan":"NaN",
       "n":2,"real":0.5,"zip":"12","name":"Ada","none":null,"flag":1,"off":0,"yes":true,
       "qty":"3","cost":"1.5","list":["a","b"]}
      """;

  private static String evaluate(String text, boolean numbers) {
    Map<String, Object> row = JsonValues.readObject(ROW.getBytes(UTF_8));
    var expression = new CelExpression(text, List.of("row"));
    if (numbers) {
      expression = expression.overColumns(false);
      List.of("id", "one", "max", "unsigned")
          .forEach(name -> row.put(name, QuotedNumber.parse((String) row.get(name), true)));
      List.of("price", "whole", "tiny", "nan")
          .forEach(name -> row.put(name, QuotedNumber.parse((String) row.get(name), false)));
    }
    return new String(JsonValues.write(expression.evaluate(Map.of("row", row))), UTF_8);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          row.id + row.id; 14
          row.max + row.one; 9223372036854775808
          row.unsigned - 1u; 18446744073709551614
          -(-row.max - 1); 9223372036854775808
          [-row.real, -row.qty]; [-0.5,"-3"]
          -row.id / 2; -3
          -row.id % row.n; -1
          row.id / 2.0; 3.5
          row.price * row.id; "73.50"
          row.price + row.tiny; "10.500000000000000000000000000001"
          row.price * 1.1; "11.550"
          row.price * (row.flag ? 0.8 : 1); "8.400"
          row.price * (1 - 0.9); "1.050"
          row.price * 0.0001; "0.001050"
          row.id * 1.1 * row.price; "80.850"
          row.price - row.?later.orValue(0.1); "10.40"
          sum([row.price, row.none].map(p, p == null ? 0.1 : p)); "10.60"
          double(row.id) * 0.5 * row.price; 36.75
          row.nan + row.price; "NaN"
          row.price * row.real; 5.25
          row.price / 4; "2.625"
          row.price / 0.5; "21.00"
          row.whole / 2; "2.5"
          row.whole / 3; "1.6666666666666666666666666666666667"
          row.price % 4; "2.50"
          -(row.price * 1.5); "-15.750"
          string(row.price * 1.5) + ' EUR'; "15.750 EUR"
          '1' + row.price * 2; "121.00"
          int(row.price); 10
          sum([row.id, row.max, row.none]); 9223372036854775814
          sum([row.price, row.id]) / 2; "8.75"
          row.list[row.one] + {7: 'x'}[row.id] + row.name.substring(row.one); "bxda"
          row.?id.orValue(0) + 1; 8
          [row.flag, row.off].filter(f, f); [1]
          row.qty * row.cost + row.qty; "7.5"
          row.qty / 2; "1.5"
          """)
  void integerResultsAreNumbersAndDecimalResultsAreStrings(String expression, String expected) {
    assertEquals(expected, evaluate(expression, true));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "row.id == 7 && 7.0 == row.id && row.id != 8 && row.id in [1, 7] && row.id in {7: 1}",
        "row.id < row.price && row.price > 9 && row.price == 10.5 && row.price > '9.99'",
        "row.max > 9223372036854775806 && row.unsigned > row.max && row.max + 1 != row.max",
        "row.price + row.tiny > row.price && row.price + row.tiny != 10.5",
        "[row.id, {'a': row.price}] == [7, {'a': 10.5}] && row.id != null && row.none != row.id",
        "row.flag && !row.off && row.flag == 1 && row.flag == true && row.off == false",
        "row.yes && row.yes == 1 && row.yes != 0 && row.yes in [1] && (row.off || row.flag)",
        "row.qty > 2 && row.qty == 3 && row.cost < 10 && row.name != 3",
        "!(row.nan < 1) && row.nan != 1 && row.nan == 'NaN'"
      })
  void conditionsHold(String condition) {
    assertEquals("true", evaluate(condition, true));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[row.id, row.price, row.nan, row.flag, row.yes, row]",
        "[int(row.id), uint(row.unsigned), double(row.price), string(row.price)]",
        "[row.id == '7', row.id == '07', row.price == '10.5', row.id in ['7'], row.id != '']",
        "['order:' + row.id, row.id + '/' + row.price, row.zip + row.id, row.id + row.zip]",
        "[size(row.max), row.price.split('.'), row.id.startsWith('7'), row.id.matches('^7$')]",
        "[[row.id, row.price].join(','), {'7': 1}[row.id], row.id in {'7': 1}, {row.id: 1}]",
        "[sum([row.price, row.whole]), sum([row.whole]) + ' EUR', double(sum([row.price])) / 2.0]",
        "[row.qty + row.cost, row.zip < row.qty, row.n / 4, row.n * 1.5, 3u + 4u, 3u < 4u]",
        "[0.1 + 0.2, -(0.5), row.n * 1.1, 1.0 / 0.0 > 1, 0.0 / 0.0 > 1, sum([0.1, 0.2, row.n])]",
        "[int(2.5), uint(2.5), string(1e10), double(0.5), type(0.5) == double, {'a': [1.5]}]",
        "[row.real in [0.5], row.real < 0.6, 1.5 < 2u, 5.5 % 2, optional.of(0.5).value()]",
        "[row.list + ['c'], row.list.exists_one(l, l == 'a'), row.list.map(l, l + row.id)]",
        "[row.flag == 1 ? row.id : 0, has(row.later), row.?later.orValue(row.id)]",
        "timestamp('2026-01-01T00:00:00Z') + duration('1h') > timestamp('2026-01-01T00:30:00Z')"
      })
  void formsThatTreatNumbersAsTextKeepTheirResults(String expression) {
    assertEquals(evaluate(expression, false), evaluate(expression, true));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          [row.id < row.price, row.id <= row.price]; [true,true]
          [row.id > row.price, row.id >= row.price]; [false,false]
          row.id + row.price + row.cost; "19.00"
          row.max + row.one > row.max; true
          [row.price == dyn('10.5'), row.price != dyn('10.5'), row.id == row.qty]; [true,false,false]
          [row.id, row.price].filter(one, one > row.whole); ["7","10.50"]
          [row.zip < row.name, row.name + row.zip, row.none == row.id]; [true,"Ada12",false]
          [row.zip < '2', row.price == '10.5', row.zip + '/' + row.id]; [true,false,"12/7"]
          [string(row.zip) + row.id, string(row.zip) < row.id]; ["127",true]
          [row.n + row.n, row.list + row.list]; [4,["a","b","a","b"]]
          """)
  void twoUntypedFieldsAreNumbersIfBothHaveThatForm(String text, String expected) {
    var expression = new CelExpression(text, List.of("row")).overUntypedColumns(false);
    Object value = expression.evaluate(Map.of("row", JsonValues.readObject(ROW.getBytes(UTF_8))));
    assertEquals(expected, new String(JsonValues.write(value), UTF_8));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          row.price / (row.id - 7); division by zero
          row.price % 0.0; division by zero
          row.name * row.id; a string that is not a number
          row.none + row.id; does not accept operands
          1.0 / 0.0; JSON cannot represent
          [row.price].map(p, p * 1e300 * 1e300 * 1e300 * 1e300 * p); more than 1000 digits
          """)
  void failuresNameTheirCause(String expression, String cause) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> evaluate(expression, true)).getMessage();
    assertTrue(message.contains(cause), message);
  }
}
