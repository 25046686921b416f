package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.sinks.SinkNames;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class WebhookLettersTest {
  private static final WebhookNames NAMES = new WebhookNames("c", "scores");
  private static final SinkNames SINK = new SinkNames("c", "scores", 3);

  @Test
  void aResponseThatTheNamespaceRefusedIsReplayedByTheCaller() {
    assertEquals(WebhookNames.replays(NAMES.caller(3)), WebhookLetters.replayTopic(SINK, letter()));
  }

  @Test
  void aFailedRequestIsReplayedInTheTopicThatItsLetterNames() {
    var letter = letter();
    letter.headers().add(WebhookLetters.REPLAY_TOPIC, "replays".getBytes(UTF_8));
    assertEquals("replays", WebhookLetters.replayTopic(SINK, letter));
  }

  private static ConsumerRecord<byte[], byte[]> letter() {
    var letter = new ConsumerRecord<byte[], byte[]>(SINK.deadLetters(), 0, 0, new byte[0], null);
    letter.headers().add("topic", NAMES.results().topic("c", 3).getBytes(UTF_8));
    return letter;
  }
}
