package io.byssus.controlplane.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HiddenResultsTest {
  private final CatalogCluster cluster = new CatalogCluster();

  private NamespaceEntry films() {
    return cluster.live.image().namespace("films").orElseThrow();
  }

  /** Applies the plan for a report, and returns the mark in a snapshot of the map. */
  private long after(long asOfMs, Code hold, long nowMs) {
    int id = films().getRules().getNamespaceId();
    var report = FreshnessReport.newBuilder().setAsOfMs(asOfMs).setHold(hold).build();
    HiddenResults.plan(cluster.state(), Map.of(id, report, id + 1, report), nowMs)
        .forEach(command -> cluster.grant(command.toBuilder()));
    return ControlPlaneState.of(cluster.state().toSnapshot())
        .image()
        .namespace(id)
        .orElseThrow()
        .getHiddenSinceMs();
  }

  @Test
  void aMarkLastsUntilTheResultsHaveAdvancedWithoutTheHold() {
    assertEquals(0, after(100, Code.HIDDEN_VALUES, 500));
    for (int format = Formats.OLDEST_RUNNING + 1; format <= Formats.HIDDEN_RESULTS; format++) {
      cluster.grant(CatalogCommands.raiseFormat(format));
    }
    assertEquals(0, after(100, Code.TABLE_WITHHELD, 500));
    assertEquals(500, after(100, Code.HIDDEN_VALUES, 500));
    assertEquals(500, after(600, Code.HIDDEN_VALUES, 700));
    assertEquals(500, after(0, Code.CODE_UNSPECIFIED, 800));
    assertEquals(500, after(100, Code.REREADING, 900));
    assertEquals(0, after(950, Code.CODE_UNSPECIFIED, 1_000));
  }
}
