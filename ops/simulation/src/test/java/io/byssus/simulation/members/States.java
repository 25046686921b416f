package io.byssus.simulation.members;

import io.byssus.controlplane.state.Changes;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.MemberState;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.ShardAssignment;

/** Drives the product's state machine for the models. */
final class States {
  /** An initialised cluster with one shard. */
  static final ControlPlaneState READY =
      ControlPlaneState.of(
          ControlSnapshot.newBuilder()
              .setFormatVersion(Formats.HIGHEST)
              .setNextNamespaceId(1)
              .setMap(
                  ClusterMap.newBuilder()
                      .setRevision(1)
                      .setCluster(
                          Cluster.newBuilder()
                              .setClusterId("id")
                              .setShardCount(1)
                              .setLogFormatVersion(Formats.HIGHEST)
                              .setLog(LogIdentity.newBuilder().setTopic("wal")))
                      .addShards(ShardAssignment.newBuilder().setIncarnation(1).setEpoch(1)))
              .build());

  private States() {}

  static Changes decide(ControlPlaneState state, ControlCommand.Builder command) {
    ControlCommand sealed = command.setFormatVersion(Formats.HIGHEST).setNowMs(1).build();
    return ControlPlaneStateMachine.decide(state, sealed).changes();
  }

  static ControlPlaneState apply(ControlPlaneState state, ControlCommand.Builder command) {
    return ControlPlaneStateMachine.replay(state, decide(state, command));
  }

  static GroupMember member(int host, int index) {
    return GroupMember.newBuilder()
        .setId("cp-" + host)
        .setAddress("cp-" + host + ":1")
        .setRaftAddress("cp-" + host + ":2")
        .setIndex(index)
        .setState(MemberState.MEMBER_VOTING)
        .build();
  }

  static String peer(GroupMember member) {
    return member.getRaftAddress() + ":" + member.getIndex();
  }

  static void check(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation);
    }
  }
}
