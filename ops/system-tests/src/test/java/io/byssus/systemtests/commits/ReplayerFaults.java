package io.byssus.systemtests.commits;

import io.byssus.cluster.NodeRole;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntSupplier;
import org.awaitility.Awaitility;

/** Alternately kills and pauses a cluster's replayers in turn. */
final class ReplayerFaults {
  private ReplayerFaults() {}

  /**
   * Injects the faults, and describes them.
   *
   * @param between how much {@code progress} must increase before each fault
   */
  static List<String> run(
      TestCluster cluster, Seed seed, int count, IntSupplier progress, int between)
      throws Exception {
    List<String> replayers = new ArrayList<>(cluster.processes().nodes(NodeRole.REPLAYER));
    Collections.shuffle(replayers, new Random(seed.value()));
    List<String> faults = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int next = progress.getAsInt() + between;
      Awaitility.await().atMost(Duration.ofMinutes(10)).until(() -> progress.getAsInt() >= next);
      String victim = replayers.get(i % replayers.size());
      if (i % 2 == 0) {
        cluster.processes().process(victim).kill();
        cluster.processes().start(victim);
      } else {
        cluster.processes().process(victim).suspend();
        // Longer than its groups' sessions, so that it continues as a zombie.
        Await.pause(KafkaClients.MIN_FAILURE_TIMEOUT.multipliedBy(2));
        cluster.processes().process(victim).resume();
      }
      faults.add((i % 2 == 0 ? "killed " : "paused ") + victim);
    }
    return faults;
  }
}
