package io.byssus.tables.types;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.keys.RowKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValuesTest {
  private static Object read(String json, ValueType type) {
    return type.convert(JsonValues.readExact(("{\"v\":" + json + "}").getBytes(UTF_8)).get("v"));
  }

  private static void assertAscending(List<String> texts) {
    assertEquals(texts.stream().distinct().sorted().toList(), texts);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
"""
decimal; [null, "-Infinity", "-10", -2.55, "-2.5", 0, "9", 10.000000000000000001, "Infinity", "NaN"]
float; ["-Infinity", -0.25, 1e-7, 8, 1e30, "NaN"]
text; [null, "", "-1", "007", "10", "9", "Z", "a"]
json; [-1, "7.50", 9, "10", "007", "2021-02-03T10:00:00Z", "2021-02-03T10:00:00.5Z", "a"]
boolean; [false, true]
binary; ["", "AA==", "AAA=", "0A==", "+A==", "/w=="]
time; ["-838:59:59", "-00:00:00.5", "10:00:00", "10:00:00.5", "100:00:00"]
date; ["-infinity", "0100-01-01 BC", "0044-03-15 BC", "2021-02-00", "12000-01-01", "infinity"]
""")
  void valuesAreOrderedByTheirType(String name, String json) {
    ValueType type = ValueType.fromJson(name);
    var values = (List<?>) read(json, new ValueType.ListOf(type));
    assertAscending(values.stream().map(value -> Values.order(value, type)).toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
"""
decimal; "2.50"; 2.5
decimal; 1E+2; 100
decimal(2 places); 7; 7.00
integer; "-7"; -7
float; 1e21; 1000000000000000000000
float; "NaN"; NaN
text; "2.50"; 2.50
json; 7.0; 7
json; 7.5;
json; 1e21;
""")
  void equalNumbersHaveOneKey(String name, String json, String key) {
    ValueType type = ValueType.fromJson(name);
    assertEquals(Optional.ofNullable(key), Values.key(read(json, type), type));
  }

  /** A comma separates keys, and a space their columns. */
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
"""
decimal integer; -2.55 1,-2.5 1,2.5 -1,2.500 1,2.50 10,10 0,NaN 0
integer; -1000000000000000000000,-200000000000000000000,-9,10,200000000000000000000,1000000000000000000000
text text; -1 a,10 10,10 9,9 a/10,9 a/9
binary json; AA== a,AA== a/9,AA== a/10,0A== a,+A== a
integer text time; 9 b 10:00:00,9 b 100:00:00,10 a 00:00:00
""")
  void keysAreOrderedByTheTypesOfTheirColumns(String names, String columns) {
    List<ValueType> types = Stream.of(names.split(" ", -1)).map(ValueType::fromJson).toList();
    List<RowKey> keys =
        Stream.of(columns.split(",", -1))
            .map(key -> RowKey.of(List.of(key.split(" ", -1))))
            .toList();
    List<String> texts = keys.stream().map(key -> OrderedText.ofKey(key, types)).toList();
    assertAscending(texts);
    assertEquals(keys, texts.stream().map(text -> OrderedText.toKey(text, types)).toList());
  }

  /** An index without {@code by} has the empty key. */
  @Test
  void aKeyThatDoesNotFitItsTypesIsPreserved() {
    List<ValueType> types = List.of(ValueType.DECIMAL);
    for (RowKey key : List.of(new RowKey("", ""), new RowKey("a", ""), new RowKey("7", "b"))) {
      assertEquals(key, OrderedText.toKey(OrderedText.ofKey(key, types), types));
    }
  }
}
