package io.byssus.replayer;

import io.byssus.clustermap.health.PartStates;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.definitions.v1.PartStatus.State;
import io.byssus.proto.internal.v1.GenerationReport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Reports a generation as failing while it alternates between failing and running. Failures that
 * follow each other without a report in which it ran count as one. Thread-safe.
 */
final class RepeatedFailures {
  private static final int MIN_FAILURES = 3;
  private static final long WINDOW_NANOS = Duration.ofMinutes(5).toNanos();

  private final Deque<Failure> failures = new ArrayDeque<>();
  private boolean failing;

  /**
   * One failure.
   *
   * @param ranNanos how long the generation had run before it; 0 for the first
   * @param endNanos when it was last reported
   */
  private record Failure(PartStatus part, long ranNanos, long endNanos) {}

  /** Evaluates the next report, and marks the part that keeps failing. */
  synchronized void addTo(GenerationReport.Builder report, long nowNanos) {
    failures.removeIf(failure -> nowNanos - failure.endNanos > WINDOW_NANOS);
    Optional<PartStatus> failed =
        report.getPartsList().stream().filter(RepeatedFailures::fails).findFirst();
    if (failed.isPresent()) {
      long ranNanos = 0;
      if (!failures.isEmpty()) {
        ranNanos =
            failing ? failures.removeLast().ranNanos : nowNanos - failures.getLast().endNanos;
      }
      failures.add(new Failure(failed.get(), ranNanos, nowNanos));
    } else if (isExpectedAgain(nowNanos)) {
      mark(report, failures.getLast().part);
    }
    failing = failed.isPresent();
  }

  private static boolean fails(PartStatus part) {
    PartStatus.Builder typed = part.toBuilder();
    PartStates.complete(typed);
    return typed.getState() == State.FAILING && part.getRole() != Role.CAPTURED_TABLE;
  }

  private boolean isExpectedAgain(long nowNanos) {
    if (failures.size() < MIN_FAILURES) {
      return false;
    }
    long longestRun = failures.stream().skip(1).mapToLong(Failure::ranNanos).max().orElse(0);
    return nowNanos - failures.getLast().endNanos <= 2 * longestRun;
  }

  private void mark(GenerationReport.Builder report, PartStatus last) {
    report.getPartsBuilderList().stream()
        .filter(part -> part.getPart().equals(last.getPart()))
        .findFirst()
        .orElseGet(() -> report.addPartsBuilder().setPart(last.getPart()).setRole(Role.AUXILIARY))
        .setState(State.FAILING)
        .setReason(Reason.REPEATED_FAILURES)
        .setError(
            "it has failed %d times in the last 5 minutes; the last error was: %s"
                .formatted(failures.size(), last.getError()));
  }
}
