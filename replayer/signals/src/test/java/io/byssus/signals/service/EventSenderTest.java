package io.byssus.signals.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sending to a topic that is missing or refuses events, with a real broker. */
@Tag("integration")
final class EventSenderTest {
  private static final List<byte[]> EVENTS = Collections.nCopies(1_000, new byte[1]);

  @TempDir private static Path folder;
  private static EmbeddedKafka broker;
  private static KafkaClients kafka;

  @BeforeAll
  static void start() throws Exception {
    broker = EmbeddedKafka.start(folder);
    kafka = new KafkaClients(broker.bootstrapServers());
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void aDeletedTopicIsCreatedAgainAfterOneFailure() throws Exception {
    try (Topics topics = kafka.topics("test");
        var sender = new EventSender(kafka, () -> "test", topic -> {}, Duration.ofSeconds(5))) {
      sender.send("taps", EVENTS, Optional.empty());
      topics.delete("taps"::equals);
      var failure =
          assertThrows(ByssusException.class, () -> sender.send("taps", EVENTS, Optional.empty()));
      assertEquals(ErrorCode.LOG_UNAVAILABLE, failure.code());
      sender.send("taps", EVENTS, Optional.empty());
      assertEquals(
          EVENTS.size(),
          topics.ends(topics.partitions("taps")).values().stream().mapToLong(end -> end).sum());
    }
  }

  @ParameterizedTest
  @CsvSource({"max.message.bytes,100000", "cleanup.policy,compact"})
  void anEventThatTheTopicAlwaysRefusesIsNotRetryable(String setting, String value) {
    byte[] large = new byte[300_000];
    new Random(1).nextBytes(large);
    try (Topics topics = kafka.topics("test");
        var sender = new EventSender(kafka, () -> "test", topic -> {}, Duration.ofSeconds(30))) {
      topics.create(value, 1, Map.of(setting, value));
      var failure =
          assertThrows(
              ByssusException.class,
              () -> sender.send(value, List.of(new byte[1], large), Optional.empty()));
      assertEquals(ErrorCode.INVALID_REQUEST, failure.code(), failure::getMessage);
    }
  }

  @Test
  void aSendThatBlocksUntilItsTimeoutThrows() {
    try (var producer = kafka.producer("test", Map.of("max.block.ms", 100))) {
      var record = new ProducerRecord<byte[], byte[]>("absent", new byte[1]);
      var failure = assertThrows(KafkaException.class, () -> producer.send(record));
      assertInstanceOf(TimeoutException.class, failure.getCause());
    }
  }
}
