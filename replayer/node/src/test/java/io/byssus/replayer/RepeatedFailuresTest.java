package io.byssus.replayer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.clustermap.health.PartStates;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RepeatedFailuresTest {
  private final RepeatedFailures failures = new RepeatedFailures();

  private PartStatus report(int second, PartStatus.Builder part) {
    var report = GenerationReport.newBuilder().addParts(part);
    failures.addTo(report, Duration.ofSeconds(second).toNanos());
    return ReportLimits.keep(report).getParts(0);
  }

  private void fail(int second) {
    report(second, PartStates.failing("events", Role.INPUT, Reason.TASK_FAILED, "no space"));
  }

  private String run(int second) {
    PartStatus part = report(second, PartStates.running("events", Role.INPUT));
    return part.getState() + " " + part.getError();
  }

  @Test
  void aPartThatRunsBetweenItsFailuresIsFailingUntilTheyStop() {
    fail(0);
    assertEquals("RUNNING ", run(1));
    fail(20);
    assertEquals("RUNNING ", run(21));
    fail(50);
    String failing =
        "FAILING it has failed 3 times in the last 5 minutes; the last error was: no space";
    assertEquals(failing, run(51));
    assertEquals(failing, run(110));
    assertEquals("RUNNING ", run(111));
  }

  @Test
  void oneLongOutageAndRareFailuresEndWhenThePartRuns() {
    for (int second = 0; second < 100; second++) {
      fail(second);
    }
    assertEquals("RUNNING ", run(100));
    for (int second = 300; second < 2_000; second += 200) {
      fail(second);
      assertEquals("RUNNING ", run(second + 1));
    }
  }
}
