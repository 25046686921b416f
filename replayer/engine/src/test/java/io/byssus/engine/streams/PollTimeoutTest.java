package io.byssus.engine.streams;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.ports.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PollTimeoutTest {
  private static final Duration USUAL = Duration.ofMillis(100);

  private final PollTimeout timeout = new PollTimeout();

  @Test
  void pollsAreShortOnlyUntilTheCommitIsDue() {
    long due = StreamsSettings.COMMIT_INTERVAL.toNanos();
    assertEquals(USUAL, timeout.of(USUAL, 0));
    timeout.received(0);
    assertEquals(PollTimeout.SHORT, timeout.of(USUAL, due));
    assertEquals(USUAL, timeout.of(USUAL, due + 1));
  }

  @Test
  void aThreadThatAwaitsARebalanceDoesNotSpin() {
    assertEquals(PollTimeout.SHORT, timeout.of(Duration.ZERO, 0));
  }

  @Test
  @Tag("integration")
  void aClosingThreadBlocksInEachPoll(@TempDir Path state) {
    var whileClosing = new CompletableFuture<Duration>();
    var clients =
        new DefaultKafkaClientSupplier() {
          @Override
          public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
            var bytes = new ByteArrayDeserializer();
            return new KafkaConsumer<>(config, bytes, bytes) {
              @Override
              public void close(CloseOptions options) {
                whileClosing.complete(timeout.of(Duration.ZERO, 0));
                super.close(options);
              }
            };
          }
        };
    var builder = new StreamsBuilder();
    builder.stream("input");
    var settings =
        Map.of(
            StreamsConfig.APPLICATION_ID_CONFIG,
            "closing",
            StreamsConfig.BOOTSTRAP_SERVERS_CONFIG,
            "127.0.0.1:" + FreePorts.nextUntilExit(),
            StreamsConfig.STATE_DIR_CONFIG,
            state.toString());
    try (var streams = new KafkaStreams(builder.build(), new StreamsConfig(settings), clients)) {
      streams.start();
      await().until(() -> streams.state() == KafkaStreams.State.REBALANCING);
    }
    assertEquals(PollTimeout.SHORT, whileClosing.getNow(null));
  }
}
