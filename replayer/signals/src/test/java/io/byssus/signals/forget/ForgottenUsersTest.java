package io.byssus.signals.forget;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class ForgottenUsersTest {
  /** Every read takes longer than this. */
  private static final Duration AGE = Duration.ofNanos(1);

  @Test
  void theEventsOfOnePollShareAReadThatIsSlowerThanTheAge(@TempDir Path folder) throws Exception {
    try (var broker = EmbeddedKafka.start(folder)) {
      var kafka = new KafkaClients(broker.bootstrapServers());
      try (Topics topics = kafka.topics("test");
          var producer = kafka.producer("test", Map.of())) {
        String topic = ForgottenUsers.partition("test").topic();
        topics.create(topic, 1, Map.of());
        var users = new ForgottenUsers();
        long polledNanos = System.nanoTime();
        users.refresh(AGE, polledNanos, kafka, topics, "test");
        producer
            .send(new ProducerRecord<>(topic, "ada".getBytes(UTF_8), "7".getBytes(UTF_8)))
            .get();

        users.refresh(AGE, polledNanos, kafka, topics, "test");
        assertEquals(Long.MIN_VALUE, users.untilMs("ada"));

        users.refresh(AGE, System.nanoTime(), kafka, topics, "test");
        assertEquals(7, users.untilMs("ada"));
      }
    }
  }
}
