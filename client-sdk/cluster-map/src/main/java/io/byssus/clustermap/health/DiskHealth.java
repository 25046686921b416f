package io.byssus.clustermap.health;

import static io.byssus.clustermap.health.ClusterHealth.finding;

import io.byssus.model.ByteCount;
import io.byssus.proto.admin.v1.DescribeClusterResponse;
import io.byssus.proto.admin.v1.DiskUsage;
import io.byssus.proto.admin.v1.HealthFinding;
import io.byssus.proto.admin.v1.NodeDescription;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaDescription;
import io.byssus.proto.admin.v1.Severity;
import io.byssus.proto.admin.v1.ShardDescription;
import io.byssus.proto.admin.v1.SharedDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reports disks that are filling up, full or failing. */
public final class DiskHealth {
  /** The next step if a server lacks disk space. */
  public static final String SERVER_REMEDY =
      "free space ('byssus admin space' shows what uses it), enlarge the disk or add servers: see"
          + " docs/operations/disks.md";

  private static final String REMEDY =
      "free space or enlarge the disk: see docs/operations/disks.md";
  private static final String FAILED_REMEDY =
      "check that the disk is mounted and writable, and has free inodes ('df -i'): see"
          + " docs/operations/disks.md";
  private static final long FULL_BYTES = 64 << 10;
  private static final long PLENTY_BYTES = 10L << 30;

  private DiskHealth() {}

  static List<HealthFinding> check(
      DescribeClusterResponse cluster, List<NodeDescription> nodes, List<ShardDescription> shards) {
    Map<List<Object>, List<NodeDescription>> byDisk = new LinkedHashMap<>();
    for (NodeDescription node : nodes) {
      if (node.hasDisk() && severity(node.getDisk()).isPresent()) {
        byDisk.computeIfAbsent(identity(node), disk -> new ArrayList<>()).add(node);
      }
    }
    List<HealthFinding> findings = new ArrayList<>();
    for (List<NodeDescription> users : byDisk.values()) {
      String names = ClusterHealth.listed(users.stream().map(NodeDescription::getNodeId).toList());
      // A server's report also has its limit.
      NodeDescription node =
          users.stream().filter(DiskHealth::isServer).findFirst().orElse(users.get(0));
      String remedy = isServer(node) ? SERVER_REMEDY : REMEDY;
      check(names, node.getDisk(), node.getDisk().getError().isEmpty() ? remedy : FAILED_REMEDY)
          .ifPresent(findings::add);
    }
    checkRoomForReplicas(cluster, nodes, shards).ifPresent(findings::add);
    return findings;
  }

  static List<HealthFinding> checkShared(List<SharedDisk> disks) {
    return disks.stream()
        .flatMap(disk -> check(owner(disk), disk.getUsage(), REMEDY).stream())
        .toList();
  }

  private static String owner(SharedDisk disk) {
    return disk.hasBroker() ? "Kafka broker " + disk.getBroker() : "the object store";
  }

  /**
   * The finding about one disk, if it needs attention.
   *
   * @param owner completes "the disk of"
   */
  public static Optional<HealthFinding> check(String owner, DiskUsage disk, String remedy) {
    return severity(disk)
        .map(severity -> finding(severity, "the disk of " + owner + " " + state(disk), remedy));
  }

  /** Equal for processes that share a disk, so that the disk is reported once. */
  private static List<Object> identity(NodeDescription node) {
    DiskUsage disk = node.getDisk();
    return List.of(
        node.getAddress().replaceFirst(":\\d+$", ""),
        disk.getTotalBytes(),
        percentUsed(disk),
        disk.getError(),
        severity(disk));
  }

  private static Optional<Severity> severity(DiskUsage disk) {
    if (!disk.getError().isEmpty() || isFull(disk)) {
      return Optional.of(Severity.FAULT);
    }
    int used = percentUsed(disk);
    if (isAtLimit(disk)
        || used >= 98
        || (used >= 90 && disk.getFreeBytes() < PLENTY_BYTES)
        || (used >= 80 && isFullWithin(disk, Duration.ofDays(1)))) {
      return Optional.of(Severity.RISK);
    }
    return used >= 80 || isFullWithin(disk, Duration.ofHours(1))
        ? Optional.of(Severity.NOTE)
        : Optional.empty();
  }

