package io.byssus.client.admin;

import java.util.List;

/**
 * A pool of servers.
 *
 * @param name the servers' setting {@code pool}; {@code default} for servers without it
 * @param role what it is used for
 * @param servers the ids of its servers
 * @param serversUp how many of them are up
 * @param readyShards the shards with as many ready replicas in this pool as the replication factor
 * @param shardCount the number of shards in the cluster
 */
public record PoolDescription(
    String name, Role role, List<String> servers, int serversUp, int readyShards, int shardCount) {
  /** What a pool is used for. */
  public enum Role {
    /** Its replicas serve reads. */
    SERVING,
    /** Its replicas follow the log, and serve only dispatchers that are configured with it. */
    STANDBY,
    /** Its servers hold no replicas. */
    UNUSED,
    /** A role that this release of the SDK does not support. */
    UNKNOWN
  }

  /** Copies the list. */
  public PoolDescription {
    servers = List.copyOf(servers);
  }
}
