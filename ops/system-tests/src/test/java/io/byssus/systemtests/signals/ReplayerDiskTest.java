package io.byssus.systemtests.signals;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Seed;
import io.byssus.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Results equal a plain computation after the only replayer's files were damaged, and it filled.
 */
@Tag("slow")
final class ReplayerDiskTest {
  private static final String REPLAYER = "replayer-1";
  private static final String REBUILT = "Deleting local state";
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Seed seed = Seed.of("ReplayerDiskTest");
  @TempDir private Path directory;

  @Test
  void resultsAreRightAfterDamageAndAFullDisk() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(directory.resolve("data"), 512)) {
      TestCluster.with(
          "replayer-disk",
          4,
          config ->
              config
                  .withNodes(1, 1, 1)
                  .withReplayers(1)
                  .withSetting(NodeRole.REPLAYER, "data", disk.path().toString())
                  .withEmbeddedExcept(NodeRole.REPLAYER),
          cluster -> {
            var run = new SignalsRun(cluster, 5_000, 500, Map.of(), seed, TIMEOUT);
            int results = run.run(phase -> disturb(cluster, disk, phase));
            System.out.printf("seed %d: %,d results are right%n", seed.value(), results);
            assertFalse(status(cluster).contains("has been paused"));
          });
    }
  }

  private void disturb(TestCluster cluster, SmallDisk disk, int phase) throws Exception {
    ClusterProcesses processes = cluster.processes();
    if (phase == 2) {
      assertTrue(processes.stop(REPLAYER, TIMEOUT));
      damage(disk.path());
      processes.start(REPLAYER);
      processes.awaitServing(REPLAYER, TIMEOUT);
      await()
          .atMost(TIMEOUT)
          .until(() -> Files.readString(processes.process(REPLAYER).log()).contains(REBUILT));
      // The rebuild of the next phase must create stores.
      disk.fill();
    } else if (phase == 3) {
      long pid = processes.process(REPLAYER).pid();
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () -> {
                disk.fill();
                return status(cluster);
              },
              text ->
                  text.contains("the disk of " + REPLAYER + " is full")
                      && text.contains("it resumes when the disk accepts writes"));
      System.out.println(status(cluster));
      disk.free();
      assertEquals(pid, processes.process(REPLAYER).pid());
    }
  }

  /** Flips one byte of each table of the state, and of the cached cluster map. */
  private void damage(Path data) throws IOException {
    var random = seed.part(9).random();
    try (Stream<Path> files = Files.walk(data)) {
      List<Path> chosen =
          files
              .filter(file -> file.toString().matches(".*(\\.sst|/cluster-map)"))
              .sorted()
              .toList();
      assertTrue(chosen.size() > 1, "the replayer has stored no state");
      for (Path file : chosen) {
        byte[] bytes = Files.readAllBytes(file);
        bytes[random.nextInt(bytes.length)] ^= 0x55;
        Files.write(file, bytes);
      }
    }
  }

  private static String status(TestCluster cluster) {
    String dispatcher = cluster.processes().addresses(NodeRole.DISPATCHER).get(0);
    return CommandResult.run("admin status --endpoint " + dispatcher).output();
  }
}
