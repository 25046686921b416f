package io.byssus.controlplane.state;

import io.byssus.proto.internal.v1.Ancestor;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterLineage;
import io.byssus.proto.internal.v1.RestoreClusterCommand;

/** How a cluster's lineage changes. Pure. */
final class LineageRules {
  private static final int MAX_ANCESTORS = 100;

  private LineageRules() {}

  /** A restored cluster has the backup's cluster and its ancestors, and has taken over none. */
  static Cluster restored(RestoreClusterCommand command) {
    Cluster cluster = ControlPlaneStateMachine.wanted(command.getCluster());
    if (command.getSourceStore().isEmpty()) {
      return cluster;
    }
    Cluster source = command.getState().getMap().getCluster();
    ClusterLineage.Builder lineage =
        ClusterLineage.newBuilder()
            .addAncestors(
                Ancestor.newBuilder()
                    .setClusterId(source.getClusterId())
                    .setName(source.getName())
                    .setStoreUrl(command.getSourceStore()));
    source.getLineage().getAncestorsList().stream()
        .limit(MAX_ANCESTORS - 1)
        .forEach(lineage::addAncestors);
    return cluster.toBuilder().setLineage(lineage).build();
  }
}
