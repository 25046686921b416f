package io.byssus.client.admin;

import io.byssus.model.Limits;

/**
 * What is fixed when a cluster is initialised.
 *
 * @param name part of the names of its topics: 1 to 40 of a-z, 0-9 and -, starting with a letter
 * @param shardCount 1 to 65,536, fixed for the cluster's life
 * @param replicationFactor how many servers hold each shard: 1 to 7
 * @param expectedServers the first placement waits until this many servers are up; 0: as many as
 *     {@code replicationFactor}
 * @param logReplicationFactor how many brokers hold each partition of the log: 1 to 7, at most as
 *     many as Kafka has; 0: as the brokers are set
 * @param limitLogReplicasToBrokers whether a {@code logReplicationFactor} above the number of
 *     Kafka's brokers is lowered to that number, instead of refused
 */
public record ClusterSettings(
    String name,
    int shardCount,
    int replicationFactor,
    int expectedServers,
    int logReplicationFactor,
    boolean limitLogReplicasToBrokers) {
  private static final int MIN_DEFAULT_SHARDS = 16;
  private static final int GROWTH = 8;

  /**
   * The recommended number of shards for a new cluster: the lowest power of two, from 16, that
   * leaves a shard for each server after the cluster has grown eightfold.
   */
  public static int shardsFor(int servers) {
    int shards = MIN_DEFAULT_SHARDS;
    while (shards / GROWTH < servers && shards < Limits.MAX_SHARDS) {
      shards *= 2;
    }
    return shards;
  }
}
