package io.byssus.controlplane.namespaces;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LoadProgressTest {
  private final LoadProgress progress = new LoadProgress();

  @Test
  void theTimeLeftFollowsTheRateOfThePhaseAndStartsAgainWithAResumedLoader() {
    progress.stored(2_048);
    assertEquals("upload; 2.0 KiB in the store", progress.uploading().getStep());
    progress.uploaded(0.25, 0);
    progress.uploaded(0.5, SECONDS.toNanos(90));
    assertEquals("upload, about 3 min left; 2.0 KiB in the store", progress.uploading().getStep());
    assertEquals(50, progress.uploading().getDone());

    progress.uploaded(0.125, SECONDS.toNanos(1_000));
    progress.uploaded(0.5, SECONDS.toNanos(1_030));
    assertEquals("upload, about 40 s left; 2.0 KiB in the store", progress.uploading().getStep());

    assertEquals("build; why", progress.building(0, Optional.of("why"), 0).getStep());
    assertEquals(
        "build, about 3 h left; why",
        progress.building(0.25, Optional.of("why"), SECONDS.toNanos(3_600)).getStep());
  }
}
