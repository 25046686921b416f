package io.byssus.changes.namespace;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class NamespaceCaptureModelTest {
  private static final int MAX_RUNS_TO_FAIL = 50_000;

  @Test
  @Tag("random")
  void theMirrorEqualsTheNamespaceAndNeverGoesBack() {
    int runs =
        RandomRuns.of("NamespaceCaptureModelTest", 3_500, 150_000)
            .run(seed -> NamespaceCaptureModel.run(seed, Set.of()));
    assertTrue(runs > 0);
  }

  @ParameterizedTest
  @EnumSource(NamespaceRule.class)
  void everyRuleIsNeeded(NamespaceRule rule) {
    assertThrows(
        NamespaceCaptureModel.Violation.class,
        () ->
            LongStream.range(0, MAX_RUNS_TO_FAIL)
                .forEach(seed -> NamespaceCaptureModel.run(new Seed(seed), Set.of(rule))));
  }
}
