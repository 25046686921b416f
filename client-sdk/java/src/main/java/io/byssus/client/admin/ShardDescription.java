package io.byssus.client.admin;

import java.util.List;

/**
 * A shard as the control plane sees it.
 *
 * @param shard the number: 0 to shard count − 1
 * @param incarnation the log's incarnation
 * @param epoch rises with every change of the assignment
 * @param feedOwner the node that acts for all replicas; empty while none is up
 * @param replicas its replicas in the serving pool
 * @param standby its replicas in the standby pool
 * @param differing the servers whose replica a comparison has found to differ from others
 */
public record ShardDescription(
    int shard,
    int incarnation,
    long epoch,
    String feedOwner,
    List<ReplicaDescription> replicas,
    List<ReplicaDescription> standby,
    List<String> differing) {
  /** Copies the lists. */
  public ShardDescription {
    replicas = List.copyOf(replicas);
    standby = List.copyOf(standby);
    differing = List.copyOf(differing);
  }
}
