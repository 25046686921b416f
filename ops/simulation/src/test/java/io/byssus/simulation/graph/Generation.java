package io.byssus.simulation.graph;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.tables.TableInput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One build of a definition.
 *
 * @param inputs the generations whose results it reads
 * @param compactions the number of compactions before its start
 */
record Generation(
    Definition definition,
    Definition.Settings settings,
    int number,
    List<Generation> inputs,
    int compactions) {
  DefinitionName name() {
    return new DefinitionName(definition.output().kind().text, definition.name());
  }

  String yaml() {
    return definition.yaml(settings);
  }

  /** Parses the definition as {@code apply} does. */
  Object parse() {
    return Definitions.read(yaml()).get(0).spec();
  }

  /** The topic of the table {@code KIND/NAME}. */
  String topic() {
    return TableInput.derived(name()).topic(GraphRun.CLUSTER, number);
  }

  /** Whether the results of another definition reach it by two paths. */
  boolean hasDiamond() {
    return upstream().distinct().count() < upstream().count();
  }

  private Stream<Generation> upstream() {
    return inputs.stream().flatMap(input -> Stream.concat(Stream.of(input), input.upstream()));
  }

  /** The generation of each input; that of the change source is 0. */
  Map<DefinitionName, Integer> inputNumbers() {
    Map<DefinitionName, Integer> numbers = new HashMap<>(Map.of(TableInput.parse("shop"), 0));
    inputs.forEach(input -> numbers.put(input.name(), input.number()));
    return numbers;
  }
}
