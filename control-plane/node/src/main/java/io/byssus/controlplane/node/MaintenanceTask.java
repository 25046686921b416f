package io.byssus.controlplane.node;

import static io.byssus.controlplane.state.ControlPlaneStateMachine.MAX_PLANNED_SHARDS;

import com.google.common.collect.Comparators;
import io.byssus.clustermap.FormatFloor;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.leader.LeaseTable;
import io.byssus.controlplane.namespaces.SlowDrops;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.raft.HaltReason;
import io.byssus.controlplane.replayers.ReplayerWork;
import io.byssus.controlplane.shards.ShardPlacement;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.NamespaceDropPlanner;
import io.byssus.controlplane.state.PlanRules;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's periodic maintenance of the cluster map: it expires leases, places shards, removes
 * deleted namespaces, and advances definitions and operations. It waits for nothing but Raft.
 */
final class MaintenanceTask implements LeaderTask {
  private static final Logger log = LoggerFactory.getLogger(MaintenanceTask.class);
  private static final String LOOP = "leader-loop";
  private static final Duration MAX_INTERVAL = Duration.ofMillis(500);

  // Bounds a step, so that a backlog does not delay the expiry of leases.
  private static final int COMMANDS_PER_STEP = 100;

  private final LeaderTerm term;
  private final Leadership leadership;
  private final Duration interval;
  private final SlowDrops slowDrops = new SlowDrops();

  MaintenanceTask(LeaderTerm term, Leadership leadership, Duration lease) {
    this(Comparators.min(MAX_INTERVAL, lease.dividedBy(4)), term, leadership);
  }

  MaintenanceTask(Duration interval, LeaderTerm term, Leadership leadership) {
    this.term = term;
    this.leadership = leadership;
    this.interval = interval;
  }

  @Override
  public List<Loop> loops() {
    return List.of(new Loop(LOOP, interval, interval, state -> step()));
  }

  @Override
  public boolean runsBelowFloor() {
    return true;
  }

  /** A generation that is reported as built, or awaits its plan, needs no periodic step. */
  @Override
  public void heartbeat(Heartbeat beat) {
    if (beat.request().getGenerationsList().stream()
        .anyMatch(report -> PlanRules.isUrgent(beat.state(), report))) {
      term.wakeUp(LOOP);
    }
  }

  /**
   * Never throws, because {@link LeaseTable} would treat the delay before a retry as a pause of the
   * process.
   */
  void step() {
    try {
      leadership.checkNothingLost(term);
      endLeases();
      if (FormatFloor.excludes(term.state().image())) {
        return;
      }
      removeReplacedDispatchers();
      place();
      dropNamespaces();
      advanceOperationsAndDefinitions();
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
      // A leader without maintenance never expires a lease, so another member must take over.
      leadership.halt(
          HaltReason.LEADER_LOOP_FAILED,
          "the leader's periodic cluster maintenance failed: " + e,
          e);
    }
  }

  private void endLeases() {
    for (Node node : term.leases().expired(term.state().image(), term.nanos())) {
      // A commit takes a while; the node may have been heard again meanwhile.
      if (!term.leases().expired(node, term.nanos())) {
        continue;
      }
      log.warn(
          "Node lease expired (no heartbeat arrived in time); marking the node as down: node={}"
              + " address={}",
          node.getNodeId(),
          node.getAddress());
      ControlCommand.Builder down =
          ControlCommand.newBuilder()
              .setChangeNode(
                  ChangeNodeCommand.newBuilder()
                      .setNodeId(node.getNodeId())
                      .setInstanceId(node.getInstanceId()));
      try {
        term.submit(down);
      } catch (ByssusException e) {
        if (e.code() != ErrorCode.NOT_FOUND_IN_CLUSTER) {
          throw e;
        }
        // It left, or came back as another instance, in the meantime.
      }
    }
  }

  private void removeReplacedDispatchers() {
    long downBeforeMs = term.millis() - term.task(ShardPlacement.class).replaceAfter().toMillis();
    for (Node node : ReplacedDispatchers.in(term.state().image(), downBeforeMs)) {
      log.info("Removing a dispatcher that another one has replaced: node={}", node.getNodeId());
      var removal =
          DeregisterNodeCommand.newBuilder()
              .setNodeId(node.getNodeId())
              .setInstanceId(node.getInstanceId());
      term.submit(ControlCommand.newBuilder().setDeregisterNode(removal));
    }
  }

  private void place() {
    List<PlannedShard> plan = term.task(ShardPlacement.class).plan(term.state(), term.millis());
    if (plan.isEmpty()) {
      return;
    }
    log.info("Assigning shards to servers: shards={}", plan.size());
    for (int from = 0; from < plan.size(); from += MAX_PLANNED_SHARDS) {
      List<PlannedShard> part =
          plan.subList(from, Math.min(plan.size(), from + MAX_PLANNED_SHARDS));
      term.submit(
          ControlCommand.newBuilder()
              .setAssignShards(AssignShardsCommand.newBuilder().addAllShards(part)));
    }
  }

  private void dropNamespaces() {
    NodeReports reports = term.reports();
    for (SlowDrops.SlowDrop slow :
        slowDrops.due(term.state().image(), term.millis(), reports, term.nanos())) {
      log.warn(
          "Removal of a deleted namespace is stalled: id={} state={} waits-for={}"
              + " total-obstacles={}",
          slow.namespaceId(),
          slow.state(),
          slow.why(),
          slow.obstacles());
    }
    List<ReplaceCommand> expired = ReplacePlanner.expired(term.state().image(), term.millis());
    for (ReplaceCommand step : expired.subList(0, Math.min(expired.size(), COMMANDS_PER_STEP))) {
      log.info(
          "Deleting an expired staging or previous namespace: name={} id={}",
          step.getName(),
          step.getNamespaceId());
      term.submit(ControlCommand.newBuilder().setReplace(step));
    }
    ControlPlaneState now = term.state();
    List<AdvanceDropCommand> plan =
        NamespaceDropPlanner.plan(now.image(), term.millis(), reports).stream()
            .filter(step -> !ReplacedBackups.isNeeded(now, step.getNamespaceId()))
            .toList();
    for (AdvanceDropCommand step : plan.subList(0, Math.min(plan.size(), COMMANDS_PER_STEP))) {
      log.info("Removing namespace: id={} state={}", step.getNamespaceId(), step.getTo());
      term.submit(ControlCommand.newBuilder().setAdvanceDrop(step));
    }
  }

  private void advanceOperationsAndDefinitions() {
    List<ControlCommand> plan =
        new ArrayList<>(term.task(ShardPlacement.class).endedOperations(term.state()));
    plan.addAll(term.task(ReplayerWork.class).plan(term.state(), term.millis()));
    for (ControlCommand step : plan.subList(0, Math.min(plan.size(), COMMANDS_PER_STEP))) {
      log.info(
          "Updating the state of definitions or operations: command={}", step.getCommandCase());
      term.submit(step.toBuilder());
    }
  }
}
