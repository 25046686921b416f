package io.byssus.controlplane.state;

import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.RaiseFloorsCommand;
import io.byssus.proto.internal.v1.RecordSnapshotsCommand;
import io.byssus.proto.internal.v1.ShardCatalog;
import io.byssus.proto.internal.v1.ShardSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** How snapshots enter and leave a shard's list. Pure: state and command in, changes out. */
final class CatalogRules {
  private CatalogRules() {}

  /** A late upload may refer to objects that were deleted since, so only the next one counts. */
  static Changes record(ControlPlaneState state, RecordSnapshotsCommand command, long nowMs) {
    Cluster cluster = RequestChecks.initialised(state.image());
    Catalog catalog = state.catalog();
    Map<Integer, ShardCatalog> changed = new TreeMap<>();
    for (ShardSnapshot snapshot : command.getSnapshotsList()) {
      int shard = snapshot.getShard();
      if (state.image().shard(shard).isPresent()
          && snapshot.getIncarnation() == LogSwitch.incarnation(cluster)
          && snapshot.getSequence() == catalog.nextSequence(shard)) {
        changed.put(
            shard,
            catalog.shard(shard).toBuilder()
                .addSnapshots(snapshot.toBuilder().setRecordedMs(nowMs))
                .build());
      }
    }
    return changes(catalog, changed);
  }

  /** A restore or a recovery may have begun since the floors were planned. */
  static Changes raiseFloors(ControlPlaneState state, RaiseFloorsCommand command) {
    int incarnation = LogSwitch.incarnation(RequestChecks.initialised(state.image()));
    Map<Integer, ShardCatalog> changed = new TreeMap<>();
    if (command.getIncarnation() == incarnation) {
      command
          .getSequencesMap()
          .forEach(
              (shard, sequence) ->
                  raise(state, state.catalog().shard(shard), sequence, incarnation)
                      .ifPresent(raised -> changed.put(shard, raised)));
    }
    return changes(state.catalog(), changed);
  }

  private static Optional<ShardCatalog> raise(
      ControlPlaneState state, ShardCatalog shard, long sequence, int incarnation) {
    List<ShardSnapshot> kept =
        shard.getSnapshotsList().stream().filter(each -> each.getSequence() >= sequence).toList();
    return kept.stream()
        .findFirst()
        .filter(floor -> floor.getSequence() == sequence && floor.getIncarnation() == incarnation)
        .filter(floor -> floor.getNextOffset() >= shard.getFloor())
        .filter(floor -> !state.catalog().predatesRecovery(sequence))
        .filter(floor -> StoreOperations.holding(state, floor).isEmpty())
        .map(
            floor ->
                shard.toBuilder()
                    .setFloor(floor.getNextOffset())
                    .clearSnapshots()
                    .addAllSnapshots(kept)
                    .build())
        .filter(raised -> !raised.equals(shard));
  }

  private static Changes changes(Catalog catalog, Map<Integer, ShardCatalog> changed) {
    return changed.isEmpty()
        ? Changes.NONE
        : Changes.NONE.with(catalog.withShards(changed.values()));
  }
}
