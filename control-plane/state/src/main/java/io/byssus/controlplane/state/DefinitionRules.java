package io.byssus.controlplane.state;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.GenerationTypes;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.ForgetGenerationCommand;
import io.byssus.proto.internal.v1.RemoveDefinitionCommand;
import io.byssus.proto.internal.v1.RetireGenerationCommand;
import io.byssus.proto.internal.v1.RevertDefinitionCommand;
import io.byssus.proto.internal.v1.ServeGenerationCommand;
import io.byssus.proto.internal.v1.SetDefinitionPauseRequest;
import io.byssus.proto.internal.v1.StoreDefinitionsCommand;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * How definitions change. Pure: state and command in, changes out.
 *
 * <p>A changed definition is built beside the generation that serves. The new one takes the names
 * when it is built; what was applied or reverted meanwhile has given it up, so that no late build
 * takes a name back. The one that served runs on, to be reverted to. What others read from stays
 * until they read from something else.
 */
final class DefinitionRules {
  static final int MAX_DEFINITIONS = 1_000;

  /** Bytes of all definitions with their generations: every member holds them in memory. */
  static final long MAX_BYTES = 64L * 1024 * 1024;

  private static final int MOST_NAMED = 5;

  private DefinitionRules() {}

  static Changes store(ControlPlaneState state, StoreDefinitionsCommand command, long nowMs) {
    DefinitionChecks.check(command);
    RequestChecks.initialised(state.image());
    DefinitionDraft draft = new DefinitionDraft(state.definitions(), nowMs, command.getKeepMs());
    Map<DefinitionKey, DefinitionText> given = new TreeMap<>();
    command
        .getDefinitionsList()
        .forEach(text -> given.put(new DefinitionKey(text.getKind(), text.getName()), text));
    given.forEach((key, text) -> ConnectionRules.reconnect(draft, key, text));
    build(state.definitions(), draft, given, key -> false);
    given.forEach(draft::storeProperties);
    if (draft.entries().size() > MAX_DEFINITIONS) {
      throw ByssusException.invalid(
          "definitions",
          "in this request would bring the cluster to "
              + draft.entries().size()
              + " definitions; the limit is "
              + MAX_DEFINITIONS);
    }
    long bytes =
        draft.entries().values().stream().mapToLong(StoredDefinition::getSerializedSize).sum();
    if (bytes > MAX_BYTES) {
      throw ByssusException.invalid(
          "definitions",
          "in this request would bring the size of all definitions to "
              + bytes
              + " bytes; the limit is "
              + MAX_BYTES
              + ": delete some definitions first");
    }
    return changes(state, draft);
  }

  /**
   * Has what was given built, and what reads from a definition that has another generation by now.
   *
   * @param rebuilt the definitions that get a new, running generation although they are unchanged
   */
  static void build(
      Definitions before,
      DefinitionDraft draft,
      Map<DefinitionKey, DefinitionText> given,
      Predicate<DefinitionKey> rebuilt) {
    Map<DefinitionKey, DefinitionText> texts = texts(draft.entries());
    texts.putAll(given);
    for (DefinitionKey key : DependencyOrder.of(texts)) {
      DefinitionText text = texts.get(key);
      List<GenerationInput> inputs =
          text.getInputsList().stream()
              .map(
                  input -> {
                    DefinitionKey from = DefinitionKey.of(input);
                    int wanted = draft.wanted(from).orElseThrow().getNumber();
                    // One that was reverted reads from what it did then, until that changes.
                    boolean follows =
                        given.containsKey(key)
                            || rebuilt.test(key)
                            || wanted != wanted(before, from);
                    return follows ? input.toBuilder().setGeneration(wanted).build() : input;
                  })
              .toList();
      if (rebuilt.test(key)) {
        draft.rebuild(key, text, inputs);
      } else {
        draft.want(key, text, inputs);
      }
    }
  }

  /** The current text of every definition that is not deleted. */
  static Map<DefinitionKey, DefinitionText> texts(Map<DefinitionKey, StoredDefinition> entries) {
    Map<DefinitionKey, DefinitionText> texts = new TreeMap<>();
    entries.forEach(
        (key, entry) ->
            Definitions.wanted(entry)
                .ifPresent(generation -> texts.put(key, text(key, generation))));
    return texts;
  }

  static DefinitionText text(DefinitionKey key, Generation generation) {
    return DefinitionText.newBuilder()
        .setKind(key.kind())
        .setName(key.name())
        .setYaml(generation.getYaml())
        .setAuthor(generation.getAuthor())
        .addAllInputs(generation.getInputsList())
        .build();
  }

  private static int wanted(Definitions definitions, DefinitionKey key) {
    return definitions.get(key).flatMap(Definitions::wanted).map(Generation::getNumber).orElse(0);
  }

