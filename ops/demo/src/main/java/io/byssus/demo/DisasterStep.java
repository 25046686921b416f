package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.backups.BackupDescription;
import io.byssus.client.backups.RestoreSettings;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationProgress;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.model.ByteCount;
import java.io.IOException;
import java.time.Duration;
import java.util.TreeSet;

/** Backs a cluster up, destroys everything except the object store, and restores the cluster. */
final class DisasterStep {
  private static final Duration KEEP = Duration.ofDays(1);

  private final DemoScreen screen;
  private final ClusterProcesses cluster;
  private OperationProgress last;
  private long lastChangeNanos;

  DisasterStep(DemoScreen screen, ClusterProcesses cluster) {
    this.screen = screen;
    this.cluster = cluster;
  }

  /** Takes a backup and returns its URL. */
  String backUp(ByssusClient client) {
    long begin = System.nanoTime();
    OperationDescription ended = Patience.awaitSuccess(client, client.backups().create(KEEP));
    screen.measured("taking a backup", System.nanoTime() - begin);
    long number = Long.parseLong(ended.arguments().get("number"));
    BackupDescription backup =
        client.backups().list().stream()
            .filter(each -> each.number() == number)
            .findFirst()
            .orElseThrow(() -> new CheckFailed("backup " + number + " is not listed"));
    screen.line("backup %d has %s".formatted(number, ByteCount.show(backup.bytes())));
    return backup.url();
  }

  /** Kills every process and deletes its data. */
  void destroy() throws IOException {
    for (String node : cluster.nodes()) {
      cluster.destroy(node);
    }
    screen.line("killed, and data deleted: " + String.join(", ", new TreeSet<>(cluster.nodes())));
  }

  /** Starts the processes again, and returns when the restored cluster serves reads. */
  void restore(ByssusClient client, String backupUrl) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    StartStep.startProcesses(cluster);
    screen.line("byssus admin init --from-backup " + backupUrl);
    String id = client.backups().restoreCluster(RestoreSettings.of(backupUrl), this::show);
    cluster.awaitServing(cluster.nodes(), Patience.STILL);
    long nanos = System.nanoTime() - begin;
    screen.measured("starting the processes and restoring the cluster", nanos);
    screen.line(
        "ready after %s, with the new cluster id %s".formatted(DemoScreen.seconds(nanos), id));
  }

  /** Prints each step of the restore, and fails the demo if the restore makes no progress. */
  private void show(OperationProgress progress) {
    if (last == null || !last.step().equals(progress.step())) {
      screen.line("  " + progress.step());
    }
    if (!progress.equals(last)) {
      last = progress;
      lastChangeNanos = System.nanoTime();
    } else if (System.nanoTime() - lastChangeNanos > Patience.STILL.toNanos()) {
      throw new CheckFailed("the restore makes no progress: " + progress.step());
    }
  }
}
