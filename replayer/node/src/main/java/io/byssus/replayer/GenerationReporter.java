package io.byssus.replayer;

import io.byssus.definitions.family.GenerationRun;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.internal.v1.ConnectionCheck;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.replayer.sleep.GenerationSleep;
import java.util.Optional;

/** Builds the reports of one generation, whether it runs, sleeps or is paused. Thread-safe. */
final class GenerationReporter {
  private final GenerationSleep sleep;
  private final int connectionRevision;
  private final PartRates rates = new PartRates();
  private final HourlyIncrease deadLetters = new HourlyIncrease();
  private final RepeatedFailures failures = new RepeatedFailures();
  private volatile PausedReport beforePause = PausedReport.NEVER_RAN;

  /**
   * The state of a {@link HostedGeneration}.
   *
   * @param running its run or its monitor
   * @param runs whether it has a run, or is meant to have one
   */
  record Snapshot(
      ReadGeneration read,
      Optional<GenerationRun> running,
      boolean runs,
      Optional<StepFailure> problem,
      boolean removed) {}

  GenerationReporter(GenerationSleep sleep, int connectionRevision) {
    this.sleep = sleep;
    this.connectionRevision = connectionRevision;
  }

  /** Takes the last report before a pause; empty if the run ends for another reason. */
  void pausing(Optional<GenerationReport> last) {
    beforePause = last.map(PausedReport::of).orElse(PausedReport.NEVER_RAN);
  }

  GenerationReport report(Snapshot now) {
    ReadGeneration read = now.read();
    boolean paused = read.generation().paused();
    GenerationReport.Builder report =
        GenerationReport.newBuilder()
            .setGeneration(read.number())
            .setRemoved(now.removed())
            .putAllAlertLimits(read.settings().alertLimits());
    if (paused && !now.runs() && !read.removing()) {
      report.addAllParts(beforePause.parts());
    }
    Optional<StepFailure> problem = now.problem();
    try {
      addRun(report, now);
    } catch (RuntimeException e) {
      problem =
          Optional.of(
              new StepFailure(
                  Reason.GENERATION_FAILED, "failed to determine the definition's status: " + e));
    }
    problem.map(StepFailure::part).ifPresent(report::addParts);
    problem
        .filter(one -> one.reason() == Reason.CRASH_SUSPECT)
        .ifPresent(one -> report.setPauseReason(one.error()));
    if (!paused) {
      failures.addTo(report, System.nanoTime());
    }
    rates.addTo(report, System.nanoTime());
    return ReportLimits.keep(report);
  }

  private void addRun(GenerationReport.Builder report, Snapshot now) {
    Optional<GenerationReport> own = now.running().map(GenerationRun::report);
    (now.runs() ? sleep.report(own) : own).ifPresent(report::mergeFrom);
    if (connectionRevision != 0 && (now.running().isPresent() || report.getAsleep())) {
      // A generation sleeps only after it has worked with its current settings.
      report
          .setConnectionRevision(connectionRevision)
          .setConnectionCheck(
              now.running()
                  .map(GenerationRun::connectionCheck)
                  .orElse(ConnectionCheck.CONNECTION_CHECK_PASSED));
    }
    report.setRecentDeadLetters(
        deadLetters.update(() -> sleep.deadLetters(now.running()), System.nanoTime()));
  }
}
