package io.byssus.controlplane.placement;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.KeptCopy;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;

/**
 * Says which server shall hold which shard. Pure: from the map, the time and what servers report to
 * the shards that must change; an empty plan where all is well. Each shard takes one step at a
 * time, and the next once servers have reported this one; see {@link ShardReconciler}.
 *
 * <ul>
 *   <li>Nothing is placed before the log is ready and as many servers are up as the cluster
 *       expects. The first placement is balanced: servers differ by at most one replica, as far as
 *       zones allow.
 *   <li>Replicas of one shard stand in different zones (label {@code zone}), and within a zone in
 *       different racks (label {@code rack}), where there are as many.
 *   <li>A replica whose server has been down for {@code replaceAfter} while somebody watched is
 *       built elsewhere, and stays listed until that one is ready.
 *   <li>No server gets a replica that would fill its disk; see {@link ServerSpace}.
 *   <li>Where all shards have what they need, replicas move until servers are balanced; see {@link
 *       Rebalancer}.
 * </ul>
 */
public final class PlacementPlanner {

  /** So many replicas of a shard are listed at the most, those that are to leave among them. */
  public static final int MAX_LISTED = 14;

  private final long replaceAfterMillis;

  /** A planner that replaces replicas whose server has been down for so long. */
  public PlacementPlanner(Duration replaceAfter) {
    this.replaceAfterMillis = replaceAfter.toMillis();
  }

  /**
   * The leader's view.
   *
   * @param nowMs the clock that the map's {@code since_ms} are of, milliseconds since 1970 UTC
   * @param watched how long the leader has watched the servers without a gap. A server counts as
   *     down for no longer than that: after the whole cluster was stopped every server was down for
   *     long, and none of them has had the time to come back; and {@code since_ms} may be of a
   *     clock that is behind this one
   * @param givenUp builds that came to nothing
   * @param load how much one replica of a shard has to do, in calls a second
   * @param balancing whether servers are balanced
   */
  public record View(
      long nowMs,
      Duration watched,
      NodeReports reports,
      GivenUpBuilds givenUp,
      IntToDoubleFunction load,
      Balancing balancing) {}

  /** Whether replicas move that could stay where they are. */
  public enum Balancing {
    /** None does. */
    OFF,
    /** Where there is much to gain. */
    BY_ITSELF,
    /** Where there is something to gain, as somebody asked for it. */
    ASKED
  }

  /** The shards that must change, by number. */
  public List<PlannedShard> plan(ClusterImage image, View view) {
    Optional<Cluster> cluster = image.cluster();
    if (cluster.isEmpty() || !image.logReady()) {
      return List.of();
    }
    ServerLoads loads = ServerLoads.of(image, () -> unready(image, view.reports()));
    List<PlannedShard> plan = placeMissing(image, cluster.get(), loads, view.reports());
    ShardReconciler reconciler =
        new ShardReconciler(
            image, view.reports(), view.givenUp(), id -> isLost(image, id, view), loads);
    // One plan has one account of the servers' space.
    if (plan.isEmpty()) {
      image.shards().forEach(shard -> reconciler.step(shard).ifPresent(plan::add));
    }
    if (plan.isEmpty()) {
      plan.addAll(balance(image, loads, view));
    }
    return plan;
  }

  private static Stream<String> unready(ClusterImage image, NodeReports reports) {
    return image.shards().stream()
        .flatMap(
            shard ->
                shard.getReplicasList().stream()
                    .filter(id -> !ShardReconciler.isReady(image, reports, id, shard)));
  }

  private static List<PlannedShard> balance(ClusterImage image, ServerLoads loads, View view) {
    List<PlannedShard> plan = new ArrayList<>();
    if (view.balancing() == Balancing.OFF) {
      return plan;
    }
    boolean asked = view.balancing() == Balancing.ASKED;
    for (Rebalancer.Move move :
        Rebalancer.next(image, view.load(), view.givenUp(), view.reports(), asked)) {
      if (!loads.isBusy(move.to())) {
        loads.builds(move.to());
        image
            .shard(move.shard())
            .flatMap(shard -> ShardSteps.move(shard, move.from(), move.to()))
            .ifPresent(plan::add);
      }
    }
    return plan;
  }

