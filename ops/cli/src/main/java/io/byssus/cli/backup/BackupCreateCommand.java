package io.byssus.cli.backup;

import io.byssus.cli.admin.ClusterOperationCommand;
import io.byssus.cli.core.DurationConverter;
import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code byssus backup create}: takes a backup now. */
@Command(
    name = "create",
    description = {
      "Takes a backup, and waits until it is in the object store.",
      "The backup contains every write that was acknowledged before this command. Only files that"
          + " have changed since the last backup are uploaded. Ctrl-C stops waiting but does not"
          + " cancel the backup."
    },
    footer = {"", "Example:", "  byssus backup create --keep 90d"})
final class BackupCreateCommand extends ClusterOperationCommand {

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "How long the backup is kept, as in 12h or 90d. Default: the control plane's"
              + " backup-keep setting")
  private Duration keep;

  @Override
  protected OperationDescription start(ByssusClient client) {
    return keep == null ? client.backups().create() : client.backups().create(keep);
  }
}
