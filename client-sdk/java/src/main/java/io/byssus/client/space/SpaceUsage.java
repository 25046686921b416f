package io.byssus.client.space;

import java.util.List;

/**
 * What uses the disk space of servers.
 *
 * @param namespaces those that the caller may describe, largest first
 * @param servers by id; empty unless the caller may describe the cluster
 * @param complete whether every replica was measured; otherwise the namespaces' sizes are too low
 */
public record SpaceUsage(
    List<NamespaceSpace> namespaces, List<ServerSpace> servers, boolean complete) {
  /** Copies the lists. */
  public SpaceUsage {
    namespaces = List.copyOf(namespaces);
    servers = List.copyOf(servers);
  }
}
