package io.byssus.controlplane.node;

import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.byssus.clustermap.ClusterIdHeader;
import io.byssus.clustermap.Threads;
import io.byssus.controlplane.access.AccessService;
import io.byssus.controlplane.access.OidcKeyTask;
import io.byssus.controlplane.access.PolicyService;
import io.byssus.controlplane.backups.BackupMetrics;
import io.byssus.controlplane.backups.BackupService;
import io.byssus.controlplane.backups.BackupTask;
import io.byssus.controlplane.backups.RebuildSources;
import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.log.LogProvisioning;
import io.byssus.controlplane.log.LogSettingsTask;
import io.byssus.controlplane.log.SharedDiskTask;
import io.byssus.controlplane.log.TopicAdmin;
import io.byssus.controlplane.members.GroupView;
import io.byssus.controlplane.members.MemberHost;
import io.byssus.controlplane.members.ReleaseSurvey;
import io.byssus.controlplane.members.UpgradeTask;
import io.byssus.controlplane.namespaces.FileLoadService;
import io.byssus.controlplane.namespaces.FileLoadTask;
import io.byssus.controlplane.namespaces.NamespaceAdmin;
import io.byssus.controlplane.namespaces.PurgeService;
import io.byssus.controlplane.namespaces.QuotaTask;
import io.byssus.controlplane.namespaces.ReplaceService;
import io.byssus.controlplane.pools.ComparisonSchedule;
import io.byssus.controlplane.pools.PoolService;
import io.byssus.controlplane.pools.PoolTask;
import io.byssus.controlplane.pools.RepairTask;
import io.byssus.controlplane.raft.DiskRecovery;
import io.byssus.controlplane.raft.GuardedRaftServices;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.raft.RaftGroup;
import io.byssus.controlplane.raft.ReplicatedState;
import io.byssus.controlplane.replayers.DefinitionStoreService;
import io.byssus.controlplane.replayers.OperationStoreService;
import io.byssus.controlplane.replayers.ReplayerWork;
import io.byssus.controlplane.shards.ShardPlacement;
import io.byssus.controlplane.traffic.NamespaceTrafficTask;
import io.byssus.controlplane.traffic.TrafficHistory;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.DiskMeter;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.membership.WatchHub;
import io.byssus.runtime.node.NodeRuntime;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * A member of the control plane: puts its parts together and takes them apart. Needs nobody else to
 * be up; it is ready while it knows a leader. The leader must also have applied its log.
 */
public final class ControlPlaneNode implements AutoCloseable {
  // Enough for a watcher that was away for some minutes; beyond it is sent the whole map.
  private static final int HISTORY_CHANGES = 20_000;
  private static final int MOST_CALLS = 16_384;

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration READINESS_PAUSE = Duration.ofMillis(100);

  private final NodeRuntime node;
  private final ControlPlaneConfig config;
  private final Clock clock = Clock.systemUTC();
  private final LongSupplier nanos = System::nanoTime;
  private final HaltSwitch halt = new HaltSwitch();
  private final ReplicatedState state = new ReplicatedState(halt, HISTORY_CHANGES);
  private volatile GuardedRaftServices raft;
  private volatile RaftGroup group;

  ControlPlaneNode(ControlPlaneConfig config, NodeRuntime node) {
    this.config = config;
    this.node = node;
  }

  /**
   * Starts a member that stays halted after a disk failure, for tests.
   *
   * @param restart is run when the disk accepts writes again
   * @param disk wraps the storage of term and vote
   */
  static ControlPlaneNode start(
      ControlPlaneConfig config, Runnable restart, UnaryOperator<RaftMetaStorage> disk)
      throws IOException {
    ControlPlaneNode member = new ControlPlaneNode(config, new NodeRuntime());
    member.node.start(runtime -> member.startParts(new DiskRecovery(), restart, disk));
    return member;
  }

