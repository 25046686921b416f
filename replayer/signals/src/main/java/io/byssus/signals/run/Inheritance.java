package io.byssus.signals.run;

import io.byssus.expressions.JsonValues;
import io.byssus.replayer.PartitionScan;
import io.byssus.replayer.streams.StreamsSettings;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Whether a generation starts with the results of the one that it replaces, because their events
 * were lost in a recovery. See decision 0065.
 *
 * <p>The decision is the first record of the topic {@link SignalNames#inheritance}, so replayers
 * that decide concurrently agree. A generation without that topic inherits nothing.
 *
 * @param from the generation whose results are copied; 0 if there is none
 * @param notice what the decision means for the results; empty if no events were lost
 * @param decidedMs when it was made
 */
record Inheritance(int from, String notice, long decidedMs) {
  static final Inheritance NONE = new Inheritance(0, "", 0);

  private static final Duration WARNING_LIFETIME = Duration.ofDays(7);

  /** Closing a consumer waits for its last fetch, which finds no records. */
  private static final Map<String, Integer> SCAN_SETTINGS = Map.of("fetch.max.wait.ms", 10);

  boolean inherits() {
    return from != 0;
  }

  /** The notice, during the first week. */
  Optional<String> warning(long nowMs) {
    return Optional.of(notice)
        .filter(text -> !text.isEmpty() && nowMs - decidedMs < WARNING_LIFETIME.toMillis());
  }

  /** The stored decision of a generation; {@link #NONE} if it has none. */
  static Inheritance of(SignalNames names, Topics topics, KafkaClients kafka) {
    return topics.describe(names.inheritance()).isEmpty() ? NONE : read(names, topics, kafka);
  }

  /** Like {@link #of}, for a topic that is known to exist. */
  static Inheritance read(SignalNames names, Topics topics, KafkaClients kafka) {
    var partition = new TopicPartition(names.inheritance(), 0);
    long end = topics.ends(List.of(partition)).get(partition);
    List<Inheritance> first = new ArrayList<>();
    try (var reader = kafka.consumer(names.inheritance() + ".decision", SCAN_SETTINGS)) {
      PartitionScan.scan(
          reader,
          partition,
          0,
          end,
          record -> {
            first.add(parse(record.value()));
            return false;
          });
    }
    return first.isEmpty() ? NONE : first.get(0);
  }

  private static Inheritance parse(byte[] json) {
    Map<String, Object> fields = JsonValues.readObject(json);
    return new Inheritance(
        ((Number) fields.get("from")).intValue(),
        (String) fields.get("notice"),
        ((Number) fields.get("decided_ms")).longValue());
  }

  /** Appends this decision, and returns the first one, which may be another replayer's. */
  Inheritance propose(SignalNames names, Topics topics, KafkaClients kafka) {
    String topic = names.inheritance();
    topics.create(topic, 1, StreamsSettings.KEPT);
    byte[] json =
        JsonValues.write(Map.of("from", (long) from, "notice", notice, "decided_ms", decidedMs));
    try (var producer = kafka.producer(topic + ".decision", Map.of())) {
      Topics.get(producer.send(new ProducerRecord<>(topic, json)), "write to " + topic);
    }
    return read(names, topics, kafka);
  }
}
