package io.byssus.cli.definitions;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.DefinitionsClient;
import io.byssus.client.definitions.DefinitionDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus rollback}: undoes a change of a definition. */
@Command(
    name = "rollback",
    description = {
      "Rolls a definition back to its previous generation (the previous build of its results).",
      "The rollback takes effect immediately. By default, a replaced generation is kept for a day."
          + " Exit code 6 if no previous generation is kept, or if the rollback would replace an"
          + " unfrozen generation with a frozen one."
    },
    footer = {"", "Example:", "  byssus rollback sink orders"})
public final class RollbackCommand extends ClientCommand {

  @Mixin private DefinitionNameArguments definition;
  @Mixin private Output output;

  @Option(
      names = "--to",
      paramLabel = "GENERATION",
      description = "The generation, as listed by 'byssus describe'. Default: the previous one")
  private Integer generation;

  @Override
  protected int run(ByssusClient client) {
    DefinitionsClient definitions = client.definitions();
    String kind = definition.kind();
    String name = definition.name();
    DefinitionDescription after =
        generation == null
            ? definitions.rollback(kind, name)
            : definitions.rollback(kind, name, generation);
    if (output.json()) {
      Output.print(streams, DefinitionJson.of(after));
    } else {
      String serving = after.serving().map(s -> "generation " + s.number()).orElse("nothing");
      streams.out().println(kind + " " + name + " is rolled back to " + serving);
      if (FrozenText.isFrozen(after)) {
        streams.err().println(FrozenText.NOTICE);
      }
    }
    return ExitCodes.OK;
  }
}
