package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.Pools;
import io.byssus.controlplane.placement.NodeReports;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.CompareReplicasRequest;
import io.byssus.proto.admin.v1.RebuildReplicaRequest;
import io.byssus.proto.admin.v1.ShardMismatch;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.EndOperationCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.PoolCommand;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.ShardMismatches;
import io.byssus.proto.internal.v1.StartOperationCommand;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import io.byssus.testkit.RandomRuns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two shards on s0 and s1, and the pool "green" of g0, g1 and g2. */
class PoolRulesTest {
  private final CatalogCluster cluster = new CatalogCluster();
  private final LiveState live = cluster.live;

  PoolRulesTest() {
    List.of("g0", "g1", "g2").forEach(id -> live.granted(register(id, "green")));
  }

  private static ControlCommand register(String id, String pool) {
    Node node = Commands.server(id, "i-" + id, Map.of()).toBuilder().setPool(pool).build();
    return ControlPlaneStateMachine.sealed(Commands.register(node, "", 0));
  }

  private static ControlCommand.Builder pool(UnaryOperator<PoolCommand.Builder> change) {
    return ControlCommand.newBuilder().setPool(change.apply(PoolCommand.newBuilder()));
  }

  private static ControlCommand.Builder start(String kind, Map<String, String> arguments) {
    return ControlCommand.newBuilder()
        .setStartOperation(
            StartOperationCommand.newBuilder()
                .setOperation(Operation.newBuilder().setKind(kind).putAllArguments(arguments)));
  }

  private static ControlCommand.Builder rebuild(String server) {
    return pool(c -> c.setRebuild(RebuildReplicaRequest.newBuilder().setNodeId(server)));
  }

  private void addGreen() {
    cluster.grant(pool(c -> c.setAdd("green")));
    live.settle(cluster.now);
  }

  private void outvote(String server) {
    ShardMismatch found = ShardMismatch.newBuilder().addServers(server).setIdentified(true).build();
    cluster.grant(pool(c -> c.setMismatches(ShardMismatches.newBuilder().putShards(0, found))));
  }

  private PoolReadiness readiness() {
    return new PoolReadiness(cluster.state(), live.reports());
  }

  private void assertInvalid(String text, ControlCommand.Builder command) {
    CatalogCluster.assertRejected(ErrorCode.INVALID_REQUEST, text, cluster.refuse(command));
  }

  @Test
  void anUnusedPoolDoesNotReplaceALostServer() {
    live.granted(Commands.change("s0", false, 0));
    assertEquals(List.of(), live.place(LiveState.REPLACE_AFTER.toMillis()));
  }

  @Test
  void aCutOverSwapsTheListsAndCanBeRepeatedAndUndone() {
    addGreen();
    ShardAssignment before = cluster.shard(0);
    assertEquals(2, readiness().readyShards("green"));
    cluster.grant(pool(c -> c.setCutOver("green")));
    cluster.grant(pool(c -> c.setCutOver("green")));
    assertEquals(before.getStandbyList(), cluster.shard(0).getReplicasList());
    assertEquals(Optional.of("default"), Pools.standby(live.image()));
    cluster.grant(pool(c -> c.setCutOver("default")));
    assertEquals(before.toBuilder().setEpoch(before.getEpoch() + 2).build(), cluster.shard(0));
  }

  @Test
  void mistakesAreRefusedWithTheNextStep() {
    CatalogCluster.assertRejected(
        ErrorCode.NOT_FOUND_IN_CLUSTER,
        "the pools are: default, green",
        cluster.refuse(pool(c -> c.setAdd("gren"))));
    assertInvalid("pools add green", pool(c -> c.setCutOver("green")));
    assertInvalid("serving pool", pool(c -> c.setAdd("default")));
    assertInvalid("serving pool", pool(c -> c.setRetire("default")));
    live.granted(register("r0", "red"));
    assertInvalid("needs 2 servers", pool(c -> c.setAdd("red")));
    cluster.grant(pool(c -> c.setAdd("green")));
    CatalogCluster.assertRejected(
        ErrorCode.CLUSTER_NOT_READY,
        "no replica of shard 0",
        cluster.refuse(pool(c -> c.setCutOver("green"))));
    assertInvalid("pools retire green", pool(c -> c.setAdd("red")));
    assertInvalid(
        "in pool default", start("move-shard", Map.of("shard", "0", "from", "s0", "to", "g0")));
    assertInvalid(
        "must be 0 to 1", pool(c -> c.setCompare(CompareReplicasRequest.newBuilder().setShard(2))));
    CatalogCluster.assertRejected(
        ErrorCode.INVALID_REQUEST, "admin drain s0", live.refused(register("s0", "green")));
  }

