package io.byssus.definitions.family;

import io.byssus.definitions.DefinitionName;
import io.byssus.proto.definitions.v1.GenerationState;
import java.util.Map;
import java.util.Optional;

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
 * @param connection the changes of its connection settings
 * @param typed whether it computes with the types of its inputs; false before cluster format 5
 * @param paused whether its definition is paused. A change ends the generation's run
 */
public record RunnableGeneration(
    int number,
    DefinitionName definition,
    Object spec,
    Map<DefinitionName, Integer> inputs,
    GenerationState state,
    boolean frozen,
    int epoch,
    Connection connection,
    boolean typed,
    boolean paused) {
  /**
   * The changes of a generation's connection settings. Each one restarts the generation's run.
   *
   * @param revision increases with each change; 0 before the first
   * @param addressRevision the last revision that may lead to another database; 0 if there is none
   * @param previousSpec the spec before the changes that are not confirmed yet
   */
  public record Connection(int revision, int addressRevision, Optional<Object> previousSpec) {}

  public RunnableGeneration {
    inputs = Map.copyOf(inputs);
  }

  /** Whether the name of a topic, a group, a folder or a thread belongs to this generation. */
  public boolean isNamedIn(String text) {
    String marker = "." + definition.name() + "." + Integer.toUnsignedString(number);
    int end = text.indexOf(marker) + marker.length();
    return end >= marker.length() && (end == text.length() || !Character.isDigit(text.charAt(end)));
  }

  /** A generation without types, whose connection settings have never changed. */
  public RunnableGeneration(
      int number,
      DefinitionName definition,
      Object spec,
      Map<DefinitionName, Integer> inputs,
      GenerationState state,
      boolean frozen,
      int epoch) {
    this(
        number,
        definition,
        spec,
        inputs,
        state,
        frozen,
        epoch,
        new Connection(0, 0, Optional.empty()),
        false,
        false);
  }
}
