package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.NamespaceSpace;
import io.byssus.proto.admin.v1.NamespaceUse;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.AdvanceDropCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ReplaceCommand.Step;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PurgeRulesTest {
  private static final long NOW = 100;
  private static final long GRACE = 1_000_000;

  private final LiveState live = LiveState.ready(1, 1, 1);

  private void raise() {
    live.granted(DefinitionCommands.raise(Formats.OLDEST_RUNNING));
  }

  private int create(String name) {
    live.granted(Commands.namespace(name));
    return live.state().nextNamespaceId() - 1;
  }

  private ControlCommand purge(Integer... ids) {
    var command = new PurgePlanner(live.state()).command(List.of(ids));
    return at(ControlCommand.newBuilder().setPurge(command));
  }

  private static ControlCommand at(ControlCommand.Builder command) {
    return ControlPlaneStateMachine.sealed(command.setNowMs(NOW).build());
  }

  private NamespaceSpace use(int id) {
    return new PurgePlanner(live.state())
        .uses(live.reports(), NOW).stream()
            .filter(each -> each.getNamespaceId() == id)
            .findFirst()
            .orElseThrow();
  }

  private List<Integer> dropping() {
    return NamespaceDropPlanner.plan(live.image(), NOW, live.reports()).stream()
        .map(AdvanceDropCommand::getNamespaceId)
        .toList();
  }

  /** Builds a generation of a view, and returns the id of its served namespace. */
  private int build(String view, int generation, String... inputs) {
    var text = DefinitionCommands.text("View", view, "text " + generation, inputs);
    live.granted(DefinitionCommands.store(NOW, text));
    return serve(view, generation);
  }

  private int serve(String view, int generation) {
    String own = "_view-" + view + "-" + generation;
    int id = create(own);
    live.granted(DefinitionCommands.serve(NOW, generation, Map.of(view, own)));
    return id;
  }

  private GenerationState state(int generation) {
    return live.state().definitions().generation(generation).orElseThrow().generation().getState();
  }

  @Test
  void aDeletedNamespaceIsDroppedAtOnceAndCannotBeUndeleted() {
    int id = create("bulk");
    live.granted(Commands.delete("bulk", GRACE, NOW));
    assertEquals(ErrorCode.FORMAT_NOT_RAISED, live.refused(purge(id)).code());
    raise();
    assertEquals(NamespaceUse.USE_DELETED, use(id).getUse());
    assertEquals(List.of(), dropping());

    live.granted(purge(id));

    assertEquals(List.of(id), dropping());
    assertEquals(NamespaceUse.USE_REMOVING, use(id).getUse());
    live.refused(Commands.undelete("bulk", NOW));
    assertEquals(List.of(), live.granted(purge(id)));
  }

  @Test
  void nothingIsPurgedIfOneNamespaceWasUndeletedOrIsUnknown() {
    raise();
    int deleted = create("deleted");
    int undeleted = create("undeleted");
    live.granted(Commands.delete("deleted", GRACE, NOW));
    live.granted(Commands.delete("undeleted", GRACE, NOW));
    ControlCommand planned = purge(deleted, undeleted);
    live.granted(Commands.undelete("undeleted", NOW));

    assertEquals(ErrorCode.NAMESPACE_CHANGED, live.refused(planned).code());
    assertEquals(ErrorCode.NAMESPACE_NOT_FOUND, live.refused(purge(deleted, 99)).code());
  }

  @Test
  void onlyThePreviousTableOfAReplaceIsPurged() {
    raise();
    int first = create("films");
    int second = first + 1;
    live.granted(at(ReplaceWorld.command(Step.START, "films", 0).toBuilder()));
    assertEquals(NamespaceUse.USE_LOADING, use(second).getUse());
    assertEquals(ErrorCode.NAMESPACE_CHANGED, live.refused(purge(second)).code());
    live.granted(at(ReplaceWorld.command(Step.SEAL, "films", second).toBuilder()));
    live.granted(at(ReplaceWorld.command(Step.SWITCH, "films", second).toBuilder()));
    assertEquals("films", use(first).getOwner());
    ControlCommand planned = purge(first);
    live.granted(at(ReplaceWorld.command(Step.ROLL_BACK, "films", 0).toBuilder()));
    assertEquals(ErrorCode.NAMESPACE_CHANGED, live.refused(planned).code());

    live.granted(purge(second));

    assertEquals(List.of(second), dropping());
    live.refused(at(ReplaceWorld.command(Step.ROLL_BACK, "films", second).toBuilder()));
  }

  @Test
  void aKeptGenerationLosesAllItsNamespacesUnlessItServesAgain() {
    raise();
    int kept = build("shop", 1);
    int rows = create("_rows-shop-1");
    int foreign = create("_rows-other-1");
    int serving = build("shop", 2);
    assertEquals(NamespaceUse.USE_KEPT_GENERATION, use(rows).getUse());
    assertEquals(NamespaceUse.USE_ACTIVE, use(foreign).getUse());
    assertEquals(ErrorCode.DEFINITION_IN_USE, live.refused(purge(serving)).code());
    ControlCommand planned = purge(kept);
    live.granted(DefinitionCommands.revert(NOW, "View", "shop", 1));
    assertEquals(ErrorCode.DEFINITION_IN_USE, live.refused(planned).code());
    live.granted(DefinitionCommands.revert(NOW, "View", "shop", 2));

    live.granted(planned);

    assertEquals(List.of(kept, rows), dropping());
    assertEquals(GenerationState.REMOVING, state(1));
    assertEquals(serving, live.image().namespace("shop").orElseThrow().getRules().getNamespaceId());
    live.refused(DefinitionCommands.revert(NOW, "View", "shop", 1));
    assertEquals(List.of(), live.granted(purge(kept, rows)));
  }

  @Test
  void aGenerationStaysWhileAServingOneReadsItAndTakesKeptReadersAlong() {
    raise();
    int input = build("input", 1);
    build("reader", 2, "View input");
    build("input", 3);
    assertFalse(use(input).getPurgeable());
    assertEquals("View reader reads from it", use(input).getObstacle());
    assertEquals(ErrorCode.DEFINITION_IN_USE, live.refused(purge(input)).code());

    serve("reader", 4);
    assertTrue(use(input).getPurgeable());
    live.granted(purge(input));

    assertEquals(GenerationState.REMOVING, state(2));
    assertEquals(GenerationState.SERVING, state(4));
  }
}
