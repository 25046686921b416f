package io.byssus.engine.streams;

import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.byssus.engine.OffsetBackup;
import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class BackupClientsTest {
  private static final int RECORDS = 500;

  /** Longer than the time between two polls. */
  private static final Duration WAIT = Duration.ofMillis(1_200);

  private final AtomicBoolean polled = new AtomicBoolean();
  private final AtomicBoolean waited = new AtomicBoolean();
  private final AtomicInteger processed = new AtomicInteger();

  /** One record for each poll would take ten minutes. */
  @Test
  void aThreadThatWaitsAfterEachPollStillProcessesItsBuffer(@TempDir Path folder) throws Exception {
    try (var broker = EmbeddedKafka.start(folder.resolve("kafka"))) {
      var kafka = new KafkaClients(broker.bootstrapServers());
      try (Topics topics = kafka.topics("test");
          var producer = kafka.producer("input", Map.of())) {
        topics.create("input", 1, Map.of());
        for (int i = 0; i < RECORDS; i++) {
          var _ = producer.send(new ProducerRecord<>("input", new byte[1]));
        }
      }
      var builder = new StreamsBuilder();
      builder.stream("input", Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
          .foreach((_, _) -> process());
      var settings = new Properties();
      settings.putAll(kafka.with(Map.of(StreamsConfig.APPLICATION_ID_CONFIG, "waiting")));
      settings.put(StreamsConfig.STATE_DIR_CONFIG, folder.resolve("state").toString());
      var backup = new OffsetBackup(kafka, "test", "waiting");
      try (var streams =
          new BackupClients(kafka, backup, new RecordGate(Map.of()))
              .afterEachPoll(() -> polled.set(true))
              .skipPollIf(() -> waited.getAndSet(false))
              .newStreams(builder.build(), settings)) {
        streams.start();
        await().atMost(Duration.ofMinutes(2)).until(() -> processed.get() == RECORDS);
      }
    }
  }

  private void process() {
    if (polled.getAndSet(false)) {
      Uninterruptibles.sleepUninterruptibly(WAIT);
      waited.set(true);
    }
    processed.incrementAndGet();
  }
}
