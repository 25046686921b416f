package io.byssus.replayer.sleep;

import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.definitions.v1.PartStatus.State;
import io.byssus.proto.internal.v1.GenerationReport;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Makes one continuous status of a generation's runs and sleeps: its counts keep rising, and a run
 * that starts after a sleep does not appear as stopped. Thread-safe.
 */
final class SleepReports {
  private static final long MAX_WAKE_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** By part, the records of the runs that were closed. */
  private final Map<String, Long> earlierRecords = new HashMap<>();

  private long earlierDeadLetters;

  /** The last run whose counts are among the earlier ones. Its host has it until it has closed. */
  private WeakReference<GenerationRun> closed = new WeakReference<>(null);

  /** The report of the last sleep, until the next run works. */
  private Optional<GenerationReport> last = Optional.empty();

  /** Whether {@link #last} is being replaced by a run that has started. */
  private boolean waking;

  private long wokeAt;

  /** Takes the last report of a run that is closed for a sleep. */
  synchronized void closing(GenerationRun run, GenerationReport report) {
    closed = new WeakReference<>(run);
    report
        .getPartsList()
        .forEach(p -> earlierRecords.merge(p.getPart(), p.getRecords(), Long::sum));
    GenerationReport withNotice = withDeadLetters(report.toBuilder()).build();
    earlierDeadLetters += run.deadLetters();
    adopt(withNotice);
  }

  /** Takes the report with which a sleep begins. Another process may have made it. */
  synchronized void adopt(GenerationReport report) {
    GenerationReport.Builder idle = report.toBuilder().clearTypes();
    for (PartStatus.Builder part : idle.getPartsBuilderList()) {
      part.clearLagRecords().setRecords(earlierRecords.getOrDefault(part.getPart(), 0L));
    }
    last = Optional.of(idle.build());
    waking = false;
  }

  /**
   * The report during a sleep.
   *
   * @param problem why the generation may not wake; empty if it does
   */
  synchronized GenerationReport asleep(String problem) {
    GenerationReport.Builder report = last.orElseThrow().toBuilder().setAsleep(true);
    report.getPartsBuilderList().forEach(part -> part.setState(State.ASLEEP));
    if (!problem.isEmpty()) {
      String error = "it sleeps, and its topics cannot be watched: " + problem;
      report.addParts(PartStates.failing("watcher", Role.AUXILIARY, Reason.TASK_FAILED, error));
    }
    return report.build();
  }

  /** Ends a sleep, or the closing of a run. */
  synchronized void woke(long nowNanos) {
    if (last.isPresent() && !waking) {
      waking = true;
      wokeAt = nowNanos;
    }
  }

  /** The report between sleeps, given that of the run if there is one. */
  synchronized Optional<GenerationReport> awake(Optional<GenerationReport> ofRun, long nowNanos) {
    if (waking
        && (nowNanos - wokeAt > MAX_WAKE_NANOS
            || ofRun.filter(SleepReports::hasStarted).isPresent())) {
      last = Optional.empty();
      waking = false;
    }
    return last.or(() -> ofRun.map(this::withEarlierRuns));
  }

  private static boolean hasStarted(GenerationReport report) {
    return RunOffsets.isHealthy(report)
        || report.getPartsList().stream()
            .anyMatch(part -> !part.getError().isEmpty() && part.getReason() != Reason.NOT_STARTED);
  }

  private GenerationReport withEarlierRuns(GenerationReport ofRun) {
    GenerationReport.Builder report = ofRun.toBuilder();
    for (PartStatus.Builder part : report.getPartsBuilderList()) {
      part.setRecords(part.getRecords() + earlierRecords.getOrDefault(part.getPart(), 0L));
    }
    return withDeadLetters(report).build();
  }

  private GenerationReport.Builder withDeadLetters(GenerationReport.Builder report) {
    if (earlierDeadLetters > 0) {
      report.addParts(
          PartStates.running("earlier dead letters", Role.NOTICE)
              .addWarnings(
                  "dead letters written before the definition last slept: %d; 'byssus dead-letters' lists those that remain"
                      .formatted(earlierDeadLetters)));
    }
    return report;
  }

  synchronized long deadLetters(Optional<GenerationRun> run) {
    return earlierDeadLetters
        + run.filter(one -> !one.equals(closed.get())).map(GenerationRun::deadLetters).orElse(0L);
  }
}
