package io.byssus.systemtests.signals;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.systemtests.FaultSuite;
import io.byssus.systemtests.RandomThreads;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.Victim;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Results equal a plain computation of the same events, some late, some twice and some broken,
 * whatever is killed while they flow. {@code -Dseed=N} replays events and kills.
 */
@ExtendWith(FaultSuite.class)
final class SignalsSurviveTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  @Test
  @Tag("slow")
  void resultsAreRightWhileProcessesAreKilled() throws Exception {
    run(
        config ->
            config
                .withNodes(1, 1, 1)
                .withReplayers(2)
                .withEmbeddedExcept(NodeRole.REPLAYER, NodeRole.KAFKA),
        5_000,
        500,
        Map.of(Victim.REPLAYER, 1, Victim.KAFKA, 1),
        Seed.of("SignalsSurviveTest"));
  }

  @Test
  @Tag("faults")
  void theSameRunFailsIfTheStoreLosesWrites() throws Exception {
    Seed seed = Seed.of("SignalsSurviveTest");
    TestCluster.with(
        "planted-signals",
        8,
        config ->
            config
                .withNodes(1, 1, 1)
                .withReplayers(1)
                .withProperty(NodeRole.SERVER, "byssus.test.skip-every", "20"),
        cluster -> {
          var run = new SignalsRun(cluster, 5_000, 500, Map.of(), seed, Duration.ofSeconds(30));
          Throwable found = assertThrows(Throwable.class, run::run);
          System.out.printf("with the planted fault, %.400s%n", found.getMessage());
          assertTrue(
              found.getMessage().matches("(?s)(traffic: |.*the training set).*expected.*"),
              found::toString);
        });
  }

  @Test
  @Tag("faults")
  void theLongRunFindsNothingEither() {
    Map<Victim, Integer> kills =
        Map.of(
            Victim.REPLAYER,
            4,
            Victim.KAFKA,
            2,
            Victim.SERVER,
            2,
            Victim.DISPATCHER,
            2,
            Victim.LEADER,
            1);
    int events = 100_000;
    RandomRuns.of("SignalsSurviveTest", 1, 1)
        .run(
            seed -> {
              run(config -> config.withNodes(3, 2, 2).withReplayers(3), events, 400, kills, seed);
              Map<String, Integer> faults = new TreeMap<>();
              kills.forEach(
                  (victim, times) -> faults.put("kill of " + victim, times * SignalsRun.PHASES));
              FaultSuite.ran(seed.value(), faults, events, 0);
            });
  }

  private static void run(
      UnaryOperator<ProcessesConfig> shape,
      int events,
      int perSecond,
      Map<Victim, Integer> kills,
      Seed seed)
      throws Exception {
    TestCluster.with(
        "signals",
        8,
        config ->
            RandomThreads.draw(shape.apply(config), seed)
                .withSetting(NodeRole.REPLAYER, "sleep-after", "1s"),
        cluster -> {
          int results = new SignalsRun(cluster, events, perSecond, kills, seed, LIMIT).run();
          System.out.printf(
              "signals, seed %d: %,d events, %s killed per phase, %,d results are right%n",
              seed.value(), events, kills, results);
          assertTrue(results > 0);
        });
  }
}
