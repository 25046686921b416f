package io.byssus.cli.roles;

import io.byssus.cli.core.DurationConverter;
import io.byssus.cli.core.S3Options;
import io.byssus.cli.core.StoreUrlText;
import io.byssus.cluster.ClusterFailure;
import io.byssus.cluster.LocalBackupConfig;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code byssus local} for its object store and backups. */
final class LocalBackupOptions {
  @Option(
      names = "--store",
      paramLabel = "URL",
      converter = StoreUrlText.class,
      description =
          "The object store for snapshots and backups: a directory or s3://BUCKET/PREFIX. Backups"
              + " in a previous store are not copied. Default: the previous value, initially store/"
              + " in the data directory")
  private String store;

  @Mixin private S3Options s3;

  @Option(
      names = "--no-store",
      description =
          "Run without an object store until a later start gives --store: no backups are taken, and"
              + " the log is not trimmed.")
  private boolean noStore;

  @Option(
      names = "--backup-every",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "The interval between backups. Default: the previous value, initially 6h")
  private Duration backupEvery;

  @Option(
      names = "--log-history",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "The log's minimum retention; a namespace can be restored to any time within this period."
              + " Default: the previous value, initially 24h")
  private Duration logHistory;

  @Option(
      names = "--from-backup",
      paramLabel = "URL",
      converter = StoreUrlText.class,
      description =
          "Create the cluster from this backup, or from the newest backup in this store. The data"
              + " directory must not hold a cluster yet.")
  private String fromBackup;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  LocalBackupConfig config() {
    try {
      return new LocalBackupConfig(
          s3.store(Optional.ofNullable(store)),
          noStore,
          Optional.ofNullable(backupEvery),
          Optional.ofNullable(logHistory),
          Optional.ofNullable(fromBackup));
    } catch (ClusterFailure e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }
}
