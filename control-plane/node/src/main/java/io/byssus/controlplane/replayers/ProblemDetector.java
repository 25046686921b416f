package io.byssus.controlplane.replayers;

import io.byssus.clustermap.health.DefinitionHealth;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationProblem;
import io.byssus.proto.definitions.v1.GenerationProblemKind;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.GenerationStatus;
import io.byssus.proto.definitions.v1.PartStatus;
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

  /** The parts that report why a generation is not removed. */
  private static final Set<String> REMOVAL_PARTS =
      Set.of("definition", DefinitionHealth.TAKE_OVER_PART);

  private static final Set<String> SELF_EXPLAINING_PARTS =
      Set.of(DefinitionHealth.ABANDONED_PART, DefinitionHealth.TAKE_OVER_PART);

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
        for (var problem :
            current(definition.getKind(), generation, reports.status(number)).entrySet()) {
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
      String kind, Generation generation, List<GenerationStatus> reports) {
    boolean serving = generation.getState() == GenerationState.SERVING;
    boolean removing = generation.getState() == GenerationState.REMOVING;
    boolean wanted =
        !generation.getFrozen() && (serving || generation.getState() == GenerationState.BUILDING);
    List<PartStatus> parts =
        reports.stream().flatMap(each -> each.getPartsList().stream()).toList();
    Map<GenerationProblemKind, String> problems = new EnumMap<>(GenerationProblemKind.class);
    parts.stream()
        // StopDetector reports a start that takes too long.
        .filter(part -> !part.getError().isEmpty() && !part.getError().endsWith("not started yet"))
        .filter(
            part ->
                wanted
                    || part.getPart().equals(DefinitionHealth.ABANDONED_PART)
                    || (removing && REMOVAL_PARTS.contains(part.getPart())))
        .collect(Collectors.groupingBy(part -> classify(kind, part, removing)))
        .forEach((problem, affected) -> problems.put(problem, describe(affected)));
    if (!wanted) {
      return problems;
    }
    Sighting failure =
        sightings.get(new Key(generation.getNumber(), GenerationProblemKind.FAILING));
    if (failure != null
        && !problems.containsKey(GenerationProblemKind.AWAITING_TAKE_OVER)
        && StopReason.of(kind, reports).isPresent()) {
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
        .flatMap(part -> part.getWarningsList().stream())
        .filter(SkippedChanges::isWarning)
        .distinct()
        .toList();
  }

  private static GenerationProblemKind classify(String kind, PartStatus part, boolean removing) {
    if (part.getPart().equals(DefinitionHealth.TAKE_OVER_PART)) {
      return GenerationProblemKind.AWAITING_TAKE_OVER;
    }
    if (part.getPart().equals(DefinitionHealth.ABANDONED_PART)
        || (removing && part.getError().contains("replication slot"))) {
      return GenerationProblemKind.ABANDONED_SLOT;
    }
    if (kind.equals("ChangeSource") && InputProgress.isTable(part)) {
      if (part.getError().contains(DefinitionHealth.WITHHELD)) {
        return GenerationProblemKind.WITHHOLDING;
      }
      // A warning marks a table whose captured rows are out of date.
      return part.getWarningsCount() > 0
          ? GenerationProblemKind.FAILING
          : GenerationProblemKind.DEGRADED;
    }
    return part.getRunning() ? GenerationProblemKind.DEGRADED : GenerationProblemKind.FAILING;
  }

  private static String describe(List<PartStatus> affected) {
    PartStatus first = affected.get(0);
    if (SELF_EXPLAINING_PARTS.contains(first.getPart())) {
      return first.getError();
    }
    long others = affected.stream().map(PartStatus::getPart).distinct().count() - 1;
    return first.getPart()
        + (others > 0 ? " (and " + others + " more)" : "")
        + ": "
        + first.getError();
  }

  private static Optional<String> lag(List<PartStatus> parts) {
    long millis = parts.stream().mapToLong(PartStatus::getLagMs).max().orElse(0);
    if (millis > MAX_LAG_SECONDS * 1_000L) {
      return Optional.of(
          "the latest change was captured %d s after it was made".formatted(millis / 1_000));
    }
    InputProgress progress = InputProgress.of(parts);
    long records = progress.lagRecords();
    List<PartStatus> working = progress.working();
    double rate = working.stream().mapToDouble(PartStatus::getRecordsPerSecond).sum();
    // A replayer of an earlier release reports no rate.
    return working.stream().allMatch(PartStatus::hasRecordsPerSecond)
            && records > Math.max(MAX_LAG_RECORDS, rate * MAX_LAG_SECONDS)
        ? Optional.of(
            "%d records are waiting, and %d are processed per second"
                .formatted(records, Math.round(rate)))
        : Optional.empty();
  }
}
