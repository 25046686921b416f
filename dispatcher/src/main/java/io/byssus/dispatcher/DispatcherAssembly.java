package io.byssus.dispatcher;

import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.Threads;
import io.byssus.clustermap.replicas.EventLoops;
import io.byssus.clustermap.replicas.ReplicaBoard;
import io.byssus.clustermap.replicas.ReplicaWatcher;
import io.byssus.clustermap.replicas.ReplicaWatcherHost;
import io.byssus.clustermap.replicas.ServerChannels;
import io.byssus.clustermap.replicas.ShardRouter;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.Families;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.StreamHost;
import io.byssus.dispatcher.calls.DispatcherMetrics;
import io.byssus.dispatcher.calls.LeaderCalls;
import io.byssus.dispatcher.calls.NamespaceResolver;
import io.byssus.dispatcher.calls.StampClock;
import io.byssus.dispatcher.definitions.DefinitionService;
import io.byssus.dispatcher.definitions.KindDescriptions;
import io.byssus.dispatcher.headers.ClientHeaders;
import io.byssus.dispatcher.http.HttpConfig;
import io.byssus.dispatcher.http.HttpEndpoint;
import io.byssus.dispatcher.operations.OperationService;
import io.byssus.dispatcher.reads.CollectedReads;
import io.byssus.dispatcher.reads.ReadPath;
import io.byssus.dispatcher.reads.TailService;
import io.byssus.dispatcher.writes.FullDisks;
import io.byssus.dispatcher.writes.FullNamespaces;
import io.byssus.dispatcher.writes.PartUploads;
import io.byssus.dispatcher.writes.ReplacedTables;
import io.byssus.dispatcher.writes.WriteParts;
import io.byssus.dispatcher.writes.WriteStreamHost;
import io.byssus.model.StampTimes;
import io.byssus.proto.admin.v1.BackupServiceGrpc;
import io.byssus.proto.admin.v1.FileLoadServiceGrpc;
import io.byssus.proto.admin.v1.MemberServiceGrpc;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.PoolServiceGrpc;
import io.byssus.proto.admin.v1.ReplaceServiceGrpc;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.runtime.ClockWatch;
import io.byssus.runtime.DirectMemory;
import io.byssus.runtime.ForwardCriticality;
import io.byssus.runtime.ForwardRequestId;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.PaidCalls;
import io.byssus.runtime.RequestId;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.TrafficMeters;
import io.byssus.runtime.access.NamespaceIds;
import io.byssus.runtime.membership.NodeLease;
import io.byssus.runtime.membership.WatchHub;
import io.byssus.runtime.node.NodeRuntime;
import io.byssus.runtime.quotas.QuotaGate;
import io.byssus.wal.ElapsedClock;
import io.byssus.wal.KafkaWal;
import io.byssus.wal.LogClock;
import io.byssus.wal.LogHost;
import io.byssus.wal.Wal;
import io.grpc.BindableService;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Creates and starts the parts of a dispatcher. */
final class DispatcherAssembly implements NodeRuntime.Assembly {
  /** What comes in on one of them goes out there; each has connections to all servers. */
  private static final int EVENT_LOOPS =
      Math.max(2, Math.min(16, Runtime.getRuntime().availableProcessors()));

  private static final int WRITE_THREADS = 16;
  private static final int LOOKUP_THREADS = 4;
  private static final int MAX_QUEUED_LOOKUPS = 256;
  private static final int MAX_WATCHES = 4_096;
  private static final Duration MAP_RETRY_INTERVAL = Duration.ofSeconds(1);

  private final DispatcherConfig config;
  private final Clock clock;
  private final Function<Cluster, Wal> log;
  // Shared by all threads; only the writer's id has to be beyond guessing.
  private final RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();

  /** A dispatcher in the real world. */
  DispatcherAssembly(DispatcherConfig config) {
    this(
        config,
        Clock.systemUTC(),
        cluster -> new KafkaWal(config.kafka(), cluster.getLog(), cluster.getShardCount()));
  }

  /**
   * A dispatcher in a world made for it.
   *
   * @param clock the machine's clock
   * @param log opens the log of a cluster
   */
  DispatcherAssembly(DispatcherConfig config, Clock clock, Function<Cluster, Wal> log) {
    this.config = config;
    this.clock = clock;
    this.log = log;
  }

