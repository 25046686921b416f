package io.byssus.signals.run;

import io.byssus.expressions.JsonValues;
import io.byssus.replayer.PartitionScan;
import io.byssus.replayer.streams.StreamsSettings;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** A topic whose first record is a decision, so that replayers that decide concurrently agree. */
record DecisionTopic(String name, Topics topics, KafkaClients kafka) {
  /** Closing a consumer waits for its last fetch, which finds no records. */
  private static final Map<String, Integer> SCAN_SETTINGS = Map.of("fetch.max.wait.ms", 10);

  /** The fields of the decision; empty if there is none. The topic must exist. */
  Optional<Map<String, Object>> read() {
    var partition = new TopicPartition(name, 0);
    long end = topics.ends(List.of(partition)).get(partition);
    List<Map<String, Object>> first = new ArrayList<>();
    try (var reader = kafka.consumer(name + ".decision", SCAN_SETTINGS)) {
      PartitionScan.scan(
          reader,
          partition,
          0,
          end,
          record -> {
            first.add(JsonValues.readObject(record.value()));
            return false;
          });
    }
    return first.stream().findFirst();
  }

  /** Appends a decision. It counts only if it is the first. */
  void propose(Map<String, Object> fields) {
    topics.create(name, 1, StreamsSettings.KEPT);
    try (var producer = kafka.producer(name + ".decision", Map.of())) {
      Topics.get(
          producer.send(new ProducerRecord<>(name, JsonValues.write(fields))), "write to " + name);
    }
  }
}
