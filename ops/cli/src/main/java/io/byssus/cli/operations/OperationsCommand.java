package io.byssus.cli.operations;

import picocli.CommandLine.Command;

/** {@code byssus operations}: long work of the cluster. */
@Command(
    name = "operations",
    description = "Shows and cancels long-running operations, such as shard moves and backups.",
    subcommands = {
      OperationsListCommand.class,
      OperationsWatchCommand.class,
      OperationsCancelCommand.class
    })
public final class OperationsCommand {}
