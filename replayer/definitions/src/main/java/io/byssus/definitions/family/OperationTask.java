package io.byssus.definitions.family;

import io.byssus.proto.operations.v1.OperationProgress;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Long work that was asked for.
 *
 * @param kind such as verify
 * @param arguments as the kind wants them
 * @param progress takes how far it is, as often as one likes
 * @param generations all that there are, for those whose definition reads from others
 */
public record OperationTask(
    String kind,
    Map<String, String> arguments,
    Consumer<OperationProgress> progress,
    List<RunnableGeneration> generations) {
  public OperationTask {
    arguments = Map.copyOf(arguments);
    generations = List.copyOf(generations);
  }
}
