package io.byssus.cli.admin;

import io.byssus.cli.core.Streams;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code byssus admin pools}: runs a second pool of servers on the same log. */
@Command(
    name = "pools",
    description = "Lists, adds and retires pools of servers that follow the same log.",
    footer = {
      "",
      "Move to new servers, which have the setting 'pool: green':",
      "  byssus admin pools add green",
      "  byssus admin pools list",
      "  byssus admin compare",
      "  byssus admin cut-over green",
      "  byssus admin pools retire default"
    })
final class AdminPoolsCommand {
  private AdminPoolsCommand() {}

  static CommandLine create(Streams streams) {
    return new CommandLine(new AdminPoolsCommand())
        .addSubcommand(new AdminPoolsListCommand(streams))
        .addSubcommand(new AdminPoolsAddCommand(streams))
        .addSubcommand(new AdminPoolsRetireCommand(streams));
  }
}
