package io.byssus.systemtests.signals;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.Metrics;
import io.byssus.systemtests.Retryable;
import io.byssus.systemtests.TestCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Where a replayer dies, another goes on with the copy of the state that it has. */
@Tag("slow")
final class TakeoverTest {
  private static final int USERS = 2_000;
  private static final int EVENTS = 40_000;
  private static final int PARTITIONS = 4;

  /** A copy that is complete still lacks the marks of the last transactions. */
  private static final int MARKS = 100;

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String RESTORED = "byssus_signals_restored_total";
  private static final String STATE = "test.signals.visits.1-users-changelog";

  private static final String SESSION =
      """
      apiVersion: byssus/v1
      kind: Session
      metadata: {name: visits}
      spec: {partitions: 4, topic: visits, id: event.id, gap: 1h}
      """;

  private static List<String> events(int from, int count) {
    return IntStream.range(from, from + count)
        .mapToObj(
            id ->
                "{\"user\":\"user-%d\",\"time\":%d,\"id\":%d}"
                    .formatted(id % USERS, 1_700_000_000_000L + id, id))
        .toList();
  }

  private static void awaitCount(ByssusClient client, int user, int count) {
    Awaitility.await(count + " events of user " + user)
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
        .until(
            () ->
                client
                    .signals()
                    .session("visits", "user-" + user)
                    .filter(session -> session.value().contains("\"count\":" + count))
                    .isPresent());
  }

  @Test
  void hardlyAnyStateIsReadAgain() throws Exception {
    TestCluster.with(
        "takeover",
        4,
        config -> config.withNodes(1, 1, 1).withEmbeddedExcept("replayer-1").withReplayers(2),
        cluster -> {
          try (ByssusClient client = cluster.client().build();
              Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafka()))) {
            client.definitions().apply(SESSION);
            for (int from = 0; from < EVENTS; from += 1_000) {
              client.signals().send("visits", events(from, 1_000));
            }
            for (int user = 0; user < USERS; user += 100) {
              awaitCount(client, user, EVENTS / USERS);
            }
            awaitCopies(cluster);
            double before = metric(cluster, "replayer-2", RESTORED);
            long size = size(admin);

            cluster.processes().process("replayer-1").kill();
            long killed = System.nanoTime();
            client.signals().send("visits", events(EVENTS, 100));
            for (int user = 0; user < 100; user++) {
              awaitCount(client, user, EVENTS / USERS + 1);
            }
            double seconds = (System.nanoTime() - killed) / 1e9;
            double again = metric(cluster, "replayer-2", RESTORED) - before;
            System.out.printf(
                "a replayer took over from one that was killed: %.0f of %,d records of state were"
                    + " read again, results went on for all after %.1f s%n",
                again, size, seconds);
            assertTrue(again < size / 100.0, again + " of " + size);
          }
        });
  }

  /** Each replayer has both stores of all partitions, and lacks no events. */
  private static void awaitCopies(TestCluster cluster) {
    for (String replayer : cluster.processes().nodes(NodeRole.REPLAYER)) {
      Awaitility.await("copies of the state on " + replayer)
          .atMost(LIMIT)
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () ->
                  metric(cluster, replayer, "byssus_signals_state_parts") == 2 * PARTITIONS
                      && metric(cluster, replayer, "byssus_signals_state_lag") < MARKS);
    }
  }

  private static double metric(TestCluster cluster, String node, String name) throws Exception {
    return Metrics.value(cluster.processes().metricsAddress(node), name);
  }

  private static long size(Admin admin) throws Exception {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int p = 0; p < PARTITIONS; p++) {
      ends.put(new TopicPartition(STATE, p), OffsetSpec.latest());
    }
    return admin.listOffsets(ends).all().get().values().stream()
        .mapToLong(ListOffsetsResultInfo::offset)
        .sum();
  }
}
