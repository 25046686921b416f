package io.byssus.tables;

import static io.byssus.proto.definitions.v1.GenerationState.BUILDING;

import io.byssus.client.DefinitionsClient;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.proto.definitions.v1.Generation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A generation whose table is read.
 *
 * @param yaml the text of its definition
 * @param inputs the generations that it reads from
 * @param building whether its first load is still incomplete
 * @param types see {@link GenerationDescription#types}
 */
public record TableGeneration(
    DefinitionName definition,
    int number,
    String yaml,
    Map<DefinitionName, Integer> inputs,
    boolean building,
    Optional<GenerationDescription.Types> types) {
  public TableGeneration {
    inputs = Map.copyOf(inputs);
  }

  /**
   * Fetches a generation from the control plane.
   *
   * @throws IllegalStateException if it was removed
   */
  public static TableGeneration fetch(
      DefinitionsClient definitions, DefinitionName name, int number) {
    return definitions.get(name.kind(), name.name()).generations().stream()
        .filter(generation -> generation.number() == number)
        .findFirst()
        .map(generation -> of(name, generation))
        .orElseThrow(
            () ->
                new IllegalStateException("generation " + number + " of " + name + " was removed"));
  }

  /** Converts the SDK's description of a generation. */
  public static TableGeneration of(DefinitionName name, GenerationDescription generation) {
    Map<DefinitionName, Integer> inputs = new HashMap<>();
    generation
        .inputs()
        .forEach(one -> inputs.put(new DefinitionName(one.kind(), one.name()), one.generation()));
    return new TableGeneration(
        name,
        generation.number(),
        generation.yaml(),
        inputs,
        generation.state() == GenerationState.BUILDING,
        generation.types());
  }

  /** Converts a stored generation. */
  public static TableGeneration of(DefinitionName name, Generation generation) {
    Map<DefinitionName, Integer> inputs = new HashMap<>();
    for (var input : generation.getInputsList()) {
      inputs.put(new DefinitionName(input.getKind(), input.getName()), input.getGeneration());
    }
    return new TableGeneration(
        name,
        generation.getNumber(),
        generation.getYaml(),
        inputs,
        generation.getState() == BUILDING,
        Optional.of(generation.getTypes())
            .filter(any -> generation.hasTypes())
            .map(types -> new GenerationDescription.Types(types.getResults(), types.getInputs())));
  }

  /** Parses the definition's spec, which is a {@link DerivedTable} unless it is a change source. */
  public Object spec() {
    return Definitions.readStored(yaml, DefinitionKinds.byName().get(definition.kind()));
  }
}
