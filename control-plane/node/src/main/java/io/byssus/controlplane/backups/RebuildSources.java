package io.byssus.controlplane.backups;

import io.byssus.controlplane.backups.ClusterLog.Presence;
import io.byssus.controlplane.backups.ClusterLog.Range;
import io.byssus.controlplane.backups.LogReader.Head;
import io.byssus.controlplane.backups.LogReader.Place;
import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.state.Catalog;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.FloorPlanner;
import io.byssus.controlplane.state.LogSwitch;
import io.byssus.controlplane.state.StoreOperations;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ReplicaReport;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;

/** Checks that the snapshots and the log hold everything that damaged replicas have applied. */
public final class RebuildSources {
  private final LogProvisioner kafka;

  public RebuildSources(LogProvisioner kafka) {
    this.kafka = kafka;
  }

  /** For each replica that could not be rebuilt whole, the reason and the next step. Blocks. */
  public Map<ReplicaReport, String> gaps(
      ControlPlaneState state, Collection<ReplicaReport> replicas) {
    if (StoreOperations.recovery(state).isPresent()) {
      return all(replicas, "the log is being recovered; wait for that operation");
    }
    Cluster cluster = state.image().cluster().orElseThrow();
    try (ClusterLog log = new ClusterLog(kafka, cluster)) {
      if (log.presence() != Presence.OURS) {
        return all(replicas, "Kafka does not have the cluster's log; check kafka.bootstrap");
      }
      Map<Integer, Range> ranges = log.availableRanges();
      Map<ReplicaReport, String> gaps = new HashMap<>();
      try (LogReader reader = log.reader()) {
        for (ReplicaReport replica : replicas) {
          gap(state, reader, replica, ranges).ifPresent(why -> gaps.put(replica, why));
        }
      }
      return gaps;
    } catch (KafkaException e) {
      return all(replicas, "the log cannot be read (" + e.getMessage() + "); check Kafka");
    }
  }

  private static Optional<String> gap(
      ControlPlaneState state,
      LogReader reader,
      ReplicaReport replica,
      Map<Integer, Range> ranges) {
    Range range = ranges.get(replica.getShard());
    if (range == null) {
      return Optional.of("its partition of the log is offline; check Kafka");
    }
    int incarnation = LogSwitch.incarnation(state.image().cluster().orElseThrow());
    boolean fromEmpty = range.start() == 0 && incarnation == 1;
    if (!fromEmpty
        && state.catalog().shard(replica.getShard()).getSnapshotsList().stream()
            .noneMatch(snapshot -> Catalog.offsetIn(incarnation, snapshot) >= range.start())) {
      return Optional.of(
          "the log starts at offset %d and no snapshot reaches it; if another replica is intact, run 'byssus backup create'"
              .formatted(range.start()));
    }
    long offset = FloorPlanner.nextOffset(replica, incarnation);
    Head head = new Head(replica.getShard(), offset, offset == 0 ? -1 : replica.getLeaderEpoch());
    return reader.places(List.of(head), ranges::get).get(head) == Place.DIVERGED
        ? Optional.of(
            "the log has lost records that the replica applied; restore the log, or accept the loss"
                + " with 'byssus admin rebuild-replica'")
        : Optional.empty();
  }

  private static Map<ReplicaReport, String> all(Collection<ReplicaReport> replicas, String why) {
    Map<ReplicaReport, String> gaps = new HashMap<>();
    replicas.forEach(replica -> gaps.put(replica, why));
    return gaps;
  }
}
