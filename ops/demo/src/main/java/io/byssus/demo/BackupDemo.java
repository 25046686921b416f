package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.Namespace;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The demo of backups: the log is trimmed, a namespace is restored after a mistake, and the whole
 * cluster is restored after the loss of every disk.
 */
final class BackupDemo {
  static final int STEPS = 7;

  private static final int SERVERS = 2;
  private static final String STORE = "store";
  private static final String PLACES = "places";
  private static final String RESTORED = "places-restored";
  private static final Duration BACKUP_EVERY = Duration.ofSeconds(4);
  private static final Duration LOG_HISTORY = Duration.ofSeconds(12);

  private BackupDemo() {}

  /**
   * Runs the demo, and removes its processes and files.
   *
   * @param main the main class that runs the roles
   * @param temporary the directory for temporary files
   * @throws CheckFailed if an operation fails or a record differs
   */
  static void run(DemoScreen screen, String main, Path temporary)
      throws IOException, InterruptedException {
    new DemoCluster(screen, main, temporary)
        .run(BackupDemo::configure, (cluster, folder) -> steps(screen, cluster, folder));
  }

  private static ProcessesConfig configure(ProcessesConfig usual) {
    return usual
        .withNodes(1, SERVERS, 1)
        .withStore(Map.of("url", storeUrl(usual.directory())))
        .withBackups(BACKUP_EVERY, LOG_HISTORY)
        .withSetting(NodeRole.CONTROL_PLANE, "backup-keep", LOG_HISTORY.toSeconds() + "s");
  }

  private static String storeUrl(Path folder) {
    return folder.resolve(STORE).toUri().toString();
  }

  private static void steps(DemoScreen screen, ClusterProcesses cluster, Path folder)
      throws IOException, InterruptedException {
    screen.step("Start a cluster with a directory as its object store");
    Files.createDirectory(folder.resolve(STORE));
    new StartStep(screen).start(cluster, SERVERS);
    screen.line(
        "backup-every is %d s and log-history is %d s; the defaults are 6 h and 24 h"
            .formatted(BACKUP_EVERY.toSeconds(), LOG_HISTORY.toSeconds()));

    ReadBackStep readBack = new ReadBackStep(screen);
    DisasterStep disaster = new DisasterStep(screen, cluster);
    List<Row> beforeMistake;
    List<Row> afterMistake;
    String backupUrl;
    try (ByssusClient client = Patience.client(cluster.addresses(NodeRole.DISPATCHER))) {
      client.admin().createNamespace(PLACES);
      Namespace places = client.namespace(PLACES);

      screen.step("Load a file of the world's cities and towns (GeoNames, CC BY 4.0)");
      List<Row> rows = Places.load().inFileOrder();
      new LoadStep(screen).load(rows, places);

      screen.step("Overwrite every record after each backup, until the log has been trimmed");
      beforeMistake = new TrimStep(screen, client, storeUrl(folder)).run(rows, places);

      screen.step("Make a mistake, and restore the namespace as it was before");
      afterMistake = new MistakeStep(screen, client).run(beforeMistake, places, RESTORED);
      readBack.compareNamespace(beforeMistake, client.namespace(RESTORED), "as before the mistake");

      screen.step("Take a backup, then destroy Kafka and every data directory");
      backupUrl = disaster.backUp(client);
    }
    disaster.destroy();

    screen.step("Start empty processes, and restore the cluster (admin init --from-backup)");
    try (ByssusClient client = Patience.client(cluster.addresses(NodeRole.DISPATCHER))) {
      disaster.restore(client, backupUrl);

      screen.step("Compare every record with its value before the disaster");
      readBack.compareNamespace(afterMistake, client.namespace(PLACES), "after the disaster");
      readBack.compareNamespace(beforeMistake, client.namespace(RESTORED), "after the disaster");
    }
  }
}
