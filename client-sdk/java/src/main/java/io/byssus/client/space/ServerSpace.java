package io.byssus.client.space;

import java.util.List;
import java.util.Optional;

/**
 * The space of one server's data directory. The numbers are 0 if the server has not responded.
 *
 * @param nodeId the server
 * @param replicaBytes the files of its replicas
 * @param reserveBytes the reserve, which the server releases to free a full disk
 * @param otherBytes other files, such as copies of moved or damaged replicas, and downloads
 * @param freeBytes the free space of the disk
 * @param pendingCompactions the number of replicas whose requested compaction has not ended
 * @param failedCompactions why the last requested compaction has failed, for at most 10 replicas
 * @param problem why the server or one of its replicas was not measured
 * @param obstacles what compactions and removals of purged namespaces wait for; at most 10
 * @param compactionRequested whether a compaction was requested since the server started
 */
public record ServerSpace(
    String nodeId,
    long replicaBytes,
    long reserveBytes,
    long otherBytes,
    long freeBytes,
    int pendingCompactions,
    List<String> failedCompactions,
    Optional<String> problem,
    List<String> obstacles,
    boolean compactionRequested) {
  /** Copies the lists. */
  public ServerSpace {
    failedCompactions = List.copyOf(failedCompactions);
    obstacles = List.copyOf(obstacles);
  }

  /** Whether the server has reported its sizes. If it has not, they are 0. */
  public boolean hasSizes() {
    return problem.isEmpty() || replicaBytes + reserveBytes + otherBytes + freeBytes > 0;
  }
}
