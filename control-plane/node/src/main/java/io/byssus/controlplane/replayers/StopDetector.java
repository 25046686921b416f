package io.byssus.controlplane.replayers;

import io.byssus.controlplane.state.Definitions;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the serving generations that no replayer has run for some time. One instance lasts for one
 * leader term. Thread-safe.
 */
final class StopDetector {
  /** Leaves time for a dead replayer's lease to expire, so that a stop shows within two minutes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(100);

  /**
   * A new leader has no record of earlier stops. If it allowed the full timeout, each election
   * would hide a stop for that long, so it only waits for the replayers to report.
   */
  private static final Duration TIMEOUT_AFTER_ELECTION = Duration.ofSeconds(30);

  /** By generation, the time in nanoseconds from which it counts as stopped; null before use. */
  private Map<Integer, Long> deadlines;

  private volatile Map<Integer, StopReason> stopped = Map.of();

  /**
   * Evaluates the latest reports.
   *
   * @param fenced whether the cluster is fenced, which stops every generation at once
   */
  synchronized void update(
      Collection<StoredDefinition> definitions,
      GenerationReports reports,
      boolean fenced,
      long nowNanos) {
    long renewed = nowNanos + TIMEOUT.toNanos();
    Map<Integer, Long> next = new HashMap<>();
    Map<Integer, StopReason> found = new HashMap<>();
    for (StoredDefinition definition : definitions) {
      for (Generation generation : definition.getGenerationsList()) {
        if (!Definitions.isServingLive(definition, generation)) {
          continue;
        }
        int number = generation.getNumber();
        if (fenced) {
          found.put(number, StopReason.FENCED);
          continue;
        }
        long deadline =
            deadlines == null
                ? nowNanos + TIMEOUT_AFTER_ELECTION.toNanos()
                : deadlines.getOrDefault(number, renewed);
        Optional<StopReason> reason = StopReason.of(definition, reports.status(number));
        next.put(number, reason.isEmpty() ? renewed : deadline);
        reason.filter(any -> nowNanos - deadline >= 0).ifPresent(why -> found.put(number, why));
      }
    }
    deadlines = next;
    stopped = Map.copyOf(found);
  }

  /** The stopped generations by number, as of the last update. */
  Map<Integer, StopReason> stopped() {
    return stopped;
  }
}
