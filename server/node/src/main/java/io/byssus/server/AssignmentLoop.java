package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Node;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.membership.NodeLease;
import io.byssus.wal.LogHost;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Owns the thread that brings the replicas in line with the newest cluster map, and tells whether
 * the server is ready. Looks twice a second, so what fails for a passing reason, such as a Kafka
 * whose name does not resolve yet, is tried again.
 */
final class AssignmentLoop implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final String CLUSTER_STAMP = "cluster-id";

  private final String nodeId;
  private final DataDirectory data;
  private final ClusterMapWatcher map;
  private final NodeLease lease;
  private final LogHost logHost;
  private final ReplicaHost host;
  private final Readiness readiness;
  private final ServiceLoop loop;
  private final AutoCloseable listener;

  /** The shards that have not caught up since the start; null until the server first serves. */
  private Set<Integer> behind;

  /** A loop that runs at once. */
  AssignmentLoop(
      String nodeId,
      DataDirectory data,
      ClusterMapWatcher map,
      NodeLease lease,
      LogHost logHost,
      ReplicaHost host,
      Readiness readiness) {
    this.nodeId = nodeId;
    this.data = data;
    this.map = map;
    this.lease = lease;
    this.logHost = logHost;
    this.host = host;
    this.readiness = readiness;
    this.loop =
        ServiceLoop.named("assignments")
            .interval(PERIOD)
            .onFailure(failure -> readiness.waitingFor("its replicas to open: " + failure))
            // An interrupt would break the file operations of a replica that is being opened.
            .unblockWith(() -> {})
            .closeTimeout(Duration.ofSeconds(30))
            .build(this::step)
            .start();
    this.listener = map.listen(image -> loop.wakeUp());
  }

  /** The cluster that a data directory belongs to; empty where it has not been in one yet. */
  static String clusterOf(DataDirectory data) throws IOException {
    return data.read(CLUSTER_STAMP).map(id -> new String(id, StandardCharsets.UTF_8)).orElse("");
  }

  private void step() throws IOException {
    ClusterImage image = map.current();
    stamp(image);
    image.cluster().ifPresent(logHost::follow);
    host.follow(image);
    tellReadiness(image);
  }

  /**
   * From the first map on the data belongs to one cluster: a map of another is refused. A damaged
   * stamp is written again.
   */
  private void stamp(ClusterImage image) throws IOException {
    if (image.cluster().isPresent() && !clusterOf(data).equals(image.clusterId())) {
      data.write(CLUSTER_STAMP, image.clusterId().getBytes(StandardCharsets.UTF_8));
    }
  }

  private void tellReadiness(ClusterImage image) {
    if (image.cluster().isEmpty()) {
      readiness.waitingFor("the cluster to be initialised" + refusal());
    } else if (!image.logReady()) {
      readiness.waitingFor("the control plane to create the log");
    } else if (!isOurs(image.node(nodeId))) {
      readiness.waitingFor("the control plane to register node " + nodeId + refusal());
    } else if (image.shards().isEmpty()) {
      readiness.waitingFor("the control plane to assign shards to servers");
    } else if (host.isOpening()) {
      readiness.waitingFor("its replicas to open");
    } else {
      reportCatchUp();
      readiness.ready();
    }
  }

  /**
   * Only the first catch-up after a start counts. Later lag affects all servers at once if Kafka is
   * down, and new replicas are built while their old copies still exist.
   */
  private void reportCatchUp() {
    if (behind == null) {
      behind = host.replicas().stream().map(Replica::shard).collect(Collectors.toSet());
    }
    behind.removeIf(
        shard -> !host.holds(shard) || host.replica(shard).state() == ReplicaState.CAUGHT_UP);
    readiness.catchingUp(
        behind.isEmpty()
            ? Optional.empty()
            : Optional.of(behind.size() + " replicas to catch up; see 'byssus admin shards'"));
  }

  private boolean isOurs(Optional<Node> node) {
    return node.isPresent() && node.get().getInstanceId().equals(data.instanceId());
  }

  private String refusal() {
    Optional<String> why = lease.refusal().map(Throwable::getMessage).or(map::refusal);
    return why.map(w -> "; the last attempt was refused: " + w).orElse("");
  }

  @Override
  public void close() throws Exception {
    listener.close();
    loop.close();
  }
}
