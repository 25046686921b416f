package io.byssus.controlplane.leader;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.proto.admin.v1.DiskUsage;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.KeptCopy;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's leases, in memory: until when each node counts as up, and what it last reported. A
 * node that is up without a lease, because another leader gave it one, is given a full one: so a
 * new leader waits a whole lease before it declares anyone down.
 *
 * <p>A leader that stood still (a stopped process, a paused machine, a long collection of garbage)
 * heard no heartbeat meanwhile, and cannot tell who is down: where nothing has asked this table for
 * half a lease, every lease begins anew, and so does {@link #watched}. The leader's turns ask it,
 * and each heartbeat does.
 *
 * <p>Times are of {@link System#nanoTime}, given by the caller. Thread-safe.
 */
public final class LeaseTable {
  private static final Logger log = LoggerFactory.getLogger(LeaseTable.class);

  private final long leaseNanos;
  private final Map<String, Lease> leases = new HashMap<>();
  private long watchedSinceNanos;
  private long lastNanos;

  /**
   * A lease.
   *
   * @param heardNanos when the node last asked for it; empty where it asked another leader
   * @param report the node's last heartbeat; empty before its first one in this term
   */
  private record Lease(
      String instanceId, long endNanos, Optional<Long> heardNanos, Optional<Report> report) {
    boolean holds(String instance, long nowNanos) {
      return instanceId.equals(instance) && endNanos - nowNanos > 0;
    }

    Lease until(long newEndNanos) {
      return new Lease(instanceId, newEndNanos, heardNanos, report);
    }
  }

  /** A heartbeat, with its replicas by shard and the shards of which it keeps a whole copy. */
  private record Report(
      HeartbeatRequest heartbeat, Map<Integer, ReplicaReport> replicas, Set<Integer> wholeCopies) {}

  public LeaseTable(Duration lease, long nowNanos) {
    this.leaseNanos = lease.toNanos();

    watchedSinceNanos = nowNanos;
    lastNanos = nowNanos;
  }

  /** For how long this member has led and watched the nodes without standing still. */
  public synchronized Duration watched(long nowNanos) {
    notice(nowNanos);
    return Duration.ofNanos(nowNanos - watchedSinceNanos);
  }

  private void notice(long nowNanos) {
    if (nowNanos - lastNanos > leaseNanos / 2) {
      log.warn(
          "This control-plane leader was paused and may have missed heartbeats; extending every"
              + " node's lease so that no node is wrongly marked as down: stood-still-ms={}",
          TimeUnit.NANOSECONDS.toMillis(nowNanos - lastNanos));
      leases.replaceAll((id, lease) -> lease.until(nowNanos + leaseNanos));
      watchedSinceNanos = nowNanos;
    }
    // Callers read the clock before they come in, so that one may be a little earlier.
    if (nowNanos - lastNanos > 0) {
      lastNanos = nowNanos;
    }
  }

  /** Gives or renews a lease, keeping what the same instance reported. */
  public synchronized void grant(String nodeId, String instanceId, long nowNanos) {
    renew(
        nodeId,
        instanceId,
        nowNanos,
        Optional.ofNullable(leases.get(nodeId))
            .filter(present -> present.instanceId.equals(instanceId))
            .flatMap(Lease::report));
  }

  /** Gives or renews a lease, and replaces the node's report. */
  public void grant(HeartbeatRequest heartbeat, long nowNanos) {
    Map<Integer, ReplicaReport> replicas = new HashMap<>();
    heartbeat.getReplicasList().forEach(report -> replicas.put(report.getShard(), report));
    Set<Integer> wholeCopies =
        heartbeat.getKeptCopiesList().stream()
            .filter(KeptCopy::getWhole)
            .map(KeptCopy::getShard)
            .collect(Collectors.toUnmodifiableSet());
    Report report = new Report(heartbeat, replicas, wholeCopies);
    renew(heartbeat.getNodeId(), heartbeat.getInstanceId(), nowNanos, Optional.of(report));
  }

  private synchronized void renew(
      String nodeId, String instanceId, long nowNanos, Optional<Report> report) {
    notice(nowNanos);
    leases.put(nodeId, new Lease(instanceId, nowNanos + leaseNanos, Optional.of(nowNanos), report));
  }

  /** Ends the lease of an instance. */
  public synchronized void end(String nodeId, String instanceId) {
    leases.computeIfPresent(
        nodeId, (id, lease) -> lease.instanceId.equals(instanceId) ? null : lease);
  }

  /** The nodes that are up in the map and whose lease has ended. */
  public synchronized List<Node> expired(ClusterImage image, long nowNanos) {
    notice(nowNanos);
    // A new node gets its lease before the map has it.
    leases
        .entrySet()
        .removeIf(
            one -> image.node(one.getKey()).isEmpty() && one.getValue().endNanos - nowNanos <= 0);
    List<Node> expired = new ArrayList<>();
    for (Node node : image.nodes()) {
      if (!node.getUp()) {
        continue;
      }
      Lease lease = leases.get(node.getNodeId());
      if (lease == null || !lease.instanceId.equals(node.getInstanceId())) {
        leases.put(node.getNodeId(), anotherLeaders(node, nowNanos));
      } else if (lease.endNanos - nowNanos <= 0) {
        expired.add(node);
      }
    }
    return expired;
  }

  private Lease anotherLeaders(Node node, long nowNanos) {
    return new Lease(
        node.getInstanceId(), nowNanos + leaseNanos, Optional.empty(), Optional.empty());
  }

  /**
   * What is known of the lease of a node that is up in the map.
   *
   * @param left for how long it lasts if it is not renewed; not negative
   * @param sinceHeard how long ago the node asked for it; empty where it has not asked this leader
   */
  public record Standing(Duration left, Optional<Duration> sinceHeard) {}

  /** How the lease of a node that is up in the map stands. */
  public synchronized Standing standing(Node node, long nowNanos) {
    notice(nowNanos);
    Lease lease =
        Optional.ofNullable(leases.get(node.getNodeId()))
            .filter(present -> present.instanceId.equals(node.getInstanceId()))
            .orElseGet(() -> anotherLeaders(node, nowNanos));
    return new Standing(
        Duration.ofNanos(Math.max(0, lease.endNanos - nowNanos)),
        lease.heardNanos.map(heard -> Duration.ofNanos(Math.max(0, nowNanos - heard))));
  }

  /** Whether a node's lease has ended and was not given anew. */
  public synchronized boolean expired(Node node, long nowNanos) {
    notice(nowNanos);
    Lease lease = leases.get(node.getNodeId());
    return lease != null
        && lease.instanceId.equals(node.getInstanceId())
        && lease.endNanos - nowNanos <= 0;
  }

  /** A node's last heartbeat; empty if it has sent none, or its lease does not hold. */
  public Optional<HeartbeatRequest> heartbeat(Node node, long nowNanos) {
    return report(node, nowNanos).map(Report::heartbeat);
  }

  private synchronized Optional<Report> report(Node node, long nowNanos) {
    return Optional.ofNullable(leases.get(node.getNodeId()))
        .filter(lease -> lease.holds(node.getInstanceId(), nowNanos))
        .flatMap(Lease::report);
  }

  private synchronized long largestReplica(int shard) {
    return leases.values().stream()
        .flatMap(lease -> lease.report.map(report -> report.replicas.get(shard)).stream())
        .mapToLong(replica -> replica.getDiskBytes() + replica.getUnflushedBytes())
        .reduce(0, Math::max);
  }

  /** What the nodes last reported, as of a time. */
  public NodeReports reports(long nowNanos) {
    return new NodeReports() {
      @Override
      public Optional<Long> mapRevision(Node node) {
        return heartbeat(node, nowNanos).map(HeartbeatRequest::getMapRevision);
      }

      @Override
      public Optional<ReplicaReport> replica(Node node, int shard) {
        return report(node, nowNanos).map(report -> report.replicas.get(shard));
      }

      @Override
      public boolean keepsWholeCopy(Node node, int shard) {
        return report(node, nowNanos)
            .filter(report -> report.wholeCopies.contains(shard))
            .isPresent();
      }

      @Override
      public OptionalLong writableBytes(Node node) {
        Optional<DiskUsage> disk = heartbeat(node, nowNanos).map(HeartbeatRequest::getDisk);
        if (disk.isEmpty()) {
          return OptionalLong.empty();
        } else if (!disk.get().getError().isEmpty()) {
          return OptionalLong.of(0);
        }
        return OptionalLong.of(
            disk.get().hasWritableBytes() ? disk.get().getWritableBytes() : Long.MAX_VALUE);
      }

      @Override
      public long shardBytes(int shard) {
        return largestReplica(shard);
      }
    };
  }
}
