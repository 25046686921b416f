package io.byssus.signals.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonLinesTest {
  @ParameterizedTest
  @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
  void encodingsAndLineEndsMakeNoDifference(String encoding, boolean marked) throws IOException {
    for (String end : List.of("\n", "\r\n", "\r")) {
      String text = (marked ? "\uFEFF" : "") + "{\"a\":\"Å…\"}" + end + " " + end + "{}";
      try (var lines =
          new JsonLines(new ByteArrayInputStream(text.getBytes(Charset.forName(encoding))))) {
        assertEquals("{\"a\":\"Å…\"}", new String(lines.next(), UTF_8));
        assertEquals("{}", new String(lines.next(), UTF_8));
        assertEquals(3, lines.line());
        assertNull(lines.next());
      }
    }
  }

  @Test
  void bytesThatAreNotUtf8AreNotReplaced() throws IOException {
    byte[] latin = {'"', (byte) 0xe9, '"'};
    try (var lines = new JsonLines(new ByteArrayInputStream(latin))) {
      assertArrayEquals(latin, lines.next());
    }
  }
}
