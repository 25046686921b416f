package io.byssus.replayer;

import io.byssus.clustermap.health.PartStates;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import java.util.List;

/** The parts of a generation as they were when its run was closed. */
record PausedReport(List<PartStatus> last) {
  static final PausedReport NEVER_RAN = new PausedReport(List.of());

  static PausedReport of(GenerationReport report) {
    return new PausedReport(report.getPartsList());
  }

  /** The parts during a pause. They keep the warnings about skipped changes. */
  List<PartStatus> parts() {
    if (last.isEmpty()) {
      return List.of(paused("definition", Role.NOTICE).build());
    }
    return last.stream().map(PausedReport::paused).toList();
  }

  private static PartStatus paused(PartStatus part) {
    PartStatus.Builder kept = paused(part.getPart(), part.getRole()).setRecords(part.getRecords());
    part.getWarningsList().stream().filter(SkippedChanges::isWarning).forEach(kept::addWarnings);
    return kept.build();
  }

  private static PartStatus.Builder paused(String name, Role role) {
    return PartStates.running(name, role).setRunning(false).setReason(Reason.DEFINITION_PAUSED);
  }
}
