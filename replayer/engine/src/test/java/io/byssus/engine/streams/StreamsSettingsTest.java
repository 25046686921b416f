package io.byssus.engine.streams;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
final class StreamsSettingsTest {
  @TempDir private static Path folder;
  private static EmbeddedKafka broker;

  @BeforeAll
  static void start() throws IOException {
    broker = EmbeddedKafka.start(folder.resolve("kafka"));
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {13_001, 30_000})
  void anApplicationCommitsWithARaisedFailureTimeout(int millis) throws Exception {
    String name = "raised" + millis;
    var kafka = new KafkaClients(broker.bootstrapServers(), Map.of(), Duration.ofMillis(millis));
    var context =
        new ReplayerContext(
            "test",
            null,
            kafka,
            null,
            null,
            null,
            null,
            folder,
            Optional.empty(),
            Optional.empty(),
            () -> {});
    var config = new StreamsConfig(StreamsSettings.of(context, name, Replication.BROKER_DEFAULT));
    assertEquals(millis, config.getMainConsumerConfigs(name, name, 0).get("session.timeout.ms"));

    var builder = new StreamsBuilder();
    builder.stream(name, Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
        .foreach((key, value) -> {});
    try (Topics topics = kafka.topics("test");
        var producer = kafka.producer("test", Map.of());
        var streams = new KafkaStreams(builder.build(), config)) {
      topics.create(name, 1, Map.of());
      producer.send(new ProducerRecord<>(name, new byte[1])).get();
      streams.start();
      await().atMost(Duration.ofMinutes(2)).until(() -> topics.committed(name).containsValue(1L));
    }
  }
}
