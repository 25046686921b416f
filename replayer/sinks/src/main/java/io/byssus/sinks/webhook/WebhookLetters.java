package io.byssus.sinks.webhook;

import io.byssus.model.ByssusException;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.SinkLetters;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;

/** Finds the dead letters of a notifying webhook, which all generations of its series share. */
public final class WebhookLetters {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  private WebhookLetters() {}

  /**
   * The topic of a generation's series; empty for any other kind of sink.
   *
   * @throws ByssusException LOG_UNAVAILABLE
   */
  public static Optional<String> topic(
      KafkaClients kafka, String cluster, String sink, int generation) {
    var names = new WebhookNames(cluster, sink);
    try (Topics topics = kafka.topics(cluster, TIMEOUT)) {
      return new GenerationMarks(names, topics, kafka)
          .series(generation)
          .filter(series -> topics.describe(WebhookNames.replays(names.sender(series))).isPresent())
          .map(names::deadLetters);
    } catch (KafkaException e) {
      throw SinkLetters.unavailable(e);
    }
  }
}
