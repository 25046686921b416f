package io.byssus.controlplane.replayers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.definitions.v1.Freshness;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FreshnessBoardTest {
  private static final int SOURCE = 1;
  private static final int VIEW = 2;

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private long nowMs = 100_000;
  private final FreshnessBoard board = new FreshnessBoard(registry, () -> nowMs);

  private void update() {
    var source = StoredDefinition.newBuilder().setKind("ChangeSource").setName("shop");
    source.addGenerationsBuilder().setNumber(SOURCE).setState(GenerationState.SERVING);
    var view = StoredDefinition.newBuilder().setKind("View").setName("orders");
    view.addGenerationsBuilder()
        .setNumber(VIEW)
        .setState(GenerationState.SERVING)
        .addInputsBuilder()
        .setGeneration(SOURCE);
    board.update(List.of(source.build(), view.build()), ClusterImage.empty());
  }

  private HeartbeatResponse send(GenerationReport.Builder report) {
    var response = HeartbeatResponse.newBuilder();
    update();
    board.exchange(List.of(report.build()), response);
    return response.build();
  }

  private HeartbeatResponse send(int generation, long asOfMs, String heldBy) {
    var report = GenerationReport.newBuilder().setGeneration(generation);
    report.getFreshnessBuilder().setAsOfMs(asOfMs).setHeldBy(heldBy);
    return send(report);
  }

  @Test
  void aTimeAgesWithoutReportsAndReachesTheReaders() {
    send(SOURCE, 99_000, "");
    nowMs += 60_000;
    var input = send(VIEW, 0, "").getFreshnessOrThrow(SOURCE);
    assertEquals(99_000, input.getAsOfMs());
    assertTrue(input.getHeldBy().contains("ChangeSource shop is behind, because it has not"));
    var gauge = registry.get("byssus.definition.staleness").tag("definition", "shop").gauge();
    assertEquals(61, gauge.value());
    board.update(List.of(), ClusterImage.empty());
    assertEquals(List.of(), registry.getMeters());
  }

  @Test
  void aRestartedTaskKeepsTheTimeAndAnUnknownTimeAgesFromItsFirstReport() {
    send(SOURCE, 99_000, "");
    send(SOURCE, 0, "down");
    send(VIEW, 0, "");
    nowMs += 3_000;
    assertEquals(
        Freshness.newBuilder().setAsOfMs(99_000).setStalenessMs(4_000).setHeldBy("down").build(),
        board.of(SOURCE).orElseThrow());
    assertEquals(
        Freshness.newBuilder().setStalenessMs(3_000).build(), board.of(VIEW).orElseThrow());
  }

  @Test
  void aReplayerOfRelease4ReportsInAPart() {
    var report = GenerationReport.newBuilder().setGeneration(VIEW);
    report.addPartsBuilder().setPart("documents").setCommitsAsOfMs(98_000).setStalenessMs(1_500);
    send(report);
    assertEquals(2_000, board.stalenessMs(VIEW));
  }
}
