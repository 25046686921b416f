package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.RandomRuns;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GenerationsModelTest {
  @Test
  @Tag("random")
  void whateverIsAppliedReadersFindWhatIsWantedAndNothingElseStays() {
    RandomRuns.of("GenerationsModelTest", 100, 10_000)
        .run(seed -> new GenerationWorld(seed.value(), false).run());
  }

  /** The model notices where a rule is missing. */
  @Test
  void aLeaderThatDoesNotWaitForEveryReplayerLeavesSomethingBehind() {
    assertTrue(
        LongStream.range(0, 5_000).anyMatch(GenerationsModelTest::fails), "no run found the fault");
  }

  private static boolean fails(long seed) {
    try {
      new GenerationWorld(seed, true).run();
      return false;
    } catch (AssertionError e) {
      return true;
    }
  }
}
