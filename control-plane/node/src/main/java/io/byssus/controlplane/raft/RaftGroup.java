package io.byssus.controlplane.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.common.collect.Comparators;
import io.byssus.clustermap.Threads;
import io.byssus.controlplane.state.MemberPlanner;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.DescribeMemberResponse;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.runtime.Await;
import io.byssus.runtime.access.NodeSecurity;
import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** This member's place in the Raft group: proposes commands, and knows who leads. */
public final class RaftGroup implements AutoCloseable {
  static final String GROUP = "control-plane";

  private static final long ANY_TERM = -1;
  private static final int SNAPSHOT_SECONDS = 300;
  private static final int TIMER_THREADS = 2;
  private static final int RPC_THREADS = 6;
  private static final int RPC_QUEUE = 10_000;
  private static final int CLIENT_THREADS = 6;
  private static final int DISRUPTOR_EVENTS = 4_096;
  private static final Duration COMPACTION_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final GroupMember self;
  private final Supplier<List<GroupMember>> members;
  private final ReplicatedState state;
  private final GuardedRaftServices services;
  private final ExecutorService rpcThreads;
  private final Path directory;
  private final RpcServer server;
  private final Node node;

  private RaftGroup(
      GroupMember self,
      Supplier<List<GroupMember>> members,
      ReplicatedState state,
      GuardedRaftServices services,
      ExecutorService rpcThreads,
      Path directory,
      RpcServer server) {
    this.self = self;
    this.members = members;
    this.state = state;
    this.services = services;
    this.rpcThreads = rpcThreads;
    this.directory = directory;
    this.server = server;
    this.node = new NodeImpl(GROUP, peer(self));
  }

  /** A member's identity in JRaft. */
  public static PeerId peer(GroupMember member) {
    HostPort raft = HostPort.parse(member.getRaftAddress()).orElseThrow();
    return new PeerId(new Endpoint(raft.host(), raft.port()), member.getIndex());
  }

  /**
   * Joins the group: recovers what is on disk, and takes part. If the disk refuses writes, the
   * member is halted instead.
   *
   * @param members the current members
   * @param listen where the other members reach this one
   * @param directory where the log, the vote and the snapshots are kept
   * @throws IOException where the address is taken or what is on disk cannot be used
   */
  public static RaftGroup join(
      GroupMember self,
      List<GroupMember> founders,
      Supplier<List<GroupMember>> members,
      HostPort listen,
      NodeSecurity security,
      Path directory,
      Duration electionTimeout,
      ReplicatedState state,
      GuardedRaftServices services)
      throws IOException {
    NodeOptions options = options(founders, directory, electionTimeout, state, services);
    ExecutorService rpcThreads = Threads.pool("raft-rpc", RPC_THREADS, RPC_QUEUE);
    RpcServer server = RaftTransport.instance().server(listen, security, services.halt());
    RaftRpcServerFactory.addRaftRequestProcessors(server, rpcThreads, rpcThreads);
    var group = new RaftGroup(self, members, state, services, rpcThreads, directory, server);
    try {
      if (group.acceptsWrites()) {
        group.start(options);
      }
    } catch (IOException | RuntimeException | Error e) {
      group.abandon();
      if (group.acceptsWrites()) {
        throw new IOException("Raft cannot start in " + directory + " at " + listen + ": " + e, e);
      }
    }
    return group;
  }

  /** Halts the member if it returns false. */
  private boolean acceptsWrites() {
    HaltSwitch halt = services.halt();
    if (halt.state().isEmpty() && DiskRecovery.problem(directory).isPresent()) {
      halt.halt(HaltReason.DISK_FAILED, "Raft could not start", null);
    }
    return halt.state().filter(halted -> halted.reason().awaitsDisk()).isEmpty();
  }

  /** JRaft's {@code RaftGroupService} would keep the log locked after a failed start. */
  private void start(NodeOptions options) throws IOException {
    for (String folder : List.of(options.getLogUri(), options.getRaftMetaUri())) {
      Files.createDirectories(Path.of(folder));
    }
    NodeManager.getInstance().addAddress(peer(self).getEndpoint());
    if (!node.init(options)) {
      throw new IOException("its files cannot be opened; see the log");
    }
    server.init(null);
  }

