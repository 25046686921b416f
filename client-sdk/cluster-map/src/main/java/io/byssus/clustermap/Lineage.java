package io.byssus.clustermap;

import io.byssus.proto.internal.v1.Ancestor;
import io.byssus.proto.internal.v1.Cluster;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which objects outside a cluster it may change: replication slots, indexes, cache keys, backups.
 * Each such object belongs to a cluster id. Read the lineage from the current map before each
 * change, because a cluster can take over or be fenced at any time.
 *
 * @param clusterId the cluster's own id; empty before it is initialised
 * @param ancestors the clusters from which it was restored, the most recent first. Empty if it was
 *     never restored, and also if a release before format 4 restored it, which recorded no source
 * @param displaced the ids of other clusters whose objects a take-over has given to it or to an
 *     ancestor, such as an earlier restore of the same backup
 * @param takenOver whether {@code byssus admin take-over} has given it the ancestors' objects
 * @param fenced whether it is a clone, or another cluster has taken it over. The leader finds this
 *     in the store, so a clone is not fenced until its control plane has a leader, and never if it
 *     has no store, another store, or a format below 4
 */
public record Lineage(
    String clusterId,
    List<Ancestor> ancestors,
    List<String> displaced,
    boolean takenOver,
    boolean fenced) {
  /** Copies the lists. */
  public Lineage {
    ancestors = List.copyOf(ancestors);
    displaced = List.copyOf(displaced);
  }

  /** The lineage in a cluster map. */
  public static Lineage of(ClusterImage image) {
    Cluster cluster = image.cluster().orElse(Cluster.getDefaultInstance());
    return new Lineage(
        cluster.getClusterId(),
        cluster.getLineage().getAncestorsList(),
        cluster.getLineage().getDisplacedList(),
        cluster.getLineage().getTakenOver(),
        cluster.getLineage().getFenced());
  }

  /** Whether the cluster was restored from the one with this id, directly or not. */
  public boolean descendsFrom(String id) {
    return ancestors.stream().anyMatch(ancestor -> ancestor.getClusterId().equals(id));
  }

  /** The ids of the ancestors and of the displaced clusters. */
  public List<String> predecessors() {
    return Stream.concat(ancestors.stream().map(Ancestor::getClusterId), displaced.stream())
        .toList();
  }

  /** Whether the cluster may change or delete an object that belongs to a cluster id. */
  public boolean owns(String ownerId) {
    return ownerId.equals(clusterId) ? !fenced : mayAdopt() && predecessors().contains(ownerId);
  }

  /**
   * Whether the cluster may change an existing object that has no recorded owner. After a restore
   * by a release before format 4 this is true, although the objects of a frozen generation may be
   * the original's.
   */
  public boolean mayAdopt() {
    return !fenced && (ancestors.isEmpty() || takenOver);
  }
}
