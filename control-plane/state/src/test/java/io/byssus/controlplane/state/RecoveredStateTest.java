package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.proto.operations.v1.OperationState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The parts of a recovery from a lost majority that the model omits. */
final class RecoveredStateTest {
  private static final GroupMember SELF = GroupMember.newBuilder().setId("cp").setIndex(7).build();

  private final CatalogCluster cluster = new CatalogCluster();

  private static RecoveredState from(ControlPlaneState survivor) {
    return new RecoveredState(survivor, new ChangeHistory(1, survivor.image().revision()));
  }

  /** Commits the result as a member that starts with an empty log does. */
  private static ControlPlaneState commit(RecoveredState recovered) {
    ControlSnapshot next = recovered.build(SELF, 0, List.of(), Optional.empty(), 5);
    ControlCommand command =
        CatalogCommands.at(5, ControlCommand.newBuilder().setRecoverGroup(next));
    return ((Decision.Replaced)
            ControlPlaneStateMachine.decide(ControlPlaneState.initial(), command))
        .state();
  }

  private ControlPlaneState servingFilms() {
    ControlSnapshot.Builder state = cluster.state().toSnapshot().toBuilder();
    state.getMapBuilder().getNamespacesBuilder(0).setServedAs("view");
    Generation.Builder generation =
        Generation.newBuilder()
            .setNumber(1)
            .setState(GenerationState.SERVING)
            .putNamespaces("view", "films");
    state.addDefinitions(
        StoredDefinition.newBuilder().setKind("View").setName("view").addGenerations(generation));
    return ControlPlaneState.of(state.setLastGeneration(1).setDefinitionsRevision(4).build());
  }

  @Test
  void theRecoveredGroupHasOnlyTheSurvivor() {
    ControlPlaneState state = commit(from(cluster.state()));

    assertEquals(List.of(SELF), state.image().cluster().orElseThrow().getGroup().getMembersList());
  }

  @Test
  void aGroupThatContinuedWithoutTheSurvivorIsNamed() {
    RecoveredState recovered = from(cluster.state());
    List<GroupMember> replaced = List.of(SELF.toBuilder().setIndex(0).build());
    assertEquals(List.of(), recovered.successors("cp", replaced, 0));

    recovered.offer(commit(from(cluster.state())).image().toMap(), Policy.getDefaultInstance());

    assertEquals(List.of(SELF), recovered.successors("other", List.of(), 0));
    assertEquals(List.of(SELF), recovered.successors("cp", replaced, 0));
    assertEquals(List.of(), recovered.successors("cp", List.of(SELF), 0));
    assertEquals(List.of(), recovered.successors("cp", List.of(), 0), "a joiner that lags");
    assertEquals(List.of(), recovered.successors("other", List.of(), 20_000), "an older map");
  }

  @Test
  void aRecoveryIsDistinguishedFromAnOldCopyByItsRevision() {
    long own = cluster.state().image().revision();
    long recovered = commit(from(cluster.state())).image().revision();

    assertTrue(RecoveredState.followsRecovery(recovered, own));
    assertTrue(RecoveredState.followsRecovery(recovered, own + 100), "uncommitted changes");
    assertFalse(RecoveredState.followsRecovery(own + 100, own));
  }

  @Test
  void theNewestPolicyOfThisClusterIsTaken() {
    RecoveredState recovered = from(cluster.state());
    ClusterMap map = cluster.state().image().toMap();
    ClusterMap.Builder foreign = map.toBuilder();
    foreign.getClusterBuilder().setClusterId("another");

    assertTrue(recovered.offer(map, Policy.newBuilder().setRevision(9).build()));
    assertTrue(recovered.offer(map, Policy.newBuilder().setRevision(8).build()));
    assertFalse(recovered.offer(foreign.build(), Policy.newBuilder().setRevision(10).build()));

    assertEquals(9, commit(recovered).policy().getRevision());
  }

  @Test
  void runningOperationsFailAndOldSnapshotsBecomeNoFloor() {
    cluster.storeBackup(10);
    long backup = cluster.start(CatalogCommands.startBackup(false, CatalogCommands.KEEP_MS));

    ControlPlaneState state = commit(from(cluster.state()));

    assertEquals(OperationState.FAILED, state.operations().get(backup).orElseThrow().getState());
    assertTrue(state.catalog().lastStored().isPresent());
    ControlCommand raise = CatalogCommands.at(6, CatalogCommands.raiseFloor(1, 0, 1));
    assertTrue(ControlPlaneStateMachine.decide(state, raise).changes().isEmpty());
  }

  @Test
  void definitionsAreFrozenOnlyIfAChangeWasMissed() {
    RecoveredState current = from(servingFilms());
    current.sawDefinitions(4);
    assertEquals(List.of(), DefinitionRecovery.frozen(commit(current)));

    RecoveredState behindAReplayer = from(servingFilms());
    behindAReplayer.sawDefinitions(5);
    assertEquals(List.of("View/view"), DefinitionRecovery.frozen(commit(behindAReplayer)));

    RecoveredState behindTheMap = from(servingFilms());
    cluster.live.granted(Commands.namespace("later"));
    behindTheMap.offer(cluster.state().image().toMap(), Policy.getDefaultInstance());
    ControlPlaneState state = commit(behindTheMap);
    assertEquals(List.of("View/view"), DefinitionRecovery.frozen(state));
    assertEquals("films", state.image().namespace("view").orElseThrow().getRules().getName());
  }
}
