package io.byssus.client.admin;

import java.util.Map;
import java.util.Optional;

/**
 * A node as the control plane sees it.
 *
 * @param id from its configuration
 * @param role what it does
 * @param address the gRPC address that it advertises, host:port
 * @param up whether it is up
 * @param leader whether it is the control plane's leader
 * @param replicas how many replicas it is to hold
 * @param labels from its configuration
 * @param draining whether it is being emptied, or was: it is given no replicas
 * @param unprotected whether it listens beyond loopback without enforcing TLS and permissions
 * @param disk empty if it is down or has no data directory
 */
public record NodeDescription(
    String id,
    NodeRole role,
    String address,
    boolean up,
    boolean leader,
    int replicas,
    Map<String, String> labels,
    boolean draining,
    boolean unprotected,
    Optional<DiskUsage> disk) {
  /** Copies the map. */
  public NodeDescription {
    labels = Map.copyOf(labels);
  }
}
