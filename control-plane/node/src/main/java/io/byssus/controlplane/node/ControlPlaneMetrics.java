package io.byssus.controlplane.node;

import io.byssus.controlplane.placement.PlacementPlanner;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.raft.ReplicatedState;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import io.byssus.runtime.Meters;
import io.byssus.runtime.membership.WatchHub;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Locale;
import java.util.function.LongSupplier;

/** What a member shows of itself and, from what it has applied, of the cluster. */
final class ControlPlaneMetrics {
  private ControlPlaneMetrics() {}

  static void register(
      MeterRegistry registry,
      ReplicatedState state,
      LongSupplier storedTerm,
      HaltSwitch halt,
      WatchHub watches) {
    Meters metrics = new Meters(registry);
    metrics.gauge(
        "byssus.control.leader",
        "1 if this member is the leader, otherwise 0",
        () -> state.leaderTerm() != 0 ? 1 : 0);
    metrics.gauge(
        "byssus.control.term",
        "The Raft term that this member has stored on disk",
        storedTerm::getAsLong);
    metrics.gauge(
        "byssus.control.revision",
        "The revision of the cluster map",
        () -> state.image().revision());
    metrics.gauge(
        "byssus.control.applied.index",
        "The index of the last Raft log entry that this member has applied",
        state::appliedIndex);
    metrics.gauge(
        "byssus.control.halted",
        "1 if this member has halted, otherwise 0",
        () -> halt.state().isPresent() ? 1 : 0);
    metrics.gauge(
        "byssus.control.watchers",
        "Open streams on which other processes receive updates from this member",
        watches::watchers);
    metrics.gauge(
        "byssus.control.shards.under.replicated",
        "Shards with fewer live replicas than the replication factor",
        () -> PlacementPlanner.underReplicated(state.image()));
    for (NodeRole role : new NodeRole[] {NodeRole.SERVER, NodeRole.DISPATCHER, NodeRole.REPLAYER}) {
      nodes(registry, state, role, true);
      nodes(registry, state, role, false);
    }
    for (NamespaceState life : NamespaceState.values()) {
      if (life != NamespaceState.NAMESPACE_STATE_UNSPECIFIED
          && life != NamespaceState.UNRECOGNIZED) {
        namespaces(registry, state, life);
      }
    }
  }

  private static void nodes(
      MeterRegistry registry, ReplicatedState state, NodeRole role, boolean up) {
    Gauge.builder(
            "byssus.control.nodes",
            () ->
                state.image().nodes().stream()
                    .filter(node -> node.getRole() == role)
                    .map(Node::getUp)
                    .filter(nodeUp -> nodeUp == up)
                    .count())
        .description("Nodes in the cluster map")
        .tags(
            Tags.of("node_role", role.name().toLowerCase(Locale.ROOT), "state", up ? "up" : "down"))
        .register(registry);
  }

  private static void namespaces(
      MeterRegistry registry, ReplicatedState state, NamespaceState life) {
    Gauge.builder(
            "byssus.control.namespaces",
            () ->
                state.image().namespaces().stream()
                    .filter(entry -> entry.getState() == life)
                    .count())
        .description("Namespaces in the cluster map, by lifecycle state")
        .tags(Tags.of("state", life.name().toLowerCase(Locale.ROOT)))
        .register(registry);
  }
}
