package io.byssus.clustermap.health;

import io.byssus.proto.admin.v1.DescribeClusterResponse;
import io.byssus.proto.admin.v1.HealthFinding;
import io.byssus.proto.admin.v1.NodeDescription;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.admin.v1.Severity;
import io.byssus.proto.admin.v1.ShardDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Finds the problems of pools, and the replicas that differ. */
final class PoolHealth {
  private static final int MAX_MISMATCHES = 5;

  private final DescribeClusterResponse cluster;
  private final List<HealthFinding> findings = new ArrayList<>();

  private PoolHealth(DescribeClusterResponse cluster) {
    this.cluster = cluster;
  }

  static List<HealthFinding> check(
      DescribeClusterResponse cluster, List<NodeDescription> nodes, List<ShardDescription> shards) {
    PoolHealth health = new PoolHealth(cluster);
    health.checkMismatches(shards.stream().filter(ShardDescription::hasMismatch).toList());
    if (!cluster.getStandbyPool().isEmpty()) {
      health.checkStandby(nodes, shards);
    }
    health.checkUnused(nodes);
    return health.findings;
  }

  /** Whether a node is a server outside the serving pool, whose failure refuses no request. */
  static boolean isOutside(DescribeClusterResponse cluster, NodeDescription node) {
    return node.getRole() == NodeRole.SERVER && !node.getPool().equals(cluster.getServingPool());
  }

  private void found(Severity severity, String problem, String remedy) {
    findings.add(ClusterHealth.finding(severity, problem, remedy));
  }

  private void checkMismatches(List<ShardDescription> shards) {
    for (ShardDescription shard : shards.stream().limit(MAX_MISMATCHES).toList()) {
      List<String> servers = shard.getMismatch().getServersList();
      if (shard.getMismatch().getIdentified()) {
        found(
            Severity.RISK,
            "shard %d differs from its other replicas on %s"
                .formatted(shard.getShard(), ClusterHealth.listed(servers)),
            "run 'byssus admin rebuild-replica %d %s'".formatted(shard.getShard(), servers.get(0)));
      } else {
        found(
            Severity.RISK,
            "the replicas of shard %d differ, and no majority shows which is wrong: %s"
                .formatted(shard.getShard(), ClusterHealth.listed(servers)),
            "choose the replica to rebuild as docs/operations/pools.md describes; 'byssus admin compare --shard %d' checks again"
                .formatted(shard.getShard()));
      }
    }
    if (shards.size() > MAX_MISMATCHES) {
      found(
          Severity.RISK,
          "replicas differ in " + shards.size() + " shards in all",
          "'byssus admin shards' marks them");
    }
  }

  private void checkStandby(List<NodeDescription> nodes, List<ShardDescription> shards) {
    String pool = cluster.getStandbyPool();
    List<String> down =
        ids(
            nodes,
            node -> isOutside(cluster, node) && node.getPool().equals(pool) && !node.getUp());
    if (!down.isEmpty()) {
      found(
          Severity.NOTE,
          "server down in standby pool %s: %s".formatted(pool, ClusterHealth.listed(down)),
          "start it again, or run 'byssus admin pools retire %s' if the pool is no longer needed"
              .formatted(pool));
    }
    List<Integer> unready =
        shards.stream()
            .filter(
                shard ->
                    shard.getStandbyList().stream()
                            .filter(replica -> replica.getState() == ReplicaState.CAUGHT_UP)
                            .count()
                        < cluster.getReplicationFactor())
            .map(ShardDescription::getShard)
            .toList();
    if (!unready.isEmpty()) {
      found(
          Severity.NOTE,
          "standby pool %s is not ready for a cut-over in %s"
              .formatted(pool, ClusterHealth.shown(unready)),
          "wait for its replicas to catch up; 'byssus admin shards' shows their state");
    }
  }

  private void checkUnused(List<NodeDescription> nodes) {
    Predicate<NodeDescription> unused =
        node ->
            !List.of("", cluster.getServingPool(), cluster.getStandbyPool())
                .contains(node.getPool());
    for (String pool :
        nodes.stream().filter(unused).map(NodeDescription::getPool).distinct().sorted().toList()) {
      List<String> servers =
          ids(nodes, node -> node.getPool().equals(pool) && node.getRole() == NodeRole.SERVER);
      List<String> dispatchers =
          ids(nodes, node -> node.getPool().equals(pool) && node.getRole() == NodeRole.DISPATCHER);
      if (!servers.isEmpty()) {
        found(
            Severity.NOTE,
            "pool %s is unused, so its servers hold no replicas: %s"
                .formatted(pool, ClusterHealth.listed(servers)),
            "run 'byssus admin pools add %s', correct the servers' setting 'pool', or stop them"
                .formatted(pool));
      }
      if (!dispatchers.isEmpty()) {
        found(
            Severity.NOTE,
            "pool %s holds no replicas, so its dispatchers read from the serving pool: %s"
                .formatted(pool, ClusterHealth.listed(dispatchers)),
            "correct or remove the dispatchers' setting 'pool'");
      }
    }
  }

  private static List<String> ids(List<NodeDescription> nodes, Predicate<NodeDescription> which) {
    return nodes.stream().filter(which).map(NodeDescription::getNodeId).toList();
  }
}
