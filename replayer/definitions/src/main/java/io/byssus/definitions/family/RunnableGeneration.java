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
 * @param frozen whether it never runs again; it is then only passed to {@link Family#remove}
 * @param epoch changes when a frozen definition is rebuilt. Generations with different epochs must
 *     not share topics
 */
public record RunnableGeneration(
    int number,
    DefinitionName definition,
    Object spec,
    Map<DefinitionName, Integer> inputs,
    GenerationState state,
    boolean frozen,
    int epoch) {
  public RunnableGeneration {
    inputs = Map.copyOf(inputs);
  }
}
