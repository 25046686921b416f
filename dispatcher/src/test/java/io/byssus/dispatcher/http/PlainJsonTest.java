package io.byssus.dispatcher.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import io.byssus.model.ByssusException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PlainJsonTest {
  private static final String FIRST = "{\"amount\":12345678901234567890.10,\"note\":null}";
  private static final String SECOND = "{\"user\":\"<Zoë>\"}";

  @Test
  void anArrayAndJsonLinesGiveTheSameEvents() {
    assertEquals(List.of(FIRST, SECOND), events("[\n" + FIRST + ",\n" + SECOND + "\n]"));
    assertEquals(List.of(FIRST, SECOND), events("\uFEFF" + FIRST + "\r\n\r\n" + SECOND + "\r\n"));
  }

  @Test
  void oneEventMaySpanLines() {
    assertEquals(List.of("{\n\"a\": 1\n}"), events("{\n\"a\": 1\n}\n"));
  }

  @Test
  void anInvalidLineIsLeftForTheRpcToRefuse() {
    assertEquals(List.of(FIRST, "{a"), events(FIRST + "\n{a"));
    assertEquals(List.of(), events(" "));
    assertThrows(ByssusException.class, () -> PlainJson.events(ByteString.fromHex("fffe7b00")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"184467440737095516160", "0.00000001", "1E+400", "-0", "[true,null,{}]"})
  void valuesKeepTheirTextInBothDirections(String value) {
    String json = "{\"n\":" + value + "}";
    assertEquals(List.of(json, json), events("[" + json + " , " + json + "]"));
    assertEquals(
        "{\"value\":" + json + "}",
        PlainJson.of(StringValue.of(json), List.of("value")).toString());
  }

  @Test
  void theItemsOfALongArrayAreUnchanged() {
    List<String> items = Collections.nCopies(1_000, "{\"id\": \"é\\ud83d" + "x".repeat(99) + "\"}");
    assertEquals(items, events(items.toString()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[", "[{}", "[{},", "[{\"a\":", "[{}] {}", "[{},]"})
  void anInvalidArrayIsRefused(String body) {
    assertThrows(ByssusException.class, () -> events(body));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{", "{} {}", "[1,", "plain"})
  void storedTextThatIsNotJsonStaysAString(String text) {
    assertEquals(
        text, PlainJson.of(StringValue.of(text), List.of("value")).get("value").getAsString());
  }

  private static List<String> events(String body) {
    return PlainJson.events(ByteString.copyFromUtf8(body));
  }
}
