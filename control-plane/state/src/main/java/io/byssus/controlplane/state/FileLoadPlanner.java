package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.model.ByteCount;
import io.byssus.proto.internal.v1.LoadReport;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.ShardCatalog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/**
 * Decides when a load from files fails, when it may be sealed, and when its parts may be deleted.
 * Pure: the map and the replicas' reports in, a decision out.
 */
public final class FileLoadPlanner {
  private final ClusterImage image;
  private final NamespaceEntry staging;

  /** By shard, the builds of the replicas on servers that are up. */
  private final List<List<Build>> shards = new ArrayList<>();

  private record Build(int shard, String server, boolean serves, LoadReport report) {}

  /** A planner for one load at one moment. */
  public FileLoadPlanner(ClusterImage image, NamespaceEntry staging, NodeReports reports) {
    this.image = image;
    this.staging = staging;
    for (ShardAssignment shard : image.shards()) {
      shards.add(
          shard.getReplicasList().stream()
              .flatMap(server -> image.node(server).filter(Node::getUp).stream())
              .map(server -> build(shard.getShard(), server, reports))
              .toList());
    }
  }

  /** A replica that has not reported to this leader may be serving. */
  private Build build(int shard, Node server, NodeReports reports) {
    Optional<ReplicaReport> replica = reports.replica(server, shard);
    return new Build(
        shard,
        server.getNodeId(),
        replica.filter(ReplacePlanner::servesNoReads).isEmpty(),
        replica.stream()
            .flatMap(each -> each.getLoadsList().stream())
            .filter(load -> load.getNamespaceId() == staging.getRules().getNamespaceId())
            .findFirst()
            .orElse(LoadReport.getDefaultInstance()));
  }

  private Stream<Build> builds() {
    return shards.stream().flatMap(List::stream);
  }

  /**
   * Why the load must fail; empty if it can continue.
   *
   * @param uploadedBytes the size of its parts in the store, as far as it is known
   */
  public Optional<String> failure(long uploadedBytes) {
    if (!isOfCurrentLog(image, staging)) {
      return Optional.of(ReplaceRules.LOG_REPLACED);
    }
    if (staging.getReplacement().getRole() == Replacement.Role.SEALED) {
      return Optional.empty();
    }
    long builtBytes =
        shards.stream()
            .mapToLong(
                shard -> shard.stream().mapToLong(b -> b.report.getBuiltBytes()).max().orElse(0))
            .sum();
    long bytes = Replacements.acceptsParts(staging) ? uploadedBytes : builtBytes;
    if (image.exceedsByteQuota(staging.getRules().getNamespaceId(), bytes)) {
      return Optional.of(
          ("its files hold %s, more than the namespace's quota of %s, which 'byssus"
                  + " namespaces quota' raises")
              .formatted(
                  ByteCount.show(bytes), ByteCount.show(staging.getQuota().getStoredBytes())));
    }
    return builds()
        .filter(build -> !build.report.getError().isEmpty())
        .map(b -> "%s cannot build shard %d: %s".formatted(b.server, b.shard, b.report.getError()))
        .findFirst();
  }

  /**
   * Why the load cannot be sealed yet; empty if it can. Unlike the switch, this waits for every
   * straggler: a serving replica that reached the mark without its files would stall its shard.
   */
  public Optional<String> obstacle() {
    if (shards.isEmpty()) {
      return Optional.of("the shards have not been assigned to servers");
    }
    for (int shard = 0; shard < shards.size(); shard++) {
      if (shards.get(shard).stream().noneMatch(Build::serves)) {
        return Optional.of("shard " + shard + " has no running replica");
      }
    }
    return builds()
        .filter(build -> build.serves && !build.report.getBuilt())
        .min(Comparator.comparing(build -> build.report.getObstacle().isEmpty()))
        .map(
            build ->
                "%s has not built the files of shard %d%s"
                    .formatted(
                        build.server,
                        build.shard,
                        build.report.getObstacle().isEmpty()
                            ? ""
                            : ": " + build.report.getObstacle()));
  }

  /**
   * How much of their builds the serving replicas have done, from 0 to 1.
   *
   * @param partBytes the size of a shard's parts
   */
  public double builtFraction(IntToLongFunction partBytes) {
    double total = 0;
    double done = 0;
    for (Build build : builds().filter(Build::serves).toList()) {
      long bytes = partBytes.applyAsLong(build.shard);
      total += bytes;
      done += build.report.getBuilt() ? bytes : Math.min(bytes, build.report.getDoneBytes());
    }
    return total == 0 ? 0 : done / total;
  }

  /** Whether no replica and no restore can need the parts of a namespace's load again. */
  public static boolean isCollectable(ControlPlaneState state, NamespaceEntry entry) {
    if (!Replacements.isFromFiles(entry) || Replacements.isOpenLoad(entry)) {
      return false;
    }
    // Only a mark needs parts. None was issued before the seal, and none acts in a later log.
    if (entry.getReplacement().getRole() == Replacement.Role.LOADING
        || !isOfCurrentLog(state.image(), entry)) {
      return true;
    }
    long backup = entry.getReplacement().getFiles().getCoveringBackup();
    return backup != 0
        && state.image().shards().stream()
            .map(shard -> state.catalog().shard(shard.getShard()))
            .allMatch(shard -> floorBackup(shard) >= backup);
  }

  /** The backup of the snapshot from which a shard's log begins; 0 if it begins earlier. */
  private static long floorBackup(ShardCatalog shard) {
    return shard.getSnapshotsCount() > 0
            && shard.getSnapshots(0).getNextOffset() == shard.getFloor()
        ? shard.getSnapshots(0).getBackup()
        : 0;
  }

  private static boolean isOfCurrentLog(ClusterImage image, NamespaceEntry entry) {
    return entry.getReplacement().getIncarnation()
        == LogSwitch.incarnation(RequestChecks.initialised(image));
  }
}
