package io.byssus.engine.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class SinkTopicsTest {
  private static final TableName ORDERS = new TableName("shop", "orders");
  private static final TableName ITEMS = new TableName("shop", "items");
  private static final ChangeTopics NAMES = ChangeTopics.of("test", "shop", 1);

  /** By default, the heartbeat thread discards the cached metadata once no broker is reachable. */
  private static final Map<String, Object> CONSUMER =
      Map.of("group.id", "sink", "metadata.recovery.strategy", "none");

  @Test
  void aFixedSetIsListedOnlyUntilAllItsTopicsAreFound(@TempDir Path folder) throws Exception {
    SinkTopics selected = SinkTopics.of(NAMES, Set.of(ORDERS, ITEMS));
    var orders = new TopicPartition(NAMES.topic(ORDERS), 0);
    var items = new TopicPartition(NAMES.topic(ITEMS), 0);
    try (EmbeddedKafka kafka = EmbeddedKafka.start(folder)) {
      var clients = new KafkaClients(kafka.bootstrapServers());
      try (Topics topics = clients.topics("test");
          var consumer = clients.consumer("sink", CONSUMER)) {
        topics.create(NAMES.topic(new TableName("shop", "unselected")), 1, Map.of());
        topics.create(orders.topic(), 1, Map.of());
        assertEquals(Set.of(orders), selected.partitions(consumer));

        consumer.subscribe(Set.of(orders.topic()));
        topics.create(items.topic(), 1, Map.of());
        assertEquals(Set.of(orders, items), selected.partitions(consumer));

        consumer.subscribe(Set.of(orders.topic(), items.topic()));
        Awaitility.await()
            .atMost(Duration.ofMinutes(1))
            .pollInSameThread()
            .until(
                () -> {
                  consumer.poll(Duration.ofMillis(100));
                  return consumer.assignment().size() == 2;
                });
        kafka.close();
        // A request would now time out.
        assertEquals(Set.of(orders, items), selected.partitions(consumer));
        consumer.close(CloseOptions.timeout(Duration.ZERO));
      }
    }
  }
}
