package io.byssus.cli.definitions;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.definitions.DefinitionDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus resume}: ends the pause of a definition. */
@Command(
    name = "resume",
    description = "Lets a paused definition continue from where it stopped.",
    footer = {"", "Example:", "  byssus resume sink orders"})
public final class ResumeCommand extends ClientCommand {
  @Mixin private DefinitionNameArguments definition;
  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    DefinitionDescription resumed =
        client.definitions().resume(definition.kind(), definition.name());
    if (output.json()) {
      Output.print(streams, DefinitionJson.of(resumed));
    } else {
      streams.out().println(definition.kind() + " " + definition.name() + " is resumed");
    }
    return ExitCodes.OK;
  }
}
