package io.byssus.controlplane.members;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ClusterMapWatcher;
import io.byssus.clustermap.FormatFloor;
import io.byssus.controlplane.raft.RaftGroup;
import io.byssus.controlplane.raft.ReplicatedState;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.MemberRules;
import io.byssus.controlplane.state.RecoveredState;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.DescribeMemberResponse;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.OfferStateRequest;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers from a lost majority on one survivor. The survivor leads a Raft group of its own, but
 * does no work as the leader until it has collected the nodes' copies of the state, read the
 * backups, and committed a {@link RecoveredState}.
 */
public final class GroupRecovery {
  private static final Logger log = LoggerFactory.getLogger(GroupRecovery.class);

  /** The survivor's map may be too old to list the nodes that have a newer one. */
  private static final Duration MIN_WAIT = Duration.ofSeconds(5);

  private static final Duration MAX_WAIT = Duration.ofSeconds(60);
  private static final Comparator<DescribeMemberResponse> BY_LOG =
      Comparator.comparingLong(DescribeMemberResponse::getLastLogTerm)
          .thenComparingLong(DescribeMemberResponse::getLastLogIndex);

  private final GroupView view;
  private final RaftGroup raft;
  private final ReplicatedState state;
  private final Optional<StoreConfig> store;
  private final Clock clock;
  private final LongSupplier nanos;

  // Guarded by this.
  private Optional<RecoveredState> collected = Optional.empty();
  private final Set<String> offered = new HashSet<>();
  private final Set<String> heard = new HashSet<>();
  private OptionalLong firstOfferNanos = OptionalLong.empty();

  GroupRecovery(
      GroupView view,
      RaftGroup raft,
      ReplicatedState state,
      Optional<StoreConfig> store,
      Clock clock,
      LongSupplier nanos) {
    this.view = view;
    this.raft = raft;
    this.state = state;
    this.store = store;
    this.clock = clock;
    this.nanos = nanos;
  }

  /**
   * Leaves the old group for good.
   *
   * @throws IOException if another member shows that this is unnecessary, or loses more changes
   */
  void begin(DescribeMemberResponse self, MemberProbe probe) throws IOException {
    for (GroupMember member : view.others()) {
      Optional<String> objection = objection(member, self, probe);
      if (objection.isPresent()) {
        throw new IOException(
            "refusing force-new-group: member %s %s.%s"
                .formatted(
                    member.getId(),
                    objection.get(),
                    view.isSaved()
                        ? " An earlier start has left that group; to return to it, delete this data"
                            + " directory and replace this member"
                        : ""));
      }
    }
    view.save();
    log.warn("Forcing a new control-plane group with this member alone");
    raft.resetToSelf();
  }

  private static Optional<String> objection(
      GroupMember member, DescribeMemberResponse self, MemberProbe probe) {
    try {
      DescribeMemberResponse other = probe.describe(member.getAddress());
      if (other.getHasLeader()) {
        return Optional.of("has a leader, so the majority is not lost. Remove the setting");
      }
      return BY_LOG.compare(other, self) > 0
          ? Optional.of("has a newer Raft log. Set 'force-new-group: " + member.getId() + "'")
          : Optional.empty();
    } catch (ByssusException e) {
      return e.code() == ErrorCode.NOT_SUPPORTED
          ? Optional.of("runs an earlier release, and may have a leader. Upgrade or stop it")
          : Optional.empty();
    }
  }

  /**
   * Refuses a watch during the recovery, because the survivor's map may never have been committed.
   * The error makes the node offer its own.
   */
  public void refuseWatch() {
    Optional<String> reason = state.recovery();
    if (reason.isPresent()) {
      throw new ByssusException(
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          reason.get(),
          List.of(),
          Map.of(ClusterMapWatcher.RECOVERING, "true"),
          null);
    }
  }

  synchronized void offer(OfferStateRequest offer) {
    if (collected.isPresent() && collected.get().offer(offer.getMap(), offer.getPolicy())) {
      offered.add(offer.getNodeId());
      firstOfferNanos = OptionalLong.of(firstOfferNanos.orElseGet(nanos));
    }
  }

  /** Notes a heartbeat or a registration, which the member refuses during the recovery. */
  public void heard(String nodeId, long definitionsRevision) {
    if (state.recovery().isEmpty()) {
      return;
    }
    synchronized (this) {
      if (collected.isPresent()) {
        collected.get().sawDefinitions(definitionsRevision);
        heard.add(nodeId);
      }
    }
  }

