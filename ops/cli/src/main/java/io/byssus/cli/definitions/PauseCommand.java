package io.byssus.cli.definitions;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.definitions.PausedDefinition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus pause}: stops a definition until it is resumed. */
@Command(
    name = "pause",
    description = {
      "Stops a definition until 'byssus resume'. Its results stay readable, but are not updated.",
      "The definition keeps its input positions. Standard error shows how much input other systems"
          + " must retain during the pause. A paused merge queue accepts changes, but runs no"
          + " checks; 'byssus mq pause' only stops merging."
    },
    footer = {"", "Example:", "  byssus pause sink orders"})
public final class PauseCommand extends ClientCommand {
  @Mixin private DefinitionNameArguments definition;
  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    PausedDefinition paused = client.definitions().pause(definition.kind(), definition.name());
    paused.warnings().forEach(warning -> streams.err().println("warning: " + warning));
    if (output.json()) {
      Output.print(streams, DefinitionJson.of(paused.definition()));
    } else {
      streams.out().println(definition.kind() + " " + definition.name() + " is paused");
    }
    return ExitCodes.OK;
  }
}