  static Changes revert(ControlPlaneState state, RevertDefinitionCommand command, long nowMs) {
    DefinitionKey key = new DefinitionKey(command.getKind(), command.getName());
    int number = command.getGeneration();
    Generation named =
        present(state, key).getGenerationsList().stream()
            .filter(generation -> generation.getNumber() == number)
            .filter(
                generation ->
                    generation.getState() == GenerationState.KEPT
                        || generation.getState() == GenerationState.SERVING)
            .filter(generation -> !Definitions.isUnbuilt(generation))
            .findFirst()
            .orElseThrow(
                () ->
                    new ByssusException(
                        ErrorCode.GENERATION_NOT_KEPT,
                        "generation "
                            + Integer.toUnsignedString(number)
                            + " of "
                            + key
                            + " is no longer kept, or was never built; apply its definition"
                            + " again"));
    if (named.getState() == GenerationState.SERVING) {
      return Changes.NONE;
    }
    if (named.getFrozen() && !DefinitionRecovery.isFrozen(state, key)) {
      throw new ByssusException(
          ErrorCode.DEFINITION_FROZEN,
          "generation "
              + Integer.toUnsignedString(number)
              + " of "
              + key
              + " is frozen and cannot run again; apply its definition again to build a new one");
    }
    DefinitionDraft draft = new DefinitionDraft(state.definitions(), nowMs, command.getKeepMs());
    draft.abandonBuild(key);
    draft.point(key, number);
    build(state.definitions(), draft, Map.of(), other -> false);
    return changes(state, draft);
  }

  static Changes remove(ControlPlaneState state, RemoveDefinitionCommand command) {
    DefinitionKey key = new DefinitionKey(command.getKind(), command.getName());
    if (state.definitions().get(key).filter(d -> Definitions.wanted(d).isEmpty()).isPresent()) {
      return Changes.NONE;
    }
    StoredDefinition present = present(state, key);
    Map<Integer, Boolean> affected = new HashMap<>();
    present.getGenerationsList().forEach(generation -> affected.put(generation.getNumber(), true));
    Predicate<Generation> reads =
        generation -> readsFrom(state.definitions(), generation, affected);
    Set<DefinitionKey> users = new TreeSet<>();
    DefinitionDraft draft = new DefinitionDraft(state.definitions(), 0, 0);
    for (DefinitionKey other : state.definitions().entries().keySet()) {
      if (other.equals(key)) {
        draft.giveUp(key, generation -> true);
        // The definition may be applied again before its generations are removed.
        draft.entries().put(key, draft.entries().get(key).toBuilder().clearPause().build());
        continue;
      }
      state.definitions().get(other).orElseThrow().getGenerationsList().stream()
          .filter(g -> Definitions.runs(g) && g.getState() != GenerationState.KEPT)
          .filter(reads)
          .forEach(g -> users.add(other));
      // Nobody can go back to a generation that has nothing to read from.
      draft.giveUp(other, g -> g.getState() == GenerationState.KEPT && reads.test(g));
    }
    if (!users.isEmpty()) {
      throw new ByssusException(
          ErrorCode.DEFINITION_IN_USE,
          key
              + " is an input of "
              + users.stream()
                  .limit(MOST_NAMED)
                  .map(DefinitionKey::toString)
                  .collect(Collectors.joining(", "))
              + (users.size() > MOST_NAMED ? " and " + (users.size() - MOST_NAMED) + " more" : "")
              + ": delete those first");
    }
    return changes(state, draft);
  }

  /**
   * Whether a generation reads from an affected one, directly or indirectly.
   *
   * @param affected also caches the results, because diamonds multiply the number of paths
   */
  static boolean readsFrom(
      Definitions definitions, Generation generation, Map<Integer, Boolean> affected) {
    for (GenerationInput input : generation.getInputsList()) {
      int number = input.getGeneration();
      if (!affected.containsKey(number)) {
        boolean reads =
            definitions
                .generation(number)
                .filter(from -> readsFrom(definitions, from.generation(), affected))
                .isPresent();
        affected.put(number, reads);
      }
      if (affected.get(number)) {
        return true;
      }
    }
    return false;
  }

