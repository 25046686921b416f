package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GenerationReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GenerationPlannerTest {
  private final LiveState live = LiveState.ready(1, 1, 1);

  @Test
  void onlyAFirstGenerationMayLagByAShareOfItsWork() {
    live.granted(DefinitionCommands.raise());
    store("first");
    assertTrue(serves(1, 0, 1_000));
    assertFalse(serves(1, 50_000, 4_000));
    assertTrue(serves(1, 500_000, 4_000));

    live.granted(DefinitionCommands.serve(1, 1, Map.of()));
    store("second");
    assertFalse(serves(2, 500_000, 4_000));
    assertTrue(serves(2, 500_000, 1_000));
  }

  private void store(String yaml) {
    live.granted(DefinitionCommands.store(1, DefinitionCommands.text("View", "orders", yaml)));
  }

  private boolean serves(int generation, long records, long lag) {
    GenerationReport report =
        GenerationReport.newBuilder()
            .setGeneration(generation)
            .setReady(true)
            .addParts(PartStatus.newBuilder().setRecords(records).setLagRecords(lag))
            .build();
    var reports = new GenerationReports(Map.of("replayer", List.of(report)), true);
    return new GenerationPlanner(Duration.ofDays(1))
        .plan(live.state(), 1, reports).stream().anyMatch(ControlCommand::hasServeGeneration);
  }
}
