package io.byssus.controlplane.node;

import static io.byssus.controlplane.state.ControlPlaneStateMachine.MAX_PLANNED_SHARDS;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.leader.LeaseTable;
import io.byssus.controlplane.log.LogProvisioning;
import io.byssus.controlplane.namespaces.SlowDrops;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.raft.HaltReason;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.raft.RaftGroup;
import io.byssus.controlplane.raft.ReplicatedState;
import io.byssus.controlplane.replayers.ReplayerWork;
import io.byssus.controlplane.shards.ShardPlacement;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.NamespaceDropPlanner;
import io.byssus.controlplane.state.ReplacePlanner;
import io.byssus.controlplane.state.ReplacedBackups;
import io.byssus.controlplane.state.ReplacedDispatchers;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.AdvanceDropCommand;
import io.byssus.proto.internal.v1.AssignShardsCommand;
import io.byssus.proto.internal.v1.ChangeNodeCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.DeregisterNodeCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ReplaceCommand;
import io.byssus.runtime.ServiceLoop;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the control plane does by itself, in turns on one thread: the leader ends leases, has the
 * log created, places shards, and moves deleted namespaces and replayers' work on; every member
 * takes a snapshot when many commands have come since the last.
 */
final class LeaderLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LeaderLoop.class);
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(10);
  private static final long COMMANDS_PER_SNAPSHOT = 10_000;
  // So that much to do does not keep the leader from looking after its leases.
  private static final int STEPS_PER_TURN = 100;

  private final ReplicatedState state;
  private final RaftGroup group;
  private final Leadership leadership;
  private final HaltSwitch halt;
  private final LeaseTable leases;
  private final ShardPlacement placement;
  private final ReplayerWork replayers;
  private final LogProvisioning logProvisioning;
  private final Clock clock;
  private final LongSupplier nanos;
  private final SlowDrops slowDrops = new SlowDrops();
  private volatile Optional<ServiceLoop> loop = Optional.empty();

  LeaderLoop(
      ReplicatedState state,
      RaftGroup group,
      Leadership leadership,
      HaltSwitch halt,
      LeaseTable leases,
      ShardPlacement placement,
      ReplayerWork replayers,
      LogProvisioning logProvisioning,
      Clock clock,
      LongSupplier nanos) {
    this.state = state;
    this.group = group;
    this.leadership = leadership;
    this.halt = halt;
    this.leases = leases;
    this.placement = placement;
    this.replayers = replayers;
    this.logProvisioning = logProvisioning;
    this.clock = clock;
    this.nanos = nanos;
  }

  /** Takes turns from now on, with a pause between. */
  void start(Duration pause) {
    loop =
        Optional.of(
            ServiceLoop.named("leader-loop")
                .initialDelay(pause)
                .interval(pause)
                .build(this::turn)
                .start());
  }

  /** One turn. Never throws: the next turn finds what this one left. */
  void turn() {
    if (halt.state().isPresent()) {
      return;
    }
    try {
      if (state.leaderTerm() != 0) {
        leadership.checkNothingLost(COMMIT_LIMIT);
        endLeases();
        removeReplacedDispatchers();
        createLog();
        place();
        dropNamespaces();
        advanceReplayersWork();
      } else {
        slowDrops.begin();
      }
      if (state.appliedSinceSnapshot() >= COMMANDS_PER_SNAPSHOT) {
        group.snapshot();
      }
    } catch (ByssusException e) {
      // Leadership was lost, or the members did not commit in time.
      log.info(
          "The control-plane leader could not complete its periodic cluster maintenance and will"
              + " retry: code={} reason={}",
          e.code(),
          e.getMessage());
    } catch (RuntimeException e) {
      log.error("The control-plane leader's periodic cluster maintenance failed", e);
    } catch (Throwable e) {
      // Memory or code is lacking: another may lead better than one whose turns do not come.
      halt.halt(
          HaltReason.LEADER_LOOP_FAILED,
          "the leader's periodic cluster maintenance failed: " + e,
          e);
      group.leave();
    }
  }

  private void endLeases() {
    for (Node node : leases.expired(state.image(), nanos.getAsLong())) {
      // A commit takes a while; the node may have been heard again meanwhile.
      if (!leases.expired(node, nanos.getAsLong())) {
        continue;
      }
      log.warn(
          "Node lease expired (no heartbeat arrived in time); marking the node as down: node={}"
              + " address={}",
          node.getNodeId(),
          node.getAddress());
      ControlCommand down =
          leadership
              .command()
              .setChangeNode(
                  ChangeNodeCommand.newBuilder()
                      .setNodeId(node.getNodeId())
                      .setInstanceId(node.getInstanceId()))
              .build();
      try {
        leadership.submit(down, COMMIT_LIMIT);
      } catch (ByssusException e) {
        if (e.code() != ErrorCode.NOT_FOUND_IN_CLUSTER) {
          throw e;
        }
        // It left, or came back as another instance, in the meantime.
      }
    }
  }

  private void removeReplacedDispatchers() {
    long downBeforeMs = clock.millis() - placement.replaceAfter().toMillis();
    for (Node node : ReplacedDispatchers.in(state.image(), downBeforeMs)) {
      log.info("Removing a dispatcher that another one has replaced: node={}", node.getNodeId());
      var removal =
          DeregisterNodeCommand.newBuilder()
              .setNodeId(node.getNodeId())
              .setInstanceId(node.getInstanceId());
      leadership.submit(leadership.command().setDeregisterNode(removal).build(), COMMIT_LIMIT);
    }
  }

  private void createLog() {
    ClusterImage image = state.image();
    if (image.cluster().isPresent() && !image.logReady()) {
      logProvisioning.ensure(image.cluster().get());
    }
  }

  private void place() {
    List<PlannedShard> plan = placement.plan(state.state(), clock.millis());
    if (plan.isEmpty()) {
      return;
    }
    log.info("Assigning shards to servers: shards={}", plan.size());
    for (int from = 0; from < plan.size(); from += MAX_PLANNED_SHARDS) {
      List<PlannedShard> part =
          plan.subList(from, Math.min(plan.size(), from + MAX_PLANNED_SHARDS));
      leadership.submit(
          leadership
              .command()
              .setAssignShards(AssignShardsCommand.newBuilder().addAllShards(part))
              .build(),
          COMMIT_LIMIT);
    }
  }

  private void dropNamespaces() {
    NodeReports reports = leases.reports(nanos.getAsLong());
    for (SlowDrops.SlowDrop slow :
        slowDrops.due(state.image(), clock.millis(), reports, nanos.getAsLong())) {
      log.warn(
          "Removal of a deleted namespace is stalled: id={} state={} waits-for={}"
              + " total-obstacles={}",
          slow.namespaceId(),
          slow.state(),
          slow.why(),
          slow.obstacles());
    }
    List<ReplaceCommand> expired = ReplacePlanner.expired(state.image(), clock.millis());
    for (ReplaceCommand step : expired.subList(0, Math.min(expired.size(), STEPS_PER_TURN))) {
      log.info(
          "Deleting an expired staging or previous namespace: name={} id={}",
          step.getName(),
          step.getNamespaceId());
      leadership.submit(leadership.command().setReplace(step).build(), COMMIT_LIMIT);
    }
    ControlPlaneState now = state.state();
    List<AdvanceDropCommand> plan =
        NamespaceDropPlanner.plan(now.image(), clock.millis(), reports).stream()
            .filter(step -> !ReplacedBackups.isNeeded(now, step.getNamespaceId()))
            .toList();
    for (AdvanceDropCommand step : plan.subList(0, Math.min(plan.size(), STEPS_PER_TURN))) {
      log.info("Removing namespace: id={} state={}", step.getNamespaceId(), step.getTo());
      leadership.submit(leadership.command().setAdvanceDrop(step).build(), COMMIT_LIMIT);
    }
  }

  private void advanceReplayersWork() {
    List<ControlCommand> plan = new ArrayList<>(placement.endedOperations(state.state()));
    plan.addAll(replayers.plan(state.state(), clock.millis()));
    for (ControlCommand step : plan.subList(0, Math.min(plan.size(), STEPS_PER_TURN))) {
      log.info(
          "Updating the state of definitions or operations: command={}", step.getCommandCase());
      leadership.submit(leadership.command().mergeFrom(step).build(), COMMIT_LIMIT);
    }
  }

  @Override
  public void close() {
    loop.ifPresent(ServiceLoop::close);
  }
}
