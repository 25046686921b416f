package io.byssus.dispatcher.definitions;

import io.byssus.clustermap.Pages;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.dispatcher.calls.LeaderCalls;
import io.byssus.proto.definitions.v1.AppliedDefinition;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.DefinitionStoreServiceGrpc;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import io.byssus.proto.internal.v1.RemoveDefinitionRequest;
import io.byssus.proto.internal.v1.RemoveDefinitionResponse;
import io.byssus.proto.internal.v1.RevertDefinitionRequest;
import io.byssus.proto.internal.v1.SetDefinitionPauseRequest;
import io.byssus.proto.internal.v1.StoreDefinitionsRequest;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.runtime.config.ConfigException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The definitions as the control plane's leader keeps them. */
final class StoredDefinitions {
  private final LeaderCalls leader;

  StoredDefinitions(LeaderCalls leader) {
    this.leader = leader;
  }

  /** A definition with its status; also one that is being removed. */
  Optional<StoredDefinition> find(DefinitionName name) {
    return page(
            ListStoredDefinitionsRequest.newBuilder()
                .setKind(name.kind())
                .setName(name.name())
                .setWithStatus(true)
                .build())
        .getDefinitionsList()
        .stream()
        .findFirst();
  }

  ListStoredDefinitionsResponse page(ListStoredDefinitionsRequest request) {
    return leader.call(DefinitionStoreServiceGrpc.getListStoredDefinitionsMethod(), request);
  }

  /** All definitions, with a timeout for each page. */
  List<StoredDefinition> all(Supplier<Duration> timeout) {
    var method = DefinitionStoreServiceGrpc.getListStoredDefinitionsMethod();
    return Pages.items(
        ListStoredDefinitionsRequest.getDefaultInstance(),
        request -> leader.call(method, request, timeout.get()),
        ListStoredDefinitionsResponse::getDefinitionsList);
  }

  List<StoredDefinition> all() {
    return all(() -> leader.limit(LeaderCalls.LIMIT));
  }

  List<AppliedDefinition> store(List<DefinitionText> definitions, boolean validateOnly) {
    StoreDefinitionsRequest request =
        StoreDefinitionsRequest.newBuilder()
            .addAllDefinitions(definitions)
            .setValidateOnly(validateOnly)
            .build();
    return leader
        .call(DefinitionStoreServiceGrpc.getStoreDefinitionsMethod(), request)
        .getAppliedList();
  }

  RemoveDefinitionResponse remove(DefinitionName name) {
    RemoveDefinitionRequest request =
        RemoveDefinitionRequest.newBuilder().setKind(name.kind()).setName(name.name()).build();
    return leader.call(DefinitionStoreServiceGrpc.getRemoveDefinitionMethod(), request);
  }

  StoredDefinition revert(DefinitionName name, int generation) {
    RevertDefinitionRequest request =
        RevertDefinitionRequest.newBuilder()
            .setKind(name.kind())
            .setName(name.name())
            .setGeneration(generation)
            .build();
    return leader
        .call(DefinitionStoreServiceGrpc.getRevertDefinitionMethod(), request)
        .getDefinition();
  }

  void setPause(DefinitionName name, boolean paused, String author) {
    leader.call(
        DefinitionStoreServiceGrpc.getSetDefinitionPauseMethod(),
        SetDefinitionPauseRequest.newBuilder()
            .setKind(name.kind())
            .setName(name.name())
            .setPaused(paused)
            .setAuthor(author)
            .build());
  }

  /**
   * The generation that holds: what was applied last, or rolled back to since. Empty where the
   * definition is being removed.
   */
  static Optional<Generation> holding(StoredDefinition definition) {
    return definition.getGenerationsList().stream()
        .filter(
            generation ->
                generation.getState() == GenerationState.BUILDING
                    || generation.getState() == GenerationState.SERVING)
        .findFirst();
  }

  /** The definitions that a generation references. */
  static List<DefinitionName> inputs(Generation generation) {
    return generation.getInputsList().stream()
        .map(input -> new DefinitionName(input.getKind(), input.getName()))
        .toList();
  }

  /** The spec of a generation; empty if only another release can read it. */
  static Optional<Object> spec(DefinitionName name, Generation generation) {
    DefinitionKind<?> kind = DefinitionKinds.byName().get(name.kind());
    try {
      return Optional.ofNullable(kind)
          .map(known -> Definitions.readStored(generation.getYaml(), known));
    } catch (ConfigException e) {
      return Optional.empty();
    }
  }
}