  @Test
  void onlyForceAcceptsMissingOrDifferingReplicas() {
    addGreen();
    assertEquals(Map.of(), readiness().againstCutOver(false));
    String first = cluster.shard(0).getStandby(0);
    outvote(first);
    assertEquals(
        Map.of(0, "the replica on " + first + " differs from others"),
        readiness().againstCutOver(false));
    live.granted(Commands.change(first, false, 0));
    assertEquals(first + " is down", readiness().againstCutOver(false).get(0));
    assertEquals(Map.of(), readiness().againstCutOver(true));
    cluster.grant(rebuild(cluster.shard(0).getStandby(1)));
    assertEquals("no usable replica follows the log", readiness().againstCutOver(true).get(0));
  }

  @Test
  void anOutvotedServersSnapshotsAreWithheldWhileAnotherServerCanUpload() {
    outvote("s0");
    assertTrue(readiness().withholds(0, "s0"));
    assertFalse(readiness().withholds(0, "s1"));
    live.granted(Commands.change("s1", false, 0));
    assertFalse(readiness().withholds(0, "s0"));
  }

  @Test
  void aDifferenceWithoutAMajorityMayLeaveTheCorrectDataInTheStandbyPool() {
    addGreen();
    outvote(cluster.shard(0).getStandby(0));
    assertEquals(List.of(), readiness().disputed());
    ShardMismatch all =
        ShardMismatch.newBuilder().addAllServers(Pools.holders(cluster.shard(0))).build();
    cluster.grant(pool(c -> c.setMismatches(ShardMismatches.newBuilder().putShards(0, all))));
    assertEquals(List.of(0), readiness().disputed());
    assertEquals(Map.of(), readiness().againstCutOver(true));
  }

  @Test
  void aMoveContinuesInItsPoolAcrossACutOver() {
    addGreen();
    live.granted(Commands.register("s2", 0));
    long move = cluster.start(start("move-shard", Map.of("shard", "0", "from", "s0", "to", "s2")));
    cluster.grant(pool(c -> c.setCutOver("green")));
    assertEquals(Optional.empty(), end(move));
    live.settle(cluster.now);
    assertEquals(Set.of("s1", "s2"), Set.copyOf(cluster.shard(0).getStandbyList()));
    assertEquals(Optional.of(OperationState.SUCCEEDED), end(move));
  }

  private Optional<OperationState> end(long operation) {
    return ClusterOperations.end(
            live.image(), live.reports(), () -> true, cluster.operation(operation))
        .map(EndOperationCommand::getState);
  }

  @Test
  void aStandbyReplicaHoldsTheFloorUntilItsPoolIsRetired() {
    addGreen();
    cluster.snapshotsAt(2_000, 0);
    cluster.snapshotsAt(3_000, 10);
    NodeReports reports =
        new NodeReports() {
          @Override
          public Optional<Long> mapRevision(Node node) {
            return Optional.of(live.image().revision());
          }

          @Override
          public Optional<ReplicaReport> replica(Node node, int shard) {
            long applied = Position.pack(1, node.getPool().isEmpty() ? 20 : 5);
            return live.reports()
                .replica(node, shard)
                .map(r -> r.toBuilder().setAppliedPosition(applied).build());
          }

          @Override
          public boolean keepsWholeCopy(Node node, int shard) {
            return false;
          }
        };
    Supplier<FloorPlanner.Plan> plan =
        () -> new FloorPlanner(cluster.state(), reports, id -> false, 4_000).plan(cluster.shard(0));
    assertTrue(plan.get().hold().orElseThrow().reason().contains("server g"));
    cluster.grant(pool(c -> c.setRetire("green")));
    assertEquals(1, plan.get().candidates().size());
  }

