package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplaceCommand;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides when a bulk replace can proceed. The waits before a switch keep reads available; they are
 * not needed for correct results, because a replica refuses a namespace whose load it has not
 * applied. Pure: the map, the time and the nodes' reports in, a decision out.
 */
public final class ReplacePlanner {
  /** After this time, a slow dispatcher or one of several replicas no longer delays a switch. */
  static final long STRAGGLER_TIMEOUT_MILLIS = 30_000;

  private ReplacePlanner() {}

  /** The commands that delete the staging and previous namespaces whose time has come. */
  public static List<ReplaceCommand> expired(ClusterImage image, long nowMs) {
    return image.namespaces().stream()
        .filter(entry -> ReplaceRules.isExpired(entry, nowMs))
        .map(
            entry ->
                ReplaceCommand.newBuilder()
                    .setStep(ReplaceCommand.Step.EXPIRE)
                    .setName(entry.getReplacement().getName())
                    .setNamespaceId(entry.getRules().getNamespaceId())
                    .build())
        .toList();
  }

  /** Why a sealed namespace cannot take its name yet; empty if it can. */
  public static Optional<String> obstacle(
      ClusterImage image, NamespaceEntry sealed, NodeReports reports, long nowMs) {
    if (image.shards().isEmpty()) {
      return Optional.of("the shards have not been assigned to servers");
    }
    return image.shards().stream()
        .flatMap(shard -> obstacle(image, sealed, shard, reports, nowMs).stream())
        .findFirst()
        .or(() -> dispatcherBehind(image, sealed, reports, nowMs));
  }

  private static Optional<String> obstacle(
      ClusterImage image,
      NamespaceEntry sealed,
      ShardAssignment shard,
      NodeReports reports,
      long nowMs) {
    Optional<String> behind = Optional.empty();
    boolean applied = false;
    for (String nodeId : shard.getReplicasList()) {
      Optional<Node> server = image.node(nodeId).filter(Node::getUp);
      Optional<ReplicaReport> report = server.flatMap(up -> reports.replica(up, shard.getShard()));
      if (server.isEmpty() || report.filter(ReplacePlanner::servesNoReads).isPresent()) {
        continue;
      }
      int id = sealed.getRules().getNamespaceId();
      if (report.filter(each -> each.getAppliedLoadsList().contains(id)).isPresent()) {
        applied = true;
      } else if (behind.isEmpty()) {
        behind = Optional.of(nodeId + " has not applied the load in shard " + shard.getShard());
      }
    }
    if (!applied) {
      return behind.or(() -> Optional.of("shard " + shard.getShard() + " has no running replica"));
    }
    return isOverdue(sealed, nowMs) ? Optional.empty() : behind;
  }

  static boolean servesNoReads(ReplicaReport report) {
    return report.getBuilding() || report.getState() == ReplicaState.HALTED;
  }

  /** Names a running dispatcher whose map lacks the namespace's present role, if there is one. */
  public static Optional<String> dispatcherBehind(
      ClusterImage image, NamespaceEntry entry, NodeReports reports, long nowMs) {
    long revision = entry.getReplacement().getRoleRevision();
    return image.nodes().stream()
        .filter(node -> node.getRole() == NodeRole.DISPATCHER && node.getUp())
        .filter(node -> !isOverdue(entry, nowMs))
        .filter(node -> reports.mapRevision(node).orElse(0L) < revision)
        .map(node -> node.getNodeId() + " has not received the new cluster map")
        .findFirst();
  }

  /**
   * Why the switch to a namespace is not complete; empty if it is. The wait for the shards has no
   * timeout, because only their logs stop a disconnected dispatcher from serving the old table.
   */
  public static Optional<String> unconfirmed(
      ClusterImage image, NamespaceEntry current, NodeReports reports, long nowMs) {
    return dispatcherBehind(image, current, reports, nowMs)
        .or(
            () ->
                ReplaceRules.previous(image, current)
                    .filter(previous -> previous.getRules().getRetiredVersion() != 0)
                    .stream()
                    .flatMap(
                        previous ->
                            image.shards().stream()
                                .filter(shard -> !hasRetired(image, previous, shard, reports)))
                    .findFirst()
                    .map(shard -> "shard " + shard.getShard() + " has not recorded the switch"));
  }

  private static boolean hasRetired(
      ClusterImage image, NamespaceEntry previous, ShardAssignment shard, NodeReports reports) {
    long revision = previous.getReplacement().getRoleRevision();
    int id = previous.getRules().getNamespaceId();
    return servers(image, shard)
        .filter(server -> reports.mapRevision(server).orElse(0L) >= revision)
        .flatMap(server -> reports.replica(server, shard.getShard()).stream())
        .anyMatch(report -> !report.getUnretiredNamespacesList().contains(id));
  }

  /**
   * Whether the namespace that a load replaces has received a write since the load started. Call it
   * after {@link #obstacle} or {@link #unconfirmed}, to cover the writes before that step.
   */
  public static boolean isOvertaken(ClusterImage image, int loadId, NodeReports reports) {
    return image.shards().stream()
        .flatMap(
            shard ->
                servers(image, shard)
                    .flatMap(server -> reports.replica(server, shard.getShard()).stream()))
        .anyMatch(report -> report.getOvertakenLoadsList().contains(loadId));
  }

  private static Stream<Node> servers(ClusterImage image, ShardAssignment shard) {
    return shard.getReplicasList().stream().flatMap(id -> image.node(id).stream());
  }

  private static boolean isOverdue(NamespaceEntry entry, long nowMs) {
    return nowMs - entry.getReplacement().getRoleMs() >= STRAGGLER_TIMEOUT_MILLIS;
  }
}
