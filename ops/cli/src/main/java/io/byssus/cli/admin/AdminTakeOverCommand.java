package io.byssus.cli.admin;

import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code byssus admin take-over}: makes a restored or fenced cluster replace the original. */
@Command(
    name = "take-over",
    description = {
      "Makes this cluster the owner of the original cluster's backups and external resources.",
      "Run it on a restored or fenced (locked-out) cluster. Stop the original permanently first."
          + " The command watches the object store for 30 seconds, and fails if the original is"
          + " running. If the original starts again, it is fenced. Do not use this command in a"
          + " recovery drill."
    },
    footer = {
      "",
      "Examples:",
      "  byssus admin take-over",
      "  byssus admin take-over --original-is-gone"
    })
final class AdminTakeOverCommand extends ClusterOperationCommand {

  @Option(
      names = "--original-is-gone",
      description =
          "Confirm that the original is stopped permanently. Required if the original's cluster"
              + " format is below 4 or its object store is unavailable, which prevents the"
              + " automatic check.")
  private boolean originalIsGone;

  @Override
  protected OperationDescription start(ByssusClient client) {
    return client.backups().takeOver(originalIsGone);
  }
}
