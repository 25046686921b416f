package io.byssus.cli.backup;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.operations.OperationsWatchCommand;
import io.byssus.client.ByssusClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus backup delete}: deletes a backup before it expires. */
@Command(
    name = "delete",
    description = {
      "Deletes a backup before it expires.",
      "Files that other backups share are kept. The only complete backup cannot be deleted. A"
          + " restored cluster can delete the original cluster's backups after 'byssus admin"
          + " take-over'."
    },
    footer = {"", "Example:", "  byssus backup delete 12"})
final class BackupDeleteCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(
      index = "0",
      paramLabel = "NUMBER",
      converter = BackupName.Text.class,
      description =
          "The backup's number, or an earlier backup's URL, as listed by 'byssus backup list'.")
  private BackupName backup;

  @Override
  protected int run(ByssusClient client) {
    if (backup.url().isPresent()) {
      long operation = client.backups().deleteEarlier(backup.url().get()).id();
      return OperationsWatchCommand.await(client, operation, streams, output);
    }
    long number = backup.number();
    client.backups().delete(number);
    output.print(
        streams,
        JsonNodeFactory.instance.objectNode().put("number", number).put("deleted", true),
        "backup " + number + " is deleted");
    return ExitCodes.OK;
  }
}
