package io.byssus.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * Many runs of the whole in one thread. A run that fails prints its seed; {@code -Dseed=N} runs
 * that one alone, {@code -Druns=N} runs as many.
 */
class SimulationTest {
  private static final int SEEDS = 1_000;
  private static final int LEAST_SEEDS = 150;

  /** What production says of troubles that are made on purpose, thousands of times. */
  @BeforeAll
  static void quiet() {
    level(Level.ERROR);
  }

  @AfterAll
  static void loud() {
    level(null);
  }

  private static void level(Level level) {
    ((Logger) LoggerFactory.getLogger("io.byssus")).setLevel(level);
  }

  @Test
  void aDrainThatIsCommittedAfterTheFaultsEndIsUndone() {
    SeedRun.of(3_561_220_982L, Optional.empty())
        .failure()
        .ifPresent(failure -> fail(failure.story(), failure.cause()));
  }

  @Test
  @Tag("random")
  void everyInvariantHoldsInEveryRun() {
    long[] steps = new long[1];
    Tally tally = new Tally();
    int count =
        RandomRuns.of("SimulationTest", LEAST_SEEDS, SEEDS)
            .run(
                seed -> {
                  SeedRun run = SeedRun.of(seed.value(), Optional.empty());
                  steps[0] += run.steps();
                  tally.add(run.tally());
                  run.failure().ifPresent(failure -> fail(failure.story(), failure.cause()));
                });
    System.out.println("simulation: steps=" + steps[0] + " saw=" + tally);
    assertTrue(steps[0] >= 1_000L * count, "the runs are too short: " + steps[0]);
    assertTrue(count < LEAST_SEEDS || tally.isComplete(), "too little happened: " + tally);
  }

  @ParameterizedTest
  @EnumSource(PlantedBug.class)
  void everyPlantedBugIsFound(PlantedBug bug) {
    // The same seeds each time: a bug that was found once is found again.
    SeedRun run =
        LongStream.range(bug.knownSeed, bug.knownSeed + SEEDS)
            .mapToObj(seed -> SeedRun.of(seed, Optional.of(bug)))
            .filter(each -> each.failure().isPresent())
            .findFirst()
            .orElseThrow(() -> new AssertionError(bug + " was not found"));
    Invariant broken =
        run.failure()
            .get()
            .invariant()
            .orElseThrow(() -> new AssertionError(story(run), run.failure().get().cause()));
    System.out.println("simulation: " + bug + " breaks " + broken + " with seed=" + run.seed());
    assertTrue(bug.breaks().contains(broken), story(run));
  }

  @Test
  void aSeedReplaysExactly() {
    long seed = Seed.of("SimulationTest.aSeedReplaysExactly").value();
    SeedRun once = SeedRun.of(seed, Optional.empty());
    SeedRun again = SeedRun.of(seed, Optional.empty());
    assertEquals(once.steps(), again.steps());
    assertEquals(once.digest(), again.digest());
    SeedRun other = SeedRun.of(seed + 1, Optional.empty());
    assertTrue(once.digest() != other.digest(), "the digest tells nothing");
    SeedRun broken = SeedRun.of(seed, Optional.of(PlantedBug.NEW_STAMP_FOR_RETRY));
    SeedRun brokenAgain = SeedRun.of(seed, Optional.of(PlantedBug.NEW_STAMP_FOR_RETRY));
    assertEquals(
        broken.failure().map(SeedRun.Failure::story),
        brokenAgain.failure().map(SeedRun.Failure::story));
  }

  private static String story(SeedRun run) {
    return run.failure().get().story() + "Replay with -Dseed=" + run.seed();
  }
}
