package io.byssus.runtime;

import io.byssus.proto.definitions.v1.Freshness;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.FreshnessReport;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules for reports of freshness that replayers, the leader and dispatchers share. */
public final class FreshnessReports {
  /** How often change sources and event topics are measured. */
  public static final Duration INTERVAL = Duration.ofSeconds(2);

  private FreshnessReports() {}

  /**
   * Combines a report with the next one of its generation. The time does not decrease, although a
   * task that has restarted reports none.
   */
  public static FreshnessReport merge(FreshnessReport last, FreshnessReport next) {
    return next.getAsOfMs() >= last.getAsOfMs() ? next : heldBy(last, next.getHeldBy());
  }

  /** A report in which all times have the same obstacle. */
  public static FreshnessReport heldBy(FreshnessReport report, String obstacle) {
    FreshnessReport.Builder held = report.toBuilder().setHeldBy(obstacle);
    held.getInputsBuilderList().forEach(input -> input.setHeldBy(obstacle));
    return held.build();
  }

  /** Describes the obstacle of a definition, also for those that read it. */
  public static String obstacle(String kind, String name, String cause) {
    return "%s %s is behind, because %s; see 'byssus describe %1$s %2$s'"
        .formatted(kind, name, cause);
  }

  /** The freshness in a generation's status, also if a leader of release 4 has returned it. */
  public static Optional<Freshness> of(Generation generation) {
    return generation.hasFreshness()
        ? Optional.of(generation.getFreshness())
        : ofParts(generation.getStatusList().stream().flatMap(one -> one.getPartsList().stream()));
  }

  /** The latest time in some parts. Release 4 reports freshness only there, and only for views. */
  public static Optional<Freshness> ofParts(Stream<PartStatus> parts) {
    return parts
        .filter(PartStatus::hasStalenessMs)
        .max(Comparator.comparingLong(PartStatus::getCommitsAsOfMs))
        .map(
            part ->
                Freshness.newBuilder()
                    .setAsOfMs(part.getCommitsAsOfMs())
                    .setStalenessMs(part.getStalenessMs())
                    .build());
  }
}
