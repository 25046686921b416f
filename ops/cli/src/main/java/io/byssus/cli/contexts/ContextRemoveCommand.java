package io.byssus.cli.contexts;

import io.byssus.cli.core.ContextFile;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus context remove}. */
@Command(
    name = "remove",
    description = "Removes a context, but not its certificates or token file.")
final class ContextRemoveCommand extends Subcommand {

  @Parameters(paramLabel = "NAME", description = "The context's name.")
  private String name;

  @Override
  public Integer call() {
    ContextFile.ofUser().remove(name);
    streams.out().println("removed context " + name);
    return ExitCodes.OK;
  }
}
