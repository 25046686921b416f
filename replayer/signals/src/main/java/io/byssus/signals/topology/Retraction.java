package io.byssus.signals.topology;

import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.TableSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Whether a generation follows the corrections and deletions of the results that it reads. This
 * determines its topology, and so never changes. See decision 0068.
 *
 * @param enabled false unless it {@linkplain #appliesTo applies}, or if it began before cluster
 *     format 4
 * @param evicting the signals that it reads and that set {@code keepLast}
 */
public record Retraction(boolean enabled, Set<String> evicting) {
  /** Each result that is read is an event for good. */
  public static final Retraction NONE = new Retraction(false, Set.of());

  /** Distinguishes a deletion from an eviction, in the results of a signal with keepLast. */
  static final String HEADER = "retracted";

  public Retraction {
    evicting = Set.copyOf(evicting);
  }

  /**
   * The retraction of a new generation.
   *
   * @param setsKeepLast tests the name of a signal that it reads
   */
  public static Retraction of(EventSpec spec, Predicate<String> setsKeepLast) {
    return new Retraction(
        appliesTo(spec),
        spec.sources().stream()
            .flatMap(source -> source.signalName().stream())
            .filter(setsKeepLast)
            .collect(Collectors.toSet()));
  }

  /** Whether a definition reads results as events, or captured rows under a changeable key. */
  public static boolean appliesTo(EventSpec spec) {
    return spec.sources().stream().anyMatch(source -> isCorrected(spec, source));
  }

  /** Recommends a rebuild of a generation that reads signals and does not retract. */
  public Optional<String> warning(EventSpec spec) {
    return enabled || !appliesTo(spec)
        ? Optional.empty()
        : Optional.of(
            "this generation started before the cluster had format 4, so it keeps an event even if"
                + " the signal that it reads corrects or deletes the result. To rebuild it, apply a"
                + " changed definition, for example with another number of 'partitions'");
  }

  boolean tracks(EventSpec spec, EventSource source) {
    return enabled && isCorrected(spec, source);
  }

  /** An update of a captured row repeats its event, possibly with another join key or 'by'. */
  private static boolean isCorrected(EventSpec spec, EventSource source) {
    return source.readsResults()
        || (source.table().isPresent()
            && source.mode() == TableSource.Mode.ROWS
            && !spec.isKeyedByUser()
            && spec.events().contains(source));
  }
}