  void startParts(DiskRecovery recovery, Runnable restart, UnaryOperator<RaftMetaStorage> disk)
      throws IOException {
    DataDirectory data = node.openData(config.data());
    MeterRegistry metrics = node.startMetrics("control-plane", config.nodeId(), config.process());
    DiskMeter space = node.measureDisk(config.data());
    node.warnIfUnprotected(config.raftListen());
    MemberHost members = new MemberHost(data, config, node.security().credentials(), state, halt);
    raft = new GuardedRaftServices(node.security().credentials(), halt, disk);
    WatchHub watches =
        node.closeAtStop("watches", new WatchHub(state, this::followsALeader, nanos));
    ControlPlaneMetrics.register(metrics, state, raft::storedTerm, halt, watches);
    group =
        node.closeAtStop(
            "Raft",
            RaftGroup.join(
                members.view().self(),
                members.view().file().getFoundersList(),
                members.view()::members,
                config.raftListen(),
                node.security(),
                data.resolve(GroupView.RAFT_FOLDER),
                config.electionTimeout(),
                state,
                raft));
    Leadership leadership =
        new Leadership(group, state, halt, config.lease(), clock, nanos, watches::furthest);
    node.closeAtStop("members", members).start(group, leadership, watches, clock);
    LogProvisioner kafka =
        new LogProvisioner(config.kafkaBootstrap(), config.kafkaProperties(), clock);
    ReleaseSurvey releases =
        node.closeAtStop(
            "release survey",
            new ReleaseSurvey(
                members.view(),
                node.security().credentials(),
                node.isUnprotected(),
                space::measure));
    startLeaderTasks(leadership, members, kafka, releases, data, metrics);
    PolicyService policy = new PolicyService(leadership::require);
    ReplaceService replace = new ReplaceService(leadership, config.namespaceGrace());
    AdminService admin =
        new AdminService(
            leadership,
            new ClusterDescriptions(members.view(), group::alive, releases),
            new NamespaceAdmin(leadership, config.namespaceGrace()),
            new TopicAdmin(leadership, kafka),
            releases);
    node.closeAtStop(
        "gRPC",
        node.listen(
            node.listener("control-plane")
                .mostCalls(MOST_CALLS)
                .service(ofThisCluster(admin, watches))
                .service(ofThisCluster(members.memberService(), watches))
                .service(members.groupService())
                .service(ofThisCluster(policy, watches))
                .serviceOnOwnPool(ofThisCluster(replace, watches))
                .serviceOnOwnPool(ofThisCluster(new FileLoadService(leadership, replace), watches))
                .service(ofThisCluster(new AccessService(leadership, policy), watches))
                .service(
                    ofThisCluster(
                        new DefinitionStoreService(leadership, config.generationGrace()), watches))
                .service(ofThisCluster(new OperationStoreService(leadership), watches))
                .service(ofThisCluster(new PoolService(leadership), watches))
                .service(ofThisCluster(new PurgeService(leadership), watches))
                .service(
                    ofThisCluster(
                        new BackupService(leadership, config.backups(), config.generationGrace()),
                        watches))
                .service(
                    new ControlPlaneService(
                        leadership, releases, config.lease(), watches, halt, members.recovery()))
                .endless(ControlPlaneServiceGrpc.getWatchMethod())));
    // Before the port closes, so that watchers are told to go on elsewhere.
    node.closeAtStop("watch streams", watches::endStreams);
    // Raft has no callback for a leader that is lost briefly, so the loop polls.
    node.closeAtStop(
        "readiness",
        ServiceLoop.named("readiness")
            .interval(READINESS_PAUSE)
            .build(() -> followGroup(members))
            .start());
    node.closeAtStop("disk recovery", recovery.watch(group, halt, restart));
  }

