package io.byssus.engine.feed;

import io.byssus.engine.streams.StreamsSettings;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ControlRecords;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** The topics of results that a {@link ResultSink} carries. */
public final class ResultTopics {
  private static final long WEEK_MILLIS = TimeUnit.DAYS.toMillis(7);

  /** How topics of results are created. */
  public static final Map<String, String> SETTINGS = StreamsSettings.TABLE;

  private ResultTopics() {}

  /**
   * How topics are created whose results end.
   *
   * @param age of a result at its end; empty: for ever
   */
  public static Map<String, String> settings(Optional<Duration> age) {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    age.ifPresent(
        longest -> {
          settings.put("cleanup.policy", "compact,delete");
          settings.put("retention.ms", String.valueOf(longest.toMillis() + WEEK_MILLIS));
        });
    return settings;
  }

  /**
   * Marks in every partition of results that what there was at the beginning is processed: from
   * then on they can be served. Saying it again does no harm.
   */
  public static void endBeginning(KafkaClients kafka, Collection<TopicPartition> results) {
    endBeginning(kafka, results, record -> record);
  }

  /** Like {@link #endBeginning(KafkaClients, Collection)}, for results that pass another topic. */
  public static void endBeginning(
      KafkaClients kafka,
      Collection<TopicPartition> results,
      UnaryOperator<ProducerRecord<byte[], byte[]>> redirect) {
    byte[] key = ControlRecords.endOfSnapshotKey(List.of());
    byte[] value = ControlRecords.endOfSnapshot(0, List.of());
    try (var producer = kafka.producer("byssus-results", Map.of())) {
      results.stream()
          .map(to -> new ProducerRecord<>(to.topic(), to.partition(), key, value))
          .map(record -> producer.send(redirect.apply(record)))
          .toList()
          .forEach(
              sent -> Topics.get(sent, "record in Kafka that the initial results are complete"));
    }
  }
}
