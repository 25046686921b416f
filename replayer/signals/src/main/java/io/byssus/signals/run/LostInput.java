package io.byssus.signals.run;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.definitions.family.NextWork;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSpec;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reports the events that a generation never read, for as long as its results can lack them. Their
 * times are unknown, so the end of the loss counts as their time.
 *
 * @param losses all that the generation has had
 */
record LostInput(EventSpec spec, List<SkippedChanges> losses) {
  /** Marks the generation's reads, and continues the warnings that have ended after a week. */
  void addTo(GenerationReport.Builder report, PartStatus.Builder events, long nowMs) {
    losses.stream()
        .filter(loss -> nowMs < readsEndMs(loss))
        .max(Comparator.comparingLong(SkippedChanges::toMs))
        .ifPresent(
            loss ->
                report.setLostInput(
                    loss.reason()
                        + ". To rebuild the results, list the lost events in 'history', or set"
                        + " 'partial: true'"));
    losses.stream()
        .filter(loss -> !loss.isShown(nowMs) && nowMs < storedEndMs(loss))
        .forEach(loss -> events.addWarnings(loss.lastingWarning()));
  }

  /** A sleeping generation keeps its last report, so it must wake when the mark ends. */
  NextWork nextWork(long nowMs) {
    return new NextWork(
        losses.stream()
            .mapToLong(this::readsEndMs)
            .filter(endMs -> endMs > nowMs)
            .min()
            .orElse(Long.MAX_VALUE),
        true);
  }

  /** An Aggregate keeps events beyond its windows only for training sets. */
  private long readsEndMs(SkippedChanges loss) {
    return spec instanceof AggregateSpec aggregate && !aggregate.isOverTable()
        ? loss.toMs() + aggregate.longestMs()
        : storedEndMs(loss);
  }

  private long storedEndMs(SkippedChanges loss) {
    return spec.sources().stream()
        .map(spec::lifetime)
        .mapToLong(lifetime -> endMs(loss, lifetime))
        .max()
        .orElseThrow();
  }

  private static long endMs(SkippedChanges loss, Optional<Duration> lifetime) {
    return lifetime.map(age -> loss.toMs() + age.toMillis()).orElse(Long.MAX_VALUE);
  }
}
