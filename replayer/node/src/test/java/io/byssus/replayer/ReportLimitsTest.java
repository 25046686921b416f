package io.byssus.replayer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportLimitsTest {
  private static final String SKIPPED = new SkippedChanges(1, 2, "a reason").warning();

  @Test
  void omittedWarningsAreCountedAndNoneIsAboutSkippedChanges() {
    var report = GenerationReport.newBuilder();
    PartStatus.Builder part = report.addPartsBuilder().setPart("capture");
    for (int i = 0; i < 57; i++) {
      part.addWarnings("warning " + i);
    }
    part.addWarnings(SKIPPED);

    List<String> warnings = ReportLimits.keep(report).getParts(0).getWarningsList();

    assertEquals(List.of(SKIPPED, "warning 0"), warnings.subList(0, 2));
    assertEquals(
        List.of("warning 49", "further warnings that are not shown: 7"),
        warnings.subList(50, warnings.size()));
  }

  @Test
  void theWarningsOfOmittedPartsAreKeptOrCounted() {
    var report = GenerationReport.newBuilder();
    for (int i = 0; i < 260; i++) {
      report.addPartsBuilder().setPart("shop.t" + i).setError("an error").addWarnings("w" + i);
    }
    report.addPartsBuilder().setPart("shop.last").addWarnings(SKIPPED);

    List<String> warnings = ReportLimits.keep(report).getParts(199).getWarningsList();

    assertEquals(SKIPPED, warnings.get(0));
    assertEquals("further warnings that are not shown: 11", warnings.get(51));
  }

  @Test
  void aShortenedTextStatesHowMuchIsOmitted() {
    var report = GenerationReport.newBuilder();
    report.addPartsBuilder().setError("x".repeat(1_000)).addWarnings("x".repeat(1_001));

    PartStatus part = ReportLimits.keep(report).getParts(0);

    assertEquals("x".repeat(1_000), part.getError());
    assertEquals("x".repeat(970) + "… (31 more characters)", part.getWarnings(0));
  }

  @Test
  void aLongReportKeepsItsProblemsAndItsTotals() {
    var report = GenerationReport.newBuilder();
    for (int i = 0; i < 300; i++) {
      report
          .addPartsBuilder()
          .setPart("shop.t" + i)
          .setRole(PartStatus.Role.TABLE)
          .setRecords(7)
          .setRecordsPerSecond(2)
          .setLagRecords(i == 299 ? 5_000 : 1);
    }
    report.addPartsBuilder().setPart("shop.warned").addWarnings("a warning");
    report.addPartsBuilder().setPart("shop.failed").setError("an error");
    report.addPartsBuilder().setPart("documents");

    List<PartStatus> parts = ReportLimits.keep(report).getPartsList();

    List<String> names = parts.stream().map(PartStatus::getPart).toList();
    assertEquals(List.of("shop.failed", "shop.t0"), names.subList(0, 2));
    assertEquals(
        List.of("shop.t299", "shop.warned", "documents", "104 more parts"),
        names.subList(196, names.size()));
    assertEquals(2_100, parts.stream().mapToLong(PartStatus::getRecords).sum());
    assertEquals(5_299, parts.stream().mapToLong(PartStatus::getLagRecords).sum());
    assertEquals(600, parts.stream().mapToDouble(PartStatus::getRecordsPerSecond).sum());
  }
}
