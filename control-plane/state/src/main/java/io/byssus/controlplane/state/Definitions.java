package io.byssus.controlplane.state;

import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The definitions with their generations. Immutable. What they mean is not known here: a definition
 * is a text that reads from others, and a generation is one build of it.
 */
public final class Definitions {
  static final Definitions NONE = new Definitions(new TreeMap<>(), 0, 0);

  private final SortedMap<DefinitionKey, StoredDefinition> entries;
  private final Map<Integer, Owned> byNumber = new HashMap<>();
  private final int lastGeneration;
  private final long revision;

  /** A generation, and whose it is. */
  record Owned(DefinitionKey definition, Generation generation) {}

  private Definitions(
      SortedMap<DefinitionKey, StoredDefinition> entries, int lastGeneration, long revision) {
    this.entries = Collections.unmodifiableSortedMap(entries);
    this.lastGeneration = lastGeneration;
    this.revision = revision;
    entries.forEach(
        (key, entry) ->
            entry
                .getGenerationsList()
                .forEach(
                    generation ->
                        byNumber.put(generation.getNumber(), new Owned(key, generation))));
  }

  static Definitions of(ControlSnapshot snapshot) {
    SortedMap<DefinitionKey, StoredDefinition> entries = new TreeMap<>();
    snapshot.getDefinitionsList().forEach(entry -> entries.put(DefinitionKey.of(entry), entry));
    return new Definitions(
        entries, snapshot.getLastGeneration(), snapshot.getDefinitionsRevision());
  }

  void addTo(ControlSnapshot.Builder snapshot) {
    snapshot
        .addAllDefinitions(entries.values())
        .setLastGeneration(lastGeneration)
        .setDefinitionsRevision(revision);
  }

  /** After some changes: the new state of each definition; one without generations is gone. */
  Definitions with(List<StoredDefinition> changes) {
    if (changes.isEmpty()) {
      return this;
    }
    SortedMap<DefinitionKey, StoredDefinition> next = new TreeMap<>(entries);
    int last = lastGeneration;
    for (StoredDefinition change : changes) {
      if (change.getGenerationsCount() == 0) {
        next.remove(DefinitionKey.of(change));
      } else {
        next.put(DefinitionKey.of(change), change);
      }
      for (Generation generation : change.getGenerationsList()) {
        last = Math.max(last, generation.getNumber());
      }
    }
    return new Definitions(next, last, revision + 1);
  }

  /**
   * Changes for {@link #with} that only use up the generation numbers up to {@code number}: a
   * nameless definition is added and removed.
   */
  static List<StoredDefinition> reserveUpTo(int number) {
    return List.of(
        StoredDefinition.newBuilder()
            .addGenerations(Generation.newBuilder().setNumber(number))
            .build(),
        StoredDefinition.getDefaultInstance());
  }

  /** Whether a generation serves, and is neither frozen nor paused. */
  public static boolean isServingLive(StoredDefinition definition, Generation generation) {
    return generation.getState() == GenerationState.SERVING
        && !generation.getFrozen()
        && !definition.hasPause();
  }

  /** Rises with every change. */
  public long revision() {
    return revision;
  }

  /** The highest generation number that was used or skipped; 0 if there is none. */
  public int lastGeneration() {
    return lastGeneration;
  }

  /** The definition of a kind and name; one that is being removed is still there. */
  public Optional<StoredDefinition> get(DefinitionKey key) {
    return Optional.ofNullable(entries.get(key));
  }

  /** All of them, by kind and name. */
  public Collection<StoredDefinition> all() {
    return entries.values();
  }

  /** Those behind another, by kind and name. */
  public Collection<StoredDefinition> after(DefinitionKey key) {
    return entries.tailMap(new DefinitionKey(key.kind(), key.name() + '\0')).values();
  }

  SortedMap<DefinitionKey, StoredDefinition> entries() {
    return entries;
  }

  Optional<Owned> generation(int number) {
    return Optional.ofNullable(byNumber.get(number));
  }

  /** The definition whose serving generation has a name for its namespaces; empty: none. */
  Optional<DefinitionKey> serving(String name) {
    return entries.entrySet().stream()
        .filter(
            entry ->
                entry.getValue().getGenerationsList().stream()
                    .anyMatch(
                        generation ->
                            generation.getState() == GenerationState.SERVING
                                && generation.containsNamespaces(name)))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * The generation that a definition is to have: the one that is built, or else the one that
   * serves. Empty where the definition was deleted.
   */
  public static Optional<Generation> wanted(StoredDefinition definition) {
    return definition.getGenerationsList().stream()
        .findFirst()
        .filter(
            first ->
                first.getState() == GenerationState.BUILDING
                    || first.getState() == GenerationState.SERVING);
  }

  /**
   * Whether a generation has not been built. A KEPT one can be unbuilt if a reader served early; it
   * then never serves.
   */
  static boolean isUnbuilt(Generation generation) {
    return generation.getState() == GenerationState.BUILDING
        || (generation.getState() == GenerationState.KEPT
            && generation.hasTypes()
            && generation.getServedMs() == 0);
  }

  /** Whether a generation runs, and so reads from its inputs. */
  static boolean runs(Generation generation) {
    return generation.getState() != GenerationState.REMOVING;
  }
}
