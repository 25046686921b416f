package io.byssus.cli.definitions;

import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.DefinitionDescription.Endpoint;
import io.byssus.client.definitions.GenerationInput;
import io.byssus.client.definitions.GenerationState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The place of a definition in the graph.
 *
 * @param all the definitions that the caller may describe
 */
record DefinitionLinks(DefinitionDescription definition, List<DefinitionDescription> all) {
  /** The definitions that keep this one from being deleted, as {@code KIND/NAME}. */
  List<String> readers() {
    return all.stream()
        .filter(this::isReader)
        .map(other -> other.kind() + "/" + other.name())
        .toList();
  }

  private boolean isReader(DefinitionDescription other) {
    return other.generations().stream()
        .filter(g -> g.state() == GenerationState.BUILDING || g.state() == GenerationState.SERVING)
        .flatMap(generation -> generation.inputs().stream())
        .anyMatch(in -> in.kind().equals(definition.kind()) && in.name().equals(definition.name()));
  }

  /** The lines of {@code describe}. */
  List<String> lines() {
    Stream<String> inputs =
        definition.current().stream()
            .flatMap(generation -> generation.inputs().stream())
            .map(DefinitionLinks::text);
    List<String> lines = new ArrayList<>();
    add(lines, "table:   ", definition.table().stream());
    add(lines, "reads:   ", Stream.concat(inputs, texts(definition.reads())));
    add(lines, "writes:  ", texts(definition.writes()));
    add(lines, "read by: ", readers().stream());
    return lines;
  }

  private static String text(GenerationInput input) {
    return input.kind() + "/" + input.name();
  }

  private static Stream<String> texts(List<Endpoint> endpoints) {
    return endpoints.stream().map(endpoint -> endpoint.type() + " " + endpoint.name());
  }

  private static void add(List<String> lines, String label, Stream<String> values) {
    List<String> distinct = values.distinct().toList();
    if (!distinct.isEmpty()) {
      lines.add(label + String.join(", ", distinct));
    }
  }
}
