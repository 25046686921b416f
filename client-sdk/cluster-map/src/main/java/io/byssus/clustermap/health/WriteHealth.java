package io.byssus.clustermap.health;

import io.byssus.proto.admin.v1.HealthFinding;
import io.byssus.proto.admin.v1.NodeDescription;
import io.byssus.proto.admin.v1.Severity;
import io.byssus.proto.admin.v1.ShardProblem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Reports the problems that dispatchers have with writing to the log. */
final class WriteHealth {
  private WriteHealth() {}

  /** Merges the dispatchers' reports by cause. */
  static List<HealthFinding> check(List<NodeDescription> nodes) {
    Map<ShardProblem, Set<Integer>> affected = new LinkedHashMap<>();
    Map<ShardProblem, List<String>> reporters = new HashMap<>();
    for (NodeDescription node : nodes) {
      for (ShardProblem problem : node.getShardProblemsList()) {
        ShardProblem cause = problem.toBuilder().clearShards().build();
        affected.computeIfAbsent(cause, key -> new TreeSet<>()).addAll(problem.getShardsList());
        reporters.computeIfAbsent(cause, key -> new ArrayList<>()).add(node.getNodeId());
      }
    }
    return affected.keySet().stream()
        .map(cause -> finding(cause, affected.get(cause), reporters.get(cause)))
        .toList();
  }

  private static HealthFinding finding(
      ShardProblem problem, Set<Integer> shards, List<String> dispatchers) {
    String effect =
        problem.getWritesFail()
            ? "writes through " + ClusterHealth.listed(dispatchers) + " fail for "
            : "the log lacks a copy of ";
    return ClusterHealth.finding(
        problem.getWritesFail() ? Severity.FAULT : Severity.RISK,
        problem.getCause() + "; " + effect + ClusterHealth.shown(List.copyOf(shards)),
        problem.getRemedy());
  }
}
