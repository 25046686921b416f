package io.byssus.cli;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import picocli.CommandLine.Command;

/** {@code byssus version}: another spelling of {@code --version}. */
@Command(name = "version", description = "Prints the version of this command-line tool.")
final class VersionCommand extends Subcommand {
  @Override
  public Integer call() {
    spec.commandLine().printVersionHelp(streams.out());
    return ExitCodes.OK;
  }
}
