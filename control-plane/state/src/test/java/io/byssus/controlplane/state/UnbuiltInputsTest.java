package io.byssus.controlplane.state;

import static io.byssus.controlplane.state.DefinitionCommands.KEEP_MS;
import static io.byssus.controlplane.state.DefinitionCommands.raise;
import static io.byssus.controlplane.state.DefinitionCommands.revert;
import static io.byssus.controlplane.state.DefinitionCommands.serve;
import static io.byssus.controlplane.state.DefinitionCommands.store;
import static io.byssus.controlplane.state.DefinitionCommands.text;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GenerationReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generation 1 is a source, and generation 2 a view of it. */
class UnbuiltInputsTest {
  private final LiveState live = LiveState.ready(1, 1, 1);

  private void start(int format) {
    live.granted(raise(format));
    live.granted(store(1, text("Source", "shop", "a"), text("View", "orders", "v", "Source shop")));
  }

  private void changeSource(String yaml) {
    live.granted(store(1, text("Source", "shop", yaml)));
  }

  /** Reports a generation as ready, and carries out the plan. */
  private void ready(long nowMs, int generation, Integer... loaded) {
    var report =
        GenerationReport.newBuilder()
            .setGeneration(generation)
            .setReady(true)
            .addAllLoadedInputs(List.of(loaded));
    var reports = new GenerationReports(Map.of("replayer", List.of(report.build())), true);
    for (ControlCommand command :
        new GenerationPlanner(Duration.ofMillis(KEEP_MS)).plan(live.state(), nowMs, reports)) {
      live.granted(ControlPlaneStateMachine.sealed(command.toBuilder().setNowMs(nowMs).build()));
    }
  }

  private String states() {
    return live.state().definitions().all().stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .map(generation -> generation.getNumber() + " " + generation.getState())
        .sorted()
        .collect(Collectors.joining(", "));
  }

  @Test
  void aViewServesOnceItHasLoadedItsOwnTables() {
    start(ReleasedFormats.TYPES);
    ready(1, 2);
    live.granted(serve(1, 2, Map.of()));
    assertEquals("1 BUILDING, 2 BUILDING", states());
    ready(1, 2, 1);
    assertEquals("1 BUILDING, 2 SERVING", states());
  }

  @Test
  void aSourceOfAnEarlierFormatMustBeBuilt() {
    start(4);
    ready(1, 2, 1);
    live.granted(raise(ReleasedFormats.TYPES));
    ready(1, 2, 1);
    assertEquals("1 BUILDING, 2 BUILDING", states());
    ready(1, 1);
    ready(1, 2, 1);
    assertEquals("1 SERVING, 2 SERVING", states());
  }

  @Test
  void onlyANewViewServesEarlyFromAChangedSource() {
    start(ReleasedFormats.TYPES);
    ready(1, 1);
    ready(1, 2, 1);
    changeSource("b");
    live.granted(store(1, text("View", "new", "v", "Source shop")));
    ready(1, 4, 3);
    ready(1, 5, 3);
    assertEquals("1 SERVING, 2 SERVING, 3 BUILDING, 4 BUILDING, 5 SERVING", states());

    changeSource("a");
    assertEquals("1 SERVING, 2 SERVING, 3 KEPT, 4 REMOVING, 5 SERVING, 6 BUILDING", states());
  }

  @Test
  void anAbandonedSourceRunsUntilItsViewIsRemoved() {
    start(ReleasedFormats.TYPES);
    ready(1, 2, 1);
    changeSource("b");
    ready(2 * KEEP_MS, 4);
    assertEquals("1 KEPT, 2 SERVING, 3 BUILDING, 4 BUILDING", states());
    ready(2 * KEEP_MS, 4, 3);
    ready(2 * KEEP_MS, 4, 3);
    assertEquals("1 KEPT, 2 KEPT, 3 BUILDING, 4 SERVING", states());
    ready(3 * KEEP_MS, 4, 3);
    ready(3 * KEEP_MS, 4, 3);
    assertEquals("1 REMOVING, 2 REMOVING, 3 BUILDING, 4 SERVING", states());
  }

  @Test
  void anAbandonedSourceNeverServes() {
    start(ReleasedFormats.TYPES);
    ready(1, 2, 1);
    changeSource("b");
    ready(1, 1);
    var refused = live.refused(revert(1, "Source", "shop", 1));
    assertEquals(ErrorCode.GENERATION_NOT_KEPT, refused.code());
    changeSource("a");
    assertEquals("1 KEPT, 2 SERVING, 3 REMOVING, 4 REMOVING, 5 BUILDING, 6 BUILDING", states());
  }
}
