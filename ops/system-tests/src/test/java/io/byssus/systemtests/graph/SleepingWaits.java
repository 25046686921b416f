package io.byssus.systemtests.graph;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.Key;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.systemtests.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Reads with {@code After.now()} of the definitions of {@link SleepingDefinitionsTest}. */
final class SleepingWaits {
  private static final After NOW = After.now().withTimeout(Duration.ofMinutes(1));

  private SleepingWaits() {}

  /** Waits without a new commit write nothing to the topics of the aggregate and the view. */
  static void checkNothingIsWritten(TestCluster cluster, ByssusClient client, int total) {
    try (var topics = new KafkaClients(cluster.kafka()).topics("")) {
      List<TopicPartition> partitions =
          topics.names().stream()
              .filter(name -> name.contains(".totals.") || name.contains(".pages."))
              .flatMap(name -> topics.partitions(name).stream())
              .toList();
      assertTrue(partitions.toString().contains("by-user"), partitions.toString());
      Map<TopicPartition, Long> before = topics.ends(partitions);
      checkTotal(client, total);
      assertTrue(client.views().get("pages", Key.of("1"), NOW).isPresent());
      assertEquals(before, topics.ends(partitions));
    }
    String refusal =
        assertThrows(
                InvalidRequestException.class,
                () -> client.signals().after(NOW).session("visits", "ada"))
            .getMessage();
    assertTrue(refusal.contains("does not derive from PostgreSQL, MySQL or MariaDB"), refusal);
  }

  static void checkTotal(ByssusClient client, int total) {
    assertEquals(
        "{\"count\":1,\"n\":" + total + "}",
        client.signals().after(NOW).values("totals", "1").values());
  }
}
