package io.byssus.cli.signals;

import io.byssus.client.ByssusClientException;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationInput;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.engine.tracking.MissedDeletions;
import io.byssus.model.ErrorCode;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableInput;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The times for which a generation has read every commit of its change sources, directly or through
 * other definitions.
 *
 * @param fromMs earlier commits are unknown
 * @param gaps later periods whose commits are unknown
 * @param unversioned a definition on the way from a change source that passes on no versions
 * @param captured whether any input leads to a change source
 * @param stop the earliest stop among the generation and its inputs
 */
record KnownPast(
    long fromMs,
    List<SkippedChanges> gaps,
    Optional<GenerationInput> unversioned,
    boolean captured,
    Optional<Stop> stop) {
  private static final Set<String> MAIN_ROLES = Set.of("CAPTURE", "INPUT");

  /**
   * A definition that does not process its input now.
   *
   * @param sinceMs when it stopped; 0 if that is unknown
   */
  record Stop(long sinceMs, String reason) {}

  /** Follows the inputs of a generation. {@code describe} returns definitions with their status. */
  static KnownPast of(
      DefinitionDescription definition,
      GenerationDescription generation,
      Function<GenerationInput, DefinitionDescription> describe) {
    try {
      return follow(definition, generation, describe);
    } catch (ByssusClientException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      // The caller may not describe the inputs, which were all loaded before the generation served.
      return new KnownPast(
          loadedMs(generation),
          gaps(generation),
          Optional.empty(),
          false,
          stop(definition, generation));
    }
  }

  private static KnownPast follow(
      DefinitionDescription definition,
      GenerationDescription generation,
      Function<GenerationInput, DefinitionDescription> describe) {
    long fromMs = generation.applied().minus(MissedDeletions.COMPACTION_LAG).toEpochMilli();
    List<SkippedChanges> gaps = new ArrayList<>(gaps(generation));
    List<Stop> stops = new ArrayList<>(stop(definition, generation).stream().toList());
    Optional<GenerationInput> unversioned = Optional.empty();
    boolean captured = false;
    for (GenerationInput input : generation.inputs()) {
      DefinitionDescription described = describe.apply(input);
      for (GenerationDescription from : described.generations()) {
        if (from.number() != input.generation()) {
          continue;
        }
        KnownPast past = follow(described, from, describe);
        // The records of a first load have the time of that load, and not of their commits.
        fromMs = Math.max(fromMs, Math.max(loadedMs(from), past.fromMs));
        gaps.addAll(past.gaps);
        past.stop.ifPresent(stops::add);
        captured |= past.captured || input.kind().equals(ChangeTopics.SOURCE_KIND);
        if (past.captured && (from.types().isEmpty() || input.kind().equals(TableInput.SINK))) {
          unversioned = Optional.of(input);
        } else if (unversioned.isEmpty()) {
          unversioned = past.unversioned;
        }
      }
    }
    return new KnownPast(
        fromMs,
        gaps.stream().distinct().toList(),
        unversioned,
        captured,
        stops.stream().min(Comparator.comparingLong(Stop::sinceMs)));
  }

  private static Optional<Stop> stop(
      DefinitionDescription definition, GenerationDescription generation) {
    String name = definition.kind() + " " + definition.name();
    boolean fails =
        generation.frozen()
            || generation.stopReason().isPresent()
            || generation.parts().stream()
                .anyMatch(
                    part -> MAIN_ROLES.contains(part.role()) && part.state().equals("FAILING"));
    return fails
        ? Optional.of(new Stop(0, name + " does not run, as 'byssus describe " + name + "' shows"))
        : definition
            .pause()
            .map(pause -> new Stop(pause.since().toEpochMilli(), name + " is paused"));
  }

  boolean isAfterStop(long timeMs) {
    return stop.filter(since -> timeMs > since.sinceMs).isPresent();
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

  /** Whether a gap overlaps the window of a size that ends at a time. */
  boolean isInGap(long timeMs, long windowMs) {
    return gaps.stream().anyMatch(gap -> gap.fromMs() < timeMs && timeMs - windowMs <= gap.toMs());
  }

  /** Which times are unknown, for a warning. */
  String limits(boolean keepsVersions) {
    List<String> parts = new ArrayList<>();
    if (keepsVersions) {
      parts.add(
          "the rows' versions are unknown before their first snapshot or the last rebuild of an"
              + " input, or before "
              + Instant.ofEpochMilli(fromMs));
    }
    gaps.forEach(gap -> parts.add(gap.summary()));
    return String.join("; ", parts);
  }
}
