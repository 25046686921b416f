package io.byssus.cli.contexts;

import io.byssus.cli.core.ContextFile;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus context use}. */
@Command(name = "use", description = "Selects the context that commands use by default.")
final class ContextUseCommand extends Subcommand {

  @Parameters(paramLabel = "NAME", description = "The context's name.")
  private String name;

  @Override
  public Integer call() {
    ContextFile.ofUser().use(name);
    streams.out().println("the current context is " + name);
    return ExitCodes.OK;
  }
}
