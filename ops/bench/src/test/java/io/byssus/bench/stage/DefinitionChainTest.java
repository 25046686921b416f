package io.byssus.bench.stage;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class DefinitionChainTest {
  private static final String MEMBER =
      """
      {"nights":3,
       "planner":{"since":"1970-01-01T00:00:00.007Z","until":"1970-01-15T00:00:00.007Z"}}
      """;

  @Test
  void aDocumentIsCompleteOnlyWithItsMembership() {
    assertTrue(DefinitionChain.isComplete(MEMBER, 3, 7));
    assertFalse(DefinitionChain.isComplete("{\"nights\":3,\"planner\":null}", 3, 7));
  }

  @Test
  void aWrongDocumentFailsTheMeasurement() {
    for (String wrong :
        List.of(
            MEMBER.replace(":3", ":4"),
            MEMBER.replace("01-01T", "01-02T"),
            MEMBER.replace("01-15T", "01-16T"),
            MEMBER.replace("planner", "other"))) {
      assertThrows(IllegalStateException.class, () -> DefinitionChain.isComplete(wrong, 3, 7));
    }
  }
}
