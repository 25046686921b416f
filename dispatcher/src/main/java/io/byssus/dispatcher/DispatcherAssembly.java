package io.byssus.dispatcher;

import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.replicas.EventLoops;
import io.byssus.clustermap.replicas.ReplicaBoard;
import io.byssus.clustermap.replicas.ReplicaWatcher;
import io.byssus.clustermap.replicas.ReplicaWatcherHost;
import io.byssus.clustermap.replicas.ServerChannels;
import io.byssus.clustermap.replicas.ShardRouter;
import io.byssus.dispatcher.calls.DispatcherMetrics;
import io.byssus.dispatcher.calls.LeaderCalls;
import io.byssus.dispatcher.calls.NamespaceResolver;
import io.byssus.dispatcher.calls.StampClock;
import io.byssus.dispatcher.calls.TestHooks;
import io.byssus.dispatcher.definitions.DefinitionService;
import io.byssus.dispatcher.operations.OperationService;
import io.byssus.dispatcher.reads.CollectedReads;
import io.byssus.dispatcher.reads.ReadPath;
import io.byssus.dispatcher.writes.FullNamespaces;
import io.byssus.dispatcher.writes.Writes;
import io.byssus.model.StampTimes;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.runtime.ClockWatch;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.DirectMemory;
import io.byssus.runtime.ForwardCriticality;
import io.byssus.runtime.ForwardRequestId;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.MetricsEndpoint;
import io.byssus.runtime.PaidCalls;
import io.byssus.runtime.ProcessLifecycle;
import io.byssus.runtime.ProcessMetrics;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.RequestId;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.membership.NodeLease;
import io.byssus.runtime.membership.WatchHub;
import io.byssus.runtime.quotas.QuotaGate;
import io.byssus.wal.ElapsedClock;
import io.byssus.wal.KafkaWal;
import io.byssus.wal.LogClock;
import io.byssus.wal.LogHost;
import io.byssus.wal.Wal;
import io.grpc.BindableService;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Puts a dispatcher's parts together. Each is registered to be closed as soon as it exists; they
 * are closed in the opposite order, so that each finds what it needs.
 */
final class DispatcherAssembly {
  /** What comes in on one of them goes out there; each has connections to all servers. */
  private static final int EVENT_LOOPS =
      Math.max(2, Math.min(16, Runtime.getRuntime().availableProcessors()));

  private final DispatcherConfig config;
  private final Readiness readiness;
  private final ProcessLifecycle lifecycle;
  private final Clock clock;
  private final Function<Cluster, Wal> log;
  private final TestHooks hooks;
  // Shared by all threads; only the writer's id has to be beyond guessing.
  private final RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();

  /** A dispatcher in the real world. */
  DispatcherAssembly(DispatcherConfig config, Readiness readiness, ProcessLifecycle lifecycle) {
    this(
        config,
        readiness,
        lifecycle,
        Clock.systemUTC(),
        cluster -> new KafkaWal(config.kafka(), cluster.getLog(), cluster.getShardCount()),
        TestHooks.fromSystemProperties());
  }

  /**
   * A dispatcher in a world made for it.
   *
   * @param clock the machine's clock
   * @param log opens the log of a cluster
   */
  DispatcherAssembly(
      DispatcherConfig config,
      Readiness readiness,
      ProcessLifecycle lifecycle,
      Clock clock,
      Function<Cluster, Wal> log,
      TestHooks hooks) {
    this.config = config;
    this.readiness = readiness;
    this.lifecycle = lifecycle;
    this.clock = clock;
    this.log = log;
    this.hooks = hooks;
  }

  /** Starts the parts, or none of them. */
  DispatcherNode start() throws IOException {
    try {
      return startParts();
    } catch (IOException | RuntimeException e) {
      lifecycle.stop();
      throw e;
    }
  }

