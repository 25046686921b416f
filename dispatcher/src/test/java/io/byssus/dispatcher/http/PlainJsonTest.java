package io.byssus.dispatcher.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import java.util.List;
import org.junit.jupiter.api.Test;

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

  private static List<String> events(String body) {
    return PlainJson.events(ByteString.copyFromUtf8(body));
  }
}
