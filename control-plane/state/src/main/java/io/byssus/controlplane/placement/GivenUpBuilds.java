package io.byssus.controlplane.placement;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The leader's memory of replicas that were being built, or did not open, and got no nearer to the
 * log's end for ten minutes, while another replica was there: a move to such a server would never
 * end. Another leader begins anew. Not thread-safe.
 */
public final class GivenUpBuilds {
  static final Duration PATIENCE = Duration.ofMinutes(10);

  /** For so long a server is not tried again for a shard that it could not build. */
  static final Duration AVOIDED = Duration.ofMinutes(90);

  private static final long LOOK_AGAIN_NANOS = Duration.ofSeconds(10).toNanos();

  private final Map<Build, Sight> building = new HashMap<>();
  private final Map<Build, Long> avoidedUntil = new HashMap<>();
  private Optional<Long> lookedNanos = Optional.empty();

  private record Build(int shard, String server) {}

  /** How far a build was, and since when it has not come further. */
  private record Sight(long sinceNanos, long lagRecords, long downloadBytesLeft) {}

  /** Looks how the builds go on; may be called at each turn. */
  public void look(ClusterImage image, NodeReports reports, long nowNanos) {
    if (lookedNanos.filter(last -> nowNanos - last < LOOK_AGAIN_NANOS).isPresent()) {
      return;
    }
    lookedNanos = Optional.of(nowNanos);
    avoidedUntil.values().removeIf(until -> until - nowNanos <= 0);
    Set<Build> seen = new HashSet<>();
    for (ShardAssignment shard : image.shards()) {
      for (String server : shard.getReplicasList()) {
        Optional<ReplicaReport> report =
            image
                .node(server)
                .flatMap(node -> reports.replica(node, shard.getShard()))
                .filter(replica -> isBuild(image, shard, server, replica));
        // Where no replica is at the log's end, the log may be away.
        if (report.isPresent() && anyReady(image, reports, shard)) {
          Build build = new Build(shard.getShard(), server);
          seen.add(build);
          look(build, report.get(), nowNanos);
        }
      }
    }
    building.keySet().retainAll(seen);
  }

  /**
   * Who does not open a shard that it was just given would keep a move waiting for ever. One that
   * held it before waits for a person: it may have what the log has lost.
   */
  private static boolean isBuild(
      ClusterImage image, ShardAssignment shard, String server, ReplicaReport report) {
    boolean newcomer = shard.getReplicasList().indexOf(server) >= image.replicasWanted();
    return report.getBuilding() || newcomer && ShardReconciler.isUnfinished(report);
  }

  private static boolean anyReady(ClusterImage image, NodeReports reports, ShardAssignment shard) {
    return shard.getReplicasList().stream()
        .anyMatch(server -> ShardReconciler.isReady(image, reports, server, shard));
  }

  private void look(Build build, ReplicaReport report, long nowNanos) {
    long reportedLag = report.getLagRecords();
    long bytesLeft = report.getDownloadBytesLeft();
    // One that is being built and lacks nothing does not know yet where the log ends.
    long lagRecords = reportedLag == 0 ? Long.MAX_VALUE : reportedLag;
    Sight last = building.get(build);
    if (last == null || lagRecords < last.lagRecords || downloads(report, last)) {
      building.put(build, new Sight(nowNanos, lagRecords, bytesLeft));
    } else if (nowNanos - last.sinceNanos >= PATIENCE.toNanos()) {
      building.remove(build);
      avoidedUntil.put(build, nowNanos + AVOIDED.toNanos());
    }
  }

  /** A halted replica may download again and again without success, so only a new low counts. */
  private static boolean downloads(ReplicaReport report, Sight last) {
    long bytesLeft = report.getDownloadBytesLeft();
    return bytesLeft != last.downloadBytesLeft
        && (report.getState() != ReplicaState.HALTED
            || bytesLeft > 0
                && (last.downloadBytesLeft == 0 || bytesLeft < last.downloadBytesLeft));
  }

  /** Whether a server is not to build a shard for now. */
  boolean contains(int shard, String server) {
    return !avoidedUntil.isEmpty() && avoidedUntil.containsKey(new Build(shard, server));
  }
}