  private DispatcherNode startParts() throws IOException {
    ProcessMetrics metrics = closing("metrics", new ProcessMetrics("dispatcher", config.nodeId()));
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
    Threads threads = closing("threads", new Threads(config.mostCalls()));
    EventLoops loops = closing("event loops", new EventLoops("dispatcher-io", EVENT_LOOPS));
    ClusterMapWatcher map =
        closing(
            "cluster map",
            ClusterMapWatcher.start(controlPlane, mapFile(), "", lifecycle::beginAnew));
    ReplicaBoard board = new ReplicaBoard(System::nanoTime);
    metrics
        .registry()
        .gauge("byssus.dispatcher.servers.reporting", board, ReplicaBoard::serversReporting);
    ServerChannels channels =
        closing(
            "server channels",
            new ServerChannels(
                loops,
                () -> RequestId.current().orElse(""),
                new ForwardRequestId(),
                new ForwardCriticality(),
                new PaidCalls()));
    ReplicaWatcherHost watchers =
        closing(
            "replica watchers",
            new ReplicaWatcherHost(
                board,
                server -> new ReplicaWatcher(server, channels, board, threads.timer(), random)));
    LogHost logHost = new LogHost(log);
    ShardRouter router = new ShardRouter(map::current, board, random);
    board.onReport(
        step -> {
          if (logHost.open()) {
            logHost.wal().clock().heard(step.getShardClockMs(), step.getLogTimeMs());
          }
        });
    closing(
        "clock watch",
        new ClockWatch(
            "dispatcher", StampTimes.TOLERATED_MILLIS, () -> clocks(logHost), metrics.registry()));
    DispatcherMetrics counts = new DispatcherMetrics(metrics.registry());
    NamespaceResolver namespaces =
        new NamespaceResolver(
            map::current,
            map::await,
            new NamespaceQuestion(controlPlane)::exists,
            threads.lookups());
    Clock stamps = new StampClock(logHost, clock);
    QuotaGate quotas =
        new QuotaGate(map::current, NodeRole.DISPATCHER, threads.timer(), System::nanoTime, random);
    NamespaceSizer sizer = new NamespaceSizer(map::current, router, channels);
    FullNamespaces full = new FullNamespaces(map::current, sizer::bytes);
    long period = FullNamespaces.PERIOD.toSeconds();
    threads
        .housekeeping()
        .scheduleWithFixedDelay(
            () -> threads.lookups().execute(full::look), period, period, TimeUnit.SECONDS);
    ReadPath reads = reads(map, quotas, threads, router, channels, namespaces, stamps, counts);
    Writes writes =
        writes(map, quotas, full, threads, router, logHost, reads, namespaces, stamps, counts);
    KvService kv = new KvService(writes.path(), writes.streams(), reads, System::nanoTime);
    WatchHub watches =
        closing(
            "map watches",
            new WatchHub(
                FollowedMap.of(map), () -> map.connectedTo().isPresent(), System::nanoTime));
    metrics.registry().gauge("byssus.dispatcher.map.watchers", watches, WatchHub::watchers);
    LeaderCalls leader = new LeaderCalls(controlPlane, System::nanoTime);
    OperationService operations = new OperationService(leader);
    FamilyHost families =
        new FamilyHost(
            config.kafka(),
            controlPlane,
            map::current,
            new CollectedReads(reads, System::nanoTime),
            metrics.registry(),
            lifecycle);
    List<BindableService> rarelyCalled = new ArrayList<>(families.services());
    rarelyCalled.addAll(
        List.of(new AdminService(leader, sizer), new DefinitionService(leader), operations));
    GrpcListener listener =
        listen(kv, new MapService(watches), rarelyCalled, loops, metrics.registry());
    try {
      closing("lease", lease(controlPlane, map, quotas, listener.address()));
      closing("log", logHost);
    } finally {
      // Closed next: calls in hand end while everything is still there.
      closing("listener", listener);
      // Closed first: streams would never end by themselves.
      closing("streams of writes", kv.streams());
      lifecycle.closeAtStop("streams of the map", watches::endStreams);
      families.closeStreamsAtStop();
      closing("streams of operations", operations);
    }
    MapFollower follower =
        new MapFollower(
            map::current,
            logHost,
            writes.logReady(),
            channels,
            watchers,
            readiness,
            config.controlPlane());
    follow(follower, map, writes.logReady(), threads.housekeeping());
    return new DispatcherNode(lifecycle, listener.address(), endpoint.address());
  }

  private Optional<Path> mapFile() throws IOException {
    if (config.data().isEmpty()) {
      return Optional.empty();
    }
    DataDirectory directory = closing("data directory", DataDirectory.open(config.data().get()));
    return Optional.of(directory.resolve("cluster-map"));
  }