  @Test
  void retiringForgetsThePoolsMismatchesAndItsServersThatAreDown() {
    addGreen();
    outvote(cluster.shard(0).getStandby(0));
    live.granted(Commands.change("g1", false, 0));
    List.of("s0", "s1").forEach(id -> live.granted(Commands.change(id, false, 0)));
    assertEquals(List.of(0, 1), readiness().againstRetiring());
    cluster.grant(pool(c -> c.setRetire("green")));
    assertFalse(cluster.shard(0).hasMismatch());
    assertEquals(
        List.of("g0", "g2"),
        Pools.servers(live.image(), "green").stream().map(Node::getNodeId).toList());
    assertEquals(List.of(), live.place(cluster.now));
  }

  @Test
  void aRebuildNeedsAnotherUsableReplicaAndASnapshotOfIt() {
    assertInvalid("must hold shard 0", rebuild("g0"));
    cluster.grant(
        CatalogCommands.record(
            CatalogCommands.nextSnapshot(cluster.state(), 0, 5).setServer("s0")));
    assertFalse(
        ComparisonRules.needsSnapshot(cluster.catalog(), cluster.shard(0), Map.of(0, "s1")));
    assertTrue(ComparisonRules.needsSnapshot(cluster.catalog(), cluster.shard(0), Map.of(0, "s0")));
    long operation = cluster.start(rebuild("s0"));
    cluster.grant(rebuild("s0"));
    assertEquals(operation, cluster.state().operations().last());
    assertInvalid("being rebuilt", rebuild("s1"));
    cluster.cancel(operation);
    outvote("s0");
    assertTrue(ComparisonRules.needsSnapshot(cluster.catalog(), cluster.shard(0), Map.of()));
    assertInvalid("only usable replica", rebuild("s1"));
  }

  @Test
  void aNewClusterAdoptsThePoolThatAllItsServersName() {
    LiveState fresh = new LiveState();
    fresh.granted(
        Commands.init(Commands.settings(2, 2, 2).toBuilder().setLogFormatVersion(3).build()));
    fresh.granted(Commands.logReady("t"));
    fresh.granted(register("b0", "blue"));
    assertEquals(Optional.empty(), PoolRules.toAdopt(fresh.image()));
    fresh.granted(register("b1", "blue"));
    assertEquals(Optional.of("blue"), PoolRules.toAdopt(fresh.image()));
    fresh.granted(CatalogCommands.at(1, pool(c -> c.setAdopt("blue"))));
    assertEquals(2, fresh.place(1).size());
    assertEquals(Optional.empty(), PoolRules.toAdopt(fresh.image()));
  }

  @Test
  @Tag("random")
  void latePlansNeverMixThePools() {
    RandomRuns.of("pool commands", 3, 500)
        .run(seed -> new PoolRulesTest().runRandomly(seed.random()));
  }

  private void runRandomly(RandomGenerator random) {
    live.granted(Commands.register("s2", 0));
    List<ControlCommand> late = new ArrayList<>();
    for (int step = 0; step < 200; step++) {
      String name = random.nextBoolean() ? "green" : "default";
      String server = (name.equals("green") ? "g" : "s") + random.nextInt(3);
      late.add(Commands.assign(live.plan(cluster.now, LiveState.ALWAYS)));
      live.apply(
          switch (random.nextInt(12)) {
            case 0, 1 -> CatalogCommands.at(1, pool(c -> c.setAdd(name)));
            case 2, 3 -> CatalogCommands.at(1, pool(c -> c.setCutOver(name)));
            case 4 -> CatalogCommands.at(1, pool(c -> c.setRetire(name)));
            case 5 -> CatalogCommands.at(1, start("drain-node", Map.of("node", server)));
            case 6 -> CatalogCommands.at(1, start("undrain-node", Map.of("node", server)));
            default -> late.get(Math.max(0, late.size() - 1 - random.nextInt(6)));
          });
      OperationKind.UNDRAIN_NODE
          .running(cluster.state())
          .forEach(undone -> cluster.cancel(undone.getId()));
      for (ShardAssignment shard : live.image().shards()) {
        assertTrue(shard.getReplicasCount() >= 2, shard::toString);
        assertEquals(Set.of(Pools.serving(live.image())), pools(shard.getReplicasList()));
        assertTrue(
            Pools.standby(live.image()).stream()
                .toList()
                .containsAll(pools(shard.getStandbyList())));
      }
    }
  }

  private Set<String> pools(List<String> servers) {
    return servers.stream()
        .map(id -> Pools.of(live.image().node(id).orElseThrow()))
        .collect(Collectors.toSet());
  }
}
