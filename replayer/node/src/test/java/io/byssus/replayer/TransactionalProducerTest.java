package io.byssus.replayer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.LibraryField;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.TransactionalProducer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.internals.ProducerMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The runtime module, which holds the class under test, has no Kafka broker for its tests. */
@Tag("slow")
final class TransactionalProducerTest {
  private static final TopicPartition INPUT = new TopicPartition("input", 0);

  @Test
  void offsetsAreCommittedAfterTheirTopicWasCreatedAgain(@TempDir Path folder) throws IOException {
    try (var broker = EmbeddedKafka.start(folder)) {
      var kafka = new KafkaClients(broker.bootstrapServers());
      try (Topics topics = kafka.topics("test");
          var consumer = kafka.consumer("test", Map.of("group.id", "group"));
          var producer =
              kafka.transactionalProducer("test", Map.of("metadata.max.age.ms", 300_000))) {
        topics.create(INPUT.topic(), 1, Map.of());
        producer.initTransactions();
        commit(producer, consumer.groupMetadata(), 10);

        topics.delete(INPUT.topic()::equals);
        topics.create(INPUT.topic(), 1, Map.of());
        commit(producer, consumer.groupMetadata(), 3);

        assertEquals(3, consumer.committed(Set.of(INPUT)).get(INPUT).offset());
        // By default, a broker creates each topic whose metadata a producer requests.
        assertFalse(metadata(producer).containsTopic(INPUT.topic()));
      }
    }
  }

  private static void commit(
      TransactionalProducer producer, ConsumerGroupMetadata group, long offset) {
    var offsets = Map.of(INPUT, new OffsetAndMetadata(offset));
    producer.inTransaction(() -> producer.sendOffsetsToTransaction(offsets, group));
  }

  private static ProducerMetadata metadata(TransactionalProducer producer) {
    return (ProducerMetadata)
        new LibraryField(KafkaProducer.class, "metadata").get(producer).orElseThrow();
  }
}
