package io.byssus.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.backups.BackupDescription;
import io.byssus.client.backups.BackupStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class BackupFactsTest {
  @Test
  void aClusterWithoutAStoreHasOnlyTheLogsSize() {
    assertEquals(
        List.of("log, as last measured: 1,500 records, 2.0 KiB"),
        facts(Optional.empty(), Optional.empty()));
  }

  @Test
  void aClusterWithAStoreHasItsLastBackup() {
    Instant started = Instant.parse("2026-11-22T12:00:00.5Z");
    var last =
        new BackupDescription(
            7,
            "",
            started,
            Optional.of(started),
            Optional.of(started),
            true,
            5L << 30,
            0,
            Optional.empty());
    assertEquals(
        List.of(
            "last backup: number 7, started 2026-11-22T12:00:00Z, 5.0 GiB (store s3://b/p)",
            "log, as last measured: 1,500 records, 2.0 KiB; 30 records trimmed, log-history 1d"),
        facts(Optional.of("s3://b/p"), Optional.of(last)));
  }

  private static List<String> facts(Optional<String> store, Optional<BackupDescription> last) {
    return BackupFacts.of(
        new BackupStatus(
            store, last, Duration.ofDays(1), 1_500, 30, OptionalLong.of(2_048), List.of()));
  }
}
