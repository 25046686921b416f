package io.byssus.server;

import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.clustermap.Threads;
import io.byssus.clustermap.replicas.EventLoops;
import io.byssus.model.StampTimes;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.runtime.ClockWatch;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.DiskMeter;
import io.byssus.runtime.PaidCalls;
import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.TrafficMeters;
import io.byssus.runtime.membership.NodeLease;
import io.byssus.runtime.node.NodeRuntime;
import io.byssus.runtime.quotas.QuotaGate;
import io.byssus.server.loads.LoadRoom;
import io.byssus.server.loads.PartService;
import io.byssus.server.restore.RestoreHost;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.StorageConfig;
import io.byssus.wal.KafkaWal;
import io.byssus.wal.LogClock;
import io.byssus.wal.LogHost;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and starts the parts of a server. */
final class ServerAssembly implements NodeRuntime.Assembly {
  private static final Logger log = LoggerFactory.getLogger(ServerAssembly.class);

  /** Dispatchers and direct clients have a connection or a few each. */
  private static final int EVENT_LOOPS =
      Math.max(2, Math.min(16, Runtime.getRuntime().availableProcessors()));

  private static final int READER_THREADS =
      Math.max(8, 2 * Runtime.getRuntime().availableProcessors());
  private static final int STREAM_THREADS = 4;

  private final ServerConfig config;

  ServerAssembly(ServerConfig config) {
    this.config = config;
  }

