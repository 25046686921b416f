package io.byssus.replayer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportLimitsTest {
  @Test
  void aLongReportKeepsItsProblemsAndItsTotals() {
    var report = GenerationReport.newBuilder();
    for (int i = 0; i < 300; i++) {
      report
          .addPartsBuilder()
          .setPart("shop.t" + i)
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
