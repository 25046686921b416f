package io.byssus.controlplane.node;

import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.byssus.clustermap.ClusterIdHeader;
import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.access.AccessService;
import io.byssus.controlplane.access.OidcKeyLoop;
import io.byssus.controlplane.access.PolicyService;
import io.byssus.controlplane.backups.BackupHost;
import io.byssus.controlplane.backups.Leader;
import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.leader.LeaseTable;
import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.log.LogProvisioning;
import io.byssus.controlplane.log.LogSettingsLoop;
import io.byssus.controlplane.log.TopicAdmin;
import io.byssus.controlplane.members.GroupView;
import io.byssus.controlplane.members.MemberHost;
import io.byssus.controlplane.members.ReleaseSurvey;
import io.byssus.controlplane.members.UpgradeLoop;
import io.byssus.controlplane.namespaces.NamespaceAdmin;
import io.byssus.controlplane.namespaces.QuotaAdmin;
import io.byssus.controlplane.namespaces.QuotaLedger;
import io.byssus.controlplane.namespaces.ReplaceService;
import io.byssus.controlplane.pools.PoolHost;
import io.byssus.controlplane.raft.GuardedRaftServices;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.raft.RaftGroup;
import io.byssus.controlplane.raft.ReplicatedState;
import io.byssus.controlplane.raft.VoteGate;
import io.byssus.controlplane.replayers.DefinitionStoreService;
import io.byssus.controlplane.replayers.OperationStoreService;
import io.byssus.controlplane.replayers.ReplayerWork;
import io.byssus.controlplane.shards.PlacementAdmin;
import io.byssus.controlplane.shards.ShardPlacement;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.LogReadyCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.membership.WatchHub;
import io.byssus.runtime.node.NodeRuntime;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * A member of the control plane: puts its parts together and takes them apart. Needs nobody else to
 * be up; it is ready while it knows a leader.
 */
public final class ControlPlaneNode implements AutoCloseable {
  // Enough for a watcher that was away for some minutes; beyond it is sent the whole map.
  private static final int HISTORY_CHANGES = 20_000;
  private static final int MOST_CALLS = 16_384;
  private static final Duration LONGEST_TURN = Duration.ofMillis(500);
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(10);
  private static final Duration READINESS_PAUSE = Duration.ofMillis(100);

  private final NodeRuntime node;
  private final ControlPlaneConfig config;
  private final Clock clock = Clock.systemUTC();
  private final LongSupplier nanos = System::nanoTime;
  private final HaltSwitch halt = new HaltSwitch();
  private final ReplicatedState state = new ReplicatedState(halt, HISTORY_CHANGES);
  private volatile VoteGate votes;
  private volatile RaftGroup group;

  ControlPlaneNode(ControlPlaneConfig config, NodeRuntime node) {
    this.config = config;
    this.node = node;
  }

  /**
   * Starts a member inside this JVM. Where it has to halt it says so and stays; the JVM goes on.
   *
   * @throws IOException where the data directory is in use or another member's, or an address is
   *     taken
   */
  public static ControlPlaneNode start(ControlPlaneConfig config) throws IOException {
    return start(config, () -> {}, UnaryOperator.identity());
  }

  /**
   * Starts a member.
   *
   * @param haltProcess is run when a vote could not be stored: ends the process at once
   * @param disk stands before the storage of term and vote: nothing in a process, faults in tests
   */
  static ControlPlaneNode start(
      ControlPlaneConfig config, Runnable haltProcess, UnaryOperator<RaftMetaStorage> disk)
      throws IOException {
    ControlPlaneNode member = new ControlPlaneNode(config, new NodeRuntime());
    member.node.start(runtime -> member.startParts(haltProcess, disk));
    return member;
  }

