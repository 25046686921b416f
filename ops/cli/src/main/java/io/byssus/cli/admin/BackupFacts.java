package io.byssus.cli.admin;

import io.byssus.cli.core.TransferProgress;
import io.byssus.client.backups.BackupDescription;
import io.byssus.client.backups.BackupStatus;
import io.byssus.model.ByteCount;
import io.byssus.runtime.config.DurationText;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** The lines of {@code byssus status} about the last backup and the log's size. */
final class BackupFacts {
  private BackupFacts() {}

  static List<String> of(BackupStatus status) {
    List<String> facts = new ArrayList<>();
    status
        .storeUrl()
        .ifPresent(
            url ->
                facts.add(
                    "last backup: %s (store %s)"
                        .formatted(
                            status.lastBackup().map(BackupFacts::describe).orElse("none yet"),
                            url)));
    // A log is never empty, so 0 means that it has not been measured.
    if (status.logRecords() > 0) {
      facts.add("log, as last measured: " + describeLog(status));
    }
    return facts;
  }

  private static String describe(BackupDescription backup) {
    return "number %d, started %s, %s"
        .formatted(
            backup.number(),
            backup.started().truncatedTo(ChronoUnit.SECONDS),
            ByteCount.show(backup.bytes()));
  }

  private static String describeLog(BackupStatus status) {
    StringBuilder text = new StringBuilder(TransferProgress.records(status.logRecords()));
    status.logBytes().ifPresent(bytes -> text.append(", ").append(ByteCount.show(bytes)));
    if (status.storeUrl().isPresent()) {
      text.append(
          "; %s trimmed, log-history %s"
              .formatted(
                  TransferProgress.records(status.trimmedRecords()),
                  DurationText.write(status.logHistory())));
    }
    return text.toString();
  }
}
