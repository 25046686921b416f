package io.byssus.cli.backup;

import picocli.CommandLine.Command;

/** {@code byssus backup}: the backups in a cluster's object store. */
@Command(
    name = "backup",
    description = {
      "Creates, lists and verifies backups, and restores a namespace.",
      "A backup holds every shard's records, and the cluster's namespaces, quotas and definitions."
          + " A cluster with an object store takes backups on a schedule."
    },
    footer = {
      "",
      "Undo a mistake:",
      "  byssus backup restore-namespace places --at 10m --into places-restored",
      "",
      "Replace a log that has lost records:",
      "  byssus admin recover-log",
      "",
      "Rebuild a whole cluster:",
      "  byssus backup list --store s3://backups/shop",
      "  byssus admin init --from-backup URL"
    },
    subcommands = {
      BackupListCommand.class,
      BackupCreateCommand.class,
      BackupVerifyCommand.class,
      BackupDeleteCommand.class,
      BackupRestoreNamespaceCommand.class
    })
public final class BackupCommand {}
