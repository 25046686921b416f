package io.byssus.signals.forget;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;

/** Adds users to the list of {@link ForgottenUsers}. */
public record ForgetRequestWriter(KafkaClients kafka, Supplier<String> clusterName, Clock clock) {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration WRITE_TIME = Duration.ofSeconds(1);
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(1);
  private static final int ATTEMPTS = 3;

  /**
   * Stores the request.
   *
   * @return the time up to which the users' events do not count, a few seconds from now
   * @throws ByssusException LOG_UNAVAILABLE
   */
  public long forget(List<String> users) {
    String topic = ForgottenUsers.partition(clusterName.get()).topic();
    try (Topics topics = kafka.topics(clusterName.get(), TIMEOUT);
        var producer = kafka.producer("byssus-forget", TIMEOUT, Map.of())) {
      topics.create(topic, 1, Map.of("cleanup.policy", "compact", "retention.ms", "-1"));
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        long deadlineMs = clock.millis() + WRITE_TIME.toMillis();
        long untilMs = deadlineMs + ForgottenUsers.MAX_AGE.plus(CLOCK_SKEW).toMillis();
        byte[] value = String.valueOf(untilMs).getBytes(UTF_8);
        users.stream()
            .map(user -> producer.send(new ProducerRecord<>(topic, 0, user.getBytes(UTF_8), value)))
            .toList()
            .forEach(sent -> Topics.get(sent, "write to " + topic));
        if (clock.millis() <= deadlineMs) {
          return untilMs;
        }
      }
      throw new KafkaException(
          "every attempt to write to " + topic + " exceeded the time limit of one second");
    } catch (KafkaException e) {
      throw new ByssusException(
          ErrorCode.LOG_UNAVAILABLE,
          "the request to forget the users may have been stored only in part: "
              + e.getMessage()
              + "; try again",
          e);
    }
  }
}
