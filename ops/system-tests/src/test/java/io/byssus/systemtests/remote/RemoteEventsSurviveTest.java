package io.byssus.systemtests.remote;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.systemtests.FaultSuite;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.faults.Victim;
import io.byssus.systemtests.remote.RemoteEventsRun.Plan;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The sessions of another Kafka cluster's events equal the oracle's, and no webhook reports an end
 * too early, through kills and cuts of the link. {@code -Dseed=N} replays the users and the kills.
 */
@ExtendWith(FaultSuite.class)
final class RemoteEventsSurviveTest {
  private static final String NAME = "RemoteEventsSurviveTest";

  @Test
  @Tag("slow")
  void anOutageEndsNoSessionAndKillsRepeatNoEvent() throws Exception {
    run(
        config ->
            config
                .withNodes(1, 1, 1)
                .withReplayers(1)
                .withEmbeddedExcept(NodeRole.REPLAYER, NodeRole.KAFKA),
        new Plan(5_000, 200, Map.of(Victim.REPLAYER, 1, Victim.KAFKA, 1), false),
        Seed.of(NAME));
  }

  @Test
  @Tag("faults")
  void theSameRunFailsIfTimersIgnoreTheCopy() throws Exception {
    TestCluster.with(
        "planted-remote",
        2,
        config ->
            config
                .withNodes(1, 1, 1)
                .withReplayers(1)
                .withEmbeddedExcept(NodeRole.REPLAYER)
                .withProperty(NodeRole.REPLAYER, "byssus.test.ignore-copy-time", "true"),
        cluster -> {
          var run =
              new RemoteEventsRun(cluster, new Plan(5_000, 200, Map.of(), false), Seed.of(NAME));
          String found = assertThrows(AssertionError.class, run::run).getMessage();
          assertTrue(found.startsWith("ends that were reported too early"), found);
        });
  }

  @Test
  @Tag("faults")
  void theLongRunFindsNothingEither() {
    Map<Victim, Integer> kills =
        Map.of(
            Victim.REPLAYER,
            5,
            Victim.KAFKA,
            2,
            Victim.SERVER,
            1,
            Victim.DISPATCHER,
            1,
            Victim.LEADER,
            1);
    var plan = new Plan(100_000, 500, kills, true);
    RandomRuns.of(NAME, 1, 1)
        .run(
            seed -> {
              run(config -> config.withNodes(3, 2, 2).withReplayers(3), plan, seed);
              Map<String, Integer> faults = new TreeMap<>(Map.of("outage of another Kafka", 3));
              kills.forEach((victim, times) -> faults.put("kill of " + victim, 3 * times));
              FaultSuite.ran(seed.value(), faults, plan.events(), 0);
            });
  }

  private static void run(UnaryOperator<ProcessesConfig> shape, Plan plan, Seed seed)
      throws Exception {
    TestCluster.with(
        "remote",
        2,
        config -> shape.apply(config).withSetting(NodeRole.REPLAYER, "sleep-after", "1s"),
        cluster -> new RemoteEventsRun(cluster, plan, seed).run());
  }
}
