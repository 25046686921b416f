package io.byssus.dispatcher;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.replicas.ReplicaWatcherHost;
import io.byssus.clustermap.replicas.ServerChannels;
import io.byssus.dispatcher.writes.WriteParts;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.membership.NodeLease;
import io.byssus.wal.LogHost;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does with every new map what it asks for, and tells whether the dispatcher can serve by it. */
final class MapFollower {
  private static final Logger log = LoggerFactory.getLogger(MapFollower.class);

  private final Supplier<ClusterImage> map;
  private final LogHost logHost;
  private final CompletableFuture<Void> logReady;
  private final ServerChannels channels;
  private final ReplicaWatcherHost watchers;
  private final Readiness readiness;
  private final IsolationGuard isolation;
  private final List<HostPort> controlPlane;
  private volatile BooleanSupplier reachesControlPlane = () -> true;
  private String lastFailure = "";

  /**
   * Follows no map yet.
   *
   * @param logReady see {@link WriteParts#requestLogTime}
   */
  MapFollower(
      Supplier<ClusterImage> map,
      LogHost logHost,
      CompletableFuture<Void> logReady,
      ServerChannels channels,
      ReplicaWatcherHost watchers,
      Readiness readiness,
      IsolationGuard isolation,
      List<HostPort> controlPlane) {
    this.map = map;
    this.logHost = logHost;
    this.logReady = logReady;
    this.channels = channels;
    this.watchers = watchers;
    this.readiness = readiness;
    this.isolation = isolation;
    this.controlPlane = controlPlane;
  }

  /** Sets the lease that shows whether the control plane responds. A refusal is a response. */
  void watch(NodeLease lease) {
    reachesControlPlane = () -> lease.held() || lease.refusal().isPresent();
  }

  /** Follows the newest map. Must not run twice at a time; repeating it does no harm. */
  void follow() {
    ClusterImage image = map.get();
    watchers.follow(image);
    channels.follow(image);
    openLog(image);
    Optional<String> missing =
        isolation
            .check(image, reachesControlPlane.getAsBoolean())
            .map(why -> "the rest of the cluster, because " + why)
            .or(() -> missing(image));
    if (missing.isPresent()) {
      readiness.waitingFor(missing.get());
    } else {
      readiness.ready();
    }
  }

  private void openLog(ClusterImage image) {
    try {
      image.cluster().ifPresent(logHost::follow);
      lastFailure = "";
    } catch (RuntimeException e) {
      // Such as an address of Kafka that cannot be looked up now. Tried again with the next round.
      if (!e.toString().equals(lastFailure)) {
        log.warn("The log cannot be opened", e);
      }
      lastFailure = e.toString();
    }
  }

  private Optional<String> missing(ClusterImage image) {
    if (image.cluster().isEmpty()) {
      return Optional.of(
          image.revision() == 0
              ? "the control plane at " + controlPlane
              : "the cluster to be initialised (byssus admin init)");
    }
    if (!image.logReady()) {
      return Optional.of("the control plane to create the log");
    }
    if (image.shards().isEmpty()) {
      return Optional.of("the control plane to assign shards to servers: " + serversUp(image));
    }
    if (!logHost.open()) {
      return Optional.of("the log to be opened: " + lastFailure);
    }
    return logReady.isDone()
        ? Optional.empty()
        : Optional.of("Kafka to confirm that the log topic exists and belongs to this cluster");
  }

  private static String serversUp(ClusterImage image) {
    long up =
        image.nodes().stream()
            .filter(node -> node.getRole() == NodeRole.SERVER && node.getUp())
            .count();
    int expected = image.cluster().map(Cluster::getExpectedServers).orElse(0);
    return up + " of " + expected + " servers are up";
  }
}
