package io.byssus.cli.views;

import io.byssus.cli.definitions.ViewsListCommand;
import picocli.CommandLine.Command;

/** {@code byssus views}: documents made of the rows of many tables. */
@Command(
    name = "views",
    description = {
      "Reads and verifies materialised views: documents built from the rows of"
          + " several tables.",
      "A document's KEY is the primary key of its row in the view's root table: 17, or 17/3 for a"
          + " two-column key."
    },
    subcommands = {
      ViewsTryCommand.class,
      ViewsGetCommand.class,
      ViewsListCommand.class,
      ViewsScanCommand.class,
      ViewsFindCommand.class,
      ViewsWatchCommand.class,
      ViewsFreshnessCommand.class,
      ViewsVerifyCommand.class,
      ViewsExplainCommand.class
    })
public final class ViewsCommand {}
