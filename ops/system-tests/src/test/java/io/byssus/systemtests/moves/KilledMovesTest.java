package io.byssus.systemtests.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.Replicas;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The control plane's leader, the source or the target of a move dies while shards move. */
@Tag("slow")
final class KilledMovesTest {
  private static final int SHARDS = 6;
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final List<String> SERVERS =
      List.of("server-1", "server-2", "server-3", "server-4");

  private enum Victim {
    LEADER,
    SOURCE,
    TARGET
  }

  @Test
  void everyMoveEndsAndNothingIsLostIfEachPartyDiesOnce() throws Exception {
    // The delay is short, so that each of the few kills interrupts its move.
    run(1, Duration.ofMillis(300));
  }

  @Test
  @Tag("faults")
  void everyMoveEndsAndNothingIsLostWhoeverDies() throws Exception {
    run(4, Duration.ofMillis(2_500));
  }

  /** Each kill follows the start of a move by at most {@code maxDelay}. */
  private static void run(int killsPerVictim, Duration maxDelay) throws Exception {
    RandomGenerator random = Seed.of("KilledMovesTest").random();
    List<Victim> victims = new ArrayList<>();
    for (int i = 0; i < killsPerVictim; i++) {
      Collections.addAll(victims, Victim.values());
    }
    Collections.shuffle(victims, new Random(random.nextLong()));
    TestCluster.with(
        "killed-moves",
        SHARDS,
        config -> config.withNodes(3, 4, 1).withEmbedded(NodeRole.KAFKA, NodeRole.DISPATCHER),
        cluster -> {
          cluster.createNamespace("moving");
          try (ByssusClient client = cluster.client().build();
              SteadyCalls calls = new SteadyCalls(client, "moving")) {
            calls.start();
            List<OperationDescription> moves = new ArrayList<>();
            int interrupted = 0;
            for (Victim victim : victims) {
              OperationDescription move = RandomMoves.start(client, SERVERS, random);
              moves.add(move);
              TimeUnit.MILLISECONDS.sleep(random.nextLong(maxDelay.toMillis()));
              if (client.operations().list(true).stream().anyMatch(it -> it.id() == move.id())) {
                interrupted++;
              }
              killAndRestart(cluster, node(cluster, move, victim), random);
            }
            for (OperationDescription move : moves) {
              OperationDescription ended = client.operations().await(move.id(), step -> {});
              assertEquals(OperationState.SUCCEEDED, ended.state(), ended::toString);
            }
            Awaitility.await("every shard has two replicas that are caught up")
                .atMost(LIMIT)
                .until(() -> client.admin().listShards().stream().allMatch(RandomMoves::isSettled));
            calls.stopAndCompare();
            System.out.printf(
                "killed moves: kills=%d interrupted=%d lost=%d calls=%d%n",
                victims.size(), interrupted, calls.lost().size(), calls.times().calls());
            assertEquals(List.of(), calls.lost());
            assertEquals(SteadyCalls.RECORDS, Replicas.assertEqual(cluster));
          }
        });
  }

  private static String node(TestCluster cluster, OperationDescription move, Victim victim) {
    return switch (victim) {
      case LEADER -> cluster.leader().orElse("control-plane-1");
      case SOURCE -> move.arguments().get("from");
      case TARGET -> move.arguments().get("to");
    };
  }

  private static void killAndRestart(TestCluster cluster, String node, RandomGenerator random)
      throws Exception {
    ClusterProcesses processes = cluster.processes();
    processes.process(node).kill();
    TimeUnit.MILLISECONDS.sleep(random.nextInt(3_000));
    processes.start(node);
    processes.awaitServing(node, LIMIT);
  }
}
