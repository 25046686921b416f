package io.byssus.client.definitions;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A definition as it stands.
 *
 * @param kind such as ChangeSource
 * @param name unique within the kind
 * @param generations the newest first
 * @param reads what the newest generation reads besides other definitions; empty in listings
 * @param writes what the newest generation writes besides its namespaces; empty in listings
 * @param table the name of its results as a table, {@code KIND/NAME}; empty if it has no table, and
 *     in listings
 * @param pause present while it is paused
 */
public record DefinitionDescription(
    String kind,
    String name,
    List<GenerationDescription> generations,
    List<Endpoint> reads,
    List<Endpoint> writes,
    Optional<String> table,
    Optional<Pause> pause) {
  /** Copies the lists. */
  public DefinitionDescription {
    generations = List.copyOf(generations);
    reads = List.copyOf(reads);
    writes = List.copyOf(writes);
  }

  /**
   * The pause of a definition.
   *
   * @param since when it began, by the clock of the control plane's leader
   * @param author the principal that paused it; empty if that happened without credentials
   * @param reason why Byssus has paused it by itself; empty if a user has
   */
  public record Pause(Instant since, Optional<String> author, Optional<String> reason) {}

  /**
   * Something that a definition reads or writes.
   *
   * @param type such as {@code table}, {@code topic} or {@code redis}
   * @param name its name or address; in a table's name, * stands for any characters
   * @param source for a table, the change source that captures it; otherwise empty
   */
  public record Endpoint(String type, String name, String source) {}

  /** The generation to which its names lead; empty where none is complete yet. */
  public Optional<GenerationDescription> serving() {
    return generations.stream().filter(each -> each.state() == GenerationState.SERVING).findFirst();
  }

  /**
   * The generation that holds: of what was applied last, or rolled back to since. Empty where the
   * definition is being removed.
   */
  public Optional<GenerationDescription> current() {
    return generations.stream()
        .filter(
            each ->
                each.state() == GenerationState.BUILDING || each.state() == GenerationState.SERVING)
        .findFirst();
  }
}
