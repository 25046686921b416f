package io.byssus.systemtests.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.ProcessesConfig;
import io.byssus.systemtests.FaultSuite;
import io.byssus.systemtests.Replicas;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.TestClusterExtension;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Whatever happens to processes and connections, clients are told only what a correct store could
 * have told them: linearizable writes, conditional writes and linearizable reads; sessions that
 * miss nothing of their own and never go back; bounded reads within their bound; and only values
 * that were written.
 *
 * <p>{@code -Dseed=N} replays the plan of faults and the choices of the clients; how they fall
 * together with the threads of nine processes is never the same twice.
 */
@ExtendWith(FaultSuite.class)
@Tag("integration")
@Order(TestClusterExtension.SHARED)
final class HistoryTest {
  private static final int SHARDS = 8;
  private static final HistoryLoad.Size SIZE = new HistoryLoad.Size(6, 5, 40);
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension static final TestClusterExtension EXTENSION = TestClusterExtension.shared();

  @Test
  void aHistoryWithoutFaultsSatisfiesEveryConsistencyLevel() throws Exception {
    TestCluster cluster = EXTENSION.cluster();
    cluster.createNamespace("history");
    HistoryRun.Report report =
        new HistoryRun(cluster, "history", SIZE, Seed.of("HistoryTest"))
            .run(history -> {}, 3_000, LIMIT);
    System.out.println(report);
    assertCorrect(report);
  }

  @Test
  @Tag("slow")
  void clientsAreToldOnlyWhatACorrectStoreCouldTell() throws Exception {
    Seed seed = Seed.of("HistoryTest");
    List<NodeFault> faults = NodeFault.sample(9, seed.part(2));
    run(
        config -> config.withNodes(3, 2, 2),
        new RandomFaults(faults, Duration.ofMillis(1_200), Duration.ofMillis(2_000), seed.part(1)),
        5_000,
        seed,
        false);
  }

  @Test
  @Tag("faults")
  void theLongRunFindsNothingEither() {
    RandomRuns.of("HistoryTest", 1, 6)
        .run(
            seed -> {
              System.out.println("HistoryTest: seed " + seed.value());
              int servers = 2 + (int) (seed.value() & 1);
              boolean threeBrokers = (seed.value() & 2) != 0;
              run(
                  config -> {
                    ProcessesConfig nodes = config.withNodes(3, servers, 2);
                    return threeBrokers ? nodes.withThreeBrokers() : nodes;
                  },
                  new RandomFaults(
                      NodeFault.all(),
                      Duration.ofMillis(2_000),
                      Duration.ofMillis(3_500),
                      seed.part(1)),
                  60_000,
                  seed,
                  true);
            });
  }

  private static void run(
      UnaryOperator<ProcessesConfig> shape,
      RandomFaults faults,
      long leastOperations,
      Seed seed,
      boolean suite)
      throws Exception {
    TestCluster.with(
        "history",
        SHARDS,
        config -> shape.apply(config).withOtherPortsAdvertised(),
        cluster -> {
          cluster.createNamespace("history");
          HistoryRun.Report report =
              new HistoryRun(cluster, "history", SIZE, seed.part(0))
                  .run(history -> faults.inject(cluster), leastOperations, LIMIT);
          System.out.println(report);
          if (suite) {
            Map<String, Integer> count = new TreeMap<>(faults.count());
            RecoveryTimes.FAULTS.forEach((kind, more) -> count.merge(kind, more, Integer::sum));
            FaultSuite.ran(seed.value(), count, report.operations(), report.violations().total());
          }
          assertCorrect(report);
          if (suite) {
            RecoveryTimes.measure(cluster, "history");
          }
          // A copy of a write that was on its way may still arrive, at one replica first.
          Awaitility.await("replicas are equal")
              .atMost(Duration.ofSeconds(60))
              .untilAsserted(() -> assertTrue(Replicas.assertEqual(cluster) > 0));
        });
  }

  private static void assertCorrect(HistoryRun.Report report) {
    assertEquals(0, report.violations().total(), report.violations().toString());
    assertEquals(List.of(), report.outcomes().unexpected());
    assertEveryLevelWasRead(report.outcomes());
    assertTrue(report.outcomes().count("keyed write") > 0, report.outcomes()::toString);
  }

  private static void assertEveryLevelWasRead(Outcomes outcomes) {
    for (String what :
        List.of(
            "write",
            "conditional write",
            "condition not met",
            "read LINEARIZABLE",
            "read SESSION",
            "read BOUNDED",
            "read EVENTUAL")) {
      assertTrue(outcomes.count(what) > 100, what + ": " + outcomes);
    }
  }
}
