package io.byssus.replayer;

import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.Lineage;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.LocalState;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.replayer.connect.ConnectHost;
import io.byssus.replayer.connect.WorkerCallService;
import io.byssus.replayer.freshness.FreshnessLoop;
import io.byssus.replayer.guard.ProcessGuard;
import io.byssus.replayer.sleep.SleepHost;
import io.byssus.runtime.ForwardRequestId;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.membership.NodeLease;
import io.byssus.runtime.node.NodeRuntime;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/** Creates and starts the parts of a replayer. */
final class ReplayerAssembly implements NodeRuntime.Assembly {

  private final ReplayerConfig config;
  private final List<Family> families;
  private volatile DefinitionLoop definitions;

  ReplayerAssembly(ReplayerConfig config, List<Family> families) {
    this.config = config;
    this.families = families;
  }

  @Override
  public void assemble(NodeRuntime node) throws IOException {
    MeterRegistry metrics = node.startMetrics("replayer", config.nodeId(), config.process());
    ControlPlaneClient controlPlane = node.connect(config, new ForwardRequestId());
    ClusterMapWatcher map = node.watchMap(config.data());
    node.measureDisk(config.data().orElse(config.caches()));
    ConnectHost connect = new ConnectHost(metrics, node.security().credentials());
    GrpcListener.Builder services =
        node.listener("replayer-grpc").service(new WorkerCallService(connect));
    var operations = new OperationHost();
    services.service(
        new TrialService(families, !config.reservedFor().isEmpty(), operations::context));
    families.forEach(family -> family.replayerServices().forEach(services::service));
    node.closeAtStop("listener", node.listen(services));
    ClientHost client =
        node.closeAtStop("client", new ClientHost(node.security().clientDirectory()));
    var placement =
        new LocalPlacement(
            config.labels(), config.reservedFor(), LocalState.applications(config.caches()));
    var guard =
        new ProcessGuard(
            config.caches().resolve("crashes"),
            () -> new PluginClasses(config.plugins()),
            this::stepGenerations);
    GenerationHost generations =
        new GenerationHost(
            new GenerationHost.Shared(
                connect::gone,
                () -> Lineage.of(map.current()),
                GenerationHost.SETTLE,
                new SleepHost(config.sleepAfter(), this::stepGenerations),
                guard),
            metrics);
    FreshnessLoop freshness = node.closeAtStop("freshness", new FreshnessLoop(metrics));
    node.closeAtStop("operations", operations);
    definitions =
        new DefinitionLoop(
            new DefinitionLoop.Dependencies(
                config,
                map::current,
                controlPlane,
                new DefinitionReader(controlPlane, families),
                client,
                placement,
                generations,
                freshness,
                guard,
                operations,
                connect,
                node.readiness(),
                metrics));
    NodeLease lease =
        node.startLease(
            config,
            NodeRole.REPLAYER,
            UUID.randomUUID().toString(),
            // The revision is read first, so that the reports are never older than it.
            heartbeat ->
                placement.addTo(
                    heartbeat
                        .setDefinitionsRevision(definitions.followed())
                        .addAllGenerations(
                            generations.reports().stream().map(freshness::addTo).toList())
                        .addAllOperations(operations.reports())),
            answer -> {
              if (placement.follow(answer)) {
                definitions.wakeUp();
              }
              definitions.changedTo(answer.getDefinitionsRevision());
              freshness.accept(answer.getFreshnessMap());
              operations.follow(answer.getOperationsList());
            });
    // Only the response to a heartbeat shows whether the definitions have changed.
    map.onMessage(lease::wakeUp);
    connect.start(node.advertisedAddress());
    node.closeAtStop("connect", connect);
    node.closeAtStop("generations", generations);
    definitions.start(lease::wakeUp);
    node.closeAtStop("definitions", definitions);
    node.closeAtStop("map listener", map.listen(image -> definitions.wakeUp()));
  }

  /** Only called for a generation, and so after the loop has started. */
  private void stepGenerations() {
    definitions.wakeUp();
  }
}