  @Override
  public void assemble(NodeRuntime node) throws IOException {
    String nodeId = config.nodeId();
    DataDirectory data = node.openData(config.data());
    MeterRegistry metrics = node.startMetrics("server", nodeId, config.process());
    DiskMeter disk = node.measureDisk(config.data());
    ControlPlaneClient controlPlane = node.connect(config);
    ClusterMapWatcher map = node.watchMap(Optional.of(data), AssignmentLoop.clusterOf(data));
    OpenFiles files = OpenFiles.ofThisProcess(data.resolve("shards"));
    files.problem().ifPresent(log::warn);
    StorageConfig storageConfig =
        config.storage().openTables() == -1
            ? config.storage().withOpenTables(files.tablesOfEach())
            : config.storage();
    NodeStorage storage =
        node.closeAtStop("storage", new NodeStorage(storageConfig, disk.measure().getTotalBytes()));
    LogHost logHost =
        node.closeAtStop(
            "log",
            new LogHost(
                cluster ->
                    new KafkaWal(config.kafka(), cluster.getLog(), cluster.getShardCount())));
    Optional<ObjectStore> store =
        config.store().map(settings -> node.closeAtStop("object store", settings.open()));
    Path work = ShardDirectories.clearWork(data.resolve("shards"));
    DamageReports damage = new DamageReports(System::nanoTime);
    SnapshotInstaller installer =
        node.closeAtStop(
            "snapshot installer",
            new SnapshotInstaller(
                data.resolve("shards"), work, store, controlPlane, storage, damage));
    ReplicaHost host =
        node.closeAtStop(
            "replicas",
            new ReplicaHost(
                nodeId,
                data.instanceId(),
                data.resolve("shards"),
                storage,
                config.kafka(),
                config.applyThreads(),
                new ReplicaMetrics(metrics, storage),
                Optional.of(installer)));
    var space = new SpaceLoop(host, () -> disk.measure().getFreeBytes(), SpaceLoop.STALL_TIMEOUT);
    node.closeAtStop("space", space.start());
    long storeRate = config.store().map(StoreConfig::bytesPerSecond).orElse(1L);
    SnapshotLoop snapshots =
        node.closeAtStop(
            "snapshots",
            new SnapshotLoop(
                host,
                store.map(
                    opened ->
                        new SnapshotUploader(opened, work, storage, damage, Clock.systemUTC())),
                storeRate));
    DiskRoom room =
        new DiskRoom(disk::measure, () -> DiskRoom.unflushedBytes(host), config.minFreeDisk());
    room.register(metrics);
    RestoreHost restores =
        node.closeAtStop(
            "restores",
            new RestoreHost(
                data.resolve("restores"),
                map::current,
                controlPlane,
                node.security().clientDirectory(),
                store,
                config.store(),
                config.kafka(),
                storage,
                room::writableBytes));
    MemoryBound.ofThisProcess(config.storage()).register(metrics, () -> host.replicas().size());
    node.closeAtStop(
        "dead letters", new DeadLetterLoop(nodeId, host, map::current, config.kafka()));
    node.closeAtStop(
        "clock watch",
        new ClockWatch(
            "server", StampTimes.TOLERATED_MILLIS, () -> clocks(logHost, host), metrics));
    MarkAppender marks = new MarkAppender(logHost::wal, metrics);
    DigestLoop digests =
        node.closeAtStop("digests", new DigestLoop(host::replica, marks, System::nanoTime).start());
    Barriers barriers = node.closeAtStop("barriers", new Barriers(marks));
    node.closeAtStop(
        "ticks",
        new TickLoop(
                host,
                map::current,
                marks,
                Clock.systemUTC(),
                System::nanoTime,
                new SplittableRandom())
            .start());
    ReadWaits waits = node.closeAtStop("read waits", new ReadWaits(READER_THREADS));
    var results =
        new ResultTimes(
            map::current,
            config
                .process()
                .security()
                .filter(one -> one.mode() == SecurityMode.ENFORCE)
                .isPresent(),
            Clock.systemUTC()::millis);
    ReadViews views = new ReadViews(waits, barriers, results);
    QuotaGate quotas =
        new QuotaGate(
            map::current,
            NodeRole.SERVER,
            waits.timer(),
            System::nanoTime,
            () -> ThreadLocalRandom.current().nextLong(),
            GetStreams.MOST_WAITING);
    quotas.requests().enable(config.process().countRequests());
    NamespaceGate namespaces = new NamespaceGate(map::current, quotas, waits, results);
    node.closeAtStop("namespaces", map.listen(image -> namespaces.mapChanged()));
    EventLoops loops = node.closeAtStop("event loops", new EventLoops("server-io", EVENT_LOOPS));
    GetStreams gets = new GetStreams(waits, metrics);
    // Scans take turns here, apart from single reads: each has at most one short task queued.
    ExecutorService streams = Threads.pool("streams", STREAM_THREADS);
    node.closeAtStop("streams", streams::shutdown);
    LoadRoom loadRoom = new LoadRoom(room::measure);
    LoadBuildLoop builds =
        node.closeAtStop(
            "load builds",
            new LoadBuildLoop(
                    host,
                    new LoadBuildLoop.Dependencies(
                        map::current, store, storeRate, work, storage, loadRoom))
                .start());
    node.closeAtStop("disk probe", room.startProbing(data.path()));
    ReplicaFeed feed =
        node.closeAtStop("replica feed", new ReplicaFeed(host, map::current, room::measure));
    node.closeAtStop(
        "gRPC",
        node.listen(
            node.listener("read")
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
                .service(new ServerSpaceService(data.path(), map::current, host, storage, space))
                .serviceOnOwnPool(new PartService(map::current, store, work, loadRoom))
                .onEventLoop(ShardServiceGrpc.getGetMethod())
                .onEventLoop(ShardServiceGrpc.getGetStreamMethod())
                .endless(ShardServiceGrpc.getGetStreamMethod())
                .endless(ShardServiceGrpc.getReadChangesMethod())
                .endless(ShardServiceGrpc.getWatchReplicasMethod())));
    NodeLease lease =
        node.startLease(
            config,
            NodeRole.SERVER,
            data.instanceId(),
            heartbeat -> {
              quotas.report(heartbeat);
              snapshots.report(heartbeat);
              digests.report(heartbeat);
              damage.report(heartbeat);
              restores.report(heartbeat);
              heartbeat
                  .setDisk(room.measure())
                  .putAllStartedRebuilds(host.rebuilds().started())
                  .setReads(TrafficMeters.reads(metrics))
                  .addAllReplicas(builds.describe(UndroppedNamespaces.reports(map.current(), host)))
                  .addAllKeptCopies(host.keptCopies().reports(map.current()));
            },
            answer -> {
              quotas.answered(answer);
              views.results().accept(answer, System.nanoTime());
              snapshots.answered(answer);
              digests.answered(answer);
              restores.answered(answer);
              host.rebuilds().answered(answer);
              host.keptCopies().spare(answer.getSpareCopiesList());
            });
    node.closeAtStop(
        "assignments",
        new AssignmentLoop(nodeId, data, map, lease, logHost, host, node.readiness()));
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
}
