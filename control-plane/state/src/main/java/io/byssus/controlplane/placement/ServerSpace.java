package io.byssus.controlplane.placement;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.health.HaltAdvice;
import io.byssus.model.ByteCount;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decides whether a new replica fits on a server's disk, while one plan is made. A server's room is
 * what it reports, minus what the replicas that it has not finished building will take. Nothing is
 * computed before the first request. Not thread-safe.
 */
public final class ServerSpace {
  private static final int SAMPLED_SHARDS = 64;
  private static final ReplicaReport NOT_OPEN =
      ReplicaReport.newBuilder().setState(ReplicaState.OPENING).build();

  private final ClusterImage image;
  private final NodeReports reports;
  private final Map<Integer, Long> shardBytes = new HashMap<>();
  private final Map<String, Long> promised = new HashMap<>();
  private boolean measured;
  private boolean heardAll;
  private long averageBytes;

  /** The space in the view of one pool. */
  public ServerSpace(ClusterImage image, NodeReports reports) {
    this.image = image;
    this.reports = reports;
  }

  /** Whether every running server has reported to this leader. Until then no replica fits. */
  boolean isKnown() {
    measure();
    return heardAll;
  }

  /** Whether a server still has room for writes after it has built a replica of a shard. */
  boolean fits(int shard, String server) {
    return isKnown()
        && (room(server) > bytes(shard)
            || image.node(server).filter(node -> reports.keepsWholeCopy(node, shard)).isPresent());
  }

  /** Why a server cannot build a replica of a shard; empty if it can, or has not reported. */
  public Optional<String> shortage(int shard, String server) {
    if (writable(server).isEmpty() || room(server) > bytes(shard)) {
      return Optional.empty();
    }
    return Optional.of(
        "a replica of shard %d takes %s, but %s has room for only %s above its min-free-disk"
            .formatted(
                shard,
                ByteCount.show(bytes(shard)),
                server,
                ByteCount.show(Math.max(0, room(server)))));
  }

  /**
   * As {@link #shortage(int, String)}, for the successor of a damaged replica, whose files stay. A
   * damaged replica takes more space only if its rebuild comes first; otherwise two that fit one
   * after the other would wait for each other. Call it once, on a new instance.
   *
   * @param ahead the shards whose rebuilds on this server have started earlier
   */
  public Optional<String> repairShortage(int shard, String server, Set<Integer> ahead) {
    measure();
    promised.remove(server);
    for (Node node : image.node(server).stream().toList()) {
      for (ShardAssignment other : image.shards()) {
        int number = other.getShard();
        if (number == shard || !other.getReplicasList().contains(server)) {
          continue;
        }
        if (!HaltAdvice.isDamage(reports.replica(node, number).orElse(NOT_OPEN).getHaltReason())) {
          promise(node, number);
        } else if (ahead.contains(number)) {
          take(number, server);
        }
      }
    }
    return shortage(shard, server);
  }

  /** Why a shard lacks a replica, if that is because no server has room for it. */
  public Optional<String> shortage(ShardAssignment shard) {
    List<String> targets =
        image.nodes().stream()
            .filter(
                node -> node.getRole() == NodeRole.SERVER && node.getUp() && !node.getDraining())
            .map(Node::getNodeId)
            .toList();
    List<String> others =
        targets.stream().filter(id -> !shard.getReplicasList().contains(id)).toList();
    if (others.isEmpty()
        || targets.size() - others.size() >= image.replicasWanted()
        || others.stream().anyMatch(id -> fits(shard.getShard(), id))) {
      return Optional.empty();
    }
    return shortage(shard.getShard(), others.get(0));
  }

  /** Whether a server has reported that it has no room. */
  boolean isFull(String server) {
    return writable(server).orElse(1) == 0;
  }

  /** Counts a replica that the plan adds to a server. */
  void take(int shard, String server) {
    promised.merge(server, bytes(shard), Long::sum);
  }

  /** The size of a replica. Keys are hashed, so the average replaces an unknown size. */
  long bytes(int shard) {
    measure();
    long bytes = shardBytes.computeIfAbsent(shard, reports::shardBytes);
    return bytes > 0 ? bytes : averageBytes;
  }

  private long room(String server) {
    measure();
    return writable(server).orElse(0) - promised.getOrDefault(server, 0L);
  }

  private OptionalLong writable(String server) {
    return image.node(server).map(reports::writableBytes).orElse(OptionalLong.empty());
  }

  private void measure() {
    if (measured) {
      return;
    }
    measured = true;
    heardAll =
        image.nodes().stream()
            .filter(node -> node.getRole() == NodeRole.SERVER && node.getUp())
            .allMatch(node -> reports.writableBytes(node).isPresent());
    averageBytes =
        (long)
            image.shards().stream()
                .limit(SAMPLED_SHARDS)
                .mapToLong(shard -> reports.shardBytes(shard.getShard()))
                .filter(bytes -> bytes > 0)
                .average()
                .orElse(0);
    for (ShardAssignment shard : image.shards()) {
      for (String server : shard.getReplicasList()) {
        image.node(server).filter(Node::getUp).ifPresent(node -> promise(node, shard.getShard()));
      }
    }
  }

  private void promise(Node server, int shard) {
    ReplicaReport report = reports.replica(server, shard).orElse(NOT_OPEN);
    if (report.getBuilding() || report.getState() == ReplicaState.OPENING) {
      long missing = bytes(shard) - report.getDiskBytes() - report.getUnflushedBytes();
      promised.merge(server.getNodeId(), Math.max(0, missing), Long::sum);
    }
  }
}
