package io.byssus.controlplane.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.controlplane.raft.Outcome;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.Decision;
import io.byssus.model.Formats;
import io.byssus.proto.access.v1.PolicyChange;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GetPolicyRequest;
import io.byssus.proto.internal.v1.GetPolicyResponse;
import io.byssus.proto.internal.v1.Policy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class PolicyServiceTest {
  private static final Duration NEVER = Duration.ofHours(1);

  private ControlPlaneState state = ControlPlaneState.initial();
  private final PolicyService service = new PolicyService(() -> state);

  private void apply(Consumer<ControlCommand.Builder> fill) {
    ControlCommand.Builder command = ControlCommand.newBuilder().setNowMs(7);
    fill.accept(command);
    Decision decision =
        ControlPlaneStateMachine.decide(state, ControlPlaneStateMachine.sealed(command.build()));
    state =
        ControlPlaneStateMachine.replay(
            new Outcome(decision, state).accepted(), decision.changes());
  }

  private void init(int format) {
    apply(
        command ->
            command
                .getInitClusterBuilder()
                .setClusterId("id")
                .setClusterName("shop")
                .setShardCount(1)
                .setReplicationFactor(1)
                .setLogFormatVersion(format));
  }

  /** The policy then has the revision 7. */
  private void initWithNodesAndARole() {
    init(Formats.HIGHEST);
    Map.of("d", NodeRole.DISPATCHER, "s", NodeRole.SERVER, "r", NodeRole.REPLAYER)
        .forEach(
            (id, role) ->
                apply(
                    command ->
                        command
                            .getRegisterNodeBuilder()
                            .getNodeBuilder()
                            .setNodeId(id)
                            .setRole(role)
                            .setInstanceId(id)
                            .setAddress(id + ":1")));
    apply(
        command ->
            command
                .getChangePolicyBuilder()
                .getApplyRolesBuilder()
                .addRolesBuilder()
                .setName("shop"));
  }

  private GetPolicyResponse poll(String node, String cluster, long revision) {
    return service.poll(
        GetPolicyRequest.newBuilder()
            .setNodeId(node)
            .setClusterId(cluster)
            .setRevision(revision)
            .build());
  }

  @Test
  void servesAnEmptyPolicyBeforeInitAndInAnOlderFormat() {
    GetPolicyResponse.Builder empty =
        GetPolicyResponse.newBuilder().setPolicy(Policy.getDefaultInstance());
    assertEquals(empty.build(), poll("d", "", 0));
    init(Formats.FIRST);
    assertEquals(empty.setClusterId("id").build(), poll("d", "", 0));
  }

  @Test
  void omitsThePolicyThatANodeAlreadyHas() {
    initWithNodesAndARole();

    assertFalse(poll("d", "id", 7).hasPolicy());
    assertEquals(state.policy(), poll("d", "id", 6).getPolicy());
    assertEquals(state.policy(), poll("d", "other", 7).getPolicy());
  }

  @Test
  void aChangeIsConfirmedWhenEveryDispatcherAndServerHasIt() {
    initWithNodesAndARole();
    CompletableFuture<PolicyChange> change = service.confirmation(state, NEVER);

    poll("d", "id", 7);
    poll("s", "id", 6);
    poll("s", "other", 7);
    assertFalse(change.isDone());
    poll("s", "id", 7);
    assertEquals(PolicyChange.newBuilder().setRevision(7).build(), change.getNow(null));
  }

  @Test
  void aSilentNodeIsNamedAtTheTimeoutAndAtOnceIfItIsDown() {
    initWithNodesAndARole();
    poll("d", "id", 7);
    assertEquals(
        List.of("s"),
        service.confirmation(state, Duration.ofMillis(1)).join().getUnconfirmedNodesList());

    apply(command -> command.getChangeNodeBuilder().setNodeId("s").setInstanceId("s"));
    assertEquals(
        List.of("s"), service.confirmation(state, NEVER).getNow(null).getUnconfirmedNodesList());
  }
}
