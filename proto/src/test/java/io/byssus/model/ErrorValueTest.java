package io.byssus.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ErrorValueTest {
  private static final Gson GSON = new Gson();
  private static final ErrorValue ERROR =
      new ErrorValue(ErrorValue.EVALUATION_FAILED, "row[\"é\"] \\ \n😀 failed");

  @Test
  void theJsonAndTheMapsAreTheSameValue() {
    assertEquals(ERROR.toMap(), GSON.fromJson(ERROR.toJson(), Map.class));
    assertEquals(Optional.of(ERROR), ErrorValue.of(ERROR.toMap()));
    assertEquals(
        "{\"byssus_error\":{\"code\":\"TOO_LARGE\",\"message\":\"m\"}}",
        new ErrorValue(ErrorValue.TOO_LARGE, "m").toJson());
  }

  @Test
  void theMarkerOfAWholeRowIsAnErrorValue() {
    String marker = "{\"id\":1,\"byssus_error\":\"ROW_TOO_LARGE\",\"bytes\":2000000}";
    assertTrue(occursIn(marker));
    assertEquals(
        ErrorValue.TOO_LARGE, ErrorValue.of(GSON.fromJson(marker, Map.class)).orElseThrow().code());
  }

  @Test
  void aNestedErrorValueIsFoundAtAnyOffset() {
    for (int padding = 0; padding < 40; padding++) {
      String json = "{\"a\":\"" + "é".repeat(padding % 2) + "r".repeat(padding) + "\",\"b\":[1,";
      assertTrue(occursIn(json + ERROR.toJson() + "]}"), json);
      assertFalse(occursIn(json + "2]}"), json);
    }
    Object nested = Map.of("b", List.of(1, ERROR.toMap()));
    assertFalse(ErrorValue.is(nested));
    assertEquals(Optional.of(ERROR), ErrorValue.find(nested));
  }

  @Test
  void textThatQuotesAnErrorValueIsNone() {
    for (Object value :
        List.of(
            Map.of("note", ERROR.toJson()),
            Map.of("x\"byssus_error", "y"),
            Map.of("byssus_error", 1),
            List.of("byssus_error"),
            "")) {
      assertFalse(occursIn(GSON.toJson(value)), value::toString);
      assertEquals(Optional.empty(), ErrorValue.find(value));
    }
  }

  private static boolean occursIn(String json) {
    return ErrorValue.occursIn(json.getBytes(UTF_8));
  }
}