  /** How many of the cluster's shards have fewer live replicas than they should. */
  public static int underReplicated(ClusterImage image) {
    int count = 0;
    for (ShardAssignment shard : image.shards()) {
      long up = shard.getReplicasList().stream().filter(id -> up(image, id)).count();
      count += up < image.replicasWanted() ? 1 : 0;
    }
    return count;
  }

  /** How many shards have as many replicas as are wanted, all of them ready, and none besides. */
  public static int shardsAtRest(ClusterImage image, NodeReports reports) {
    return (int)
        image.shards().stream()
            .filter(shard -> shard.getReplicasCount() == image.replicasWanted())
            .filter(shard -> shard.getLeavingCount() == 0)
            .filter(
                shard ->
                    shard.getReplicasList().stream()
                        .allMatch(id -> ShardReconciler.isReady(image, reports, id, shard)))
            .count();
  }

  /**
   * Whether a copy may be deleted that a server has kept: it does not hold the shard by the newest
   * map, and all that do are ready. Time alone would not do. A server that was away for long would
   * delete the last copy as its first act.
   */
  public static boolean isSpare(
      ClusterImage image, NodeReports reports, String server, KeptCopy copy) {
    return image
        .shard(copy.getShard())
        .filter(shard -> shard.getEpoch() == copy.getEpoch())
        .filter(shard -> !shard.getReplicasList().contains(server))
        .filter(shard -> shard.getReplicasCount() >= image.replicasWanted())
        .filter(
            shard ->
                shard.getReplicasList().stream()
                    .allMatch(id -> ShardReconciler.isReady(image, reports, id, shard)))
        .isPresent();
  }

  /** Whether no shard is on its way, and none would stand better elsewhere. */
  public static boolean isBalanced(
      ClusterImage image, IntToDoubleFunction load, GivenUpBuilds givenUp, NodeReports reports) {
    return image.shards().stream().allMatch(shard -> shard.getLeavingCount() == 0)
        && new ServerSpace(image, reports).isKnown()
        && Rebalancer.plan(image, load, givenUp, reports, 1).isEmpty();
  }

  private static List<PlannedShard> placeMissing(
      ClusterImage image, Cluster cluster, ServerLoads loads, NodeReports reports) {
    int missing = cluster.getShardCount() - image.shards().size();
    // A first placement that was cut short goes on with as few servers as can hold a shard.
    int needed =
        image.shards().isEmpty()
            ? Math.max(cluster.getExpectedServers(), image.replicasWanted())
            : image.replicasWanted();
    List<PlannedShard> placed = new ArrayList<>();
    if (missing == 0 || loads.servers() < needed) {
      return placed;
    }
    ServerSpace space = new ServerSpace(image, reports);
    for (int number = 0; number < cluster.getShardCount(); number++) {
      if (image.shard(number).isEmpty()) {
        List<String> replicas = new ArrayList<>();
        while (replicas.size() < image.replicasWanted()) {
          Optional<String> next = firstServer(number, replicas, loads, space);
          if (next.isEmpty()) {
            return placed;
          }
          loads.holds(next.get());
          space.take(number, next.get());
          replicas.add(next.get());
        }
        placed.add(PlannedShard.newBuilder().setShard(number).addAllReplicas(replicas).build());
      }
    }
    return placed;
  }

  /** An empty shard fills no disk, so it takes a full server if there is no other. */
  private static Optional<String> firstServer(
      int shard, List<String> holders, ServerLoads loads, ServerSpace space) {
    return space.bytes(shard) > 0
        ? loads.first(shard, holders, id -> !space.fits(shard, id))
        : loads
            .first(shard, holders, space::isFull)
            .or(() -> loads.first(shard, holders, id -> false));
  }

  private boolean isLost(ClusterImage image, String nodeId, View view) {
    Optional<Node> node = image.node(nodeId);
    return node.isEmpty()
        || node.get().getRole() != NodeRole.SERVER
        || !node.get().getUp()
            && Math.min(view.nowMs() - node.get().getSinceMs(), view.watched().toMillis())
                >= replaceAfterMillis;
  }

  private static boolean up(ClusterImage image, String nodeId) {
    return image.node(nodeId).map(Node::getUp).orElse(false);
  }
}