  /** Advances the recovery; for one thread. */
  void turn() throws IOException, InterruptedException, ExecutionException {
    if (!state.leadsRecovery()) {
      return;
    }
    ControlPlaneState survivor = state.state();
    boolean committed =
        survivor.image().cluster().stream()
            .flatMap(cluster -> cluster.getGroup().getMembersList().stream())
            .anyMatch(member -> MemberRules.isSame(member, view.self()));
    if (!committed) {
      Optional<String> obstacle = obstacle(survivor);
      if (obstacle.isPresent()) {
        state.recovering("it waits for " + obstacle.get());
        return;
      }
      ControlCommand command =
          ControlCommand.newBuilder()
              .setNowMs(clock.millis())
              .setRecoverGroup(build(survivor))
              .build();
      raft.propose(ControlPlaneStateMachine.sealed(command)).get();
    }
    // The command can exceed the size of a Raft message, whereas a snapshot is sent in chunks.
    state.recovering("it writes a Raft snapshot; if this persists, check its log and its disk");
    if (!raft.compactLog()) {
      return;
    }
    view.recovered();
    synchronized (this) {
      collected = Optional.empty();
    }
    state.recovered();
    log.warn(
        "Recovered the control plane with this member alone; remove force-new-group, and add"
            + " members with 'byssus admin members add'");
  }

  private synchronized Optional<String> obstacle(ControlPlaneState survivor) {
    if (survivor.image().cluster().isEmpty()) {
      return Optional.of(
          "an operator, because this member has no cluster; use another member, or restore a"
              + " backup");
    }
    if (FormatFloor.excludes(survivor.image())) {
      return Optional.of(
          "an operator, because the cluster has format %d; recover it with its own release, then upgrade"
              .formatted(survivor.format()));
    }
    if (collected.isEmpty()) {
      collected = Optional.of(new RecoveredState(survivor, state.history()));
    }
    if (firstOfferNanos.isEmpty()) {
      return Optional.of("the cluster map of a server or dispatcher; start them if they are down");
    }
    List<GroupMember> successors =
        collected.get().successors(view.self().getId(), view.members(), view.group().getVersion());
    if (!successors.isEmpty()) {
      return Optional.of(
          ("an operator, because the group has continued without this data directory, with %s."
                  + " Stop this member; start or recover one of those, or restore a backup")
              .formatted(String.join(", ", successors.stream().map(GroupMember::getId).toList())));
    }
    Duration waited = Duration.ofNanos(nanos.getAsLong() - firstOfferNanos.getAsLong());
    List<String> missing = missing(collected.get().image());
    if (!missing.isEmpty() && waited.compareTo(MAX_WAIT) < 0) {
      return Optional.of(
          "these nodes, for at most %d s: %s"
              .formatted(MAX_WAIT.toSeconds(), String.join(", ", missing)));
    }
    return waited.compareTo(MIN_WAIT) < 0 ? Optional.of("further nodes") : Optional.empty();
  }

  private List<String> missing(ClusterImage image) {
    return image.nodes().stream()
        .filter(Node::getUp)
        .filter(
            node ->
                !(node.getRole() == NodeRole.REPLAYER ? heard : offered).contains(node.getNodeId()))
        .map(Node::getNodeId)
        .toList();
  }

  private ControlSnapshot build(ControlPlaneState survivor) throws IOException {
    List<StoredBackup> backups = new ArrayList<>();
    Optional<BackupFile> newest = Optional.empty();
    if (store.isPresent()) {
      try (ObjectStore objects = store.get().open()) {
        BackupStore files = new BackupStore(objects, survivor.image().clusterId());
        for (long number : files.numbers()) {
          try {
            newest = Optional.of(files.read(number));
            backups.add(newest.get().getBackup());
          } catch (DamagedObjectException e) {
            log.warn("The recovery cannot read a backup: {}", e.getMessage());
            survivor
                .catalog()
                .backup(number)
                .filter(StoredBackup::getStored)
                .ifPresent(backups::add);
          }
        }
      } catch (IOException e) {
        state.recovering("it waits for the store: " + e.getMessage());
        throw e;
      }
    }
    synchronized (this) {
      RecoveredState copies = collected.orElseThrow();
      ControlSnapshot next =
          copies.build(view.self(), view.group().getVersion(), backups, newest, clock.millis());
      log.info(
          "Collected the state for the recovery: own-revision={} newest-revision={} backups={}"
              + " missing-nodes={}",
          survivor.image().revision(),
          copies.image().revision(),
          backups.size(),
          missing(copies.image()));
      return next;
    }
  }
}
