package io.byssus.controlplane.state;

import io.byssus.model.ByssusException;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Definitions while a command changes them: the moves of generations from state to state. A
 * definition has at most one that is BUILDING and one that is SERVING; its list holds them in the
 * order of their states, and the KEPT ones in the order in which they served, the last one first.
 */
final class DefinitionDraft {
  /** How many generations a definition may have, those that are being removed among them. */
  static final int MAX_GENERATIONS = 16;

  /** Bytes of a definition with all its generations: one must fit into an answer. */
  static final int MAX_DEFINITION_BYTES = 3 * 1024 * 1024;

  private static final Comparator<Generation> ORDER =
      Comparator.comparingInt(Generation::getStateValue);

  private final Definitions before;
  private final SortedMap<DefinitionKey, StoredDefinition> entries;
  private final long nowMs;
  private final long keepMs;
  private int lastGeneration;

  /**
   * A draft.
   *
   * @param keepMs for how long a generation that no longer serves is kept
   */
  DefinitionDraft(Definitions before, long nowMs, long keepMs) {
    this.before = before;
    this.entries = new TreeMap<>(before.entries());
    this.nowMs = nowMs;
    this.keepMs = keepMs;
    this.lastGeneration = before.lastGeneration();
  }

  SortedMap<DefinitionKey, StoredDefinition> entries() {
    return entries;
  }

  Optional<Generation> wanted(DefinitionKey key) {
    return Optional.ofNullable(entries.get(key)).flatMap(Definitions::wanted);
  }

  /**
   * Has a definition built from a text and inputs, unless it is. What was being built is given up.
   * A generation that runs and was built from the same serves again at once. The new generation is
   * frozen if the definition or one of the inputs is.
   *
   * @param text its inputs are not looked at
   */
  void want(DefinitionKey key, DefinitionText text, List<GenerationInput> inputs) {
    Set<String> texts = new HashSet<>(Set.of(text.getYaml()));
    wanted(key)
        .filter(generation -> generation.getNumber() == text.getSameAs())
        .filter(generation -> generation.getConnection().getRevision() == text.getSameAsRevision())
        .ifPresent(generation -> texts.add(generation.getYaml()));
    Predicate<Generation> same =
        generation ->
            texts.contains(generation.getYaml()) && generation.getInputsList().equals(inputs);
    Optional<Generation> wanted = wanted(key).filter(same);
    if (wanted.isPresent()) {
      replaceText(key, wanted.get(), text.getYaml());
      return;
    }
    boolean frozen =
        wanted(key).filter(Generation::getFrozen).isPresent()
            || inputs.stream().anyMatch(this::isFrozen);
    abandonBuild(key);
    Optional<Generation> built =
        generations(key).stream()
            .filter(Definitions::runs)
            .filter(generation -> !Definitions.isUnbuilt(generation))
            .filter(generation -> frozen || !generation.getFrozen())
            .filter(same)
            .findFirst();
    if (built.isPresent()) {
      point(key, built.get().getNumber());
      replaceText(key, built.get(), text.getYaml());
      return;
    }
    Generation newest =
        generations(key).stream()
            .max(Comparator.comparingInt(Generation::getNumber))
            .orElse(Generation.getDefaultInstance());
    Generation.Builder next = next(text, inputs).setFrozen(frozen);
    // A frozen definition may have been deleted, and applied again before it was removed.
    add(key, next.setEpoch(newest.getFrozen() && !frozen ? next.getNumber() : newest.getEpoch()));
  }

  /** Starts a generation that runs, and a new epoch. What was being built is given up. */
  void rebuild(DefinitionKey key, DefinitionText text, List<GenerationInput> inputs) {
    abandonBuild(key);
    Generation.Builder next = next(text, inputs);
    add(key, next.setEpoch(next.getNumber()));
  }

  /** Starts a successor with a generation's text and inputs. What was being built is given up. */
  void renew(DefinitionKey key, Generation model) {
    abandonBuild(key);
    DefinitionText text = DefinitionRules.text(key, model);
    add(key, next(text, model.getInputsList()).setEpoch(model.getEpoch()));
  }

  private boolean isFrozen(GenerationInput input) {
    return generations(DefinitionKey.of(input)).stream()
        .anyMatch(from -> from.getNumber() == input.getGeneration() && from.getFrozen());
  }

  private Generation.Builder next(DefinitionText text, List<GenerationInput> inputs) {
    return Generation.newBuilder()
        .setNumber(++lastGeneration)
        .setState(GenerationState.BUILDING)
        .setYaml(text.getYaml())
        .setAuthor(text.getAuthor())
        .addAllInputs(inputs)
        .setAppliedMs(nowMs);
  }

  private void add(DefinitionKey key, Generation.Builder generation) {
    if (generations(key).size() >= MAX_GENERATIONS) {
      throw ByssusException.invalid(
          "definitions",
          "in this request need a new generation of "
              + key
              + ", which already has the maximum of "
              + MAX_GENERATIONS
              + " generations; wait for replayers to remove abandoned generations (see 'byssus"
              + " describe')");
    }
    List<Generation> generations = new ArrayList<>(generations(key));
    generations.add(generation.build());
    put(key, generations);
    checkSize(key);
  }

