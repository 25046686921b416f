package io.byssus.sinks;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.BatchCarrier;
import io.byssus.engine.feed.SinkLoop;
import io.byssus.engine.feed.SinkTopics;
import io.byssus.engine.letters.DeadLetters;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(120)
final class SinkWakeUpTest {
  private static final TableName ORDERS = new TableName("shop", "orders");
  private static final ChangeTopics TOPICS = ChangeTopics.of("test", "shop", 1);
  private static final String GROUP = new SinkNames("test", "shop", 2).group();

  private static final class NoDeadLetters implements DeadLetters {
    @Override
    public CompletableFuture<Void> append(ConsumerRecord<byte[], byte[]> record, String why) {
      return CompletableFuture.failedFuture(new AssertionError(why));
    }

    @Override
    public void close() {}
  }

  @Test
  void theEndOfTheFirstLoadIsAnnouncedLongBeforeTheNextPeriodicCheck(@TempDir Path folder)
      throws Exception {
    var mirror = new InMemoryMirror();
    var announced = new CompletableFuture<Map<String, String>>();
    try (EmbeddedKafka broker = EmbeddedKafka.start(folder)) {
      var kafka = new KafkaClients(broker.bootstrapServers());
      try (var loop = loop(kafka, mirror)) {
        loop.feed().onReady(() -> announced.complete(Map.copyOf(mirror.rows(ORDERS))));
        loop.start();
        try (var orders = new SourceTopic(broker.bootstrapServers(), TOPICS, ORDERS)) {
          orders.put(1, 2);
          await().atMost(Duration.ofMinutes(1)).until(() -> mirror.rows(ORDERS).size() == 2);
          assertFalse(announced.isDone());

          orders.put(3);
          orders.endSnapshot(new long[SourceTopic.PARTITIONS]);

          assertEquals(Set.of("1", "2", "3"), announced.get().keySet());
        }
      }
    }
  }

  @Test
  void anIdlePollEndsForAssignedPartitionsAndForAClose(@TempDir Path folder) throws Exception {
    var mirror = new InMemoryMirror();
    try (EmbeddedKafka broker = EmbeddedKafka.start(folder);
        var orders = new SourceTopic(broker.bootstrapServers(), TOPICS, ORDERS)) {
      var kafka = new KafkaClients(broker.bootstrapServers());
      orders.endSnapshot(new long[SourceTopic.PARTITIONS]);
      try (var first = loop(kafka, mirror)) {
        first.start();
        await().atMost(Duration.ofMinutes(1)).until(first.feed()::ready);
      }
      // The group is ready, so this loop receives its partitions in a poll of several hours.
      try (var second = loop(kafka, mirror)) {
        second.start();
        await().atMost(Duration.ofMinutes(1)).until(second.feed()::ready);
        orders.put(1, 2, 3, 4, 5, 6, 7, 8);
        await().atMost(Duration.ofMinutes(1)).until(() -> mirror.rows(ORDERS).size() == 8);
      }
      assertTrue(
          Thread.getAllStackTraces().keySet().stream()
              .noneMatch(thread -> thread.getName().equals("sink-" + GROUP)));
    }
  }

  /** A loop whose periodic check comes later than the test's end. */
  private static SinkLoop loop(KafkaClients kafka, InMemoryMirror mirror) {
    return new SinkLoop(
        kafka,
        GROUP,
        new OffsetBackup(kafka, "test", GROUP),
        SinkTopics.of(TOPICS, Set.of(ORDERS)),
        new BatchCarrier(mirror, new NoDeadLetters()),
        Clock.systemUTC(),
        Duration.ofHours(1));
  }
}
