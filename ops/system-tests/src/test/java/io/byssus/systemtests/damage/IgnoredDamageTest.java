package io.byssus.systemtests.damage;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.fakes.PlantedFault;
import io.byssus.runtime.FaultPoint;
import io.byssus.testkit.Seed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The run of {@link DiskFaultsTest} fails if replicas treat unreadable records as absent. */
@Tag("faults")
@Isolated
final class IgnoredDamageTest {
  @Test
  @SuppressWarnings("try")
  void theRunFindsTheMissingRecords(@TempDir Path directory) {
    try (PlantedFault planted = PlantedFault.inThisJvm(FaultPoint.IGNORE_DAMAGE)) {
      AssertionError failure =
          assertThrows(
              AssertionError.class,
              () -> DiskFaultRun.run(Seed.of("IgnoredDamageTest"), 200, directory));
      assertTrue(
          failure.getMessage().matches("(?s).*record \\d+ is (missing|wrong).*"),
          failure::toString);
    }
  }
}
