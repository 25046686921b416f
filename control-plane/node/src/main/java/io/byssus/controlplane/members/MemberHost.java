package io.byssus.controlplane.members;

import io.byssus.clustermap.PeerCredentials;
import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.controlplane.config.Member;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.raft.HaltReason;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.raft.RaftGroup;
import io.byssus.controlplane.raft.ReplicatedState;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.DescribeMemberResponse;
import io.byssus.proto.internal.v1.GroupFile;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.GroupServiceGrpc;
import io.byssus.proto.internal.v1.OfferStateResponse;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.membership.WatchHub;
import io.grpc.BindableService;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this process's part in changes and recoveries of the group. Raft sends nothing to a member
 * that was removed, so each member also polls the others, and halts if it no longer belongs. The
 * same loop takes a Raft snapshot after many commands.
 */
public final class MemberHost implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MemberHost.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int TURNS_PER_POLL = 10;
  private static final long COMMANDS_PER_SNAPSHOT = 10_000;

  private final ControlPlaneConfig config;
  private final String instanceId;
  private final ReplicatedState state;
  private final HaltSwitch halt;
  private final MemberProbe probe;
  private final GroupView view;
  private RaftGroup raft;
  private Leadership leadership;
  private GroupRecovery recovery;
  private ServiceLoop loop;
  private long turns;

  /** Determines this member's identity; call it before Raft starts. */
  public MemberHost(
      DataDirectory data,
      ControlPlaneConfig config,
      PeerCredentials credentials,
      ReplicatedState state,
      HaltSwitch halt)
      throws IOException {
    this.config = config;
    this.instanceId = data.instanceId();
    this.state = state;
    this.halt = halt;
    this.probe = new MemberProbe(credentials);
    this.view = GroupView.open(data, config, this::groupExists, state::image);
    if (view.file().getRecovering()) {
      state.recovering("it applies its Raft log");
    }
  }

  /** Protects against an empty directory whose configuration lacks {@code join}. */
  private boolean groupExists() {
    List<GroupMember> others =
        config.members().stream()
            .filter(member -> !member.equals(config.self()))
            .map(Member::founder)
            .toList();
    boolean exists =
        probe.describeAll(others).stream()
            .map(DescribeMemberResponse::getFile)
            .anyMatch(file -> file.hasGroup() || knowsPredecessor(file) || hasOtherFounders(file));
    if (exists) {
      log.warn("The data directory is empty, but the group already exists; waiting to join it");
    }
    return exists;
  }

  /** A longer list of members must not found a second group around a running one. */
  private boolean hasOtherFounders(GroupFile other) {
    return other.getStarted()
        && !raftAddresses(other.getFoundersList())
            .equals(raftAddresses(config.members().stream().map(Member::founder).toList()));
  }

  private static List<String> raftAddresses(List<GroupMember> members) {
    return members.stream().map(GroupMember::getRaftAddress).sorted().toList();
  }

  private boolean knowsPredecessor(GroupFile other) {
    return other.getFoundersList().contains(config.self().founder())
        && !other.getFounderInstancesOrDefault(config.nodeId(), instanceId).equals(instanceId);
  }

  /**
   * Starts the loop, and a forced recovery if one is due.
   *
   * @throws IOException if that recovery is refused
   */
  public void start(RaftGroup group, Leadership leader, WatchHub watches, Clock clock)
      throws IOException {
    raft = group;
    leadership = leader;
    recovery =
        new GroupRecovery(view, raft, state, config.backups().store(), clock, System::nanoTime);
    if (view.file().getRecovering() && halt.state().isEmpty()) {
      recovery.begin(describe(), probe);
    }

    loop = ServiceLoop.named("group-view").interval(INTERVAL).build(() -> turn(watches)).start();
  }

  private void turn(WatchHub watches) throws IOException, InterruptedException, ExecutionException {
    if (halt.state().isPresent()) {
      return;
    }
    if (state.appliedSinceSnapshot() >= COMMANDS_PER_SNAPSHOT) {
      var unused = raft.snapshot();
    }
    if (view.file().getRecovering()) {
      recovery.turn();
      return;
    }
    view.update(raft.leader().isPresent());
    Optional<String> reason = isPollDue() ? poll() : Optional.empty();
    if (view.isRemoved()) {
      reason = Optional.of("was removed from the group");
    }
    if (reason.isPresent()) {
      leadership.halt(
          HaltReason.NOT_A_MEMBER,
          ("member %1$s %2$s. Stop %1$s and delete its data directory; it can then join as a new"
                  + " member (docs/operations/members.md)")
              .formatted(view.self().getId(), reason.get()),
          null);
      watches.endStreams();
    }
  }

  private boolean isPollDue() {
    GroupFile file = view.file();
    boolean lacksInstances =
        !file.hasGroup() && file.getFounderInstancesCount() < file.getFoundersCount() - 1;
    return file.getAdmitted()
        && (turns++ % TURNS_PER_POLL == 0 || lacksInstances || raft.leader().isEmpty());
  }

  private Optional<String> poll() throws IOException {
    for (DescribeMemberResponse other : probe.describeAll(view.others())) {
      if (view.self().getIndex() == 0 && knowsPredecessor(other.getFile())) {
        return Optional.of("has voted with another data directory");
      }
      view.update(other);
    }
    return Optional.empty();
  }

  private DescribeMemberResponse describe() {
    return raft.describeLog()
        .setFile(view.file())
        .setInstanceId(instanceId)
        .setHighestFormat(Formats.HIGHEST)
        .setHasLeader(raft.leader().isPresent())
        .build();
  }

  /** What this member needs before it can serve; empty if nothing. */
  public Optional<String> waitingFor() {
    Optional<String> recovering = state.recovery();
    if (recovering.isPresent()) {
      return Optional.of("the end of a recovery; " + recovering.get());
    }
    if (!view.file().getAdmitted()) {
      return Optional.of(
          ("'byssus admin members add %s'; to found a new group instead, delete the data directory"
                  + " and start without 'join'")
              .formatted(view.self().getAddress()));
    }
    Optional<GroupMember> leader = raft.leader();
    if (leader.isEmpty()) {
      return Optional.of("a control-plane leader");
    }
    // An elected member refuses calls until it has applied its log, and an entry can still halt it.
    boolean elected = RaftGroup.peer(leader.get()).equals(RaftGroup.peer(view.self()));
    return elected && state.leaderTerm() == 0
        ? Optional.of("this member to apply the Raft log")
        : Optional.empty();
  }

  public GroupView view() {
    return view;
  }

  public GroupRecovery recovery() {
    return recovery;
  }

  /** The leader's part in changes of the group. */
  public LeaderTask task(LeaderTerm term) {
    return new MemberTask(term, view, raft);
  }

  /** The public API. */
  public BindableService memberService() {
    return new MemberService(view, leadership, probe);
  }

  /** The calls of other members and of nodes. */
  public BindableService groupService() {
    return () ->
        Rpcs.of(GroupServiceGrpc.getServiceDescriptor())
            .unary(
                GroupServiceGrpc.getDescribeMemberMethod(),
                request -> {
                  halt.check();
                  return describe();
                })
            .unary(
                GroupServiceGrpc.getOfferStateMethod(),
                request -> {
                  recovery.offer(request);
                  return OfferStateResponse.getDefaultInstance();
                })
            .build();
  }

  @Override
  public void close() {
    if (loop != null) {
      loop.close();
    }
  }
}
