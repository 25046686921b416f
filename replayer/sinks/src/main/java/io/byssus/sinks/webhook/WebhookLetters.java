package io.byssus.sinks.webhook;

import io.byssus.model.ByssusException;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.SinkLetters;
import io.byssus.sinks.SinkNames;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.Header;

/** Finds the dead letters of a webhook, and the topics in which their replays are requested. */
final class WebhookLetters {
  /** The header that names the topic in which a letter's replay is requested. */
  static final String REPLAY_TOPIC = "replay-topic";

  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  private WebhookLetters() {}

  /**
   * The topic of a generation's letters. The generations of a notifying webhook share the topic of
   * their series.
   *
   * @throws ByssusException LOG_UNAVAILABLE
   */
  static String topic(KafkaClients kafka, SinkNames sink) {
    var names = new WebhookNames(sink.cluster(), sink.sink());
    try (Topics topics = kafka.topics(sink.cluster(), TIMEOUT)) {
      return new GenerationMarks(names, topics, kafka)
          .series(sink.generation())
          .filter(series -> topics.describe(WebhookNames.replays(names.sender(series))).isPresent())
          .map(names::deadLetters)
          .orElseGet(sink::deadLetters);
    } catch (KafkaException e) {
      throw SinkLetters.unavailable(e);
    }
  }

  /**
   * The topic in which a letter's replay is requested. A letter without the header is a response
   * that the namespace of a storing webhook refused, and its request is sent again.
   */
  static String replayTopic(SinkNames sink, ConsumerRecord<byte[], byte[]> letter) {
    Header header = letter.headers().lastHeader(REPLAY_TOPIC);
    return header != null
        ? new String(header.value(), StandardCharsets.UTF_8)
        : WebhookNames.replays(
            new WebhookNames(sink.cluster(), sink.sink()).caller(sink.generation()));
  }
}
