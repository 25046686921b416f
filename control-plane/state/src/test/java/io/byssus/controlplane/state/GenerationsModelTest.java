package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.controlplane.state.GenerationWorld.Flaw;
import io.byssus.testkit.RandomRuns;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GenerationsModelTest {
  @Test
  @Tag("random")
  void whateverIsAppliedReadersFindWhatIsWantedAndNothingElseStays() {
    RandomRuns.of("GenerationsModelTest", 100, 10_000)
        .run(seed -> new GenerationWorld(seed.value(), Flaw.NONE).run());
  }

  /** The model notices where a rule is missing. */
  @Test
  void aLeaderThatDoesNotWaitForEveryReplayerLeavesSomethingBehind() {
    assertFound(Flaw.HASTY_LEADER);
  }

  @Test
  void captureThatTrustsAnOutdatedAddressMixesDatabases() {
    assertFound(Flaw.TRUSTS_OUTDATED_ADDRESS);
  }

  @Test
  void captureThatTrustsANewAddressMixesDatabases() {
    assertFound(Flaw.TRUSTS_NEW_ADDRESS);
  }

  private static void assertFound(Flaw flaw) {
    assertTrue(
        LongStream.range(0, 5_000).anyMatch(seed -> fails(seed, flaw)), "no run found the fault");
  }

  private static boolean fails(long seed, Flaw flaw) {
    try {
      new GenerationWorld(seed, flaw).run();
      return false;
    } catch (AssertionError e) {
      return true;
    }
  }
}
