package io.byssus.replayer;

import io.byssus.clustermap.health.PartStates;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The parts of a generation as they were when its run was closed.
 *
 * @param closedNanos when that was
 */
record PausedReport(List<PartStatus> last, long closedNanos) {
  static final PausedReport NEVER_RAN = new PausedReport(List.of(), 0);

  /** The parts of a report that is made now. */
  static PausedReport of(GenerationReport report) {
    return new PausedReport(report.getPartsList(), System.nanoTime());
  }

  /**
   * The parts during a pause. They keep the warnings about skipped changes, and their freshness
   * ages.
   */
  List<PartStatus> parts(long nowNanos) {
    if (last.isEmpty()) {
      return List.of(paused("definition", Role.NOTICE).build());
    }
    long ageMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - closedNanos);
    return last.stream().map(part -> aged(part, ageMs)).toList();
  }

  private static PartStatus aged(PartStatus part, long ageMs) {
    PartStatus.Builder aged = paused(part.getPart(), part.getRole()).setRecords(part.getRecords());
    part.getWarningsList().stream().filter(SkippedChanges::isWarning).forEach(aged::addWarnings);
    if (part.hasStalenessMs()) {
      aged.setCommitsAsOfMs(part.getCommitsAsOfMs()).setStalenessMs(part.getStalenessMs() + ageMs);
    }
    return aged.build();
  }

  private static PartStatus.Builder paused(String name, Role role) {
    return PartStates.running(name, role).setRunning(false).setReason(Reason.DEFINITION_PAUSED);
  }
}
