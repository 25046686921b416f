package io.byssus.spark.namespaces;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.Test;

class NamespaceOptionsTest {
  private static NamespaceOptions named(String name) {
    return NamespaceOptions.of(
        new CaseInsensitiveStringMap(
            Map.of("endpoints", "127.0.0.1:1", "namespace", "places", "callerName", name)));
  }

  @Test
  void theCallerNameIsCheckedOnTheDriver() {
    assertEquals("nightly", named("nightly").callerName());
    var refusal = assertThrows(IllegalArgumentException.class, () -> named("token:shop"));
    assertTrue(refusal.getMessage().startsWith("option callerName must be"), refusal::getMessage);
  }
}
