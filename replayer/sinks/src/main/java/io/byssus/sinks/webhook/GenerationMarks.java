package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.kafka.WriteOnceRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The write-once metadata of a generation. Every replayer may propose a value; the first record of
 * each key in the generation's topic wins.
 */
record GenerationMarks(WebhookNames names, Topics topics, KafkaClients kafka) {
  private static final String SERIES = "series";
  private static final String LOAD_ENDS = "load-ends";

  /** The generation's series; see {@link WebhookNames}. */
  Optional<Integer> series(int generation) {
    return read(generation, SERIES).map(Integer::valueOf);
  }

  /** Returns the series that was proposed first. */
  int proposeSeries(int generation, int series) {
    return Integer.parseInt(propose(generation, SERIES, Integer.toString(series)));
  }

  /** The offsets at which the first load ends in each partition of the tracker's output. */
  Optional<List<Long>> loadEnds(int generation) {
    return read(generation, LOAD_ENDS)
        .map(text -> Arrays.stream(text.split(",", -1)).map(Long::valueOf).toList());
  }

  void proposeLoadEnds(int generation, List<Long> ends) {
    propose(
        generation, LOAD_ENDS, ends.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  private String propose(int generation, String key, String value) {
    return new String(mark(generation, key).propose(value.getBytes(UTF_8)), UTF_8);
  }

  private Optional<String> read(int generation, String key) {
    return mark(generation, key).find().map(value -> new String(value, UTF_8));
  }

  private WriteOnceRecord mark(int generation, String key) {
    return WriteOnceRecord.of(kafka, topics, names.marks(generation), key);
  }
}
