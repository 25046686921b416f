package io.byssus.controlplane.replayers;

import io.byssus.controlplane.state.Definitions;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.controlplane.state.ReleasedKinds;
import io.byssus.model.Alert;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationProblem;
import io.byssus.proto.definitions.v1.GenerationProblemKind;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.runtime.Meters;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;

/**
 * Compares serving generations with the limits of their definitions, and exports both. One instance
 * lasts for one leader term. Thread-safe.
 */
final class AlertMonitor implements AutoCloseable {
  private final MeterRegistry registry;
  private final IntToLongFunction stalenessMs;
  private final Map<Id, Check> checks = new HashMap<>();
  private volatile Map<Integer, String> breaches = Map.of();
  private boolean closed;

  private record Id(String kind, String name, Alert alert) {}

  /** {@code stalenessMs} returns the age of a generation's results. */
  AlertMonitor(MeterRegistry registry, IntToLongFunction stalenessMs) {
    this.registry = registry;
    this.stalenessMs = stalenessMs;
  }

  synchronized void update(
      Collection<StoredDefinition> definitions, GenerationReports reports, long nowNanos) {
    if (closed) {
      return;
    }
    Set<Id> removed = new HashSet<>(checks.keySet());
    Map<Integer, String> found = new HashMap<>();
    for (StoredDefinition definition : definitions) {
      for (Generation generation : definition.getGenerationsList()) {
        if (!Definitions.isServingLive(definition, generation)) {
          continue;
        }
        List<GenerationReport> all = reports.all(generation.getNumber());
        List<PartStatus> parts =
            reports.status(generation.getNumber()).stream()
                .flatMap(status -> status.getPartsList().stream())
                .toList();
        boolean source = ReleasedKinds.properties(definition).getCapturesTables();
        for (Alert alert : Alert.values()) {
          var id = new Id(definition.getKind(), definition.getName(), alert);
          Optional<Long> limit =
              all.stream()
                  .map(each -> each.getAlertLimitsMap().get(alert.setting()))
                  .filter(Objects::nonNull)
                  .findFirst();
          // A silence continues while replayers restart.
          if (limit.isPresent() || (all.isEmpty() && checks.containsKey(id))) {
            removed.remove(id);
            Check check =
                checks.computeIfAbsent(id, absent -> new Check(id, source, nowNanos, registry));
            long ageMs = stalenessMs.applyAsLong(generation.getNumber());
            check
                .update(limit.orElse(check.limit), all, parts, ageMs, nowNanos)
                .ifPresent(
                    text -> found.merge(generation.getNumber(), text, (a, b) -> a + "; " + b));
          }
        }
      }
    }
    removed.forEach(id -> checks.remove(id).meters.close());
    breaches = found;
  }

  /** A generation's breaches as of the last update. */
  Optional<GenerationProblem> problem(int generation) {
    return Optional.ofNullable(breaches.get(generation))
        .map(
            text ->
                GenerationProblem.newBuilder()
                    .setKind(GenerationProblemKind.ALERTING)
                    .setDetail(text)
                    .build());
  }

  @Override
  public synchronized void close() {
    closed = true;
    checks.values().forEach(check -> check.meters.close());
  }

  /** One limit of one definition. */
  private static final class Check {
    private final Alert alert;
    private final boolean source;
    private final Meters meters;
    private volatile long limit;
    private volatile long value;
    private long lastInputNanos;
    private long lastWithinNanos;
    private long lastCapturingNanos;

    Check(Id id, boolean source, long nowNanos, MeterRegistry registry) {
      alert = id.alert();
      this.source = source;
      lastCapturingNanos = nowNanos;
      lastInputNanos = nowNanos;
      lastWithinNanos = nowNanos;
      meters =
          new Meters(
                  registry, "kind", id.kind(), "definition", id.name(), "setting", alert.setting())
              .gauge(
                  "byssus.definition.alert.limit",
                  "A limit in the alerts block of a definition, in records or seconds",
                  () -> (double) limit)
              .gauge(
                  "byssus.definition.alert.value",
                  "The current value that is compared with a limit in a definition's alerts block",
                  () -> (double) value);
    }

    /** Returns the description of a breach. */
    Optional<String> update(
        long newLimit,
        List<GenerationReport> reports,
        List<PartStatus> parts,
        long stalenessMs,
        long nowNanos) {
      limit = newLimit;
      value = measure(reports, parts, stalenessMs, nowNanos);
      if (value <= limit) {
        lastWithinNanos = nowNanos;
        return Optional.empty();
      }
      if (alert == Alert.LAG && nowNanos - lastWithinNanos < ProblemDetector.MIN_DURATION_NANOS) {
        return Optional.empty();
      }
      return Optional.of(
          switch (alert) {
            case LAG -> "%d records are waiting, and maxLag is %d".formatted(value, limit);
            case STALENESS ->
                "it is %d s behind its sources, and maxStaleness is %d s".formatted(value, limit);
            case SILENCE ->
                "it has processed no input for %d s, and maxSilence is %d s"
                    .formatted(value, limit);
            case DEAD_LETTERS ->
                "it wrote %d dead letter(s) in the last hour, and maxDeadLetters is %d"
                    .formatted(value, limit);
          });
    }

    /** A change source that does not run reports no lag, but falls behind. */
    private long captureLagMs(List<PartStatus> parts, long nowNanos) {
      long stoppedMs = source ? TimeUnit.NANOSECONDS.toMillis(nowNanos - lastCapturingNanos) : 0;
      return parts.stream().mapToLong(PartStatus::getLagMs).reduce(stoppedMs, Math::max);
    }

    private long measure(
        List<GenerationReport> reports, List<PartStatus> parts, long stalenessMs, long nowNanos) {
      if (parts.stream().anyMatch(part -> part.getRecordsPerSecond() > 0)) {
        lastInputNanos = nowNanos;
      }
      if (parts.stream().anyMatch(part -> part.getRunning() && part.hasLagMs())) {
        lastCapturingNanos = nowNanos;
      }
      return switch (alert) {
        case LAG -> InputProgress.of(parts).lagRecords();
        case STALENESS -> Math.max(stalenessMs, captureLagMs(parts, nowNanos)) / 1_000;
        case SILENCE -> TimeUnit.NANOSECONDS.toSeconds(nowNanos - lastInputNanos);
        case DEAD_LETTERS ->
            reports.stream().mapToLong(GenerationReport::getRecentDeadLetters).sum();
      };
    }
  }
}
