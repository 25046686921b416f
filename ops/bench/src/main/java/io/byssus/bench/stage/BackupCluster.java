package io.byssus.bench.stage;

import io.byssus.bench.load.Backlog;
import io.byssus.client.ByssusClient;
import io.byssus.client.Namespace;
import io.byssus.client.backups.BackupDescription;
import io.byssus.client.backups.BackupStatus;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ServerView;
import io.byssus.cluster.ThrowAwayFolder;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * A cluster with one server and a directory as its object store. For use by one thread.
 *
 * <p>The log is loaded before the namespace is created, because the first backup starts when a
 * namespace exists. Until then, a new server replays the log and no snapshot competes with it.
 */
public final class BackupCluster implements AutoCloseable {
  private static final String SERVER = "server-1";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration BACKUP_POLL_INTERVAL = Duration.ofMillis(500);

  private final Closing open = new Closing();
  private final int shards;
  private ClusterProcesses cluster;
  private ByssusClient client;
  private ObjectStore store;
  private String clusterId;
  private Map<Integer, Long> ends = Map.of();

  /**
   * How a new server built its replicas.
   *
   * @param time from its registration with the control plane until every replica had caught up
   * @param writes the writes that it applied from the log
   */
  public record Build(Duration time, long writes) {}

  private BackupCluster(int shards) {
    this.shards = shards;
  }

  static BackupCluster start(Stage stage, int shards) throws Exception {
    BackupCluster started = new BackupCluster(shards);
    try {
      started.open(Files.createDirectories(stage.newFolder("backups")), stage.main());
      return started;
    } catch (Exception e) {
      try (started) {
        throw e;
      }
    }
  }

  private void open(Path parent, String main) throws Exception {
    Path folder = open.add(ThrowAwayFolder.create(parent, "cluster-")).path();
    Path root = folder.resolve("store");
    cluster = OwnCluster.start(OwnCluster.config(folder, main).withStore(root), shards, open);
    store = open.add(StoreConfig.of(root.toUri().toString()).open());
    client = open.add(Clients.of(cluster.addresses(NodeRole.DISPATCHER), false));
    clusterId = client.admin().describeCluster().id();
  }

  /** Appends the writes directly to the log. Call it once. */
  public void load(Overwrites writes) {
    ends = writes.appendTo(new KafkaClients(cluster.address("kafka")), clusterId, shards);
  }

  /** Waits until the server has applied the loaded writes. */
  public void awaitCaughtUp() {
    try (ServerView view = new ServerView(cluster.address(SERVER))) {
      view.awaitCaughtUp(ends, TIMEOUT);
    }
  }

  /** Kills the server and deletes its data. */
  public void destroyServer() throws IOException {
    cluster.destroy(SERVER);
  }

  /** Starts an empty server in place of the destroyed one. The JVM's start is not timed. */
  public Build buildServer() throws IOException, InterruptedException {
    awaitServer(false);
    cluster.start(SERVER);
    awaitServer(true);
    long begin = System.nanoTime();
    awaitCaughtUp();
    Duration time = Duration.ofNanos(System.nanoTime() - begin);
    MetricsReader.Metrics metrics = new MetricsReader(cluster.metricsAddress(SERVER)).read();
    return new Build(time, (long) metrics.sum("byssus_replica_applied_total", "=\"write\""));
  }

  private void awaitServer(boolean up) throws InterruptedException {
    if (!Await.until(TIMEOUT, POLL_INTERVAL, () -> isServerUp() == up)) {
      throw new IllegalStateException(
          "timed out waiting for %s to be %s".formatted(SERVER, up ? "up" : "down"));
    }
  }

  private boolean isServerUp() {
    return client.admin().listNodes().stream().anyMatch(n -> n.id().equals(SERVER) && n.up());
  }

  /** Creates the namespace of the loaded writes, and waits for the first backup. */
  public BackupDescription takeFirstBackup() throws InterruptedException {
    client.admin().createNamespace(Backlog.NAME);
    BackupStatus status =
        Await.value(
            BACKUP_TIMEOUT,
            BACKUP_POLL_INTERVAL,
            client.backups()::status,
            now -> now.lastBackup().isPresent());
    return status
        .lastBackup()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "timed out waiting for the first backup: " + status.findings()));
  }

  /** Starts another backup. */
  public OperationDescription startBackup() {
    return client.backups().create();
  }

  /** Waits until a backup is stored. */
  public void await(OperationDescription backup) {
    OperationDescription ended = client.operations().await(backup.id(), now -> {});
    if (ended.state() != OperationState.SUCCEEDED) {
      throw new IllegalStateException("the backup failed: " + ended.error());
    }
  }

  /** The namespace of the loaded writes, after {@link #takeFirstBackup}. */
  public Namespace namespace() {
    return client.namespace(Backlog.NAME);
  }

  /** Lists the snapshot objects that are in the store now. */
  public StoredObjects objects() throws IOException {
    return new StoredObjects(store.list(clusterId + "/shards/"));
  }

  /** Ends the processes and deletes their files. */
  @Override
  public void close() throws Exception {
    open.close();
  }
}
