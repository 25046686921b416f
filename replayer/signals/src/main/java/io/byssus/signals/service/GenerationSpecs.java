package io.byssus.signals.service;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SpecTypes;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.types.StoredTypes;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Caches the spec of the generation that was last read of each definition of one kind. */
final class GenerationSpecs<T extends EventSpec> {
  private final DefinitionKind<T> kind;
  private final Function<ListStoredDefinitionsRequest, ListStoredDefinitionsResponse> definitions;

  /** By name. A generation never changes, so only a switch replaces an entry. */
  private final Map<String, Known<T>> known = new ConcurrentHashMap<>();

  private record Known<S>(int generation, S spec) {}

  GenerationSpecs(
      DefinitionKind<T> kind,
      Function<ListStoredDefinitionsRequest, ListStoredDefinitionsResponse> definitions) {
    this.kind = kind;
    this.definitions = definitions;
  }

  /** As {@link #get}, but only {@code mayBlock} waits for the control plane. */
  CompletableFuture<T> find(String name, int generation, Executor mayBlock) {
    Known<T> last = known.get(name);
    return last != null && last.generation() == generation
        ? CompletableFuture.completedFuture(last.spec())
        : CompletableFuture.supplyAsync(() -> get(name, generation), mayBlock);
  }

  /** Blocks for a call to the control plane, once for each generation. */
  T get(String name, int generation) {
    Known<T> last = known.get(name);
    if (last == null || last.generation() != generation) {
      last = new Known<>(generation, fetch(name, generation));
      known.put(name, last);
    }
    return last.spec();
  }

  private T fetch(String name, int number) {
    var request = ListStoredDefinitionsRequest.newBuilder().setKind(kind.name()).setName(name);
    return definitions.apply(request.build()).getDefinitionsList().stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .filter(generation -> generation.getNumber() == number)
        .findFirst()
        .map(generation -> new TableGeneration(new DefinitionName(kind.name(), name), generation))
        .map(
            found ->
                SpecTypes.apply(
                    Definitions.readStored(found.yaml(), kind), StoredTypes.of(found.stored())))
        .orElseThrow(
            () ->
                new ByssusException(
                    ErrorCode.NAMESPACE_NOT_FOUND,
                    "generation %s of %s %s was deleted"
                        .formatted(Integer.toUnsignedString(number), kind.name(), name)));
  }
}
