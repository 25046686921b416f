package io.byssus.tables.types;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.NullValue;
import io.byssus.keys.RowKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrderedTextTest {
  @Test
  void valuesAreInTheOrderThatADatabaseGivesThem() {
    inOrder(
        List.of(
            NullValue.NULL_VALUE,
            "-12345678901234567890.5",
            -175L,
            -17L,
            -1.75,
            "-0.01",
            0L,
            "0.001",
            9L,
            "9.50",
            10L,
            1.5e3,
            "123456789012345678901234567890",
            "",
            "1e5",
            "2026-01-31",
            "2026-02-01",
            "Amsterdam",
            "Zürich"),
        value -> ReleasedValues.order(value));
  }

  @Test
  void keysAreInTheOrderOfTheirNumbersAndThenOfTheirTexts() {
    List<RowKey> keys =
        List.of(
            new RowKey("-10", ""),
            new RowKey("-9", ""),
            new RowKey("-1", "-1.50"),
            new RowKey("-1", "-1.25"),
            new RowKey("-1", "9.50"),
            new RowKey("-1", "10.00"),
            new RowKey("0", ""),
            new RowKey("2", ""),
            new RowKey("2", "9"),
            new RowKey("2", "10"),
            new RowKey("10", ""),
            new RowKey("1234567890", ""),
            new RowKey("9223372036854775807", ""),
            new RowKey("18446744073709551615", ""),
            new RowKey("007", ""),
            new RowKey("a", "1/2"),
            new RowKey("a", "1/10"),
            new RowKey("a", "9/"),
            new RowKey("a", "10/a/z"),
            new RowKey("a", "10/a b/c"),
            new RowKey("a", "b\0c\1d"),
            new RowKey("a\0b", ""));
    inOrder(keys, OrderedText::ofKey);
    keys.forEach(key -> assertEquals(key, OrderedText.toKey(OrderedText.ofKey(key))));
  }

  @Test
  void timesAreInTheOrderOfTheClock() {
    inOrder(
        List.of("-838:59:59", "-00:00:01", "00:00:00", "25:00:00", "25:00:00.5", "100:00:00"),
        ReleasedValues::order);
    inOrder(
        List.of(
            "2026-03-29T02:30:00Z",
            "2026-03-29T02:30:00.1Z",
            "2026-03-29T02:30:00.15Z",
            "2026-03-29T02:30:01Z"),
        ReleasedValues::order);
  }

  @Test
  void aLongTextEndsBetweenLetters() {
    String letters = "x".repeat(59);
    assertEquals("7" + letters, ReleasedValues.order(letters + "\uD83D\uDE00 and more"));
    assertEquals("7" + letters + "y", ReleasedValues.order(letters + "y and more"));
  }

  /** They are stored: views that run would not find rows by others. */
  @Test
  void textsStayAsTheyAre() {
    assertEquals("c17\0~a\0010b", OrderedText.ofKey(new RowKey("17", "a\0b")));
    assertEquals("65003175", ReleasedValues.order(175L));
    assertEquals("44998824~", ReleasedValues.order("-17.5"));
    assertEquals("0", ReleasedValues.order(NullValue.NULL_VALUE));
  }

  private static <T> void inOrder(List<T> values, java.util.function.Function<T, String> text) {
    List<String> expected = values.stream().map(text).toList();
    List<String> sorted = new ArrayList<>(expected);
    Collections.sort(sorted);
    assertEquals(expected, sorted);
  }
}
