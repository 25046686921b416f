package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.sinks.SinkLetters;
import io.byssus.sinks.tracking.ExpiringCopy;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class WebhookLettersTest {
  private static final WebhookNames NAMES = new WebhookNames("c", "scores");

  @Test
  void aResponseThatTheNamespaceRefusedIsReplayedByTheCaller() {
    assertEquals(
        Optional.of(WebhookNames.replays(NAMES.caller(3))),
        replays("scores", NAMES.results().topic("c", 3)));
  }

  @Test
  void theLettersOfOtherSinksAreNotReplayedByACaller() {
    assertEquals(Optional.empty(), replays("copy", NAMES.results().topic("c", 3)));
    String copy = ExpiringCopy.topics("c.sink.copy.3.expiry").topic(NAMES.results().table());
    assertEquals(Optional.empty(), replays("copy", copy));
  }

  private static Optional<String> replays(String sink, String origin) {
    String topic = SinkLetters.topic("c", sink, 3);
    var letter = new ConsumerRecord<byte[], byte[]>(topic, 0, 0, new byte[0], null);
    letter.headers().add("topic", origin.getBytes(UTF_8));
    return SinkLetters.webhookReplays(topic, letter);
  }
}
