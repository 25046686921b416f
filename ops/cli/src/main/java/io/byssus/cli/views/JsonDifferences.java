package io.byssus.cli.views;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Lists the fields in which two documents differ. */
final class JsonDifferences {
  /** Reads numbers with all their digits. */
  static final JsonMapper EXACT =
      JsonMapper.builder()
          .enable(
              DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS,
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private JsonDifferences() {}

  /** Returns lines such as {@code - items[0].price: 5} and {@code + items[0].price: 6}. */
  static List<String> of(String before, String after) throws JsonProcessingException {
    List<String> lines = new ArrayList<>();
    add("", EXACT.readTree(before), EXACT.readTree(after), lines);
    return lines;
  }

  private static void add(String path, JsonNode before, JsonNode after, List<String> lines) {
    if (before.isObject() && after.isObject()) {
      Set<String> names = new LinkedHashSet<>();
      before.fieldNames().forEachRemaining(names::add);
      after.fieldNames().forEachRemaining(names::add);
      names.forEach(
          name ->
              add(
                  path.isEmpty() ? name : path + "." + name,
                  before.path(name),
                  after.path(name),
                  lines));
    } else if (before.isArray() && after.isArray()) {
      for (int i = 0; i < Math.max(before.size(), after.size()); i++) {
        add(path + "[" + i + "]", before.path(i), after.path(i), lines);
      }
    } else if (!before.toString().equals(after.toString())) {
      if (!before.isMissingNode()) {
        lines.add("- " + path + ": " + before);
      }
      if (!after.isMissingNode()) {
        lines.add("+ " + path + ": " + after);
      }
    }
  }
}
