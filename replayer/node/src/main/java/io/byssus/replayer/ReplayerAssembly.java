package io.byssus.replayer;

import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.definitions.family.Family;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import io.byssus.replayer.connect.ConnectHost;
import io.byssus.replayer.connect.WorkerCallService;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.ForwardRequestId;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.MetricsEndpoint;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.ProcessMetrics;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.membership.NodeLease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Puts a replayer's parts together. Each is registered to be closed as soon as it exists; they are
 * closed in the opposite order, so that each finds what it needs.
 */
final class ReplayerAssembly {
  private static final String MAP_FILE = "cluster-map";

  private final ReplayerConfig config;
  private final Readiness readiness;
  private final ProcessLifecycle lifecycle;
  private final List<Family> families;

  ReplayerAssembly(
      ReplayerConfig config,
      Readiness readiness,
      ProcessLifecycle lifecycle,
      List<Family> families) {
    this.config = config;
    this.readiness = readiness;
    this.lifecycle = lifecycle;
    this.families = families;
  }

  /** Starts the parts, or none of them. */
  ReplayerNode start() throws IOException {
    try {
      return startParts();
    } catch (IOException | RuntimeException e) {
      lifecycle.stop();
      throw e;
    }
  }

  private ReplayerNode startParts() throws IOException {
    ProcessMetrics metrics = closing("metrics", new ProcessMetrics("replayer", config.nodeId()));
    MetricsEndpoint endpoint =
        closing(
            "metrics endpoint",
            MetricsEndpoint.start(config.process().metrics(), metrics, readiness));
    ControlPlaneClient controlPlane =
        closing(
            "control-plane client",
            new ControlPlaneClient(
                config.controlPlane().stream().map(HostPort::toString).toList(),
                new ForwardRequestId()));
    ClusterMapWatcher map =
        closing(
            "cluster map",
            ClusterMapWatcher.start(controlPlane, mapFile(), "", lifecycle::beginAnew));
    ConnectHost connect = new ConnectHost(metrics.registry());
    GrpcListener.Builder services =
        GrpcListener.on(config.process().listen(), readiness, metrics.registry())
            .name("replayer-grpc")
            .service(new WorkerCallService(connect));
    families.forEach(family -> family.replayerServices().forEach(services::service));
    GrpcListener listener = closing("listener", services.start());
    String reachedAt = reachedAt(listener.address());
    ClientHost client = closing("client", new ClientHost());
    GenerationHost generations =
        new GenerationHost(connect::gone, GenerationHost.SETTLE, metrics.registry());
    OperationHost operations = closing("operations", new OperationHost());
    DefinitionLoop definitions =
        new DefinitionLoop(
            new DefinitionLoop.Dependencies(
                config,
                map::current,
                new DefinitionReader(controlPlane, families),
                client,
                generations,
                operations,
                connect,
                readiness,
                metrics.registry()));
    closing("lease", lease(controlPlane, map, reachedAt, generations, operations, definitions));
    connect.start(reachedAt);
    closing("connect", connect);
    closing("generations", generations);
    definitions.start();
    closing("definitions", definitions);
    return new ReplayerNode(lifecycle, listener.address(), endpoint.address());
  }

  private Optional<Path> mapFile() throws IOException {
    if (config.data().isEmpty()) {
      return Optional.empty();
    }
    DataDirectory directory = closing("data directory", DataDirectory.open(config.data().get()));
    return Optional.of(directory.resolve(MAP_FILE));
  }

  private String reachedAt(HostPort listening) {
    HostPort advertised = config.process().advertise();
    return (advertised.port() == 0 ? advertised.withPort(listening.port()) : advertised).toString();
  }

  private NodeLease lease(
      ControlPlaneClient controlPlane,
      ClusterMapWatcher map,
      String reachedAt,
      GenerationHost generations,
      OperationHost operations,
      DefinitionLoop definitions) {
    Node node =
        Node.newBuilder()
            .setNodeId(config.nodeId())
            .setRole(NodeRole.REPLAYER)
            .setAddress(reachedAt)
            .setInstanceId(UUID.randomUUID().toString())
            .putAllLabels(config.labels())
            .build();
    return NodeLease.start(
        controlPlane,
        node,
        () -> map.current().clusterId(),
        () -> map.current().revision(),
        // The revision first: so what is reported is never older than it.
        heartbeat ->
            heartbeat
                .setDefinitionsRevision(definitions.followed())
                .addAllGenerations(generations.reports())
                .addAllOperations(operations.reports()),
        answer -> {
          definitions.changedTo(answer.getDefinitionsRevision());
          operations.follow(answer.getOperationsList());
        });
  }

  private <T extends AutoCloseable> T closing(String name, T part) {
    return lifecycle.closeAtStop(name, part);
  }
}
