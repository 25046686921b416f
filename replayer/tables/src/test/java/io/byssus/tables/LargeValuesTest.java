package io.byssus.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LargeValuesTest {
  private static final String ERROR = LargeValues.ERROR.toJson();

  private static String text(int characters) {
    return '"' + "x".repeat(characters) + '"';
  }

  private static String fit(String row, int maxBytes) {
    return new String(LargeValues.fit(row.getBytes(UTF_8), maxBytes, List.of("id")), UTF_8);
  }

  @Test
  void onlyAsManyOfTheLargestValuesAsNeededAreReplaced() {
    String row = "{\"a\":%s,\"n\":1.10,\"é\":%s,\"c\":%s}";
    String list = "[" + text(2_000) + ",{\"},\":[]}]";
    String whole = row.formatted(text(1_000), list, text(3_000));
    int bytes = whole.getBytes(UTF_8).length;

    assertEquals(whole, fit(whole, bytes));
    assertEquals(row.formatted(text(1_000), list, ERROR), fit(whole, bytes - 1));
    assertEquals(row.formatted(text(1_000), ERROR, ERROR), fit(whole, 2_000));
    assertEquals(row.formatted(ERROR, ERROR, ERROR), fit(whole, 1_000));
  }

  @Test
  void theKeyIsKeptEvenIfItIsTheLargestValue() {
    String row = "{ \"id\" : %s , \"a\" : %s, \"b\": 1 }";
    assertEquals(
        row.formatted(text(900), ERROR), fit(row.formatted(text(900), text(500) + " "), 1_200));
  }

  @Test
  void aStringBeyondTheLimitsOfTheParserIsReplaced() {
    assertEquals("{\"a\":" + ERROR + "}", fit("{\"a\":" + text(21_000_000) + "}", 1_000));
  }

  @Test
  void aRowOfTooManySmallValuesIsUnchanged() {
    String row =
        IntStream.range(0, 100)
            .mapToObj(i -> "\"c" + i + "\":" + text(i == 0 ? 500 : 20))
            .collect(Collectors.joining(",", "{", "}"));
    assertEquals(row, fit(row, 1_000));
  }
}
