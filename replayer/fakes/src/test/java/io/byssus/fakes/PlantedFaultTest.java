package io.byssus.fakes;

import static io.byssus.runtime.FaultPoint.SKIP_BARRIERS;
import static io.byssus.runtime.FaultPoint.SKIP_DELETES;
import static io.byssus.runtime.FaultPoint.SKIP_WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class PlantedFaultTest {
  @Test
  void aFaultOfTheJvmReachesOtherThreadsUntilItIsClosed() throws Exception {
    try (var _ = PlantedFault.inThisJvm(SKIP_BARRIERS)) {
      assertEquals("true", System.getProperty("byssus.test.skip-barriers"));
      assertTrue(isPlantedInAnotherThread());
      assertFalse(SKIP_DELETES.isPlanted());
    }
    assertFalse(SKIP_BARRIERS.isPlanted());
  }

  @Test
  void aFaultOfOneThreadReachesNoOther() throws Exception {
    try (var _ = PlantedFault.inThisThread(SKIP_BARRIERS)) {
      assertTrue(SKIP_BARRIERS.isPlanted());
      assertFalse(isPlantedInAnotherThread());
    }
    assertFalse(SKIP_BARRIERS.isPlanted());
  }

  @Test
  void everyNthWriteIsSkipped() {
    try (var _ = PlantedFault.skipEveryInThisThread(3)) {
      assertEquals(
          List.of(2L, 5L), LongStream.range(0, 8).filter(SKIP_WRITE::isPlantedAt).boxed().toList());
    }
  }

  private static boolean isPlantedInAnotherThread() throws Exception {
    FutureTask<Boolean> planted = new FutureTask<>(SKIP_BARRIERS::isPlanted);
    new Thread(planted).start();
    return planted.get();
  }
}
