package io.byssus.controlplane.replayers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.model.ResultConditions;
import io.byssus.proto.definitions.v1.Freshness;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FreshnessBoardTest {
  private static final int SOURCE = 1;
  private static final int VIEW = 2;
  private static final int ORDERS = 7;
  private static final int ITEMS = 8;

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private long nowMs = 100_000;
  private final FreshnessBoard board = new FreshnessBoard(registry, () -> nowMs);

  private final Set<String> paused = new HashSet<>();
  private final Map<String, List<GenerationReport>> reports = new HashMap<>();
  private long servedMs;

  private void update() {
    var source = StoredDefinition.newBuilder().setKind("ChangeSource").setName("shop");
    source.addGenerationsBuilder().setNumber(SOURCE).setState(GenerationState.SERVING);
    var view = StoredDefinition.newBuilder().setKind("View").setName("orders");
    view.addGenerationsBuilder()
        .setNumber(VIEW)
        .setState(GenerationState.SERVING)
        .setServedMs(servedMs)
        .putNamespaces("orders", "_orders")
        .putNamespaces("items", "_items")
        .addInputsBuilder()
        .setGeneration(SOURCE);
    Stream.of(source, view)
        .filter(one -> paused.contains(one.getName()))
        .forEach(one -> one.getPauseBuilder().setSinceMs(1));
    var map = ClusterMap.newBuilder().setRevision(1);
    map.addNamespacesBuilder().getRulesBuilder().setNamespaceId(ORDERS).setName("_orders");
    map.addNamespacesBuilder().getRulesBuilder().setNamespaceId(ITEMS).setName("_items");
    board.update(
        List.of(source.build(), view.build()),
        ClusterImage.of(map.build()),
        new GenerationReports(reports, true));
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
    board.update(List.of(), ClusterImage.empty(), new GenerationReports(Map.of(), true));
    assertEquals(List.of(), registry.getMeters());
  }

  @Test
  void aRestartedTaskKeepsTheTimeAndAnUnknownTimeAgesFromItsFirstReport() {
    send(SOURCE, 99_000, "");
    send(SOURCE, 0, "down");
    send(VIEW, 0, "");
    nowMs += 3_000;
    assertEquals(
        Freshness.newBuilder()
            .setAsOfMs(99_000)
            .setStalenessMs(4_000)
            .setHeldBy("down")
            .setHold(Code.BEHIND)
            .build(),
        board.of(SOURCE).orElseThrow());
    assertEquals(
        Freshness.newBuilder().setStalenessMs(3_000).build(), board.of(VIEW).orElseThrow());
  }

  private static FreshnessReport.Builder held(long asOfMs, Code code) {
    return FreshnessReport.newBuilder().setAsOfMs(asOfMs).setHold(code).setHeldBy("the cause");
  }

  private void sendView(FreshnessReport.Builder report) {
    send(GenerationReport.newBuilder().setGeneration(VIEW).setFreshness(report));
  }

  private HeartbeatResponse forServer() {
    update();
    var response = HeartbeatResponse.newBuilder();
    board.addNamespaces(response);
    return response.build();
  }

  private Code code(int namespace) {
    return forServer().getResultConditionsOrDefault(namespace, ResultConditions.NONE).getCode();
  }

  @Test
  void aHoldOutlastsTheSilenceAndTheRestartOfItsReplayer() {
    sendView(held(99_000, Code.COLUMN_MISSING));
    nowMs += 10_000;
    assertEquals(Code.COLUMN_MISSING, code(ORDERS));
    sendView(held(0, Code.BEHIND));
    assertEquals(Code.COLUMN_MISSING, code(ORDERS));
    sendView(held(99_000, Code.REREADING));
    assertEquals(Code.REREADING, code(ORDERS));
    send(VIEW, nowMs, "");
    assertEquals(Code.CODE_UNSPECIFIED, code(ORDERS));
  }

  @Test
  void hiddenValuesLastUntilTheResultsHaveAdvanced() {
    sendView(held(99_000, Code.HIDDEN_VALUES));
    sendView(held(99_000, Code.REREADING));
    paused.add("orders");
    assertEquals(Code.HIDDEN_VALUES, code(ORDERS));
    paused.clear();
    send(VIEW, 99_001, "");
    assertEquals(Code.CODE_UNSPECIFIED, code(ORDERS));
  }

  @Test
  void aPauseReachesDependentsWithoutAReportAndEndsWithResume() {
    paused.add("shop");
    assertEquals(
        "ChangeSource shop is paused; run 'byssus resume ChangeSource shop'",
        forServer().getResultConditionsOrThrow(ORDERS).getReason());
    sendView(held(99_000, Code.PAUSED));
    assertEquals(Code.PAUSED, code(ORDERS));
    paused.clear();
    assertEquals(Code.BEHIND, code(ORDERS));
  }

  @Test
  void aResultWithoutATimeIsBehindUnlessItWasJustBuilt() {
    assertEquals(Code.BEHIND, code(ORDERS));
    servedMs = nowMs - 3_000;
    assertEquals(Code.CODE_UNSPECIFIED, code(ORDERS));
  }

  @Test
  void aHeldTableMarksAndAgesOnlyItsMirror() {
    FreshnessReport dropped = held(50_000, Code.TABLE_MISSING).build();
    sendView(
        dropped.toBuilder()
            .putHeldMirrors("_items", dropped)
            .setOtherMirrors(FreshnessReport.newBuilder().setAsOfMs(90_000)));
    // After a restart, the source does not know since when the table is held.
    FreshnessReport timeless = held(0, Code.TABLE_MISSING).build();
    sendView(
        timeless.toBuilder()
            .putHeldMirrors("_items", timeless)
            .setOtherMirrors(FreshnessReport.newBuilder().setAsOfMs(99_000)));
    sendView(held(0, Code.BEHIND));
    assertEquals(Map.of(ORDERS, 99_000L, ITEMS, 50_000L), forServer().getResultsAsOfMsMap());
    assertEquals(List.of(Code.BEHIND, Code.TABLE_MISSING), List.of(code(ORDERS), code(ITEMS)));
    send(VIEW, 99_500, "");
    assertEquals(Map.of(ORDERS, 99_500L, ITEMS, 99_500L), forServer().getResultsAsOfMsMap());
    assertEquals(Map.of(), forServer().getResultConditionsMap());
  }

  @Test
  void lostInputReachesDependentsAndHoldsNothing() {
    var source = GenerationReport.newBuilder().setGeneration(SOURCE).setLostInput("it has a gap");
    source.getFreshnessBuilder().setAsOfMs(99_000);
    reports.put("replayer-1", List.of(source.build()));
    send(source);
    send(VIEW, 99_000, "");
    assertEquals(Code.INPUT_LOST, code(ORDERS));
    assertEquals("", board.of(VIEW).orElseThrow().getHeldBy());
    reports.clear();
    nowMs += 10_000;
    assertEquals(Code.INPUT_LOST, code(ORDERS));
    send(SOURCE, nowMs, "");
    send(VIEW, nowMs, "");
    assertEquals(Code.CODE_UNSPECIFIED, code(ORDERS));
  }

  @Test
  void aWarningAboutMissedDeletionsMarksReads() {
    var view = GenerationReport.newBuilder().setGeneration(VIEW);
    view.getFreshnessBuilder().setAsOfMs(99_000);
    view.addPartsBuilder().addWarnings(new SkippedChanges(0, nowMs, "read again").warning());
    reports.put("replayer-1", List.of(view.build()));
    send(view);
    assertEquals(Code.CODE_UNSPECIFIED, code(ORDERS));

    var loss = new SkippedChanges(0, nowMs, SkippedChanges.MARKS_READS_UNTIL_REBUILD);
    assertTrue(loss.isShown(nowMs + 2 * SkippedChanges.LIFETIME.toMillis()));
    view.addPartsBuilder().addWarnings(loss.warning());
    reports.put("replayer-1", List.of(view.build()));
    send(view);
    assertEquals(Code.INPUT_LOST, code(ORDERS));
  }

  @Test
  void aHoldIsExportedAndBecomesAProblemAfterAMinute() {
    sendView(held(nowMs, Code.COLUMN_MISSING));
    nowMs += 60_000;
    update();
    assertEquals(Optional.empty(), board.problem(VIEW));
    nowMs += 1_000;
    assertEquals("COLUMN_MISSING: the cause", board.problem(VIEW).orElseThrow().getDetail());
    assertEquals(
        61,
        registry.get("byssus.definition.held").tag("condition", "COLUMN_MISSING").gauge().value());
    send(VIEW, nowMs, "");
    update();
    assertEquals(Optional.empty(), board.problem(VIEW));
    assertNull(registry.find("byssus.definition.held").gauge());
  }
}
