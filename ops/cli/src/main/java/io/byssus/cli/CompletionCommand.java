package io.byssus.cli;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus completion}: has the shell complete commands and options. */
@Command(
    name = "completion",
    description = {"Prints a shell script for Tab completion of commands and options."},
    footer = {
      "",
      "For this terminal:",
      "  source <(byssus completion bash)",
      "To enable it permanently, add that line to ~/.bashrc, or to ~/.zshrc with"
          + " zsh instead of bash."
    })
final class CompletionCommand extends Subcommand {

  @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
  private Shell shell;

  /** The shells that can be helped. */
  enum Shell {
    bash,
    zsh
  }

  @Override
  public Integer call() {
    // One script serves both: zsh runs it through its bashcompinit, which the script turns on.
    streams.out().print(AutoComplete.bash("byssus", spec.root().commandLine()));
    return ExitCodes.OK;
  }
}
