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
 * The offsets at which a generation's first load ends in each partition of its tracker's output.
 * Every replayer may propose them; the first record in the generation's topic wins.
 */
record LoadEnds(WebhookNames names, Topics topics, KafkaClients kafka) {
  Optional<List<Long>> find(int generation) {
    return record(generation)
        .find()
        .map(
            text ->
                Arrays.stream(new String(text, UTF_8).split(",", -1)).map(Long::valueOf).toList());
  }

  void propose(int generation, List<Long> ends) {
    record(generation)
        .propose(
            ends.stream().map(String::valueOf).collect(Collectors.joining(",")).getBytes(UTF_8));
  }

  private WriteOnceRecord record(int generation) {
    return WriteOnceRecord.of(kafka, topics, names.marks(generation), "load-ends");
  }
}
