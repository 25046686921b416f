package io.byssus.controlplane.replayers;

import io.byssus.controlplane.state.GenerationReports;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationProblem;
import io.byssus.proto.definitions.v1.GenerationProblemKind;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.GenerationStatus;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.State;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the errors and the lag that persist in the replayers' reports. One instance lasts for one
 * leader term. Thread-safe.
 */
final class ProblemDetector {
  /** Longer than a restart of a task, a rebalance or a burst of changes. */
  static final long MIN_DURATION_NANOS = Duration.ofSeconds(30).toNanos();

  private static final int MAX_LAG_RECORDS = 100;
  private static final int MAX_LAG_SECONDS = 10;

  /** The reasons why a generation is not removed. */
  private static final Set<Reason> REMOVAL_REASONS =
      Set.of(
          Reason.GENERATION_FAILED,
          Reason.SLOT_NOT_DROPPED,
          Reason.TAKE_OVER_REQUIRED,
          Reason.FENCED);

  /** Their errors need no name of a part. */
  private static final Set<Reason> SELF_EXPLAINING_REASONS =
      Set.of(Reason.SLOT_ABANDONED, Reason.TAKE_OVER_REQUIRED);

  /** These are never transient. */
  private static final Set<GenerationProblemKind> IMMEDIATE_KINDS =
      Set.of(
          GenerationProblemKind.WITHHOLDING,
          GenerationProblemKind.AWAITING_TAKE_OVER,
          GenerationProblemKind.SKIPPED_CHANGES);

  private Map<Key, Sighting> sightings = Map.of();
  private volatile Map<Integer, List<GenerationProblem>> lasting = Map.of();

  private record Key(int generation, GenerationProblemKind kind) {}

  private record Sighting(long sinceNanos, String detail) {}

  /** Evaluates the latest reports. */
  synchronized void update(
      Collection<StoredDefinition> definitions, GenerationReports reports, long nowNanos) {
    Map<Key, Sighting> next = new HashMap<>();
    Map<Integer, List<GenerationProblem>> found = new HashMap<>();
    for (StoredDefinition definition : definitions) {
      for (Generation generation : definition.getGenerationsList()) {
        int number = generation.getNumber();
        for (var problem : current(definition, generation, reports.status(number)).entrySet()) {
          Key key = new Key(number, problem.getKey());
          long since = sightings.containsKey(key) ? sightings.get(key).sinceNanos() : nowNanos;
          next.put(key, new Sighting(since, problem.getValue()));
          if (IMMEDIATE_KINDS.contains(key.kind()) || nowNanos - since >= MIN_DURATION_NANOS) {
            var shown =
                GenerationProblem.newBuilder().setKind(key.kind()).setDetail(problem.getValue());
            found.computeIfAbsent(number, absent -> new ArrayList<>()).add(shown.build());
          }
        }
      }
    }
    sightings = next;
    lasting = found;
  }

  /** A generation's lasting problems as of the last update. */
  List<GenerationProblem> problems(int generation) {
    return lasting.getOrDefault(generation, List.of());
  }

  private Map<GenerationProblemKind, String> current(
      StoredDefinition definition, Generation generation, List<GenerationStatus> reports) {
    boolean serving = generation.getState() == GenerationState.SERVING;
    boolean removing = generation.getState() == GenerationState.REMOVING;
    boolean wanted =
        !generation.getFrozen()
            && !definition.hasPause()
            && (serving || generation.getState() == GenerationState.BUILDING);
    List<PartStatus> parts =
        reports.stream().flatMap(each -> each.getPartsList().stream()).toList();
    Map<GenerationProblemKind, String> problems = new EnumMap<>(GenerationProblemKind.class);
    parts.stream()
        // StopDetector reports a start that takes too long.
        .filter(part -> !part.getError().isEmpty() && part.getState() != State.STARTING)
        .filter(
            part ->
                wanted
                    || part.getReason() == Reason.SLOT_ABANDONED
                    || (removing && REMOVAL_REASONS.contains(part.getReason())))
        .collect(
            Collectors.groupingBy(
                part ->
                    removing && part.getReason() == Reason.SLOT_NOT_DROPPED
                        ? GenerationProblemKind.ABANDONED_SLOT
                        : classify(part)))
        .forEach((problem, affected) -> problems.put(problem, describe(affected)));
    if (!wanted) {
      return problems;
    }
    Sighting failure =
        sightings.get(new Key(generation.getNumber(), GenerationProblemKind.FAILING));
    if (failure != null
        && !problems.containsKey(GenerationProblemKind.AWAITING_TAKE_OVER)
        && StopReason.of(definition, reports).isPresent()) {
      // A task that keeps failing reports no error while it restarts.
      problems.putIfAbsent(GenerationProblemKind.FAILING, failure.detail());
    }
    if (serving && !problems.containsKey(GenerationProblemKind.FAILING)) {
      lag(parts).ifPresent(lag -> problems.put(GenerationProblemKind.LAGGING, lag));
    }
    List<String> skipped = serving ? skippedChanges(reports) : List.of();
    if (!skipped.isEmpty()) {
      String more = skipped.size() > 1 ? " (and " + (skipped.size() - 1) + " more)" : "";
      problems.put(GenerationProblemKind.SKIPPED_CHANGES, skipped.get(0) + more);
    }
    return problems;
  }

  /** The distinct warnings about skipped changes in some reports. */
  static List<String> skippedChanges(List<GenerationStatus> reports) {
    return reports.stream()
        .flatMap(each -> each.getPartsList().stream())
        .flatMap(part -> part.getSkippedChangesList().stream())
        .distinct()
        .toList();
  }

  private static GenerationProblemKind classify(PartStatus part) {
    return switch (part.getReason()) {
      case TAKE_OVER_REQUIRED -> GenerationProblemKind.AWAITING_TAKE_OVER;
      case SLOT_ABANDONED -> GenerationProblemKind.ABANDONED_SLOT;
      case TABLE_WITHHELD -> GenerationProblemKind.WITHHOLDING;
      default ->
          part.getState() == State.DEGRADED
              ? GenerationProblemKind.DEGRADED
              : GenerationProblemKind.FAILING;
    };
  }

  private static String describe(List<PartStatus> affected) {
    PartStatus first = affected.get(0);
    if (SELF_EXPLAINING_REASONS.contains(first.getReason())) {
      return first.getError();
    }
    long others = affected.stream().map(PartStatus::getPart).distinct().count() - 1;
    return first.getPart()
        + (others > 0 ? " (and " + others + " more)" : "")
        + ": "
        + first.getError();
  }

  /** Describes the lag of a generation's parts; empty if it keeps up. */
  static Optional<String> lag(List<PartStatus> parts) {
    long millis = parts.stream().mapToLong(PartStatus::getLagMs).max().orElse(0);
    if (millis > MAX_LAG_SECONDS * 1_000L) {
      return Optional.of(
          "the latest change was captured %d s after it was made".formatted(millis / 1_000));
    }
    InputProgress progress = InputProgress.of(parts);
    long records = progress.lagRecords();
    List<PartStatus> working = progress.working();
    double rate = working.stream().mapToDouble(PartStatus::getRecordsPerSecond).sum();
    return working.stream().allMatch(PartStatus::hasRecordsPerSecond)
            && records > Math.max(MAX_LAG_RECORDS, rate * MAX_LAG_SECONDS)
        ? Optional.of(
            "%d records are waiting, and %d are processed per second"
                .formatted(records, Math.round(rate)))
        : Optional.empty();
  }
}
