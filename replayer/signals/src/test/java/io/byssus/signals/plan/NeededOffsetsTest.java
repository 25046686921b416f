package io.byssus.signals.plan;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.engine.OffsetBackup;
import io.byssus.expressions.JsonValues;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.topology.Retraction;
import io.byssus.tables.plan.GenerationPlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rebuild is withheld only if Kafka has deleted events that a served result may need. */
@Tag("integration")
final class NeededOffsetsTest {
  private static final SignalNames NAMES =
      new SignalNames("test", new DefinitionName("Signal", "pages"), 1);
  private static final long NOW = System.currentTimeMillis();
  private static final long OLD = NOW - Duration.ofDays(3).toMillis();
  private static final long KEPT = NOW - Duration.ofMinutes(10).toMillis();
  private static final long FOREVER = Long.MIN_VALUE;

  @TempDir private static Path folder;
  private static EmbeddedKafka broker;
  private static KafkaClients kafka;
  private static Topics topics;
  private static Producer<byte[], byte[]> producer;

  private final NeededOffsets generation = new NeededOffsets(topics, kafka, NAMES, Map.of());

  @BeforeAll
  static void start() throws Exception {
    broker = EmbeddedKafka.start(folder);
    kafka = new KafkaClients(broker.bootstrapServers());
    topics = kafka.topics("test");
    producer = kafka.producer("test", Map.of("enable.idempotence", false));
  }

  @AfterAll
  static void stop() {
    producer.close();
    topics.close();
    broker.close();
  }

  private static List<TopicPartition> create(String topic, int partitions) {
    return topics.create(topic, partitions, Map.of("retention.ms", "-1"));
  }

  private static void send(TopicPartition to, long... times) {
    for (long time : times) {
      var event = new ProducerRecord<>(to.topic(), to.partition(), time, new byte[1], new byte[1]);
      Topics.get(producer.send(event), "send");
    }
  }

  private static void deleteBefore(TopicPartition partition, long offset) {
    var records = Map.of(partition, RecordsToDelete.beforeOffset(offset));
    Topics.get(topics.admin().deleteRecords(records).all(), "delete");
  }

  /** As the next generation finds it, which shares no memory with the serving one. */
  private static boolean isLost(String topic, long keptMs) {
    return isLost(topic, keptMs, Map.of());
  }

  private static boolean isLost(String topic, long keptMs, Map<String, List<Long>> starts) {
    return new NeededOffsets(topics, kafka, NAMES, starts).areDeleted(topic, keptMs, true);
  }

  @Test
  void partitionsThatAreEmptyOrCompleteHaveLostNothing() {
    List<TopicPartition> partitions = create("gaps", 3);
    send(partitions.get(0), OLD, OLD, NOW, NOW);
    send(partitions.get(1), NOW);
    deleteBefore(partitions.get(0), 1);
    assertFalse(isLost("gaps", KEPT));
    assertTrue(isLost("gaps", FOREVER));

    deleteBefore(partitions.get(0), 3);
    assertTrue(isLost("gaps", KEPT));
  }

  @Test
  void anIdlePartitionMayLoseItsExpiredEvents() {
    TopicPartition partition = create("idle", 1).get(0);
    send(partition, OLD, OLD);
    generation.recordIdle("idle", KEPT);
    send(partition, NOW);
    generation.recordIdle("idle", KEPT);
    deleteBefore(partition, 2);
    assertFalse(isLost("idle", KEPT));

    deleteBefore(partition, 3);
    generation.recordIdle("idle", KEPT);
    assertTrue(isLost("idle", KEPT));
  }

  @Test
  void eventsThatTheServingGenerationNeverReadAreNotNeeded() {
    TopicPartition partition = create("late", 1).get(0);
    send(partition, NOW, NOW);
    deleteBefore(partition, 1);
    var planned =
        new SignalDecisions(
            Retraction.NONE,
            Inheritance.NONE,
            false,
            NeededOffsets.starts(topics, List.of("late")));
    Map<String, Object> stored = JsonValues.readObject(JsonValues.write(planned.toJson()));
    var starts = SignalDecisions.of(GenerationPlan.of(Optional.empty(), stored)).starts();
    assertFalse(isLost("late", FOREVER, starts));
    deleteBefore(partition, 2);
    assertTrue(isLost("late", FOREVER, starts));
  }

  @Test
  void eventsThatWereProcessedLongAgoAreNotNeeded() {
    TopicPartition partition = create("emptied", 1).get(0);
    send(partition, NOW);
    var backup = new OffsetBackup(kafka, "test", NAMES.application());
    assertTrue(backup.saved(NAMES.application(), List.of(partition)).isEmpty());
    backup
        .records(NAMES.application(), Map.of(partition, new OffsetAndMetadata(1)))
        .forEach(commit -> Topics.get(producer.send(commit), "commit"));
    deleteBefore(partition, 1);

    assertTrue(isLost("emptied", KEPT));
    assertFalse(isLost("emptied", System.currentTimeMillis()));
  }
}