  private static ClockWatch.Differences clocks(LogHost logHost) {
    if (!logHost.open()) {
      return new ClockWatch.Differences(0, 0);
    }
    LogClock clock = logHost.wal().clock();
    // Where hardly anybody writes, a step of the clocks must be taken all the same.
    clock.settled();
    return new ClockWatch.Differences(clock.aheadOfLogMillis(), clock.aheadOfShardsMillis());
  }

  private ReadPath reads(
      ClusterMapWatcher map,
      QuotaGate quotas,
      Threads threads,
      ShardRouter router,
      ServerChannels channels,
      NamespaceResolver namespaces,
      Clock stamps,
      DispatcherMetrics metrics) {
    return new ReadPath(
        new ReadPath.Surroundings(
            namespaces,
            map::current,
            quotas,
            router,
            channels,
            channels,
            threads.timer(),
            ElapsedClock.OF_PROCESS,
            stamps,
            metrics,
            Runtime.getRuntime().maxMemory() / 16,
            hooks));
  }

  private Writes writes(
      ClusterMapWatcher map,
      QuotaGate quotas,
      FullNamespaces full,
      Threads threads,
      ShardRouter router,
      LogHost logHost,
      ReadPath reads,
      NamespaceResolver namespaces,
      Clock stamps,
      DispatcherMetrics metrics) {
    return new Writes(
        new Writes.Surroundings(
            namespaces,
            map::current,
            quotas,
            full,
            shard -> router.lagging(shard, config.lagLimit()),
            router::reportedAgeMillis,
            logHost,
            reads::awaitApplied,
            new SecureRandom(),
            stamps,
            System::nanoTime,
            threads.timer(),
            threads.writes(),
            threads.sendings(),
            metrics,
            Runtime.getRuntime().maxMemory() / 4,
            hooks));
  }

  private GrpcListener listen(
      KvService kv,
      MapService maps,
      List<BindableService> rarelyCalled,
      EventLoops loops,
      MeterRegistry registry)
      throws IOException {
    GrpcListener.Builder listener =
        GrpcListener.on(config.process().listen(), readiness, registry)
            .name("dispatcher-grpc")
            .eventLoops(loops.group(), loops.serverChannelType())
            .mostCalls(config.mostCalls())
            .serviceOnEventLoop(kv)
            .endless(KvServiceGrpc.getWriteStreamMethod())
            // Nothing else here takes much of it.
            .restingBytes(DirectMemory.maxBytes() / 2)
            .serviceOnEventLoop(maps)
            .endless(ControlPlaneServiceGrpc.getWatchMethod());
    for (BindableService service : rarelyCalled) {
      listener.service(service);
      // The server streams of these services are watches and subscriptions.
      service.bindService().getServiceDescriptor().getMethods().stream()
          .filter(method -> !method.getType().serverSendsOneMessage())
          .forEach(listener::endless);
    }
    return listener.start();
  }

  private NodeLease lease(
      ControlPlaneClient controlPlane,
      ClusterMapWatcher map,
      QuotaGate quotas,
      HostPort listening) {
    HostPort advertised = config.process().advertise();
    HostPort reached = advertised.port() == 0 ? advertised.withPort(listening.port()) : advertised;
    Node node =
        Node.newBuilder()
            .setNodeId(config.nodeId())
            .setRole(NodeRole.DISPATCHER)
            .setAddress(reached.toString())
            .setInstanceId(UUID.randomUUID().toString())
            .putAllLabels(config.labels())
            .build();
    return NodeLease.start(
        controlPlane,
        node,
        () -> map.current().clusterId(),
        () -> map.current().revision(),
        quotas::report,
        quotas::answered);
  }

  private static void follow(
      MapFollower follower,
      ClusterMapWatcher map,
      CompletableFuture<Void> logReady,
      ScheduledExecutorService housekeeping) {
    // By the clock too: what could not be done for a map is tried again.
    housekeeping.scheduleWithFixedDelay(follower::follow, 0, 1, TimeUnit.SECONDS);
    map.listen(image -> housekeeping.execute(follower::follow));
    logReady.thenRun(() -> housekeeping.execute(follower::follow));
  }

  private <T extends AutoCloseable> T closing(String name, T part) {
    return lifecycle.closeAtStop(name, part);
  }
}
