package io.byssus.controlplane.backups;

import io.byssus.clustermap.Lineage;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.DefinitionRecovery;
import io.byssus.proto.internal.v1.CompletedTakeOver;
import io.byssus.proto.internal.v1.StoreClaim;
import io.byssus.snapshots.BackupUrl;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The effect of a take-over on outside objects and definitions, derived from the claims that it
 * outbids. Pure.
 *
 * @param added the clusters, other than ancestors, that this take-over is the first to displace
 * @param displaced those, followed by the clusters that were displaced earlier
 * @param lastGeneration the last generation number to skip; 0 if no definition needs a rebuild
 */
record Displacement(List<String> added, List<String> displaced, int lastGeneration) {
  private static final int MAX_DISPLACED = 100;

  static Displacement of(ControlPlaneState state, List<StoreClaim> claims) {
    Lineage lineage = Lineage.of(state.image());
    int own = state.definitions().lastGeneration();
    int other = 0;
    Set<String> found = new LinkedHashSet<>();
    for (StoreClaim claim : claims) {
      String claimant = BackupUrl.parse(claim.getHolder()).clusterId().orElse(lineage.clusterId());
      found.add(claimant);
      found.addAll(claim.getPredecessorsList());
      // A claim with this cluster's id is ahead if a clone or an interrupted take-over wrote it.
      if (!claimant.equals(lineage.clusterId()) || claim.getLastGeneration() > own) {
        other = Math.max(other, claim.getLastGeneration());
      }
    }
    found.remove(lineage.clusterId());
    lineage.predecessors().forEach(found::remove);
    // The claims of a displaced cluster may be unreachable, so its numbers are not relied on.
    boolean rebuild =
        lineage.fenced()
            || !found.isEmpty()
            || (other > 0 && DefinitionRecovery.isOvertaken(state, other));
    return new Displacement(
        List.copyOf(found),
        Stream.concat(found.stream(), lineage.displaced().stream()).limit(MAX_DISPLACED).toList(),
        rebuild ? Math.max(own, other) + DefinitionRecovery.SKIPPED_GENERATIONS : 0);
  }

  CompletedTakeOver.Builder toCommand() {
    return CompletedTakeOver.newBuilder()
        .addAllDisplaced(displaced)
        .setLastGeneration(lastGeneration);
  }

  /** The take-over's claim replaces the ones that were read, so it repeats what they showed. */
  StoreClaim.Builder toClaim(ControlPlaneState before) {
    List<String> predecessors = new ArrayList<>(added);
    predecessors.addAll(Lineage.of(before.image()).predecessors());
    return StoreClaim.newBuilder()
        .addAllPredecessors(predecessors)
        .setLastGeneration(Math.max(lastGeneration, before.definitions().lastGeneration()));
  }

  /** The sentences that end the take-over's result, each after a space. */
  String advice(ControlPlaneState after) {
    String others =
        added.isEmpty()
            ? ""
            : " It has also displaced cluster %s, which had taken over earlier."
                .formatted(String.join(" and cluster ", added));
    return lastGeneration == 0 || DefinitionRecovery.frozen(after).isEmpty()
        ? others
        : others
            + " Its sources, sinks, views, connectors and merge queues are frozen, because another"
            + " cluster may have continued them; run 'byssus admin rebuild-definitions'.";
  }
}
