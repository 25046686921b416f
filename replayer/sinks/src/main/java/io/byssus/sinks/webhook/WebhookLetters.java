package io.byssus.sinks.webhook;

import io.byssus.sinks.SinkNames;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/** Finds the topics in which the replays of a webhook's dead letters are requested. */
final class WebhookLetters {
  /** The header that names the topic in which a letter's replay is requested. */
  static final String REPLAY_TOPIC = "replay-topic";

  private WebhookLetters() {}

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
