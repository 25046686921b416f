package io.byssus.controlplane.pools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.health.HaltAdvice;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.Decision;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.PoolReadiness;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.DiskUsage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.AssignShardsCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.InitClusterCommand;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.LogReadyCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.RegisterNodeCommand;
import io.byssus.proto.internal.v1.ReplicaReport;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two shards of 100 bytes on the servers s0 and s1. Both replicas of s0 are damaged. */
final class RebuildCheckTest implements LeaderTerm.Group {
  private static final List<String> SERVERS = List.of("s0", "s1");
  private static final long SIZE = 100;

  private final LeaderTerm term =
      new LeaderTerm(1, this, new HaltSwitch(), Duration.ofDays(1), Clock.systemUTC(), () -> 0);
  private final List<RebuildCheck> checks = new ArrayList<>();
  private ControlPlaneState state = ControlPlaneState.initial();

  @Override
  public ControlPlaneState state() {
    return state;
  }

  @Override
  public ControlPlaneState commit(long number, ControlCommand command) {
    Decision decision = ControlPlaneStateMachine.decide(state, command);
    if (decision instanceof Decision.Rejected rejected) {
      throw rejected.reason();
    }
    state = ControlPlaneStateMachine.replay(state, decision.changes());
    return state;
  }

  @Override
  public ByssusException notLeader() {
    return new ByssusException(ErrorCode.NOT_LEADER, "the term has ended");
  }

  @BeforeEach
  void startRepairs() {
    term.submit(
        ControlCommand.newBuilder()
            .setInitCluster(
                InitClusterCommand.newBuilder()
                    .setClusterId("11111111-2222-4333-8444-555555555555")
                    .setClusterName("places")
                    .setShardCount(2)
                    .setReplicationFactor(2)
                    .setLogFormatVersion(Formats.HIGHEST)));
    for (String server : SERVERS) {
      Node.Builder node =
          Node.newBuilder()
              .setNodeId(server)
              .setInstanceId(server)
              .setRole(NodeRole.SERVER)
              .setAddress("127.0.0.1:7401");
      term.submit(
          ControlCommand.newBuilder()
              .setRegisterNode(RegisterNodeCommand.newBuilder().setNode(node)));
    }
    AssignShardsCommand.Builder shards = AssignShardsCommand.newBuilder();
    shards.addShardsBuilder().setShard(0).addAllReplicas(SERVERS);
    shards.addShardsBuilder().setShard(1).addAllReplicas(SERVERS);
    term.submit(ControlCommand.newBuilder().setAssignShards(shards));
    term.submit(
        ControlCommand.newBuilder()
            .setLogReady(
                LogReadyCommand.newBuilder().setLog(LogIdentity.newBuilder().setTopic("wal"))));
    for (int shard = 0; shard < 2; shard++) {
      term.submit(ControlCommand.newBuilder().setPool(RepairTask.command(shard, "s0", true)));
      long id = state.operations().last();
      checks.add(new RebuildCheck(term, state.operations().get(id).orElseThrow(), false));
    }
  }

  private ReplicaReport.Builder intact(int shard) {
    return ReplicaReport.newBuilder()
        .setShard(shard)
        .setEpoch(state.image().shard(shard).orElseThrow().getEpoch())
        .setState(ReplicaState.CAUGHT_UP)
        .setDiskBytes(SIZE);
  }

  /** A replica that cannot be opened reports no bytes. */
  private ReplicaReport.Builder damaged(int shard, long diskBytes) {
    return intact(shard)
        .setState(ReplicaState.HALTED)
        .setHaltReason("FILE_DAMAGED: CURRENT is missing")
        .setBuilding(true)
        .setDiskBytes(diskBytes);
  }

  private HeartbeatRequest report(String server, long room, ReplicaReport.Builder... replicas) {
    HeartbeatRequest.Builder heartbeat =
        HeartbeatRequest.newBuilder()
            .setNodeId(server)
            .setInstanceId(server)
            .setMapRevision(state.image().revision())
            .setDisk(DiskUsage.newBuilder().setTotalBytes(1_000).setWritableBytes(room));
    List.of(replicas).forEach(heartbeat::addReplicas);
    term.leases().grant(heartbeat.build(), 0);
    return heartbeat.build();
  }

  /** Runs the checks once, and returns the response to s0. */
  private HeartbeatResponse turn(long room, ReplicaReport.Builder... replicas) {
    report("s1", 0, intact(0), intact(1));
    HeartbeatRequest heartbeat = report("s0", room, replicas);
    HeartbeatResponse.Builder response = HeartbeatResponse.newBuilder();
    for (RebuildCheck check : checks) {
      check.turn(state, new PoolReadiness(state, term.reports()));
      check.exchange(heartbeat, response);
    }
    return response.build();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, SIZE})
  void damagedReplicasAreRebuiltInOrderAsTheyFit(long diskBytes) {
    ReplicaReport.Builder second = damaged(1, diskBytes);
    HeartbeatResponse full = turn(SIZE, damaged(0, diskBytes), second);
    assertEquals(Set.of(), full.getRebuildsMap().keySet());
    assertEquals(
        "it is waiting for disk space: a replica of shard 0 takes 100 B, but s0 has room for only"
            + " 100 B above its min-free-disk",
        full.getWithheldRebuildsOrThrow(0));

    HeartbeatResponse one = turn(SIZE + 1, damaged(0, diskBytes), second);
    assertEquals(Set.of(0), one.getRebuildsMap().keySet());
    assertEquals(Set.of(1), one.getWithheldRebuildsMap().keySet());

    var half = intact(0).setState(ReplicaState.CATCHING_UP).setBuilding(true).setDiskBytes(50);
    assertFalse(turn(SIZE + 50, half, second).containsRebuilds(1));
    assertTrue(turn(SIZE + 51, half, second).containsRebuilds(1));
  }

  @Test
  void theAdviceNamesTheWayOutAfterWhichTheWaitEnds() {
    String why = turn(0, damaged(0, SIZE), damaged(1, SIZE)).getWithheldRebuildsOrThrow(0);
    String advice = HaltAdvice.of(damaged(0, 0).getHaltReason() + HaltAdvice.NOT_REBUILT + why);
    assertTrue(advice.contains("move the replica's directory"), advice);

    turn(0, intact(0), damaged(1, SIZE));

    assertEquals(
        List.of("1"),
        OperationKind.REBUILD_REPLICA.running(state).stream()
            .map(rebuild -> rebuild.getArgumentsOrThrow("shard"))
            .toList());
  }
}
