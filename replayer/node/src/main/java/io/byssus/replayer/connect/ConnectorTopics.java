package io.byssus.replayer.connect;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives the topics of connectors the replication of the log: those that a source writes, and the
 * dead-letter topic of a sink. A connector that sets a replication factor other than -1 keeps it.
 */
final class ConnectorTopics {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String SOURCE_TOPICS = "topic.creation.default.";
  private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.";

  private final KafkaClients kafka;
  private final String clusterName;
  private final Replication replication;

  /** Reads the log's replication; throws if Kafka does not respond within ten seconds. */
  ConnectorTopics(KafkaClients kafka, String clusterName) {
    this.kafka = kafka;
    this.clusterName = clusterName;
    try (Topics topics = kafka.topics(clusterName, TIMEOUT)) {
      this.replication = topics.replication();
    }
  }

  Replication replication() {
    return replication;
  }

  /** Returns a connector's configuration with the replication of its topics. */
  Map<String, String> withDefaults(Map<String, String> config) {
    Map<String, String> all = new HashMap<>(config);
    for (String prefix : new String[] {SOURCE_TOPICS, DEAD_LETTER_TOPIC}) {
      if (!setsFactor(config, prefix)) {
        all.remove(prefix + "replication.factor");
        replication.connectSettings(prefix).forEach(all::putIfAbsent);
      }
    }
    // Connect creates a source's topics only if this is set too.
    all.putIfAbsent(SOURCE_TOPICS + "partitions", "-1");
    return all;
  }

  /** Creates a sink's dead-letter topic, for which Connect has no setting of the minimum. */
  void createDeadLetterTopic(Map<String, String> config) {
    String topic = config.getOrDefault(DEAD_LETTER_TOPIC + "name", "").strip();
    // Connect resolves a placeholder later, and then creates the topic itself.
    if (!topic.isEmpty() && !topic.contains("${") && !setsFactor(config, DEAD_LETTER_TOPIC)) {
      try (Topics topics = kafka.topics(clusterName, TIMEOUT)) {
        topics.create(topic, 1, Map.of());
      }
    }
  }

  private static boolean setsFactor(Map<String, String> config, String prefix) {
    return !config.getOrDefault(prefix + "replication.factor", "-1").strip().equals("-1");
  }
}
