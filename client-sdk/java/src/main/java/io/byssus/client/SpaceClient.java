package io.byssus.client;

import io.byssus.client.internal.RequestChecks;
import io.byssus.client.space.NamespaceSpace;
import io.byssus.client.space.NamespaceSpace.Use;
import io.byssus.client.space.ServerSpace;
import io.byssus.client.space.SpaceUsage;
import io.byssus.proto.admin.v1.CompactRequest;
import io.byssus.proto.admin.v1.GetSpaceUsageRequest;
import io.byssus.proto.admin.v1.PurgeNamespacesRequest;
import io.byssus.proto.admin.v1.SpaceServiceGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * Shows and frees the disk space of servers, including servers that have halted on a full disk.
 * Every call can be repeated, and throws as those of {@link AdminClient} do.
 *
 * <pre>{@code
 * int id = client.admin().deleteNamespace("bulk").id();
 * client.space().purge(List.of(id));
 * }</pre>
 */
public final class SpaceClient {
  private final ByssusClient client;
  private final Duration deadline;

  SpaceClient(ByssusClient client, Duration deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  /** Measures the namespaces and the servers. A purged namespace is listed until it is removed. */
  public SpaceUsage usage() {
    var request = GetSpaceUsageRequest.getDefaultInstance();
    var response = client.call(deadline, SpaceServiceGrpc.getGetSpaceUsageMethod(), request);
    return new SpaceUsage(
        response.getNamespacesList().stream().map(SpaceClient::namespace).toList(),
        response.getServersList().stream().map(SpaceClient::server).toList(),
        response.getComplete());
  }

  /**
   * Starts to remove 1 to 1,000 deleted namespaces, previous tables and kept generations
   * permanently. A generation loses all its namespaces, and the kept generations that read from it
   * are removed too. The call purges nothing if it fails with code {@code NAMESPACE_CHANGED} or
   * {@code DEFINITION_IN_USE}, because a namespace is in use, or with {@code FORMAT_NOT_RAISED}.
   */
  public void purge(Collection<Integer> namespaceIds) {
    var request = PurgeNamespacesRequest.newBuilder().addAllNamespaceIds(namespaceIds).build();
    client.call(deadline, SpaceServiceGrpc.getPurgeNamespacesMethod(), request);
  }

  /**
   * Starts to free the space of all deleted, expired and overwritten records. {@link #usage}
   * reports the progress. Requires {@code manage} on the cluster.
   *
   * @return by server id, why a server has not started
   */
  public Map<String, String> compact() {
    return compact(CompactRequest.getDefaultInstance());
  }

  /** As {@link #compact()}, for one namespace. */
  public Map<String, String> compact(String namespace) {
    RequestChecks.namespaceName(namespace);
    return compact(CompactRequest.newBuilder().setNamespace(namespace).build());
  }

  private Map<String, String> compact(CompactRequest request) {
    return client
        .call(deadline, SpaceServiceGrpc.getCompactMethod(), request)
        .getSkippedServersMap();
  }

  private static NamespaceSpace namespace(io.byssus.proto.admin.v1.NamespaceSpace space) {
    Use use =
        switch (space.getUse()) {
          case USE_ACTIVE -> Use.ACTIVE;
          case USE_LOADING -> Use.LOADING;
          case USE_DELETED -> Use.DELETED;
          case USE_PREVIOUS_TABLE -> Use.PREVIOUS_TABLE;
          case USE_KEPT_GENERATION -> Use.KEPT_GENERATION;
          case USE_REMOVING -> Use.REMOVING;
          case NAMESPACE_USE_UNSPECIFIED, UNRECOGNIZED -> Use.UNKNOWN;
        };
    return new NamespaceSpace(
        space.getNamespaceId(),
        space.getName(),
        use,
        space.getBytes(),
        space.getOwner(),
        text(space.getOwnerKind()),
        space.getGeneration(),
        Optional.of(space.getKeptUntilMs()).filter(ms -> ms != 0).map(Instant::ofEpochMilli),
        space.getPurgeable(),
        text(space.getObstacle()));
  }

  private static ServerSpace server(io.byssus.proto.admin.v1.ServerSpace space) {
    return new ServerSpace(
        space.getNodeId(),
        space.getReplicaBytes(),
        space.getReserveBytes(),
        space.getOtherBytes(),
        space.getFreeBytes(),
        space.getPendingCompactions(),
        space.getFailedCompactionsList(),
        text(space.getProblem()),
        space.getObstaclesList(),
        space.getCompactionRequested());
  }

  private static Optional<String> text(String text) {
    return Optional.of(text).filter(present -> !present.isEmpty());
  }
}
