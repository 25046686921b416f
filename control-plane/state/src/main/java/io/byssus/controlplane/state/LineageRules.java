package io.byssus.controlplane.state;

import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.Ancestor;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterLineage;
import io.byssus.proto.internal.v1.CompletedTakeOver;
import io.byssus.proto.internal.v1.LineageCommand;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.RestoreClusterCommand;
import io.byssus.proto.internal.v1.StoreClaim;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import java.util.List;
import java.util.Optional;

/** How a cluster's lineage and its claim to the store change. Pure. */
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
            .addAllDisplaced(source.getLineage().getDisplacedList())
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

  static Changes apply(ControlPlaneState state, LineageCommand command, long nowMs) {
    Cluster cluster = StoreOperations.requirePlaced(state);
    return switch (command.getChangeCase()) {
      case CLAIM -> claim(state, cluster, command.getClaim());
      case FENCE -> change(cluster, cluster.getLineage().toBuilder().setFenced(true));
      case START -> start(state, command.getStart(), nowMs);
      case TAKE_OVER -> takeOver(state, cluster, command.getTakeOver(), nowMs);
      case RESTORE -> {
        requireUnused(
            state, command.getRestore().getRequest().getUrl(), OperationKind.DELETE_BACKUP);
        yield RestoreRules.startEarlier(state, command.getRestore(), nowMs);
      }
      case CHANGE_NOT_SET -> throw ByssusException.invalid("change", "must be set");
    };
  }

  private static Changes claim(ControlPlaneState state, Cluster cluster, StoreClaim claim) {
    boolean next = claim.getSequence() > state.catalog().claim().getSequence();
    return next && !cluster.getLineage().getFenced()
        ? Changes.NONE.with(state.catalog().withClaim(claim))
        : Changes.NONE;
  }

  private static Changes start(ControlPlaneState state, Operation asked, long nowMs) {
    OperationKind kind = OperationKind.of(asked);
    String url = asked.getArgumentsOrDefault("url", "");
    if (kind == OperationKind.DELETE_BACKUP) {
      requireUnused(state, url, OperationKind.VERIFY_BACKUP);
      requireUnused(state, url, OperationKind.RESTORE_NAMESPACE);
    }
    return StoreOperations.start(state, kind, asked.getArgumentsMap(), nowMs);
  }

  private static void requireUnused(ControlPlaneState state, String url, OperationKind by) {
    for (Operation user : by.running(state)) {
      if (url.equals(user.getArgumentsMap().get("url"))) {
        throw ByssusException.invalid(
            "url",
            ("must not be a backup that is in use, and operation %d (%s) uses it; wait for that"
                    + " operation, or run 'byssus operations cancel %1$d'")
                .formatted(user.getId(), user.getKind()));
      }
    }
  }

  private static Changes takeOver(
      ControlPlaneState state, Cluster cluster, CompletedTakeOver takeOver, long nowMs) {
    ClusterLineage.Builder next =
        cluster.getLineage().toBuilder()
            .clearDisplaced()
            .addAllDisplaced(takeOver.getDisplacedList());
    Changes frozen =
        takeOver.getLastGeneration() == 0
            ? Changes.NONE
            : DefinitionRecovery.takeOver(state, takeOver.getLastGeneration());
    if (!takeOver.hasClaim()) {
      return change(cluster, next.setTakenOver(true)).and(frozen);
    }
    Catalog catalog = RecoveredCatalog.takenOver(state, takeOver);
    List<Operation> orphans =
        state.catalog().backups().stream()
            .filter(backup -> !catalog.backup(backup.getNumber()).equals(Optional.of(backup)))
            .flatMap(backup -> StoreOperations.users(state, backup.getNumber()))
            .map(
                operation ->
                    operation.toBuilder()
                        .setState(OperationState.FAILED)
                        .setEndedMs(nowMs)
                        .setError(
                            "its backup was not in the store when the cluster took over; 'byssus"
                                + " backup list' shows the backups")
                        .build())
            .toList();
    return change(cluster, next.clearFenced())
        .and(frozen)
        .and(Changes.ofOperations(orphans))
        .with(catalog);
  }

  private static Changes change(Cluster cluster, ClusterLineage.Builder lineage) {
    ClusterLineage next = lineage.build();
    return next.equals(cluster.getLineage())
        ? Changes.NONE
        : Changes.of(
            List.of(
                MapChange.newBuilder().setCluster(cluster.toBuilder().setLineage(next)).build()));
  }
}
