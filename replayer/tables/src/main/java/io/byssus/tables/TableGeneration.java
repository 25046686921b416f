package io.byssus.tables;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A generation as the control plane stores it. The static lookups block, and fail with a {@link
 * ByssusException}.
 */
public record TableGeneration(DefinitionName definition, Generation stored) {
  /** The generations of a definition, newest first; empty if it does not exist. */
  public static List<TableGeneration> all(ControlPlaneClient controlPlane, DefinitionName name) {
    var request =
        ListStoredDefinitionsRequest.newBuilder().setKind(name.kind()).setName(name.name());
    return StoredGenerations.page(controlPlane, request.build()).getDefinitionsList().stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .map(generation -> new TableGeneration(name, generation))
        .toList();
  }

  /** Looks up a generation; empty if it was removed. */
  public static Optional<TableGeneration> find(
      ControlPlaneClient controlPlane, DefinitionName name, int number) {
    return all(controlPlane, name).stream().filter(one -> one.number() == number).findFirst();
  }

  /** Like {@link #find}, but fails with DEFINITION_NOT_FOUND. */
  public static TableGeneration fetch(
      ControlPlaneClient controlPlane, DefinitionName name, int number) {
    return find(controlPlane, name, number)
        .orElseThrow(
            () ->
                new ByssusException(
                    ErrorCode.DEFINITION_NOT_FOUND,
                    "generation %d of %s was removed; try again".formatted(number, name)));
  }

  /** The generation that serves a definition's reads. */
  public static Optional<TableGeneration> serving(
      ControlPlaneClient controlPlane, DefinitionName name) {
    return all(controlPlane, name).stream()
        .filter(one -> one.state() == GenerationState.SERVING)
        .findFirst();
  }

  public int number() {
    return stored.getNumber();
  }

  public GenerationState state() {
    return stored.getState();
  }

  /** Whether its first load is still incomplete. */
  public boolean building() {
    return state() == GenerationState.BUILDING;
  }

  /** Whether it never runs again, after a restore or a log recovery. */
  public boolean frozen() {
    return stored.getFrozen();
  }

  /** The text of its definition. */
  public String yaml() {
    return stored.getYaml();
  }

  /** The generations that it reads from. */
  public Map<DefinitionName, Integer> inputs() {
    return stored.getInputsList().stream()
        .collect(
            Collectors.toMap(
                input -> new DefinitionName(input.getKind(), input.getName()),
                GenerationInput::getGeneration));
  }

  /** Parses the definition's spec, which is a {@link DerivedTable} unless it is a change source. */
  public Object spec() {
    return Definitions.readStored(yaml(), DefinitionKinds.byName().get(definition.kind()));
  }
}
