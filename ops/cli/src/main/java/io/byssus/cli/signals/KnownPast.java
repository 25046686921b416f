package io.byssus.cli.signals;

import io.byssus.client.ByssusClientException;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationInput;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.model.ErrorCode;
import io.byssus.sinks.tracking.MissedDeletions;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableInput;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The times for which a generation has read every commit of its change sources, directly or through
 * other definitions.
 *
 * @param fromMs earlier commits are unknown
 * @param gaps later periods whose commits are unknown
 * @param unversioned a definition on the way from a change source that passes on no versions
 * @param captured whether any input leads to a change source
 */
record KnownPast(
    long fromMs,
    List<SkippedChanges> gaps,
    Optional<GenerationInput> unversioned,
    boolean captured) {
  /** Follows the inputs of a generation, which {@code describe} returns with their status. */
  static KnownPast of(
      GenerationDescription generation,
      Function<GenerationInput, Optional<GenerationDescription>> describe) {
    try {
      return follow(generation, describe);
    } catch (ByssusClientException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      // The caller may not describe the inputs, which were all loaded before the generation served.
      return new KnownPast(loadedMs(generation), gaps(generation), Optional.empty(), false);
    }
  }

  private static KnownPast follow(
      GenerationDescription generation,
      Function<GenerationInput, Optional<GenerationDescription>> describe) {
    long fromMs = generation.applied().minus(MissedDeletions.COMPACTION_LAG).toEpochMilli();
    List<SkippedChanges> gaps = new ArrayList<>(gaps(generation));
    Optional<GenerationInput> unversioned = Optional.empty();
    boolean captured = false;
    for (GenerationInput input : generation.inputs()) {
      for (GenerationDescription from : describe.apply(input).stream().toList()) {
        KnownPast past = follow(from, describe);
        // The records of a first load have the time of that load, and not of their commits.
        fromMs = Math.max(fromMs, Math.max(loadedMs(from), past.fromMs));
        gaps.addAll(past.gaps);
        captured |= past.captured || input.kind().equals(ChangeTopics.SOURCE_KIND);
        if (past.captured && (from.types().isEmpty() || input.kind().equals(TableInput.SINK))) {
          unversioned = Optional.of(input);
        } else if (unversioned.isEmpty()) {
          unversioned = past.unversioned;
        }
      }
    }
    return new KnownPast(fromMs, gaps.stream().distinct().toList(), unversioned, captured);
  }

  private static long loadedMs(GenerationDescription generation) {
    return generation.firstServed().orElse(generation.applied()).toEpochMilli();
  }

  private static List<SkippedChanges> gaps(GenerationDescription generation) {
    return generation.parts().stream()
        .flatMap(part -> part.warnings().stream())
        .flatMap(warning -> SkippedChanges.parse(warning).stream())
        .toList();
  }

  boolean isInGap(long timeMs) {
    return gaps.stream().anyMatch(gap -> gap.fromMs() < timeMs && timeMs <= gap.toMs());
  }

  /** Which times are unknown, for a warning. */
  String limits() {
    var text =
        new StringBuilder("the rows' versions are unknown before their first snapshot, or before ")
            .append(Instant.ofEpochMilli(fromMs));
    gaps.forEach(gap -> text.append("; ").append(gap.summary()));
    return text.toString();
  }
}
