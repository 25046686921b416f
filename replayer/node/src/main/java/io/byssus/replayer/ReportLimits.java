package io.byssus.replayer;

import io.byssus.clustermap.health.PartStates;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.secrets.Secrets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;

/**
 * Keeps reports small and free of secrets: they go with every heartbeat, and errors may hold whole
 * stack traces. A report states what it omits, and keeps all warnings about {@link SkippedChanges}.
 */
final class ReportLimits {
  static final int MAX_PARTS = 200;
  static final int MAX_WARNINGS = 50;
  static final int MAX_TEXT_LENGTH = 1_000;

  /** Room for the note that ends a shortened text. */
  private static final int MAX_NOTE_LENGTH = 30;

  /** The few parts that are not named after a table, then errors, warnings and the highest lag. */
  private static final Comparator<PartStatus> BY_IMPORTANCE =
      Comparator.comparing(
              (PartStatus part) ->
                  part.getRole() == Role.TABLE || part.getRole() == Role.CAPTURED_TABLE)
          .thenComparing(part -> part.getError().isEmpty())
          .thenComparing(part -> part.getWarningsCount() == 0)
          .thenComparingLong(part -> -part.getLagRecords());

  private ReportLimits() {}

  static GenerationReport keep(GenerationReport.Builder report) {
    List<PartStatus> parts =
        limit(report.getPartsList()).stream()
            // What fails is what people look for.
            .sorted((a, b) -> Boolean.compare(a.getError().isEmpty(), b.getError().isEmpty()))
            .map(ReportLimits::keep)
            .toList();
    return report.clearParts().addAllParts(parts).build();
  }

  private static PartStatus keep(PartStatus part) {
    PartStatus.Builder kept =
        part.toBuilder()
            .setPart(cut(part.getPart()))
            .setError(cut(part.getError()))
            .setProgress(cut(part.getProgress()))
            .clearWarnings()
            .addAllWarnings(
                limitWarnings(part.getWarningsList()).stream().map(ReportLimits::cut).toList());
    PartStates.complete(kept);
    return kept.build();
  }

  /** Keeps the warnings about skipped changes and the first {@link #MAX_WARNINGS} others. */
  private static List<String> limitWarnings(List<String> warnings) {
    List<String> kept = new ArrayList<>();
    List<String> others = new ArrayList<>();
    warnings.forEach(warning -> (SkippedChanges.isWarning(warning) ? kept : others).add(warning));
    others.stream().limit(MAX_WARNINGS).forEach(kept::add);
    if (others.size() > MAX_WARNINGS) {
      kept.add("further warnings that are not shown: " + (others.size() - MAX_WARNINGS));
    }
    return kept;
  }

  /** Replaces the least important parts with their sum, so that totals stay correct. */
  private static List<PartStatus> limit(List<PartStatus> all) {
    if (all.size() <= MAX_PARTS) {
      return all;
    }
    List<PartStatus> rest = all.stream().sorted(BY_IMPORTANCE).skip(MAX_PARTS - 1).toList();
    List<PartStatus> kept = new ArrayList<>(all);
    kept.removeAll(new HashSet<>(rest));
    kept.add(
        PartStates.running(rest.size() + " more parts", Role.SHARE)
            .setReason(rest.get(0).getReason())
            .setRunning(rest.stream().allMatch(PartStatus::getRunning))
            .setError(rest.get(0).getError())
            .addAllWarnings(
                rest.stream().flatMap(part -> part.getWarningsList().stream()).distinct().toList())
            .setRecords(rest.stream().mapToLong(PartStatus::getRecords).sum())
            .setLagRecords(rest.stream().mapToLong(PartStatus::getLagRecords).sum())
            .setRecordsPerSecond(rest.stream().mapToDouble(PartStatus::getRecordsPerSecond).sum())
            .build());
    return kept;
  }

  private static String cut(String whole) {
    String text = Secrets.redact(whole);
    if (text.length() <= MAX_TEXT_LENGTH) {
      return text;
    }
    int end = MAX_TEXT_LENGTH - MAX_NOTE_LENGTH;
    return text.substring(0, end) + "… (" + (text.length() - end) + " more characters)";
  }
}
