package io.byssus.cli.definitions;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.DefinitionsClient;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus get}: lists definitions. */
@Command(
    name = "get",
    description = {
      "Lists definitions, optionally filtered by kind and name.",
      "With -o yaml it prints the definitions as YAML, which you can edit and apply again."
    },
    footer = {
      "",
      "Examples:",
      "  byssus get",
      "  byssus get sinks",
      "  byssus get changesource shop -o yaml > shop.yaml"
    })
public final class GetCommand extends ClientCommand {

  @Mixin private Output output;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORM",
      description =
          "The output format: yaml prints the definitions as they were applied; json is the same as"
              + " --json.")
  private Form form;

  @Mixin private OptionalNameArguments named;

  /** What can be printed beside a table. */
  enum Form {
    yaml,
    json
  }

  @Override
  protected int run(ByssusClient client) {
    List<DefinitionDescription> found = found(client.definitions());
    if (form == Form.yaml) {
      found.forEach(this::printText);
    } else if (form == Form.json && !output.json()) {
      Output.printAll(streams, found, DefinitionJson::of);
    } else {
      output.print(streams, found, DefinitionJson::of, table(found), "no definitions");
      if (!output.json() && found.stream().anyMatch(FrozenText::isFrozen)) {
        streams.err().println(FrozenText.NOTICE);
      }
    }
    return ExitCodes.OK;
  }

  private List<DefinitionDescription> found(DefinitionsClient definitions) {
    if (named.name != null) {
      return List.of(definitions.get(named.kind, named.name));
    }
    return named.kind == null ? definitions.list() : definitions.list(named.kind);
  }

  private void printText(DefinitionDescription definition) {
    definition
        .current()
        .ifPresent(
            generation -> {
              streams.out().println("---");
              streams.out().println(generation.yaml().stripTrailing());
            });
  }

  static Table table(List<DefinitionDescription> definitions) {
    Table table = new Table("KIND", "NAME", ">GENERATION", "STATE", "APPLIED");
    for (DefinitionDescription definition : definitions) {
      GenerationDescription latest =
          definition.current().orElseGet(() -> definition.generations().get(0));
      table.row(
          definition.kind(),
          definition.name(),
          latest.number(),
          state(definition, latest) + definition.pause().map(any -> " (paused)").orElse(""),
          latest.applied());
    }
    return table;
  }

  private static String state(DefinitionDescription definition, GenerationDescription latest) {
    return definition
        .serving()
        .filter(serving -> serving.number() != latest.number())
        .map(
            serving ->
                FrozenText.state(latest)
                    + FrozenText.mark(serving).map(word -> ", " + word).orElse(",")
                    + " generation "
                    + serving.number()
                    + " serves reads")
        .orElse(FrozenText.state(latest));
  }
}
