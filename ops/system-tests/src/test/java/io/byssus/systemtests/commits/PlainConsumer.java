package io.byssus.systemtests.commits;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;

/** Reads committed records with Kafka's own client. For one thread. */
final class PlainConsumer implements AutoCloseable {
  private final KafkaConsumer<String, String> consumer;

  PlainConsumer(String kafka) {
    consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", kafka, "isolation.level", "read_committed"),
            new StringDeserializer(),
            new StringDeserializer());
  }

  /** The end offsets of all partitions of some topics. */
  Map<TopicPartition, Long> ends(Predicate<String> topics) {
    List<TopicPartition> partitions =
        consumer.listTopics().values().stream()
            .flatMap(List::stream)
            .filter(info -> topics.test(info.topic()))
            .map(info -> new TopicPartition(info.topic(), info.partition()))
            .toList();
    return new HashMap<>(consumer.endOffsets(partitions));
  }

  /** Reads some topics from their start to at least their present end. */
  void read(Predicate<String> topics, Consumer<ConsumerRecord<String, String>> visitor) {
    Map<TopicPartition, Long> ends = ends(topics);
    consumer.assign(ends.keySet());
    consumer.seekToBeginning(ends.keySet());
    Awaitility.await()
        .atMost(WalletGraph.TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              consumer.poll(Duration.ofMillis(100)).forEach(visitor);
              return ends.keySet().stream().allMatch(p -> consumer.position(p) >= ends.get(p));
            });
  }

  @Override
  public void close() {
    consumer.close();
  }
}
