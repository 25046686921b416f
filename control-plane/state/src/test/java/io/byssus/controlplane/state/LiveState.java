package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.controlplane.placement.GivenUpBuilds;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.controlplane.placement.PlacementPlanner;
import io.byssus.controlplane.placement.PoolViews;
import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PlannedShard;
import io.byssus.proto.internal.v1.ReplicaReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A state that a test drives by commands, as a single member would. */
final class LiveState {
  static final Duration REPLACE_AFTER = Duration.ofMinutes(10);

  static final Duration ALWAYS = Duration.ofDays(10_000);

  private final PlacementPlanner planner = new PlacementPlanner(REPLACE_AFTER);
  private ControlPlaneState state = ControlPlaneState.initial();

  ControlPlaneState state() {
    return state;
  }

  ClusterImage image() {
    return state.image();
  }

  Decision apply(ControlCommand command) {
    Decision decision = ControlPlaneStateMachine.decide(state, command);
    state = ControlPlaneStateMachine.replay(state, decision.changes());
    return decision;
  }

  /** Applies a command that must be granted. */
  List<MapChange> granted(ControlCommand command) {
    Decision decision = apply(command);
    if (decision instanceof Decision.Accepted accepted) {
      return accepted.changes().map();
    }
    throw new AssertionError("rejected: " + ((Decision.Rejected) decision).reason().getMessage());
  }

  /** Applies a command that must be refused. */
  ByssusException refused(ControlCommand command) {
    ControlPlaneState before = state;
    if (apply(command) instanceof Decision.Rejected rejected && state.equals(before)) {
      return rejected.reason();
    }
    throw new AssertionError("granted, or changed: " + command);
  }

  /** Plans as one who has always watched, applies the plan, and answers it. */
  List<PlannedShard> place(long nowMs) {
    return place(nowMs, ALWAYS);
  }

  /** Plans as one who has watched for so long, applies the plan, and answers it. */
  List<PlannedShard> place(long nowMs, Duration watched) {
    List<PlannedShard> plan = plan(nowMs, watched);
    if (!plan.isEmpty()) {
      granted(Commands.assign(plan));
    }
    return plan;
  }

  /** Places until nothing is left to be done. */
  void settle(long nowMs) {
    for (int turn = 0; turn < 1_000; turn++) {
      if (place(nowMs).isEmpty()) {
        return;
      }
    }
    throw new AssertionError("comes to no rest: " + image().shards());
  }

  /** Plans where every server reports that it is as far as the map. */
  List<PlannedShard> plan(long nowMs, Duration watched) {
    PlacementPlanner.View view =
        new PlacementPlanner.View(
            nowMs,
            watched,
            reports(),
            new GivenUpBuilds(),
            shard -> 0,
            PlacementPlanner.Balancing.OFF);
    return PoolViews.plan(image(), (name, pool) -> planner.plan(pool, view));
  }

  /** What servers report that are as far as the map. */
  NodeReports reports() {
    ClusterImage image = image();
    return new NodeReports() {
      @Override
      public Optional<Long> mapRevision(Node node) {
        return node.getUp() ? Optional.of(image.revision()) : Optional.empty();
      }

      @Override
      public Optional<ReplicaReport> replica(Node node, int shard) {
        return image
            .shard(shard)
            .filter(now -> node.getUp() && Pools.holders(now).contains(node.getNodeId()))
            .map(
                now ->
                    ReplicaReport.newBuilder()
                        .setShard(shard)
                        .setEpoch(now.getEpoch())
                        .setState(ReplicaState.CAUGHT_UP)
                        .build());
      }

      @Override
      public boolean keepsWholeCopy(Node node, int shard) {
        return false;
      }
    };
  }

  /** A cluster with its log ready and some servers up, not placed yet. */
  static LiveState ready(int shards, int factor, int servers) {
    LiveState live = new LiveState();
    live.granted(Commands.init(Commands.settings(shards, factor, Math.max(factor, servers))));
    live.granted(Commands.logReady("t"));
    for (int i = 0; i < servers; i++) {
      live.granted(Commands.register("s" + i, 0));
    }
    return live;
  }
}