  /** Lists all of the leader's work. The resources that it uses outlive the terms. */
  private void startLeaderTasks(
      Leadership leadership,
      MemberHost members,
      LogProvisioner kafka,
      ReleaseSurvey releases,
      DataDirectory data,
      MeterRegistry metrics) {
    Optional<ObjectStore> store = config.backups().store().map(StoreConfig::open);
    store.ifPresent(opened -> node.closeAtStop("object store", opened));
    ExecutorService examiner = Threads.pool("log-examiner", 1);
    node.closeAtStop("log examiner", () -> Threads.stop("log-examiner", examiner, STOP_TIMEOUT));
    Counter changedSettings = LogSettingsTask.counter(metrics);
    BackupMetrics backupMetrics = new BackupMetrics(metrics, leadership, store.isPresent());
    ComparisonSchedule comparisons = new ComparisonSchedule(config.compareEvery());
    comparisons.register(leadership, metrics);
    ReplayerWork.register(leadership, metrics);
    Optional<Path> storeDirectory = config.backups().store().flatMap(StoreConfig::directory);
    Path buffer = data.resolve("restore-buffer");
    IntSupplier format = () -> releases.commonFormat(state.image());
    Function<LeaderTerm, List<LeaderTask>> tasks =
        term ->
            List.of(
                new MaintenanceTask(term, leadership, config.lease()),
                new ShardPlacement(
                    term.leases(), config.replaceAfter(), config.balanceAfter(), nanos),
                new ReplayerWork(
                    term,
                    config.generationGrace(),
                    now -> term.task(BackupTask.class).mayBeClone(now),
                    metrics),
                new QuotaTask(term, config.lease()),
                new TrafficHistory(clock, config.lease()),
                new NamespaceTrafficTask(
                    clock,
                    () -> term.task(TrafficHistory.class),
                    id -> term.task(QuotaTask.class).admitted(id),
                    metrics),
                new LogProvisioning(term, kafka, examiner),
                new LogSettingsTask(kafka, changedSettings),
                new SharedDiskTask(kafka, storeDirectory, metrics, nanos),
                members.task(term),
                new UpgradeTask(term, releases, config.finishUpgradeAfter()),
                new OidcKeyTask(term),
                new BackupTask(term, config.backups(), store, kafka, buffer, format, backupMetrics),
                new FileLoadTask(term, store),
                new RepairTask(term, new RebuildSources(kafka)),
                new PoolTask(term, comparisons, store.isPresent()));
    node.closeAtStop("leader tasks", leadership).start(tasks);
  }

  /** Nodes name their cluster in what they ask of the other service. */
  private BindableService ofThisCluster(BindableService service, WatchHub watches) {
    ServerInterceptor guard = ClusterIdHeader.refusingOthers(this::clusterId, watches::heard);
    return () -> ServerInterceptors.intercept(service, guard);
  }

  /** Until it leads, or has heard of a cluster, a member cannot tell whether there is one. */
  private Optional<String> clusterId() {
    boolean leads = state.leaderTerm() != 0;
    String id = state.image().clusterId();
    return id.isEmpty() && !leads ? Optional.empty() : Optional.of(id);
  }

  private void followGroup(MemberHost members) {
    Readiness readiness = node.readiness();
    if (halt.state().isPresent()) {
      HaltSwitch.Halted halted = halt.state().get();
      if (halted.reason().isCurableByRestart()) {
        readiness.needsRestart("this member has halted: " + halted);
      } else {
        String awaited = halted.reason().awaitsDisk() ? "its disk" : "an operator";
        readiness.waitingFor(awaited + "; this member has halted: " + halted);
      }
    } else {
      members.waitingFor().ifPresentOrElse(readiness::waitingFor, readiness::ready);
    }
  }

  private boolean followsALeader() {
    RaftGroup joined = group;
    return joined != null && joined.leader().isPresent() && halt.state().isEmpty();
  }

  /** Where it serves its metrics. */
  public HostPort metricsAddress() {
    return node.metricsAddress();
  }

  /** Whether it serves, and if not, what it waits for. */
  public Readiness.State state() {
    return node.readiness().state();
  }

  /** Whether it leads. */
  public boolean leads() {
    return state.leaderTerm() != 0;
  }

  RaftGroup group() {
    return group;
  }

  ReplicatedState replicated() {
    return state;
  }

  long storedTerm() {
    return raft.storedTerm();
  }

  HaltSwitch halted() {
    return halt;
  }

  /** Stops in good order: finishes calls, hands leadership over, closes the Raft log. */
  @Override
  public void close() {
    node.close();
  }
}
