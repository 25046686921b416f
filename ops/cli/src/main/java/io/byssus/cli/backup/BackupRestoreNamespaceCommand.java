package io.byssus.cli.backup;

import io.byssus.cli.admin.ClusterOperationCommand;
import io.byssus.cli.core.PastInstantText;
import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus backup restore-namespace}: loads a new namespace with an earlier state. */
@Command(
    name = "restore-namespace",
    description = {
      "Creates a namespace with the records that another namespace had at an earlier time.",
      "Give either --at or --backup. The original namespace is not changed. Records keep their"
          + " expiry; only the newest version of each is restored. Ctrl-C stops waiting but does"
          + " not cancel the restore."
    },
    footer = {
      "",
      "Examples:",
      "  byssus backup restore-namespace places --at 10m --into places-restored",
      "  byssus backup restore-namespace places --at 2026-11-22T10:00:00Z --into places-restored",
      "  byssus backup restore-namespace places --backup 12 --into places-restored"
    })
final class BackupRestoreNamespaceCommand extends ClusterOperationCommand {

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description =
          "The namespace's name at the restore point. The namespace may have been deleted since.")
  private String namespace;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = PastInstantText.class,
      description =
          "Restore the state at this time, as in 2026-11-22T10:00:00Z, or this long ago, as in 10m."
              + " The time must be within the control plane's log-history period.")
  private Instant at;

  @Option(
      names = "--backup",
      paramLabel = "NUMBER",
      converter = BackupName.Text.class,
      description =
          "Restore the state in this backup. In a restored cluster, identify the original cluster's"
              + " backups by URL.")
  private BackupName backup;

  @Option(
      names = "--into",
      required = true,
      paramLabel = "NEW",
      description = "The name of the new namespace.")
  private String into;

  @Override
  protected void prepare() {
    if ((at == null) == (backup == null)) {
      throw usage("give exactly one of --at TIME and --backup NUMBER");
    }
  }

  @Override
  protected OperationDescription start(ByssusClient client) {
    if (at != null) {
      return client.backups().restoreNamespace(namespace, at, into);
    }
    return backup.url().isPresent()
        ? client.backups().restoreEarlierNamespace(namespace, backup.url().get(), into)
        : client.backups().restoreNamespace(namespace, backup.number(), into);
  }
}
