package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.replayer.PartitionScan;
import io.byssus.replayer.streams.StreamsSettings;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The write-once metadata of a generation. Every replayer may propose a value; the first record of
 * each key in the generation's topic wins.
 */
record GenerationMarks(WebhookNames names, Topics topics, KafkaClients kafka) {
  private static final String CLIENT_ID = "byssus-webhook-marks";
  private static final String SERIES = "series";
  private static final String LOAD_ENDS = "load-ends";

  /** The generation's series; see {@link WebhookNames}. */
  Optional<Integer> series(int generation) {
    return read(generation, SERIES).map(Integer::valueOf);
  }

  /** Returns the series that was proposed first. */
  int proposeSeries(int generation, int series) {
    write(generation, SERIES, Integer.toString(series));
    return series(generation).orElseThrow();
  }

  /** The offsets at which the first load ends in each partition of the tracker's output. */
  Optional<List<Long>> loadEnds(int generation) {
    return read(generation, LOAD_ENDS)
        .map(text -> Arrays.stream(text.split(",", -1)).map(Long::valueOf).toList());
  }

  void proposeLoadEnds(int generation, List<Long> ends) {
    write(
        generation, LOAD_ENDS, ends.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  private void write(int generation, String key, String value) {
    String topic = names.marks(generation);
    topics.create(topic, 1, StreamsSettings.KEPT);
    try (var producer = kafka.producer(CLIENT_ID, Map.of())) {
      var record = new ProducerRecord<>(topic, 0, key.getBytes(UTF_8), value.getBytes(UTF_8));
      Topics.get(producer.send(record), "write to topic " + topic);
    }
  }

  private Optional<String> read(int generation, String key) {
    Map<String, String> first = new HashMap<>();
    for (TopicPartition only : topics.partitions(names.marks(generation))) {
      try (var consumer = kafka.consumer(CLIENT_ID, Map.of("fetch.max.wait.ms", 10))) {
        PartitionScan.scan(
            consumer,
            only,
            0,
            topics.ends(List.of(only)).get(only),
            record -> {
              first.putIfAbsent(new String(record.key(), UTF_8), new String(record.value(), UTF_8));
              return true;
            });
      }
    }
    return Optional.ofNullable(first.get(key));
  }
}
