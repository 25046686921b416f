package io.byssus.changes.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.expressions.JsonValues;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Passes the history of hidden columns to trials and to the next generation, which cannot read the
 * connector's Kafka Connect offsets. Not thread-safe.
 */
final class ColumnHistoryTopic {
  private static final byte[] KEY = "history".getBytes(UTF_8);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  private final KafkaClients clients;
  private final Map<String, Object> settings;
  private final ChangeTopics names;
  private boolean created;

  ColumnHistoryTopic(KafkaClients clients, Map<String, Object> settings, ChangeTopics names) {
    this.clients = clients;
    this.settings = settings;
    this.names = names;
  }

  /** Returns the record that stores a history both in the topic and as an offset. */
  SourceRecord record(Map<String, ?> partition, Map<String, ?> offset) {
    if (!created) {
      try (Topics topics = topics()) {
        topics.create(names.columns(), 1, Map.of("cleanup.policy", "compact"));
      }
      created = true;
    }
    Schema bytes = Schema.OPTIONAL_BYTES_SCHEMA;
    return new SourceRecord(
        partition, offset, names.columns(), 0, bytes, KEY, bytes, JsonValues.write(offset));
  }

  /** Returns the history of this generation; empty until it has started. */
  Optional<Map<String, ?>> read() {
    try (Topics topics = topics()) {
      return topics.names().contains(names.columns())
          ? lastValue(names.columns()).map(JsonValues::readObject)
          : Optional.empty();
    }
  }

  /** Returns the history of the latest earlier generation that has one. */
  Optional<Map<String, ?>> readEarlier() {
    try (Topics topics = topics()) {
      Set<String> existing = topics.names();
      for (int generation = names.generation() - 1; generation > 0; generation--) {
        String topic = ChangeTopics.of(names.cluster(), names.source(), generation).columns();
        Optional<byte[]> history = existing.contains(topic) ? lastValue(topic) : Optional.empty();
        if (history.isPresent()) {
          return history.map(JsonValues::readObject);
        }
      }
      return Optional.empty();
    }
  }

  private Optional<byte[]> lastValue(String topic) {
    var partition = new TopicPartition(topic, 0);
    Map<String, Object> uncommitted = new HashMap<>(settings);
    // An aborted history is valid too, and an open transaction must not delay a new generation.
    uncommitted.put("isolation.level", "read_uncommitted");
    var last = new AtomicReference<byte[]>();
    try (var reader = new TopicReader(clients, topic, READ_TIMEOUT, uncommitted)) {
      reader.read(partition, 0, reader.end(partition), record -> last.set(record.value()));
    }
    return Optional.ofNullable(last.get());
  }

  private Topics topics() {
    return new Topics(clients.admin(names.columns(), settings), names.cluster());
  }
}
