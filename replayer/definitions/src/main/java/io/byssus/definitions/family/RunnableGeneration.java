package io.byssus.definitions.family;

import io.byssus.definitions.DefinitionName;
import io.byssus.proto.definitions.v1.GenerationState;
import java.util.Map;

/**
 * A generation that is to run.
 *
 * @param number unique in the cluster, never used again: topics, groups and connectors carry it
 * @param definition whose it is
 * @param spec as its kind reads it
 * @param inputs the generations that it reads from
 * @param state where it stands
 */
public record RunnableGeneration(
    int number,
    DefinitionName definition,
    Object spec,
    Map<DefinitionName, Integer> inputs,
    GenerationState state) {
  public RunnableGeneration {
    inputs = Map.copyOf(inputs);
  }
}
