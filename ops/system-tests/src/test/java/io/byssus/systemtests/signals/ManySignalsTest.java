package io.byssus.systemtests.signals;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replayer runs 20 definitions that keep the events of each user, and has less than 1 GiB. */
@Tag("faults")
final class ManySignalsTest {
  private static final int DEFINITIONS = 20;
  private static final int USERS = 500;
  private static final int EVENTS = 8_000;
  private static final long MOST_KIBIBYTES = 1 << 20;
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final String SESSION =
      """
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: visits-%d}
      spec: {partitions: 4, topic: visits, id: event.id, gap: 1h, values: [{name: ids, compute: last, of: event.id}]}
      ---
      """;

  private static List<String> events(int from) {
    return IntStream.range(from, from + 1_000)
        .mapToObj(
            id ->
                "{\"user\":\"user-%d\",\"time\":%d,\"id\":%d}"
                    .formatted(id % USERS, 1_700_000_000_000L + id, id))
        .toList();
  }

  @Test
  void twentySessionsFitIntoAGibibyte() throws Exception {
    TestCluster.with(
        "many-signals",
        4,
        config ->
            config
                .withNodes(1, 1, 1)
                .withReplayers(1)
                .withJvm(NodeRole.REPLAYER, JvmShape.longLived(450)),
        cluster -> {
          ChildProcess replayer = cluster.processes().process("replayer-1");
          try (ByssusClient client = cluster.client().build()) {
            long began = System.nanoTime();
            client
                .definitions()
                .apply(
                    IntStream.range(0, DEFINITIONS)
                        .mapToObj(SESSION::formatted)
                        .collect(Collectors.joining()));
            for (int from = 0; from < EVENTS; from += 1_000) {
              client.signals().send("visits", events(from));
            }
            for (int i = 0; i < DEFINITIONS; i++) {
              String name = "visits-" + i;
              Awaitility.await(name)
                  .atMost(LIMIT)
                  .pollInterval(Duration.ofMillis(500))
                  .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
                  .until(() -> isComplete(client, name));
            }
            long kibibytes = highestResident(replayer);
            System.out.printf(
                "%d definitions, %,d events through each in %.1f s: the replayer had %,d MiB at"
                    + " most%n",
                DEFINITIONS, EVENTS, (System.nanoTime() - began) / 1e9, kibibytes >> 10);
            assertTrue(kibibytes < MOST_KIBIBYTES, kibibytes + " KiB");
          }
        });
  }

  private static boolean isComplete(ByssusClient client, String name) {
    String count = "\"count\":" + EVENTS / USERS;
    return IntStream.range(0, USERS)
        .filter(user -> user % 50 == 0)
        .allMatch(
            user ->
                client
                    .signals()
                    .session(name, "user-" + user)
                    .filter(session -> session.value().contains(count))
                    .isPresent());
  }

  private static long highestResident(ChildProcess process) throws Exception {
    return Files.readAllLines(Path.of("/proc", "" + process.pid(), "status")).stream()
        .filter(line -> line.startsWith("VmHWM"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .findFirst()
        .orElseThrow();
  }
}