  private void abandon() {
    try {
      close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  Path directory() {
    return directory;
  }

  private static NodeOptions options(
      List<GroupMember> founders,
      Path directory,
      Duration electionTimeout,
      ReplicatedState state,
      GuardedRaftServices services) {
    NodeOptions options = new NodeOptions();
    options.setFsm(state);
    options.setServiceFactory(services);
    options.setInitialConf(
        new Configuration(founders.stream().map(RaftGroup::peer).collect(Collectors.toList())));
    options.setLogUri(directory.resolve("log").toString());
    options.setRaftMetaUri(directory.resolve("meta").toString());
    options.setSnapshotUri(directory.resolve("snapshot").toString());
    options.setElectionTimeoutMs((int) electionTimeout.toMillis());
    options.setSnapshotIntervalSecs(SNAPSHOT_SECONDS);
    // A new voter must have the current configuration, or it refuses the leader's pre-votes.
    options.setCatchupMargin(0);
    options.setDisableCli(true);
    options.setTimerPoolSize(TIMER_THREADS);
    // A node's own timers are wheels that turn every millisecond: 4,000 wake-ups a second at rest.
    options.setSharedElectionTimer(true);
    options.setSharedVoteTimer(true);
    options.setSharedStepDownTimer(true);
    options.setSharedSnapshotTimer(true);
    options.setRpcProcessorThreadPoolSize(CLIENT_THREADS);
    RaftOptions raft = new RaftOptions();
    raft.setSync(true);
    raft.setSyncMeta(true);
    raft.setEnableLogEntryChecksum(true);
    raft.setOpenStatistics(false);
    raft.setDisruptorBufferSize(DISRUPTOR_EVENTS);
    raft.setMaxElectionDelayMs((int) Math.min(1_000, electionTimeout.toMillis()));
    options.setRaftOptions(raft);
    return options;
  }

  /** Has a command committed and applied; fails where this member does not lead. */
  public CompletableFuture<Outcome> propose(ControlCommand command) {
    return propose(command, ANY_TERM);
  }

  /** Proposes a command that fails with NOT_LEADER unless this member leads in the given term. */
  public CompletableFuture<Outcome> propose(ControlCommand command, long term) {
    Proposal proposal = new Proposal();
    node.apply(new Task(ByteBuffer.wrap(command.toByteArray()), proposal, term));
    return proposal.outcome();
  }

  /** The member that leads, as far as this one knows. */
  public Optional<GroupMember> leader() {
    PeerId leader = node.getLeaderId();
    return members.get().stream().filter(member -> peer(member).equals(leader)).findFirst();
  }

  /** The ids of the members that are up, as far as this one knows; of use on the leader only. */
  public Set<String> alive() {
    try {
      List<PeerId> alive = alivePeers();
      return members.get().stream()
          .filter(member -> alive.contains(peer(member)))
          .map(GroupMember::getId)
          .collect(Collectors.toSet());
    } catch (IllegalStateException e) {
      // Not the leader any more.
      return Set.of();
    }
  }

  /**
   * Compares members with the Raft configuration.
   *
   * @throws ByssusException NOT_LEADER
   */
  public MemberPlanner planner(List<GroupMember> members) {
    try {
      List<PeerId> voters = node.listPeers();
      List<PeerId> alive = alivePeers();
      return new MemberPlanner(
          members, each -> voters.contains(peer(each)), each -> alive.contains(peer(each)));
    } catch (IllegalStateException e) {
      throw new ByssusException(ErrorCode.NOT_LEADER, "this member is no longer the leader", e);
    }
  }

  /** JRaft lists a follower as alive when replication to it starts, before any response. */
  private List<PeerId> alivePeers() {
    long term = state.raftLeaderTerm();
    return node.listAlivePeers().stream()
        .filter(each -> each.equals(peer(self)) || services.responses().hasResponded(each, term))
        .toList();
  }

  /**
   * Replicates the log to a member, and makes it a voter when it has caught up. JRaft's learners
   * are not used, because one that restarts before its promotion has no election timer.
   */
  public CompletableFuture<Void> addVoter(GroupMember member) {
    return run("add " + member.getId(), done -> node.addPeer(peer(member), done));
  }

  public CompletableFuture<Void> removeVoter(GroupMember member) {
    return run("remove " + member.getId(), done -> node.removePeer(peer(member), done));
  }

  /** Starts a transfer of leadership, unless another change is in progress. */
  public void transferTo(GroupMember member) {
    node.transferLeadershipTo(peer(member));
  }

  /** Makes this member the only voter, without the consent of the others. */
  public void resetToSelf() throws IOException {
    Status status = node.resetPeers(new Configuration(List.of(peer(self))));
    // After a restart during a recovery, the member may already be electing itself.
    if (!status.isOk() && status.getRaftError() != RaftError.EBUSY) {
      throw new IOException("Raft refused the new group: " + status);
    }
  }

  /** Begins a description with the last entry of the log, which a snapshot may have replaced. */
  public DescribeMemberResponse.Builder describeLog() {
    LogId last = Comparators.max(services.lastLogId().orElseGet(LogId::new), state.lastSnapshot());
    return DescribeMemberResponse.newBuilder()
        .setLastLogTerm(last.getTerm())
        .setLastLogIndex(last.getIndex());
  }

  /** Takes a snapshot in the background and cuts the log behind it. */
  public CompletableFuture<Void> snapshot() {
    return run("take a snapshot", node::snapshot);
  }

  /**
   * Replaces the applied commands in the log by a snapshot.
   *
   * @return false if the log still holds one of them; the caller may try again
   */
  public boolean compactLog() throws InterruptedException, ExecutionException {
    long applied = state.appliedIndex();
    snapshot().get();
    // JRaft removes the entries of a snapshot only at the next request, and in the background.
    snapshot().get();
    return Await.until(COMPACTION_TIMEOUT, POLL_INTERVAL, () -> services.firstLogIndex() > applied);
  }

  private static CompletableFuture<Void> run(String what, Consumer<Closure> call) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    call.accept(
        status -> {
          if (status.isOk()) {
            done.complete(null);
          } else {
            done.completeExceptionally(new IOException("failed to " + what + ": " + status));
          }
        });
    return done;
  }

  /** Takes part no more, as a member that has halted must; does not wait for the end of it. */
  public void leave() {
    // JRaft would wait forever for the thread of a log that it never opened.
    if (services.hasOpenedLog()) {
      node.shutdown();
    }
  }

  /** Leaves; a leader hands over first. */
  @Override
  public void close() throws InterruptedException {
    server.shutdown();
    leave();
    NodeManager.getInstance().removeAddress(peer(self).getEndpoint());
    node.join();
    rpcThreads.shutdownNow();
  }
}
