package io.byssus.controlplane.placement;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What is done with a shard at a turn: at most one step towards as many replicas as are wanted, all
 * of them ready, and none besides. Moves, drains, repairs and a changed number of replicas are all
 * this one function. See {@code ops/decisions/0028-how-shards-move.md} for what each rule prevents.
 */
final class ShardReconciler {
  private final ClusterImage image;
  private final NodeReports reports;
  private final GivenUpBuilds givenUp;
  private final Predicate<String> lost;
  private final ServerLoads loads;
  private final ServerSpace space;
  private final boolean heardAll;

  /**
   * For one turn.
   *
   * @param lost whether a server has been down for so long that its replicas are built elsewhere
   * @param loads receives each step that this takes
   */
  ShardReconciler(
      ClusterImage image,
      NodeReports reports,
      GivenUpBuilds givenUp,
      Predicate<String> lost,
      ServerLoads loads) {
    this.image = image;
    this.reports = reports;
    this.givenUp = givenUp;
    this.lost = lost;
    this.loads = loads;
    this.space = new ServerSpace(image, reports);
    this.heardAll =
        servers().stream().filter(Node::getUp).allMatch(s -> reports.mapRevision(s).isPresent());
  }

  /** The shard's next assignment; empty where all is well, or one must wait. */
  Optional<PlannedShard> step(ShardAssignment now) {
    Optional<PlannedShard> lastCopy = lastCopy(now).map(server -> add(now, server));
    if (lastCopy.isPresent()) {
      return lastCopy;
    }
    List<String> staying = new ArrayList<>();
    List<String> going = new ArrayList<>();
    for (String server : now.getReplicasList()) {
      boolean goes = now.getLeavingList().contains(server) || mustGo(server, now.getShard());
      (goes ? going : staying).add(server);
    }
    int surplus = staying.size() - image.replicasWanted();
    if (surplus < 0) {
      return more(now);
    } else if (surplus > 0) {
      return fewer(now, staying);
    }
    boolean ready = staying.stream().allMatch(server -> isReady(server, now));
    return ready && !going.isEmpty() ? Optional.of(remove(now, going)) : Optional.empty();
  }

  /**
   * A server that is not listed and has a whole copy, where no listed one that is up has: half of
   * the cluster may have lost its disks.
   */
  private Optional<String> lastCopy(ShardAssignment now) {
    if (isFull(now)
        || !heardAll
        || now.getReplicasList().stream().anyMatch(id -> isWhole(id, now.getShard()))) {
      return Optional.empty();
    }
    return servers().stream()
        .filter(Node::getUp)
        .filter(server -> !now.getReplicasList().contains(server.getNodeId()))
        .filter(server -> reports.keepsWholeCopy(server, now.getShard()))
        .map(Node::getNodeId)
        .findFirst();
  }

  /**
   * A source whose target is lost stays after all: that is cheaper than another replay. Else the
   * best server begins to build.
   */
  private Optional<PlannedShard> more(ShardAssignment now) {
    for (String server : now.getLeavingList()) {
      if (!mustGo(server, now.getShard())) {
        return Optional.of(ShardSteps.stay(now, server));
      }
    }
    if (isFull(now)) {
      return Optional.empty();
    }
    int shard = now.getShard();
    return loads
        .next(
            shard,
            now.getReplicasList(),
            id -> givenUp.contains(shard, id) || !space.fits(shard, id))
        .map(server -> add(now, server));
  }

  /** One more replica would be refused, and with it the plan for all other shards. */
  private boolean isFull(ShardAssignment now) {
    return now.getReplicasCount() >= PlacementPlanner.MAX_LISTED;
  }

  /**
   * Fewer replicas are wanted, or a server that counted as lost is back. Which one goes is known
   * once enough are ready: one that is not, else the last that came.
   */
  private Optional<PlannedShard> fewer(ShardAssignment now, List<String> staying) {
    List<String> unready = staying.stream().filter(id -> !isReady(id, now)).toList();
    if (staying.size() - unready.size() < image.replicasWanted()) {
      return Optional.empty();
    }
    List<String> candidates = unready.isEmpty() ? staying : unready;
    return Optional.of(ShardSteps.leave(now, candidates.get(candidates.size() - 1)));
  }

  private PlannedShard add(ShardAssignment now, String server) {
    loads.builds(server);
    space.take(now.getShard(), server);
    return ShardSteps.add(now, server);
  }

  private PlannedShard remove(ShardAssignment now, List<String> going) {
    return ShardSteps.remove(now, going).toBuilder().setKeepsWanted(true).build();
  }

  private boolean mustGo(String server, int shard) {
    return image.node(server).map(Node::getDraining).orElse(true)
        || lost.test(server)
        || givenUp.contains(shard, server);
  }

  /** At the log's end, as its server reports that works by this very assignment. */
  private boolean isReady(String server, ShardAssignment now) {
    return isReady(image, reports, server, now);
  }

  static boolean isReady(
      ClusterImage image, NodeReports reports, String server, ShardAssignment now) {
    return image
        .node(server)
        .flatMap(node -> reports.replica(node, now.getShard()))
        .filter(report -> report.getEpoch() == now.getEpoch())
        .filter(report -> report.getState() == ReplicaState.CAUGHT_UP && !report.getBuilding())
        .filter(report -> !report.getFlushPending())
        .isPresent();
  }

  /** One that does not open answers with no more than one that is being built. */
  static boolean isUnfinished(ReplicaReport report) {
    return report.getBuilding()
        || report.getState() == ReplicaState.HALTED && report.getAppliedPosition() == 0;
  }

  private boolean isWhole(String server, int shard) {
    return image
        .node(server)
        .flatMap(node -> reports.replica(node, shard))
        .filter(report -> !isUnfinished(report))
        .map(ReplicaReport::getState)
        .filter(state -> state != ReplicaState.OPENING)
        .isPresent();
  }

  private List<Node> servers() {
    return image.nodes().stream().filter(node -> node.getRole() == NodeRole.SERVER).toList();
  }
}
