package io.byssus.client.backups;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of backups and log trimming. The log's figures are those of the last measurement.
 *
 * @param storeUrl the URL of the object store; empty if the cluster has none
 * @param lastBackup the newest complete backup; empty if there is none
 * @param logHistory the minimum time for which the log keeps a record
 * @param logRecords the number of records in the log
 * @param trimmedRecords the number of records that were trimmed from the log
 * @param logBytes the size of one copy of the log in Kafka; empty if it is unknown
 * @param findings what prevents backups or trimming
 */
public record BackupStatus(
    Optional<String> storeUrl,
    Optional<BackupDescription> lastBackup,
    Duration logHistory,
    long logRecords,
    long trimmedRecords,
    OptionalLong logBytes,
    List<Finding> findings) {
  /** Copies the list. */
  public BackupStatus {
    findings = List.copyOf(findings);
  }

  /**
   * Something that prevents backups or trimming.
   *
   * @param kind one of {@code no-store}, {@code upgrade-not-finished}, {@code store-unavailable},
   *     {@code snapshot-failed}, {@code object-damaged}, {@code backup-overdue}, {@code
   *     floor-held}, {@code trim-failed}, {@code definitions-frozen}, {@code not-taken-over},
   *     {@code fenced} and {@code backup-unrestorable}; later releases may add kinds
   * @param message the affected shards, the cause and the next step
   * @param needsAction whether an operator must act; otherwise the state is configured or temporary
   */
  public record Finding(String kind, String message, boolean needsAction) {}
}