  static Changes serve(ControlPlaneState state, ServeGenerationCommand command, long nowMs) {
    Optional<Definitions.Owned> found =
        state
            .definitions()
            .generation(command.getGeneration())
            .filter(g -> mayServe(state, g, command));
    if (found.isEmpty()) {
      return Changes.NONE;
    }
    DefinitionKey key = found.get().definition();
    int number = command.getGeneration();
    DefinitionChecks.check(command);
    ServedNames.problems(state, key, command.getNamespacesMap()).stream()
        .findFirst()
        .ifPresent(
            problem -> {
              throw new ByssusException(ErrorCode.NAMESPACE_EXISTS, problem);
            });
    DefinitionDraft draft = new DefinitionDraft(state.definitions(), nowMs, command.getKeepMs());
    draft.change(
        key,
        number,
        generation -> {
          if (state.format() >= ReleasedFormats.SERVED_TIMES) {
            command.getNamespacesMap().keySet().stream()
                .filter(name -> !generation.containsNamespaces(name))
                .forEach(name -> generation.putFirstServedMs(name, nowMs));
          }
          if (state.format() >= ReleasedFormats.TYPES
              && generation.getState() == GenerationState.BUILDING) {
            generation.setServedMs(nowMs);
          }
          generation.putAllNamespaces(command.getNamespacesMap());
        });
    draft.point(key, number);
    return changes(state, draft);
  }

  /** Whether a generation is wanted, or serves until that one is built, and can be read. */
  private static boolean mayServe(
      ControlPlaneState state, Definitions.Owned owned, ServeGenerationCommand command) {
    if (owned.generation().getFrozen()) {
      return false;
    }
    return switch (owned.generation().getState()) {
      case BUILDING ->
          UnbuiltInputs.awaited(state.definitions(), owned, command.getLoadedInputsList())
              .isEmpty();
      case SERVING -> true;
      case KEPT, REMOVING, GENERATION_STATE_UNSPECIFIED, UNRECOGNIZED -> false;
    };
  }

  static Changes retire(ControlPlaneState state, RetireGenerationCommand command, long nowMs) {
    return state
        .definitions()
        .generation(command.getGeneration())
        .filter(owned -> mayRetire(state.definitions(), owned.generation(), nowMs))
        .map(
            owned -> {
              DefinitionDraft draft = new DefinitionDraft(state.definitions(), nowMs, 0);
              draft.giveUp(
                  owned.definition(), g -> g.getNumber() == owned.generation().getNumber());
              return changes(state, draft);
            })
        .orElse(Changes.NONE);
  }

  /** Whether nobody can go back to a generation any more, and nothing that runs reads from it. */
  static boolean mayRetire(Definitions definitions, Generation generation, long nowMs) {
    return generation.getState() == GenerationState.KEPT
        && nowMs >= generation.getKeptUntilMs()
        && definitions.all().stream()
            .flatMap(definition -> definition.getGenerationsList().stream())
            .filter(Definitions::runs)
            .flatMap(other -> other.getInputsList().stream())
            .noneMatch(input -> input.getGeneration() == generation.getNumber());
  }

  static Changes forget(ControlPlaneState state, ForgetGenerationCommand command) {
    return state
        .definitions()
        .generation(command.getGeneration())
        .filter(owned -> owned.generation().getState() == GenerationState.REMOVING)
        .map(
            owned -> {
              DefinitionDraft draft = new DefinitionDraft(state.definitions(), 0, 0);
              draft.forget(owned.definition(), command.getGeneration());
              return changes(state, draft);
            })
        .orElse(Changes.NONE);
  }

  /** Pauses or resumes a definition. A repeated pause keeps the time and author of the first. */
  static Changes setPause(ControlPlaneState state, SetDefinitionPauseRequest command, long nowMs) {
    StoredDefinition stored =
        present(state, new DefinitionKey(command.getKind(), command.getName()));
    if (stored.hasPause() == command.getPaused()) {
      return Changes.NONE;
    }
    StoredDefinition.Builder changed = stored.toBuilder().clearPause();
    if (command.getPaused()) {
      changed
          .getPauseBuilder()
          .setSinceMs(nowMs)
          .setAuthor(command.getAuthor())
          .setReason(command.getReason());
    }
    return new Changes(List.of(), List.of(changed.build()), List.of());
  }

  private static StoredDefinition present(ControlPlaneState state, DefinitionKey key) {
    return state
        .definitions()
        .get(key)
        .filter(definition -> Definitions.wanted(definition).isPresent())
        .orElseThrow(
            () -> new ByssusException(ErrorCode.DEFINITION_NOT_FOUND, "there is no " + key));
  }

  static Changes changes(ControlPlaneState state, DefinitionDraft draft) {
    if (state.format() >= ReleasedFormats.CREATORS) {
      draft.changeAdded(added -> added.setCreatorClusterId(state.image().clusterId()));
    }
    if (state.format() >= ReleasedFormats.TYPES) {
      draft.changeAdded(added -> added.setTypes(GenerationTypes.getDefaultInstance()).clearPlan());
    }
    List<StoredDefinition> changed = draft.changes();
    return new Changes(ServedNames.changes(state, changed), changed, List.of());
  }
}
