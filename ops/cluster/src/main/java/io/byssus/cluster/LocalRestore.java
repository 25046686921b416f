package io.byssus.cluster;

import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.proto.admin.v1.BackupServiceGrpc;
import io.byssus.proto.admin.v1.InitClusterRequest;
import io.byssus.proto.admin.v1.RestoreClusterRequest;
import io.byssus.proto.admin.v1.RestoreClusterResponse;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.runtime.Await;
import io.byssus.runtime.DataDirectory;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The restore of a local cluster from a backup. It is saved in the data directory until it has
 * finished, so that the next start continues it instead of initialising an empty cluster.
 *
 * @param requestId identifies the restore to the control plane
 * @param url the URL of exactly one backup
 * @param shards the new cluster's number of shards
 */
record LocalRestore(String requestId, String url, int shards) {
  private static final String FILE = "local-restore.properties";
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /**
   * Returns the directory's unfinished restore, or else the requested one.
   *
   * @throws ClusterFailure if a restore is requested and the directory already has a cluster
   */
  static Optional<LocalRestore> settle(DataDirectory directory, LocalClusterConfig asked)
      throws IOException {
    Optional<String> wanted = asked.backups().fromBackup();
    Optional<LocalRestore> unfinished =
        PropertiesFile.read(directory, FILE).map(LocalRestore::parse);
    if (wanted.isEmpty()) {
      return unfinished;
    }
    if (unfinished.isPresent()) {
      if (!unfinished.get().isNamedBy(BackupUrl.parse(wanted.get()))) {
        throw new ClusterFailure(
            ("%s holds an unfinished restore of %s. Omit --from-backup to continue it, or choose"
                    + " another directory with --data")
                .formatted(asked.data(), unfinished.get().url));
      }
      return unfinished;
    }
    if (LocalShape.existsIn(directory)) {
      throw new ClusterFailure(
          ("--from-backup creates a new cluster, but %s already holds one. Omit --from-backup to"
                  + " start that cluster, or choose another directory with --data")
              .formatted(asked.data()));
    }
    LocalRestore restore = find(BackupUrl.parse(wanted.get()), asked);
    Properties saved = new Properties();
    saved.setProperty("request-id", restore.requestId);
    saved.setProperty("url", restore.url);
    saved.setProperty("shards", Integer.toString(restore.shards));
    PropertiesFile.write(directory, FILE, saved);
    return Optional.of(restore);
  }

  private boolean isNamedBy(BackupUrl other) {
    BackupUrl own = BackupUrl.parse(url);
    return StoreConfig.of(other.store()).url().equals(own.store())
        && (other.clusterId().isEmpty() || other.clusterId().equals(own.clusterId()))
        && (other.number().isEmpty() || other.number().equals(own.number()));
  }

  private static LocalRestore parse(Properties saved) {
    return new LocalRestore(
        saved.getProperty("request-id"),
        saved.getProperty("url"),
        Integer.parseInt(saved.getProperty("shards")));
  }

  private static LocalRestore find(BackupUrl url, LocalClusterConfig asked) throws IOException {
    StoreConfig source =
        asked
            .backups()
            .store()
            .map(store -> store.withUrl(url.store()))
            .orElseGet(() -> StoreConfig.of(url.store()));
    try (ObjectStore store = source.open()) {
      BackupStore backups = url.backupsIn(store, "--from-backup");
      long number = url.number().orElse(backups.numbers().last());
      int inBackup = backups.read(number).getBackup().getSnapshotsCount();
      int shards = asked.shards().orElse(inBackup);
      if (shards % inBackup != 0) {
        throw new ClusterFailure(
            "the backup has %d shards; omit --shards, or give a multiple of that"
                .formatted(inBackup));
      }
      return new LocalRestore(UUID.randomUUID().toString(), backups.url(number), shards);
    } catch (DamagedObjectException e) {
      throw new ClusterFailure(
          "%s; restore another backup, which 'byssus backup list --store %s' shows"
              .formatted(e.getMessage(), url.store()));
    }
  }

  /** Initialises the cluster from the backup, and waits until every shard serves reads. */
  void run(
      DataDirectory directory,
      ControlPlaneClient client,
      InitClusterRequest settings,
      Consumer<String> progress)
      throws IOException, InterruptedException {
    RestoreClusterRequest request =
        RestoreClusterRequest.newBuilder()
            .setRequestId(requestId)
            .setBackupUrl(url)
            .setShardCount(shards)
            .setClusterName(settings.getClusterName())
            .setReplicationFactor(settings.getReplicationFactor())
            .setExpectedServers(settings.getExpectedServers())
            .setLogReplicationFactor(settings.getLogReplicationFactor())
            .build();
    String shown = "";
    progress.accept("backup " + url + " to be restored");
    while (true) {
      RestoreClusterResponse response =
          client.call(
              CALL_TIMEOUT, to -> BackupServiceGrpc.newBlockingStub(to).restoreCluster(request));
      if (response.getDone()) {
        Files.delete(directory.resolve(FILE));
        return;
      }
      String step = describe(response.getProgress());
      if (!step.equals(shown)) {
        progress.accept(step);
        shown = step;
      }
      Await.pause(POLL_INTERVAL);
    }
  }

  /** What is restored and what is lost. The embedded Kafka broker is new, so it has no old log. */
  String report() {
    return ("backup %s is restored. Writes and administrative changes since that backup are not"
            + " restored.")
        .formatted(url);
  }

  /** In steps of 10 %, because each change is printed on a line of its own. */
  private static String describe(OperationProgress progress) {
    long tenths = progress.getTotal() == 0 ? 0 : 10 * progress.getDone() / progress.getTotal();
    // The caller prints "waiting for" before each step.
    String step = ("the restore: " + progress.getStep()).replaceFirst(".*waiting for ", "");
    return step + (tenths == 0 ? "" : ", " + 10 * tenths + " %");
  }
}
