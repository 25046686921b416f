package io.byssus.replayer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.replayer.connectors.ConnectorFamily;
import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.node.NodeRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A connector that does not come with Byssus, from its definition to its records. */
@Tag("slow")
class ConnectorDefinitionTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final HostPort ANY = new HostPort("127.0.0.1", 0);

  @TempDir Path folder;

  @Test
  void aChangedConnectorOfOthersGoesOnFromWhereItWas() throws Exception {
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    PluginJar.write(plugins);
    try (EmbeddedKafka kafka = EmbeddedKafka.start(folder.resolve("kafka"));
        FakeControlPlane controlPlane = new FakeControlPlane()) {
      ReplayerConfig config =
          new ReplayerConfig(
              "replayer-1",
              Map.of(),
              new ProcessConfig(ANY, ANY, ANY, Optional.empty()),
              List.of(controlPlane.address()),
              new KafkaClients(kafka.bootstrapServers()),
              Optional.empty(),
              Optional.of(plugins),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Duration.ofMinutes(5),
              0);
      ReplayerAssembly replayer = new ReplayerAssembly(config, List.of(new ConnectorFamily()));
      controlPlane.store("Connector", "count", 1, GenerationState.SERVING, yaml("old"));
      try (NodeRuntime node = new NodeRuntime().start(replayer)) {
        await()
            .atMost(LIMIT)
            .ignoreExceptionsInstanceOf(RetriableException.class)
            .until(() -> records(kafka).size() > 10);
        await().atMost(LIMIT).until(() -> controlPlane.reported.get(1).getReady());
        controlPlane.store("Connector", "count", 2, GenerationState.BUILDING, yaml("new"));
        await().atMost(LIMIT).until(() -> last(kafka).key().equals("\"new\""));
      }
      List<String> counted = records(kafka).stream().map(ConsumerRecord::value).toList();
      assertEquals(
          LongStream.rangeClosed(1, counted.size()).mapToObj(Long::toString).toList(), counted);
    }
  }

  private static String yaml(String word) {
    return """
    apiVersion: byssus/v1
    kind: Connector
    metadata: {name: count}
    spec:
      class: %s
      config:
        tasks.max: 1
        word: %s
        topic.creation.default.partitions: 1
        topic.creation.default.replication.factor: -1
    """
        .formatted(PluginJar.CONNECTOR, word);
  }

  private static ConsumerRecord<String, String> last(EmbeddedKafka kafka) {
    List<ConsumerRecord<String, String>> all = records(kafka);
    return all.get(all.size() - 1);
  }

  private static List<ConsumerRecord<String, String>> records(EmbeddedKafka kafka) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", kafka.bootstrapServers(), "isolation.level", "read_committed");
    TopicPartition partition = new TopicPartition("counted", 0);
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      while (consumer.position(partition) < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
      }
    }
    return records;
  }
}
