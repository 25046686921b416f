package io.byssus.cli.certs;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus certs list}. */
@Command(name = "list", description = "Lists the certificates in the --out directory.")
final class CertsListCommand extends Subcommand {

  @Mixin private TreeOption directory;

  @Override
  public Integer call() throws IOException {
    TreeOption.print(streams, directory.tree().holders());
    return ExitCodes.OK;
  }
}
