package io.byssus.cli.admin;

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
    },
    subcommands = {
      AdminPoolsListCommand.class,
      AdminPoolsAddCommand.class,
      AdminPoolsRetireCommand.class
    })
final class AdminPoolsCommand {}
