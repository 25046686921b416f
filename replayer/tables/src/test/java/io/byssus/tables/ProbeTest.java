package io.byssus.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.proto.kv.v1.ResultCondition.Code;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProbeTest {
  private static Probe.Response decode(String json) {
    return CaptureJson.read(json.getBytes(StandardCharsets.UTF_8), Probe.Response.class);
  }

  @Test
  void aResponseKeepsItsCode() {
    var held = new Probe("p", List.of(), false).held(Code.COLUMN_MISSING, "it lacks a column");
    assertEquals(held, CaptureJson.read(CaptureJson.write(held), Probe.Response.class));
  }

  @Test
  void aResponseOfRelease5HasNoCode() {
    assertEquals(
        new Probe("p", List.of(), false).complete(List.of("0/1"), false),
        decode("{\"id\":\"p\",\"heldBy\":\"\",\"positions\":[\"0/1\"]}"));
    assertThrows(UncheckedIOException.class, () -> decode("{\"id\":\"p\"}"));
  }
}
