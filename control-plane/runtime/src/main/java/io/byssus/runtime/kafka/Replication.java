package io.byssus.runtime.kafka;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;

/**
 * How safely Kafka stores a topic.
 *
 * @param factor the number of copies of each partition; 0: the brokers' default
 * @param minInSync {@code min.insync.replicas}; 0: the brokers' default
 */
public record Replication(int factor, int minInSync) {
  /** The brokers' defaults, for topics that belong to no cluster. */
  public static final Replication BROKER_DEFAULT = new Replication(0, 0);

  /**
   * The replication of a log with this many copies. Of three or more copies, two must have a record
   * before it is acknowledged. With fewer, that minimum would let one stopped broker block writes.
   */
  public static Replication of(int factor) {
    return factor == 0 ? BROKER_DEFAULT : new Replication(factor, factor >= 3 ? 2 : 1);
  }

  /** The minimum as a topic setting; empty for the brokers' default. */
  public Map<String, String> topicSettings() {
    return minInSync == 0
        ? Map.of()
        : Map.of(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, Integer.toString(minInSync));
  }

  /** The settings with which Kafka Streams creates changelog and repartition topics. */
  public Map<String, String> streamsSettings() {
    return settings("", "topic.");
  }

  /**
   * The settings with which Kafka Connect creates topics.
   *
   * @param prefix such as {@code "offset.storage."} or {@code "topic.creation.default."}
   */
  public Map<String, String> connectSettings(String prefix) {
    return settings(prefix, prefix);
  }

  private Map<String, String> settings(String factorPrefix, String topicPrefix) {
    Map<String, String> all = new HashMap<>();
    all.put(factorPrefix + "replication.factor", Integer.toString(factor == 0 ? -1 : factor));
    topicSettings().forEach((name, value) -> all.put(topicPrefix + name, value));
    return all;
  }
}
