package io.byssus.replayer.freshness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.MeasuredFlow;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.HeldTable;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.FreshnessReports;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class MeasurementTest {
  private static final DefinitionName SHOP = new DefinitionName("ChangeSource", "shop");

  private FreshnessReport source = FreshnessReport.getDefaultInstance();
  private long nowMs = 100_000;
  private final Measurement sink =
      new Measurement(
          new DefinitionName("Sink", "mirror"),
          Map.of(SHOP, 1),
          generation -> source,
          topic -> Optional.empty(),
          () ->
              new MeasuredFlow(
                  Set.of(),
                  false,
                  (input, report) ->
                      mirrors(input, report).values().stream().findAny().orElse(report),
                  MeasurementTest::mirrors,
                  () -> Optional::empty),
          true);

  private static Map<String, FreshnessReport> mirrors(
      DefinitionName input, FreshnessReport report) {
    return report.getHeldTablesList().stream()
        .collect(
            Collectors.toMap(
                HeldTable::getTable,
                held ->
                    FreshnessReports.hold(
                            FreshnessReport.newBuilder().setAsOfMs(held.getAsOfMs()),
                            FreshnessReports.obstacle(
                                held.getCause(), input.kind(), input.name(), "a table is gone"))
                        .build()));
  }

  private FreshnessReport measure(FreshnessReport.Builder next) {
    nowMs += 2_000;
    source = next.setAsOfMs(nowMs).build();
    sink.takeWork(nowMs).ifPresent(Runnable::run);
    sink.begin(nowMs).ifPresent(topics -> sink.compare(Map.of(), nowMs));
    sink.takeWork(nowMs).ifPresent(Runnable::run);
    return sink.report();
  }

  private static FreshnessReport.Builder withoutItems(long sinceMs) {
    return FreshnessReport.newBuilder()
        .addHeldTables(
            HeldTable.newBuilder()
                .setTable("items")
                .setAsOfMs(sinceMs)
                .setCause(Code.TABLE_MISSING));
  }

  private static void assertMirror(FreshnessReport report, String name, long asOfMs, Code code) {
    FreshnessReport mirror = FreshnessReports.ofNamespace(report, name);
    assertEquals(List.of(asOfMs, code), List.of(mirror.getAsOfMs(), mirror.getHold()), name);
  }

  @Test
  void aHeldTableHoldsTheSinkAndOnlyItsOwnMirror() {
    long droppedMs = measure(FreshnessReport.newBuilder()).getAsOfMs();
    FreshnessReport held = measure(withoutItems(droppedMs));
    assertEquals(droppedMs, held.getAsOfMs());
    assertEquals(Code.TABLE_MISSING, held.getHold());
    assertEquals(Code.TABLE_MISSING, held.getInputs(0).getHold());
    assertMirror(held, "items", droppedMs, Code.TABLE_MISSING);
    assertMirror(held, "orders", nowMs, Code.CODE_UNSPECIFIED);

    FreshnessReport restarted = measure(withoutItems(0));
    assertMirror(restarted, "items", droppedMs, Code.TABLE_MISSING);
    assertMirror(restarted, "orders", nowMs, Code.CODE_UNSPECIFIED);

    FreshnessReport corrected = measure(FreshnessReport.newBuilder());
    assertMirror(corrected, "items", nowMs, Code.CODE_UNSPECIFIED);
    assertFalse(corrected.hasOtherMirrors());
  }

  @Test
  void aNewColumnIsReportedUntilTheRowsOfItsSnapshotHaveBeenProcessed() {
    assertTrue(measure(FreshnessReport.newBuilder().setNewColumn(true)).getNewColumn());

    source = FreshnessReport.newBuilder().setAsOfMs(nowMs + 1_000).build();

    assertTrue(sink.report().getNewColumn());
    assertFalse(measure(FreshnessReport.newBuilder()).getNewColumn());
  }

  @Test
  void aHoldLastsWhileTheFlowIsResolvedAgain() {
    measure(withoutItems(1_000));
    source = withoutItems(1_000).setAsOfMs(nowMs + 2_000).setTablesDigest(1).build();
    assertEquals(Optional.empty(), sink.begin(nowMs + 2_000));
    assertEquals(Code.TABLE_MISSING, sink.report().getHold());
  }
}
