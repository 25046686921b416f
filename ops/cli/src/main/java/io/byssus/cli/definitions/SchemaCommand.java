package io.byssus.cli.definitions;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.DefinitionSchema;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus schema}: prints what definitions may hold. */
@Command(
    name = "schema",
    description = {
      "Prints a JSON Schema that editors can use to complete and validate definitions.",
      "It needs no cluster."
    },
    footer = {
      "",
      "Examples:",
      "  byssus schema > byssus.schema.json",
      "  byssus schema sink",
      "",
      "In most YAML editors, select the schema with this first line in a file:",
      "  # yaml-language-server: $schema=byssus.schema.json"
    })
public final class SchemaCommand extends Subcommand {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Parameters(
      arity = "0..1",
      paramLabel = "KIND",
      converter = KindText.class,
      completionCandidates = KindText.Names.class,
      description = "Only this kind, such as ChangeSource. Default: one schema for all kinds")
  private String kind;

  @Override
  public Integer call() throws IOException {
    var schema =
        kind == null
            ? DefinitionSchema.ofAll()
            : DefinitionSchema.of(DefinitionKinds.byName().get(kind));
    streams.out().println(JSON.writerWithDefaultPrettyPrinter().writeValueAsString(schema));
    return ExitCodes.OK;
  }
}
