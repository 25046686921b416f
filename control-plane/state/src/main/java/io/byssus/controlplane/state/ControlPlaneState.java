package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.proto.internal.v1.RestorePlan;
import java.util.Optional;

/**
 * All that the members of the control plane must agree on. Immutable; equal on all members that
 * have applied the same commands.
 *
 * @param image the map that everyone watches; its revision counts the changes applied
 * @param nextNamespaceId the id of the next namespace: ids are never reused
 * @param definitions what replayers run; watchers of the map do not see it
 * @param operations long work that replayers do; watchers of the map do not see it either
 * @param catalog the snapshots and backups in the object store, also outside the map
 * @param policy roles, token hashes and OIDC keys, also outside the map
 * @param restore the restore that initialises the cluster, or has initialised it
 */
public record ControlPlaneState(
    ClusterImage image,
    int nextNamespaceId,
    Definitions definitions,
    Operations operations,
    Catalog catalog,
    Policy policy,
    Optional<RestorePlan> restore) {
  /** The id of the namespace that is created first. */
  static final int FIRST_NAMESPACE_ID = 1;

  /** Drops the plan of a restore if the cluster was initialised without it. */
  public ControlPlaneState {
    if (image.cluster().isPresent()) {
      String clusterId = image.clusterId();
      restore = restore.filter(plan -> plan.getCluster().getClusterId().equals(clusterId));
    }
  }

  /** The state before the first command. */
  public static ControlPlaneState initial() {
    return new ControlPlaneState(
        ClusterImage.empty(),
        FIRST_NAMESPACE_ID,
        Definitions.NONE,
        Operations.NONE,
        Catalog.NONE,
        Policy.getDefaultInstance(),
        Optional.empty());
  }

  /**
   * The state that a snapshot holds.
   *
   * @throws IllegalArgumentException where this release does not know all that is in it
   */
  public static ControlPlaneState of(ControlSnapshot snapshot) {
    ControlSnapshot known = StoredFormat.read(snapshot.getFormatVersion(), snapshot, "snapshot");
    return new ControlPlaneState(
        ClusterImage.of(known.getMap()),
        known.getNextNamespaceId(),
        Definitions.of(known),
        Operations.of(known),
        Catalog.of(known),
        known.getPolicy(),
        known.hasRestore() ? Optional.of(known.getRestore()) : Optional.empty());
  }

  /** The cluster's format: the highest that may be written into the log and this state. */
  public int format() {
    return image.format();
  }

  /** The snapshot of this state. Equal states give equal bytes within one release. */
  public ControlSnapshot toSnapshot() {
    ControlSnapshot.Builder snapshot =
        ControlSnapshot.newBuilder()
            .setFormatVersion(format())
            .setMap(image.toMap())
            .setNextNamespaceId(nextNamespaceId);
    definitions.addTo(snapshot);
    operations.addTo(snapshot);
    catalog.addTo(snapshot);
    if (policy.getRevision() != 0) {
      snapshot.setPolicy(policy);
    }
    // The plan precedes the cluster, and so the cluster's format.
    restore.ifPresent(
        plan ->
            snapshot
                .setRestore(plan)
                .setFormatVersion(Math.max(format(), plan.getCluster().getLogFormatVersion())));
    return snapshot.build();
  }

  /** The part that a backup stores. A restored policy would revive revoked tokens. */
  public ControlSnapshot toBackup() {
    return toSnapshot().toBuilder()
        .clearCatalog()
        .clearOperations()
        .clearPolicy()
        .clearRestore()
        .build();
  }
}