  void startParts(Runnable haltProcess, UnaryOperator<RaftMetaStorage> disk) throws IOException {
    DataDirectory data = node.openData(config.data());
    MeterRegistry metrics = node.startMetrics("control-plane", config.nodeId(), config.process());
    node.warnIfUnprotected(config.raftListen());
    MemberHost members = new MemberHost(data, config, node.security().credentials(), state, halt);
    votes = new VoteGate(RaftGroup.peer(members.view().self()));
    LeaseTable leases = new LeaseTable(config.lease(), nanos.getAsLong());
    ShardPlacement placement =
        new ShardPlacement(leases, config.replaceAfter(), config.balanceAfter(), nanos);
    QuotaLedger quotas = new QuotaLedger(config.lease(), nanos.getAsLong());
    TrafficHistory traffic = new TrafficHistory(clock, config.lease());
    state.onLeadership(
        term -> {
          traffic.begin();
          leases.begin(nanos.getAsLong());
          quotas.begin(nanos.getAsLong());
          placement.begin();
        });
    WatchHub watches =
        node.closeAtStop("watches", new WatchHub(state, this::followsALeader, nanos));
    ControlPlaneMetrics.register(metrics, state, votes, halt, watches);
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
                new GuardedRaftServices(
                    votes, node.security().credentials(), halt, haltProcess, disk)));
    Leadership leadership = new Leadership(group, state, halt, clock, watches::furthest);
    node.closeAtStop("members", members).start(group, leadership, watches, clock);
    ReplayerWork replayers = new ReplayerWork(leases, config.generationGrace(), placement, nanos);
    LogProvisioner logProvisioner =
        new LogProvisioner(config.kafkaBootstrap(), config.kafkaProperties(), clock, nanos);
    LogProvisioning logProvisioning =
        node.closeAtStop("log provisioning", logProvisioning(logProvisioner, leadership));
    node.closeAtStop("log settings", new LogSettingsLoop(logProvisioner, this::ledLog, metrics))
        .start();
    LeaderLoop loop =
        node.closeAtStop(
            "leader loop", leaderLoop(leadership, leases, placement, replayers, logProvisioning));
    loop.start(shorter(LONGEST_TURN, config.lease().dividedBy(4)));
    ReleaseSurvey releases =
        new ReleaseSurvey(members.view(), node.security().credentials(), node.isUnprotected());
    UpgradeLoop upgrade =
        node.closeAtStop(
            "upgrade loop",
            new UpgradeLoop(state, leadership, releases, config.finishUpgradeAfter(), nanos));
    upgrade.start();
    BackupHost backups =
        node.closeAtStop(
            "backups",
            new BackupHost(
                leader(leadership, leases, upgrade),
                config.backups(),
                logProvisioner,
                data.resolve("restore-buffer"),
                metrics));
    state.onLeadership(term -> backups.begin());
    backups.start();
    PoolHost pools =
        node.closeAtStop(
            "pools",
            new PoolHost(
                leader(leadership, leases, upgrade),
                config.compareEvery(),
                config.backups().store().isPresent(),
                metrics));
    state.onLeadership(term -> pools.begin());
    pools.start();
    PolicyService policy = new PolicyService(leadership::require);
    node.closeAtStop("OIDC keys", new OidcKeyLoop(leadership, state, nanos).start());
    AdminService admin =
        new AdminService(
            leadership,
            state,
            logProvisioning,
            new ClusterDescriptions(members.view(), group::alive, leases, releases),
            new NamespaceAdmin(leadership, config.namespaceGrace()),
            new PlacementAdmin(leadership, placement),
            new QuotaAdmin(leadership, quotas, nanos),
            new TopicAdmin(leadership, logProvisioner),
            traffic,
            upgrade,
            UUID::randomUUID,
            nanos);
    node.closeAtStop(
        "gRPC",
        node.listen(
            node.listener("control-plane")
                .mostCalls(MOST_CALLS)
                .service(ofThisCluster(admin, watches))
                .service(ofThisCluster(members.memberService(), watches))
                .service(members.groupService())
                .service(ofThisCluster(policy, watches))
                .serviceOnOwnPool(
                    ofThisCluster(
                        new ReplaceService(
                            leadership,
                            () -> leases.reports(nanos.getAsLong()),
                            config.namespaceGrace(),
                            clock),
                        watches))
                .service(ofThisCluster(new AccessService(leadership, policy), watches))
                .service(ofThisCluster(new DefinitionStoreService(leadership, replayers), watches))
                .service(
                    ofThisCluster(
                        new OperationStoreService(leadership, replayers, backups, pools), watches))
                .service(ofThisCluster(pools.service(), watches))
                .service(ofThisCluster(backups.service(config.generationGrace()), watches))
                .service(
                    new ControlPlaneService(
                        leadership,
                        leases,
                        placement,
                        quotas,
                        traffic,
                        backups,
                        pools,
                        releases,
                        config.lease(),
                        watches,
                        halt,
                        members.recovery(),
                        nanos))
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
  }

  private Leader leader(Leadership leadership, LeaseTable leases, UpgradeLoop upgrade) {
    return new Leader(
        () -> leads() && halt.state().isEmpty() ? Optional.of(state.state()) : Optional.empty(),
        leadership::require,
        command -> leadership.submit(command, COMMIT_LIMIT),
        () -> leases.reports(nanos.getAsLong()),
        upgrade::commonFormat,
        server -> isLost(server, leases),
        clock,
        nanos);
  }

  /** After an outage of the whole cluster, a server that is still starting is not lost. */
  private boolean isLost(Node server, LeaseTable leases) {
    Duration down = Duration.ofMillis(clock.millis() - server.getSinceMs());
    return !server.getUp()
        && shorter(down, leases.watched(nanos.getAsLong())).compareTo(config.replaceAfter()) >= 0;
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

  /** The cluster whose log this member looks after, once it has one. */
  private Optional<Cluster> ledLog() {
    ClusterImage image = state.image();
    return state.leaderTerm() != 0 && image.logReady() ? image.cluster() : Optional.empty();
  }

  private LogProvisioning logProvisioning(LogProvisioner logProvisioner, Leadership leadership) {
    return new LogProvisioning(
        logProvisioner,
        (cluster, log) -> leadership.submit(logReady(leadership, cluster, log), COMMIT_LIMIT),
        nanos);
  }

  private static ControlCommand logReady(
      Leadership leadership, Cluster madeFor, LogIdentity identity) {
    LogReadyCommand.Builder ready = LogReadyCommand.newBuilder().setLog(identity);
    if (leadership.require().format() > Formats.FIRST) {
      // Before, nobody can have changed the cluster's settings meanwhile.
      ready.setMadeFor(madeFor);
    }
    return leadership.command().setLogReady(ready).build();
  }

  private LeaderLoop leaderLoop(
      Leadership leadership,
      LeaseTable leases,
      ShardPlacement placement,
      ReplayerWork replayers,
      LogProvisioning logProvisioning) {
    return new LeaderLoop(
        state,
        group,
        leadership,
        halt,
        leases,
        placement,
        replayers,
        logProvisioning,
        clock,
        nanos);
  }

  private void followGroup(MemberHost members) {
    Readiness readiness = node.readiness();
    if (halt.state().isPresent()) {
      readiness.waitingFor("an operator; this member has halted: " + halt.state().get());
    } else {
      members.waitingFor().ifPresentOrElse(readiness::waitingFor, readiness::ready);
    }
  }

  private boolean followsALeader() {
    RaftGroup joined = group;
    return joined != null && joined.leader().isPresent() && halt.state().isEmpty();
  }

  private static Duration shorter(Duration a, Duration b) {
    return a.compareTo(b) < 0 ? a : b;
  }

  /** Where it answers gRPC. */
  public HostPort address() {
    return node.address();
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

  VoteGate votes() {
    return votes;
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
