package io.byssus.controlplane.log;

import io.byssus.proto.internal.v1.Cluster;
import io.byssus.runtime.kafka.Replication;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.TopicConfig;

/** How Kafka must keep a topic of the log, and which changes of that would lose data. */
final class LogSettings {
  private final String topic;
  private final Map<String, String> wanted = new HashMap<>();

  /** The settings of a topic that takes records up to a size. */
  LogSettings(String topic, Cluster cluster, int maxBytes) {
    this.topic = topic;
    wanted.put(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE);
    wanted.put(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, "LogAppendTime");
    wanted.put(TopicConfig.RETENTION_MS_CONFIG, "-1");
    wanted.put(TopicConfig.RETENTION_BYTES_CONFIG, "-1");
    // Replicas read at the log's end, where batches may be small: from the place that the index
    // names, a broker walks batch by batch to the offset asked for, one read of the file each.
    wanted.put(TopicConfig.INDEX_INTERVAL_BYTES_CONFIG, "512");
    wanted.put(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, Integer.toString(maxBytes));
    wanted.put(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "false");
    wanted.putAll(Replication.of(cluster.getLogReplicationFactor()).topicSettings());
  }

  String topic() {
    return topic;
  }

  /** Every setting by its name in Kafka. */
  Map<String, String> wanted() {
    return wanted;
  }

  /**
   * A setting that was changed so that data would be lost.
   *
   * @param found its value in Kafka
   * @param wanted the value that it must have
   * @param keptBecause why it stays as it was found; empty where it is set back
   */
  record Changed(
      String topic, String name, String found, String wanted, Optional<String> keptBecause) {
    Changed kept(String because) {
      return new Changed(topic, name, found, wanted, Optional.of(because));
    }
  }

  /** What was changed so that data would be lost, by what Kafka says of the topic. */
  List<Changed> changed(Config present) {
    List<Changed> changed = new ArrayList<>();
    wanted.forEach(
        (name, value) -> {
          ConfigEntry entry = present.get(name);
          if (entry == null || entry.value() == null || !losesData(name, entry.value(), value)) {
            return;
          }
          Changed found = new Changed(topic, name, entry.value(), value, Optional.empty());
          changed.add(
              name.equals(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)
                  ? found.kept(
                      "an operator may have lowered it to allow writes while brokers are down")
                  : found);
        });
    return changed;
  }

  private static boolean losesData(String name, String found, String wanted) {
    return switch (name) {
      case TopicConfig.CLEANUP_POLICY_CONFIG -> found.contains(TopicConfig.CLEANUP_POLICY_COMPACT);
      // 0 is the seal of a recovery, which lifts it itself.
      case TopicConfig.MAX_MESSAGE_BYTES_CONFIG ->
          !found.equals("0") && Long.parseLong(found) < Long.parseLong(wanted);
      case TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG ->
          Long.parseLong(found) < Long.parseLong(wanted);
      case TopicConfig.INDEX_INTERVAL_BYTES_CONFIG -> false;
      default -> !found.equals(wanted);
    };
  }
}