  private static String state(DiskUsage disk) {
    if (!disk.getError().isEmpty()) {
      return "has failed (" + disk.getPath() + "): " + disk.getError();
    }
    String space =
        "%s of %s free in %s"
            .formatted(
                ByteCount.show(disk.getFreeBytes()),
                ByteCount.show(disk.getTotalBytes()),
                disk.getPath());
    if (isFull(disk)) {
      return "is full (" + space + ")";
    }
    String text = "is " + percentUsed(disk) + "% full (" + space + ")";
    if (disk.hasFullInSeconds()) {
      text += ", and will be full in " + roughly(disk.getFullInSeconds()) + " at the present rate";
    }
    return isAtLimit(disk)
        ? text + "; it has reached min-free-disk (" + ByteCount.show(disk.getMinFreeBytes()) + ")"
        : text;
  }

  /** Names the shards that lack a replica which placement cannot add for lack of space. */
  private static Optional<HealthFinding> checkRoomForReplicas(
      DescribeClusterResponse cluster, List<NodeDescription> nodes, List<ShardDescription> shards) {
    Map<String, DiskUsage> targets =
        nodes.stream()
            .filter(node -> isServer(node) && node.getUp() && !node.getDraining())
            .filter(node -> !PoolHealth.isOutside(cluster, node))
            .collect(Collectors.toMap(NodeDescription::getNodeId, NodeDescription::getDisk));
    List<Integer> waiting = new ArrayList<>();
    for (ShardDescription shard : shards) {
      List<ReplicaDescription> replicas = shard.getReplicasList();
      Set<String> holders =
          replicas.stream().map(ReplicaDescription::getNodeId).collect(Collectors.toSet());
      long staying = holders.stream().filter(targets::containsKey).count();
      long bytes = replicas.stream().mapToLong(ReplicaDescription::getDiskBytes).max().orElse(0);
      if (staying < cluster.getReplicationFactor()
          && staying < targets.size()
          && targets.entrySet().stream()
              .filter(target -> !holders.contains(target.getKey()))
              .map(Map.Entry::getValue)
              .allMatch(disk -> disk.hasWritableBytes() && disk.getWritableBytes() <= bytes)) {
        waiting.add(shard.getShard());
      }
    }
    return waiting.isEmpty()
        ? Optional.empty()
        : Optional.of(
            finding(
                Severity.RISK,
                "no server has disk space for a new replica of " + ClusterHealth.shown(waiting),
                SERVER_REMEDY));
  }

  /** A time span in its largest fitting unit: {@code 40 s}, {@code 90 min}, {@code 3 d}. */
  public static String roughly(long seconds) {
    Duration span = Duration.ofSeconds(seconds);
    if (span.toMinutes() < 2) {
      return seconds + " s";
    } else if (span.toHours() < 2) {
      return span.toMinutes() + " min";
    }
    return span.toDays() < 2 ? span.toHours() + " h" : span.toDays() + " d";
  }

  /** The used share of a disk, rounded to the nearest percent. */
  public static int percentUsed(long freeBytes, long totalBytes) {
    return totalBytes == 0 ? 0 : (int) Math.round(100.0 * (totalBytes - freeBytes) / totalBytes);
  }

  private static int percentUsed(DiskUsage disk) {
    return percentUsed(disk.getFreeBytes(), disk.getTotalBytes());
  }

  private static boolean isFull(DiskUsage disk) {
    return disk.getTotalBytes() > 0 && disk.getFreeBytes() < FULL_BYTES;
  }

  private static boolean isAtLimit(DiskUsage disk) {
    return disk.hasWritableBytes() && disk.getWritableBytes() == 0;
  }

  private static boolean isFullWithin(DiskUsage disk, Duration span) {
    return disk.hasFullInSeconds() && disk.getFullInSeconds() <= span.toSeconds();
  }

  private static boolean isServer(NodeDescription node) {
    return node.getRole() == NodeRole.SERVER;
  }
}