  @Override
  public void assemble(NodeRuntime node) throws IOException {
    MeterRegistry metrics = node.startMetrics("dispatcher", config.nodeId(), config.process());
    ControlPlaneClient controlPlane = node.connect(config, new ForwardRequestId());
    ScheduledExecutorService timer = Threads.scheduler("dispatcher-timer", 1);
    // Each call and each stream may have one task queued.
    ExecutorService handOvers =
        Threads.pool(
            "dispatcher-writes", WRITE_THREADS, config.mostCalls() + WriteStreamHost.MAX_STREAMS);
    ExecutorService lookups =
        Threads.pool("dispatcher-lookups", LOOKUP_THREADS, MAX_QUEUED_LOOKUPS);
    node.closeAtStop(
        "threads", () -> List.of(handOvers, lookups, timer).forEach(ExecutorService::shutdownNow));
    EventLoops loops =
        node.closeAtStop("event loops", new EventLoops("dispatcher-io", EVENT_LOOPS));
    node.security().allowReplayersToManage(KindDescriptions.managedByReplayers());
    ClusterMapWatcher map = node.watchMap(config.data());
    config.data().ifPresent(node::measureDisk);
    ReplicaBoard board = new ReplicaBoard(System::nanoTime);
    Gauge.builder("byssus.dispatcher.servers.reporting", board, ReplicaBoard::serversReporting)
        .description("Servers from which this dispatcher is receiving replica status")
        .register(metrics);
    ServerChannels channels =
        node.closeAtStop(
            "server channels",
            new ServerChannels(
                loops,
                node.security().credentials(),
                () -> RequestId.current().orElse(""),
                new ForwardRequestId(),
                new ForwardCriticality(),
                new PaidCalls()));
    ReplicaWatcherHost watchers =
        node.closeAtStop(
            "replica watchers",
            new ReplicaWatcherHost(
                board, server -> new ReplicaWatcher(server, channels, board, timer, random)));
    LogHost logHost = new LogHost(log);
    ShardRouter router = new ShardRouter(map::current, board, random, config.pool());
    FullDisks disks = new FullDisks(map::current, board, System::nanoTime);
    var replaced = new ReplacedTables(map::current);
    board.onReport(
        step -> {
          disks.heard(step);
          replaced.heard(step);
          if (logHost.open()) {
            logHost.wal().clock().heard(step.getShardClockMs(), step.getLogTimeMs());
          }
        });
    node.closeAtStop(
        "clock watch",
        new ClockWatch("dispatcher", StampTimes.TOLERATED_MILLIS, () -> clocks(logHost), metrics));
    DispatcherMetrics counts = new DispatcherMetrics(metrics);
    NamespaceResolver namespaces =
        new NamespaceResolver(
            map::current, map::await, new NamespaceQuestion(controlPlane)::exists, lookups);
    Clock stamps = new StampClock(logHost, clock);
    QuotaGate quotas =
        new QuotaGate(
            map::current, NodeRole.DISPATCHER, timer, System::nanoTime, random, config.mostCalls());
    quotas.requests().enable(config.process().countRequests());
    NamespaceSizer sizer = new NamespaceSizer(map::current, router, channels);
    SizeReportLoop sizes = node.closeAtStop("size reports", new SizeReportLoop(sizer));
    FullNamespaces full = new FullNamespaces(map::current, sizer::bytes, disks);
    node.closeAtStop(
        "storage quotas",
        ServiceLoop.named("storage-quotas")
            .initialDelay(FullNamespaces.PERIOD)
            .interval(FullNamespaces.PERIOD)
            .build(full::look)
            .start());
    long heap = Runtime.getRuntime().maxMemory();
    ReadPath reads =
        new ReadPath(
            namespaces,
            map::current,
            quotas,
            router,
            channels,
            channels,
            timer,
            ElapsedClock.OF_PROCESS,
            stamps,
            counts,
            heap / 16);
    IntPredicate lagging = shard -> router.lagging(shard, config.lagLimit());
    WriteProblems problems =
        new WriteProblems(map::current, logHost, lagging, disks).register(metrics);
    WriteParts writes =
        new WriteParts(
            namespaces,
            map::current,
            quotas,
            full,
            replaced,
            lagging,
            router::reportedAgeMillis,
            logHost,
            reads::awaitApplied,
            new SecureRandom(),
            stamps,
            System::nanoTime,
            timer,
            handOvers,
            loops::here,
            counts,
            heap / 4);
    CompletableFuture<Void> logReady = writes.requestLogTime();
    IsolationGuard isolation = new IsolationGuard(board, System::nanoTime);
    MapFollower follower =
        new MapFollower(
            map::current,
            logHost,
            logReady,
            channels,
            watchers,
            node.readiness(),
            isolation,
            config.controlPlane());
    ServiceLoop mapLoop =
        node.closeAtStop(
            "map follower",
            ServiceLoop.named("map-follower").interval(MAP_RETRY_INTERVAL).build(follower::follow));
    WriteStreamHost streams = new WriteStreamHost(writes);
    counts.gauge(
        "byssus.dispatcher.streams.open", "Open write streams", streams, WriteStreamHost::open);
    BindableService kv =
        ClientHeaders.around(
            new KvService(writes, streams, reads, loops::here, System::nanoTime), map::current);
    WatchHub watches =
        node.closeAtStop(
            "map watches",
            new WatchHub(
                FollowedMap.of(map), () -> map.connectedTo().isPresent(), System::nanoTime));
    Gauge.builder("byssus.dispatcher.map.watchers", watches, WatchHub::watchers)
        .description("Open streams of clients that watch the cluster map")
        .register(metrics);
    LeaderCalls leader = new LeaderCalls(controlPlane, System::nanoTime);
    OperationService operations = new OperationService(leader);
    List<Family> families = Families.load();
    DispatcherContext context =
        new DispatcherContext(
            config.kafka(),
            controlPlane,
            map::current,
            new CollectedReads(reads, System::nanoTime),
            metrics,
            node,
            new LinkedHashMap<>());
    Supplier<Set<String>> eventTopics =
        () ->
            families.stream()
                .flatMap(family -> family.eventTopics(context).stream())
                .collect(Collectors.toSet());
    AdminService admin =
        new AdminService(leader, new NamespaceIds(map::current), sizer, eventTopics);
    TailService tails = new TailService(reads, System::nanoTime);
    DefinitionService definitions = new DefinitionService(leader, context);
    PartUploads uploads = new PartUploads(map::current, quotas, channels::forScans, timer);
    List<BindableService> blocking = new ArrayList<>();
    for (Family family : families) {
      family
          .dispatcherServices(context)
          .forEach(one -> blocking.add(ClientHeaders.around(one, family)));
    }
    blocking.addAll(
        List.of(
            admin,
            new StatusService(leader, admin, definitions, isolation),
            new SpaceService(leader, map::current, channels),
            tails,
            () -> Rpcs.of(BackupServiceGrpc.getServiceDescriptor()).forwardRest(leader),
            () -> Rpcs.of(MemberServiceGrpc.getServiceDescriptor()).forwardRest(leader),
            () -> Rpcs.of(PoolServiceGrpc.getServiceDescriptor()).forwardRest(leader),
            () -> Rpcs.of(ReplaceServiceGrpc.getServiceDescriptor()).forwardRest(leader),
            () ->
                Rpcs.of(FileLoadServiceGrpc.getServiceDescriptor())
                    .bidiStream(FileLoadServiceGrpc.getUploadPartMethod(), uploads::open)
                    .forwardRest(leader),
            new AccessService(leader),
            definitions,
            operations));
    blocking.replaceAll(isolation::guard);
    isolation.add(streams);
    context.streamHosts().values().forEach(host -> isolation.add((StreamHost) host));
    GrpcListener listener =
        listen(node, isolation.guard(kv), new MapService(watches), blocking, loops);
    try {
      if (config.http().isPresent()) {
        HttpConfig http = config.http().get();
        node.warnIfUnprotected(http.listen());
        node.closeAtStop("HTTP port", HttpEndpoint.start(http, listener, node.security()));
      }
      NodeLease lease =
          node.startLease(
              config,
              NodeRole.DISPATCHER,
              UUID.randomUUID().toString(),
              heartbeat ->
                  quotas.report(
                      sizes
                          .report(heartbeat)
                          .setWrites(TrafficMeters.writes(metrics))
                          .addAllShardProblems(problems.list())),
              response -> {
                quotas.answered(response);
                sizes.answered(response);
              });
      follower.watch(lease);
      node.closeAtStop("log", logHost);
    } finally {
      // Closed next: calls in hand end while everything is still there.
      node.closeAtStop("listener", listener);
      // Closed first: streams would never end by themselves.
      node.closeAtStop("streams of writes", streams);
      node.closeAtStop("streams of the map", watches::endStreams);
      context.streamHosts().forEach((type, host) -> node.closeAtStop(type.getSimpleName(), host));
      node.closeAtStop("streams of operations", operations);
      node.closeAtStop("tails", tails);
    }
    mapLoop.start();
    map.listen(image -> mapLoop.wakeUp());
    logReady.thenRun(mapLoop::wakeUp);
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

  private GrpcListener listen(
      NodeRuntime node,
      BindableService kv,
      MapService maps,
      List<BindableService> blocking,
      EventLoops loops)
      throws IOException {
    GrpcListener.Builder listener =
        node.listener("dispatcher-grpc")
            .eventLoops(loops.group(), loops.serverChannelType())
            .mostCalls(config.mostCalls())
            .serviceOnEventLoop(kv)
            .batches(KvServiceGrpc.getGetBatchMethod(), KvServiceGrpc.getGetMethod())
            .mostEndlessCalls(MAX_WATCHES + WriteStreamHost.MAX_STREAMS)
            .endless(KvServiceGrpc.getWriteStreamMethod())
            .endless(KvServiceGrpc.getMultiWriteMethod())
            .endless(KvServiceGrpc.getReadChangesMethod())
            // Nothing else here takes much of it.
            .restingBytes(DirectMemory.maxBytes() / 2)
            .serviceOnEventLoop(maps)
            .endless(ControlPlaneServiceGrpc.getWatchMethod());
    for (BindableService service : blocking) {
      // Without a control-plane leader, a service that calls it blocks all of its threads.
      listener.serviceOnOwnPool(service);
      // The server streams of these services are watches and subscriptions.
      service.bindService().getServiceDescriptor().getMethods().stream()
          .filter(method -> !method.getType().serverSendsOneMessage())
          .forEach(listener::endless);
    }
    Families.load().forEach(family -> family.eventLoopMethods().forEach(listener::onEventLoop));
    return node.listen(listener);
  }
}
