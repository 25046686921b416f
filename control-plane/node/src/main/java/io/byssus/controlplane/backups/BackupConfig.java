package io.byssus.controlplane.backups;

import io.byssus.runtime.config.Section;
import io.byssus.snapshots.StoreConfig;
import java.time.Duration;
import java.util.Optional;

/**
 * The control plane's settings for backups and log trimming.
 *
 * @param store the object store; without one, nothing is backed up or trimmed
 * @param every the period of scheduled backups
 * @param keep how long a backup is kept by default
 * @param logHistory how long the log keeps a record at least
 * @param deadLettersKeep how long the log's dead-letter topic keeps a record
 */
public record BackupConfig(
    Optional<StoreConfig> store,
    Duration every,
    Duration keep,
    Duration logHistory,
    Duration deadLettersKeep) {
  /** The default settings, which have no store. */
  public static final BackupConfig DEFAULT =
      new BackupConfig(
          Optional.empty(),
          Duration.ofHours(6),
          Duration.ofDays(3),
          Duration.ofHours(24),
          Duration.ofDays(30));

  private static final Duration MIN = Duration.ofSeconds(1);
  private static final Duration MAX = Duration.ofDays(3_650);

  /** Reads the settings from the top level of a configuration file. */
  public static BackupConfig read(Section file) {
    return new BackupConfig(
        StoreConfig.read(file),
        file.duration("backup-every", MIN, MAX)
            .about("the time between scheduled backups, if a store is configured")
            .orElse(DEFAULT.every),
        file.duration("backup-keep", MIN, MAX)
            .about("how long a backup is kept; the newest complete backup is always kept")
            .orElse(DEFAULT.keep),
        file.duration("log-history", MIN, MAX)
            .about(
                "the minimum time that the log keeps a record; a namespace can be restored to any"
                    + " time within this period")
            .orElse(DEFAULT.logHistory),
        file.duration("dead-letters-keep", MIN, MAX)
            .about("how long undecodable log records are kept, if a store is configured")
            .orElse(DEFAULT.deadLettersKeep));
  }

  /** The period of scheduled backups, or a limit if that is shorter. */
  Duration everyOrAtMost(Duration limit) {
    return every.compareTo(limit) < 0 ? every : limit;
  }
}
