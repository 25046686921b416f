package io.byssus.client.admin;

import java.util.List;

/**
 * The Kafka topics that are stored less safely than the cluster's log.
 *
 * @param logReplicationFactor the number of copies of each partition of the log
 * @param logMinInsyncReplicas the log's {@code min.insync.replicas}
 * @param topics those with fewer copies or a lower minimum, by name; empty if all are safe
 */
public record TopicReport(int logReplicationFactor, int logMinInsyncReplicas, List<Topic> topics) {
  /** Copies the list. */
  public TopicReport {
    topics = List.copyOf(topics);
  }

  /**
   * The replication of a topic.
   *
   * @param name its name in Kafka
   * @param replicationFactor the fewest complete copies of any of its partitions
   * @param minInsyncReplicas its {@code min.insync.replicas}
   * @param copying whether brokers are copying any of its partitions
   */
  public record Topic(String name, int replicationFactor, int minInsyncReplicas, boolean copying) {}
}
