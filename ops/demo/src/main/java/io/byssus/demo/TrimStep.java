package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.Namespace;
import io.byssus.client.StreamedWriter;
import io.byssus.client.backups.BackupDescription;
import io.byssus.client.backups.BackupStatus;
import io.byssus.model.ByteCount;
import io.byssus.runtime.Await;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Overwrites every record until the log has been trimmed, and prints the log and store sizes. */
final class TrimStep {
  private static final int IN_FLIGHT = 8_192;
  private static final int MAX_REVISIONS = 30;

  /**
   * The step ends when as many records have been trimmed as the log had received at this revision.
   * That number must be measured, because a log record holds a varying number of writes.
   */
  private static final int MEASURED_REVISION = 3;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final String COLUMNS = "%9s  %14s  %9s  %9s  %9s  %9s";

  private final DemoScreen screen;
  private final ByssusClient client;
  private final String storeUrl;

  TrimStep(DemoScreen screen, ByssusClient client, String storeUrl) {
    this.screen = screen;
    this.client = client;
    this.storeUrl = storeUrl;
  }

  /** Returns the rows as they were last written. */
  List<Row> run(List<Row> loaded, Namespace namespace) throws IOException, InterruptedException {
    screen.line(
        COLUMNS.formatted("WRITES", "LOG RECORDS", "TRIMMED", "LOG SIZE", "STORE", "BACKUP"));
    long begin = System.nanoTime();
    BackupStatus status = client.backups().status();
    long goal = 0;
    for (int revision = 2; revision <= MAX_REVISIONS; revision++) {
      List<Row> rows = revise(loaded, revision);
      write(rows, namespace);
      status = awaitBackupAfter(lastBackup(status));
      print((long) revision * rows.size(), status);
      if (revision >= MEASURED_REVISION && goal == 0) {
        goal = status.trimmedRecords() + status.logRecords();
      }
      if (goal > 0 && status.trimmedRecords() >= goal) {
        screen.measured("overwriting until the log was trimmed", System.nanoTime() - begin);
        screen.checked("records trimmed from the log", status.trimmedRecords());
        screen.line("the control plane measures the log periodically, so its figures lag");
        return rows;
      }
    }
    throw new CheckFailed("the log was not trimmed: " + status.findings());
  }

  /** Adds a field to each JSON value, so that a restore of an older value is detected. */
  private static List<Row> revise(List<Row> rows, int revision) {
    String prefix = "{\"revision\":" + revision + ",";
    return rows.stream()
        .map(
            row ->
                new Row(
                    row.key(),
                    (prefix + row.valueUtf8().substring(1)).getBytes(StandardCharsets.UTF_8)))
        .toList();
  }

  private static void write(List<Row> rows, Namespace namespace) throws InterruptedException {
    Flight flight = new Flight(IN_FLIGHT, new Latencies());
    try (StreamedWriter writer = namespace.writer()) {
      for (Row row : rows) {
        flight.launch(() -> writer.put(row.key(), row.value()), result -> {});
      }
      flight.land();
    }
  }

  private BackupStatus awaitBackupAfter(long number) throws InterruptedException {
    BackupStatus status =
        Await.value(
            Patience.STILL, POLL_INTERVAL, client.backups()::status, s -> lastBackup(s) > number);
    if (lastBackup(status) <= number) {
      throw new CheckFailed("timed out waiting for a scheduled backup: " + status.findings());
    }
    return status;
  }

  private static long lastBackup(BackupStatus status) {
    return status.lastBackup().map(BackupDescription::number).orElse(0L);
  }

  private void print(long writes, BackupStatus status) throws IOException {
    screen.line(
        COLUMNS.formatted(
            "%,d".formatted(writes),
            "%,d".formatted(status.logRecords()),
            "%,d".formatted(status.trimmedRecords()),
            status.logBytes().isPresent() ? ByteCount.show(status.logBytes().getAsLong()) : "-",
            ByteCount.show(storeBytes()),
            lastBackup(status)));
  }

  private long storeBytes() throws IOException {
    try (ObjectStore store = StoreConfig.of(storeUrl).open()) {
      String folder = client.admin().describeCluster().id() + "/";
      return store.list(folder).values().stream().mapToLong(Long::longValue).sum();
    }
  }
}
