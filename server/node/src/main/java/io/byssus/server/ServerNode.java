package io.byssus.server;

import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.Threads;
import io.byssus.clustermap.replicas.EventLoops;
import io.byssus.model.StampTimes;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.runtime.ClockWatch;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.MetricsEndpoint;
import io.byssus.runtime.PaidCalls;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.ProcessMetrics;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.membership.NodeLease;
import io.byssus.runtime.quotas.QuotaGate;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.StorageConfig;
import io.byssus.wal.KafkaWal;
import io.byssus.wal.LogClock;
import io.byssus.wal.LogHost;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server: puts its parts together and takes them apart. Needs nobody else to be up; waits, and
 * says for what.
 */
public final class ServerNode implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ServerNode.class);

  /** Dispatchers and direct clients have a connection or a few each. */
  private static final int EVENT_LOOPS =
      Math.max(2, Math.min(16, Runtime.getRuntime().availableProcessors()));

  private static final int READER_THREADS =
      Math.max(8, 2 * Runtime.getRuntime().availableProcessors());
  private static final int STREAM_THREADS = 4;

  private final ProcessLifecycle lifecycle;
  private final Readiness readiness;
  private final String nodeId;
  private HostPort address;
  private HostPort metricsAddress;

  private ServerNode(ProcessLifecycle lifecycle, Readiness readiness, String nodeId) {
    this.lifecycle = lifecycle;
    this.readiness = readiness;
    this.nodeId = nodeId;
  }

  /**
   * Starts a server.
   *
   * @throws IOException where the data directory is in use or an address is taken
   */
  public static ServerNode start(ServerConfig config) throws IOException {
    Readiness readiness = new Readiness();
    return start(config, readiness, new ProcessLifecycle(readiness));
  }

  static ServerNode start(ServerConfig config, Readiness readiness, ProcessLifecycle lifecycle)
      throws IOException {
    ServerNode node = new ServerNode(lifecycle, readiness, config.nodeId());
    try {
      node.startParts(config);
      return node;
    } catch (IOException | RuntimeException e) {
      lifecycle.stop();
      throw e;
    }
  }

  private void startParts(ServerConfig config) throws IOException {
    DataDirectory data = lifecycle.closeAtStop("data directory", DataDirectory.open(config.data()));
    ProcessMetrics metrics = lifecycle.closeAtStop("metrics", new ProcessMetrics("server", nodeId));
    metricsAddress =
        lifecycle
            .closeAtStop(
                "metrics endpoint",
                MetricsEndpoint.start(config.process().metrics(), metrics, readiness))
            .address();
    ControlPlaneClient controlPlane =
        lifecycle.closeAtStop(
            "control-plane client",
            new ControlPlaneClient(
                config.controlPlane().stream().map(HostPort::toString).toList()));
    ClusterMapWatcher map =
        lifecycle.closeAtStop(
            "cluster map",
            ClusterMapWatcher.start(
                controlPlane,
                Optional.of(data.resolve("cluster-map")),
                AssignmentLoop.clusterOf(data),
                lifecycle::beginAnew));
    OpenFiles files = OpenFiles.ofThisProcess(data.resolve("shards"));
    files.problem().ifPresent(log::warn);
    StorageConfig storageConfig =
        config.storage().openTables() == -1
            ? config.storage().withOpenTables(files.tablesOfEach())
            : config.storage();
    NodeStorage storage = lifecycle.closeAtStop("storage", new NodeStorage(storageConfig));
    LogHost logHost =
        lifecycle.closeAtStop(
            "log",
            new LogHost(
                cluster ->
                    KafkaWal.forMarks(config.kafka(), cluster.getLog(), cluster.getShardCount())));
    ReplicaHost host =
        lifecycle.closeAtStop(
            "replicas",
            new ReplicaHost(
                nodeId,
                data.instanceId(),
                data.resolve("shards"),
                storage,
                config.kafka(),
                config.applyThreads(),
                new ReplicaMetrics(metrics.registry(), storage)));
    MemoryBound.ofThisProcess(config.storage())
        .register(metrics.registry(), () -> host.replicas().size());
    lifecycle.closeAtStop(
        "dead letters", new DeadLetterLoop(nodeId, host, map::current, config.kafka()));
    lifecycle.closeAtStop(
        "clock watch",
        new ClockWatch(
            "server",
            StampTimes.TOLERATED_MILLIS,
            () -> clocks(logHost, host),
            metrics.registry()));
    MarkAppender marks = new MarkAppender(logHost::wal, metrics.registry());
    Barriers barriers = lifecycle.closeAtStop("barriers", new Barriers(marks));
    lifecycle.closeAtStop(
        "ticks",
        new TickLoop(
                host,
                map::current,
                marks,
                Clock.systemUTC(),
                System::nanoTime,
                new SplittableRandom())
            .start());
    ReadWaits waits = lifecycle.closeAtStop("read waits", new ReadWaits(READER_THREADS));
    ReadViews views = new ReadViews(waits, barriers, TestHooks.fromSystemProperties());
    QuotaGate quotas =
        new QuotaGate(
            map::current,
            NodeRole.SERVER,
            waits.timer(),
            System::nanoTime,
            () -> ThreadLocalRandom.current().nextLong());
    NamespaceGate namespaces = new NamespaceGate(map::current, quotas, waits);
    lifecycle.closeAtStop("namespaces", map.listen(image -> namespaces.mapChanged()));
    EventLoops loops =
        lifecycle.closeAtStop("event loops", new EventLoops("server-io", EVENT_LOOPS));
    GetStreams gets = new GetStreams(waits, metrics.registry());
    // Scans take turns here, apart from single reads: each has at most one short task queued.
    ExecutorService streams = Threads.pool("streams", STREAM_THREADS);
    lifecycle.closeAtStop("streams", streams::shutdown);
    ReplicaFeed feed = lifecycle.closeAtStop("replica feed", new ReplicaFeed(host));
    GrpcListener listener =
        lifecycle.closeAtStop(
            "gRPC",
            GrpcListener.on(config.process().listen(), readiness, metrics.registry())
                .name("read")
                .eventLoops(loops.group(), loops.serverChannelType())
                .service(
                    paidFor(
                        new ReadService(
                            map::current,
                            host,
                            namespaces,
                            views,
                            gets,
                            loops::here,
                            feed,
                            streams)))
                .onEventLoop(ShardServiceGrpc.getGetMethod())
                .onEventLoop(ShardServiceGrpc.getGetStreamMethod())
                .endless(ShardServiceGrpc.getGetStreamMethod())
                .endless(ShardServiceGrpc.getWatchReplicasMethod())
                .start());
    address = listener.address();
    NodeLease lease =
        lifecycle.closeAtStop(
            "lease",
            NodeLease.start(
                controlPlane,
                Node.newBuilder()
                    .setNodeId(nodeId)
                    .setRole(NodeRole.SERVER)
                    .setAddress(advertised(config).toString())
                    .setInstanceId(data.instanceId())
                    .putAllLabels(config.labels())
                    .build(),
                () -> map.current().clusterId(),
                () -> map.current().revision(),
                heartbeat -> {
                  quotas.report(heartbeat);
                  heartbeat
                      .addAllReplicas(UndroppedNamespaces.reports(map.current(), host))
                      .addAllKeptCopies(host.keptCopies().reports(map.current()));
                },
                answer -> {
                  quotas.answered(answer);
                  host.keptCopies().spare(answer.getSpareCopiesList());
                }));
    lifecycle.closeAtStop(
        "assignments", new AssignmentLoop(nodeId, data, map, lease, logHost, host, readiness));
  }

  private static BindableService paidFor(BindableService reads) {
    return () -> ServerInterceptors.intercept(reads, new PaidCalls());
  }

  private static ClockWatch.Differences clocks(LogHost logHost, ReplicaHost host) {
    if (!logHost.open()) {
      return new ClockWatch.Differences(0, 0);
    }
    LogClock clock = logHost.wal().clock();
    clock.heard(ReplicaFeed.times(host).getShardClockMs(), 0);
    return new ClockWatch.Differences(clock.aheadOfLogMillis(), clock.aheadOfShardsMillis());
  }

  /**
   * The address to tell others: the configured one, with the real port where that was left to
   * chance.
   */
  private HostPort advertised(ServerConfig config) {
    HostPort advertise = config.process().advertise();
    return advertise.port() == 0 ? advertise.withPort(address.port()) : advertise;
  }

  /** Where it answers gRPC. */
  public HostPort address() {
    return address;
  }

  /** Where it serves its metrics. */
  public HostPort metricsAddress() {
    return metricsAddress;
  }

  /** Whether it serves, and if not, what it waits for. */
  public Readiness.State state() {
    return readiness.state();
  }

  /**
   * Stops in good order: leaves the cluster, so that no new calls come, finishes calls, flushes.
   */
  @Override
  public void close() {
    lifecycle.stop();
  }
}