  private void replaceText(DefinitionKey key, Generation generation, String yaml) {
    if (!generation.getYaml().equals(yaml)) {
      change(key, generation.getNumber(), same -> same.setYaml(yaml));
      checkSize(key);
    }
  }

  /** Stores the properties of a definition's kind. A text without them changes nothing. */
  void storeProperties(DefinitionKey key, DefinitionText text) {
    if (text.hasProperties()) {
      entries.put(key, entries.get(key).toBuilder().setProperties(text.getProperties()).build());
    }
  }

  void checkSize(DefinitionKey key) {
    if (entries.containsKey(key) && entries.get(key).getSerializedSize() > MAX_DEFINITION_BYTES) {
      throw ByssusException.invalid(
          "definitions",
          "in this request would make "
              + key
              + ", with its earlier generations, exceed the limit of "
              + MAX_DEFINITION_BYTES
              + " bytes; wait until the earlier generations are removed (see 'byssus describe')");
    }
  }

  /** Points a definition's names to a generation, and keeps the one that served. */
  void point(DefinitionKey key, int number) {
    change(
        key,
        generation -> {
          if (generation.getNumber() == number) {
            generation.setState(GenerationState.SERVING).clearKeptUntilMs();
          } else if (generation.getState() == GenerationState.SERVING) {
            generation.setState(GenerationState.KEPT).setKeptUntilMs(nowMs + keepMs);
          }
        });
  }

  /**
   * Gives up the generation that is being built. If a generation that has served reads from it, it
   * keeps running until that reader is removed.
   */
  void abandonBuild(DefinitionKey key) {
    change(
        key,
        generation -> {
          if (generation.getState() == GenerationState.BUILDING) {
            boolean needed =
                generation.hasTypes()
                    && !generation.getFrozen()
                    && hasServedReader(generation.getNumber());
            generation.setState(needed ? GenerationState.KEPT : GenerationState.REMOVING);
          }
        });
  }

  private boolean hasServedReader(int number) {
    return entries.values().stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .filter(reader -> Definitions.runs(reader) && !Definitions.isUnbuilt(reader))
        .flatMap(reader -> reader.getInputsList().stream())
        .anyMatch(input -> input.getGeneration() == number);
  }

  /** Has generations removed: those that run and of which something is true. */
  void giveUp(DefinitionKey key, Predicate<Generation> which) {
    change(
        key,
        generation -> {
          if (generation.getState() != GenerationState.REMOVING && which.test(generation.build())) {
            generation.setState(GenerationState.REMOVING).clearKeptUntilMs();
          }
        });
  }

  /** Changes the generations that this draft has added. */
  void changeAdded(Consumer<Generation.Builder> change) {
    if (lastGeneration == before.lastGeneration()) {
      return;
    }
    for (DefinitionKey key : List.copyOf(entries.keySet())) {
      change(
          key,
          generation -> {
            if (generation.getNumber() > before.lastGeneration()) {
              change.accept(generation);
            }
          });
    }
  }

  /** Forgets a generation; the last one takes its definition along. */
  void forget(DefinitionKey key, int number) {
    put(key, generations(key).stream().filter(g -> g.getNumber() != number).toList());
  }

  /** Changes one generation of a definition. */
  void change(DefinitionKey key, int number, Consumer<Generation.Builder> change) {
    change(
        key,
        generation -> {
          if (generation.getNumber() == number) {
            change.accept(generation);
          }
        });
  }

  void change(DefinitionKey key, Consumer<Generation.Builder> change) {
    List<Generation> changed = new ArrayList<>();
    for (Generation generation : generations(key)) {
      Generation.Builder builder = generation.toBuilder();
      change.accept(builder);
      changed.add(builder.build());
    }
    put(key, changed);
  }

  private List<Generation> generations(DefinitionKey key) {
    StoredDefinition entry = entries.get(key);
    return entry == null ? List.of() : entry.getGenerationsList();
  }

  private void put(DefinitionKey key, List<Generation> generations) {
    StoredDefinition next =
        entries.getOrDefault(key, StoredDefinition.getDefaultInstance()).toBuilder()
            .setKind(key.kind())
            .setName(key.name())
            .clearGenerations()
            .addAllGenerations(generations.stream().sorted(ORDER).toList())
            .build();
    if (generations.isEmpty()) {
      entries.remove(key);
    } else if (!next.equals(entries.get(key))) {
      entries.put(key, next);
    }
  }

  /** What has changed, as {@link Changes} hold it. */
  List<StoredDefinition> changes() {
    List<StoredDefinition> changes = new ArrayList<>();
    entries.forEach(
        (key, entry) -> {
          if (!before.get(key).equals(Optional.of(entry))) {
            changes.add(entry);
          }
        });
    before
        .entries()
        .forEach(
            (key, entry) -> {
              if (!entries.containsKey(key)) {
                changes.add(entry.toBuilder().clearGenerations().build());
              }
            });
    return changes;
  }
}
