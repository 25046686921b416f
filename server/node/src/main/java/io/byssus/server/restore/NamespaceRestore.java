package io.byssus.server.restore;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.DamagedObject;
import io.byssus.proto.internal.v1.FindSnapshotsRequest;
import io.byssus.proto.internal.v1.FindSnapshotsResponse;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.server.loads.LoadBuild;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.LoadStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.RetryingStore;
import io.byssus.snapshots.SnapshotStore;
import io.byssus.snapshots.StoreConfig;
import io.byssus.storage.InvalidLoadException;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.PendingLoad;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardCopy;
import io.byssus.storage.ShardIdentity;
import io.byssus.wal.Replayer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * One run of a {@code restore-namespace} operation. For each shard in turn, it downloads a
 * snapshot, replays the log up to the restored time, and writes the records into the new namespace.
 * The snapshot's files cannot be reused, because the new namespace's id changes the shard of every
 * key.
 *
 * <p>The work directory holds one shard at a time. The operation stores the number of finished
 * shards, so after a server has stopped, the next run skips them.
 */
final class NamespaceRestore {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The time that a record may take from its append time until consumers can read it. */
  private static final Duration COMMIT_DELAY = Duration.ofSeconds(2);

  /** If the operation has ended, the next heartbeat cancels the retries. */
  private static final Set<ErrorCode> RETRIED =
      EnumSet.of(
          ErrorCode.CONTROL_PLANE_UNAVAILABLE,
          ErrorCode.CLUSTER_NOT_READY,
          ErrorCode.LOG_UNAVAILABLE,
          ErrorCode.OVERLOADED,
          ErrorCode.SHUTTING_DOWN,
          ErrorCode.NOT_FOUND_IN_CLUSTER);

  private static final Progress UNTIL_CANCELLED =
      bytes -> {
        if (Thread.currentThread().isInterrupted()) {
          throw new InterruptedIOException("the restore was cancelled");
        }
      };

  private final Dependencies server;
  private final Operation operation;
  private final WorkDirectory work;
  private volatile Optional<DamagedObject> damaged = Optional.empty();
  private RestoreRequest request;
  private RestoreProgress progress;

  /** The parts of the server that a restore uses. */
  record Dependencies(
      Path directory,
      Supplier<ClusterImage> map,
      ControlPlaneClient controlPlane,
      Optional<Path> tls,
      Optional<ObjectStore> store,
      Optional<StoreConfig> storeConfig,
      KafkaClients kafka,
      NodeStorage storage,
      LongSupplier room,
      Clock clock) {}

  NamespaceRestore(Dependencies server, Operation operation) {
    this.server = server;
    this.operation = operation;
    this.work = new WorkDirectory(server.directory, operation.getNodeId(), server.room);
  }

  /** Restores all shards, and returns the operation's result. */
  String run(Consumer<OperationProgress> listener) throws InterruptedException {
    request = RestoreRequest.of(operation);
    Cluster cluster =
        Await.present(
                Await.FOREVER,
                POLL_INTERVAL,
                () -> server.map.get().cluster().filter(Cluster::hasLog))
            .orElseThrow();
    int first = Math.toIntExact(operation.getProgress().getDone());
    int shards = cluster.getShardCount();
    progress = new RestoreProgress(first, shards, listener);
    try (RestoreWriter writer =
        new RestoreWriter(request, server.map, server.tls, server.clock, progress)) {
      writer.checkNamespace();
      if (request.url().isPresent()) {
        // An ancestor can have fewer shards.
        shards =
            progress.retry(
                "reading the backup",
                () -> inEarlier(first, (files, backup) -> backup.getSnapshotsCount()));
        progress.total(shards);
      }
      for (int shard = first; shard < shards; shard++) {
        restore(shard, writer);
        progress.shardDone();
      }
      writer.checkNamespace();
    } catch (RuntimeException e) {
      throw withNextStep(e);
    }
    return "Restored %s of namespace '%s' %s into namespace '%s'.%s"
        .formatted(
            progress.records(),
            request.namespace(),
            request.source(),
            request.into(),
            first == 0
                ? ""
                : " The count omits %d shard(s) that an earlier run restored.".formatted(first));
  }

  private RuntimeException withNextStep(RuntimeException failure) {
    ErrorCode code = failure instanceof ByssusException e ? e.code() : ErrorCode.INTERNAL_FAULT;
    if (code == ErrorCode.NAMESPACE_CHANGED) {
      // The name may belong to another namespace, which the operator must not delete.
      return failure;
    }
    return new ByssusException(
        code,
        "%s; namespace '%s' is incomplete and can be deleted"
            .formatted(
                failure.getMessage() == null ? failure : failure.getMessage(), request.into()),
        failure);
  }

  private void restore(int shard, RestoreWriter writer) throws InterruptedException {
    Shard copy = progress.retry("downloading shard " + shard, () -> copy(shard));
    try {
      requireRecords(request, shard, copy);
      writer.write(shard, copy);
    } finally {
      work.clear();
    }
  }

  private Shard copy(int shard) throws IOException, InterruptedException {
    return work.attempt(
        () -> {
          Cluster cluster = download(shard);
          Shard copy = work.open(identity(cluster, shard), server.storage);
          if (request.at().isPresent()) {
            replay(cluster, shard, copy, request.at().get());
          }
          return copy;
        });
  }

  /**
   * Refuses a copy from which the namespace was removed. The control plane cannot rule this out,
   * because it dates a deletion by its own clock, and Kafka dates the drop.
   */
  static void requireRecords(RestoreRequest request, int shard, Shard copy) {
    if (copy.space().discarded().contains(request.namespaceId())) {
      throw new ByssusException(
          ErrorCode.BACKUP_DAMAGED,
          "the snapshot of shard %d was taken after namespace '%s' was purged; restore an earlier backup"
              .formatted(shard, request.namespace()));
    }
    if (copy.space().dropped().contains(request.namespaceId())) {
      throw new ByssusException(
          ErrorCode.NAMESPACE_NOT_FOUND,
          "shard %d had already removed namespace '%s' in the state %s; restore an earlier time or backup"
              .formatted(shard, request.namespace(), request.source()));
    }
  }

  /** Fills the work directory, and returns the cluster with the log that continues its content. */
  private Cluster download(int shard) throws IOException {
    if (request.url().isPresent()) {
      return downloadEarlier(shard);
    }
    FindSnapshotsResponse found = findSnapshots(shard);
    Cluster cluster =
        server
            .map
            .get()
            .cluster()
            .filter(known -> Math.max(1, known.getIncarnation()) == found.getIncarnation())
            .orElseThrow(() -> new IOException("this server's cluster map is out of date"));
    Files.createDirectories(server.directory);
    if (found.getSnapshotsCount() > 0) {
      ObjectStore retrying = retrying(server.store.orElseThrow(this::noStore), shard);
      download(new SnapshotStore(retrying, cluster.getClusterId(), shard), found.getSnapshots(0));
      ShardCopy.prepare(
          server.directory, identity(cluster, shard), found.getIncarnation(), server.storage);
    } else if (request.at().isEmpty()) {
      throw new ByssusException(
          ErrorCode.BACKUP_DAMAGED,
          "backup " + request.backup() + " has no snapshot of shard " + shard);
    }
    return cluster;
  }

  /** The catalog does not list an ancestor's backup, so its file names the snapshot. */
  private Cluster downloadEarlier(int shard) throws IOException {
    Cluster cluster = server.map.get().cluster().orElseThrow();
    Files.createDirectories(server.directory);
    return inEarlier(
        shard,
        (files, backup) -> {
          ShardSnapshot snapshot = backup.getSnapshots(shard);
          download(files.shard(shard), snapshot);
          ShardCopy.prepare(
              server.directory,
              identity(cluster, shard),
              snapshot.getIncarnation(),
              server.storage);
          return cluster;
        });
  }

  private interface BackupRead<T> {
    T run(BackupStore files, StoredBackup backup) throws IOException;
  }

  private <T> T inEarlier(int shard, BackupRead<T> read) throws IOException {
    BackupUrl url = BackupUrl.parse(request.url().orElseThrow());
    try (ObjectStore store =
        server.storeConfig.orElseThrow(this::noStore).withUrl(url.store()).open()) {
      BackupStore files = new BackupStore(retrying(store, shard), url.clusterId().orElseThrow());
      return read.run(files, files.read(url.number().orElseThrow()).getBackup());
    } catch (DamagedObjectException e) {
      throw new ByssusException(ErrorCode.BACKUP_DAMAGED, e.getMessage(), e);
    }
  }

  private ObjectStore retrying(ObjectStore store, int shard) {
    return RetryingStore.whileThrottled(
        store,
        (cause, attempts) ->
            progress.step("downloading shard " + shard + "; retrying: " + cause.getMessage()));
  }

  private FindSnapshotsResponse findSnapshots(int shard) throws IOException {
    FindSnapshotsRequest find =
        FindSnapshotsRequest.newBuilder().setShard(shard).setOperation(request.operation()).build();
    try {
      return server.controlPlane.call(
          CALL_TIMEOUT,
          channel -> ControlPlaneServiceGrpc.newBlockingStub(channel).findSnapshots(find));
    } catch (ByssusException e) {
      if (RETRIED.contains(e.code())) {
        throw new IOException(e.getMessage(), e);
      }
      throw e;
    }
  }

  private ByssusException noStore() {
    return new ByssusException(
        ErrorCode.NO_STORE,
        "server "
            + operation.getNodeId()
            + " cannot download snapshots: set store.url in its configuration");
  }

  private void download(SnapshotStore snapshots, ShardSnapshot snapshot) throws IOException {
    work.requireRoom(snapshot.getBytes());
    try {
      snapshots.download(snapshot, server.directory, UNTIL_CANCELLED);
      new DownloadedSnapshot(snapshot, server.directory).complete(server.storage, UNTIL_CANCELLED);
    } catch (DamagedObjectException e) {
      // An ancestor's objects have the same names as this cluster's copies of them.
      damaged =
          request.url().isPresent()
              ? Optional.empty()
              : Optional.of(
                  DamagedObject.newBuilder()
                      .setShard(snapshot.getShard())
                      .setObject(e.object())
                      .setCorrupt(e.isCorrupt())
                      .build());
      throw new ByssusException(ErrorCode.BACKUP_DAMAGED, e.getMessage(), e);
    }
  }

  private void replay(Cluster cluster, int shard, Shard copy, Instant until)
      throws IOException, InterruptedException {
    Instant committed = until.plus(COMMIT_DELAY);
    progress.step("waiting until " + committed + " by this server's clock");
    Await.until(Await.FOREVER, POLL_INTERVAL, () -> server.clock.instant().isAfter(committed));
    copy.loads().ignore(id -> id != request.namespaceId());
    replayUntilLoad(cluster, shard, copy, until);
    Optional<PendingLoad> load = copy.loads().awaited();
    if (load.isPresent()) {
      progress.step("building the loaded files of shard " + shard);
      build(cluster, shard, copy, load.get());
      replayUntilLoad(cluster, shard, copy, until);
    }
  }

  private void build(Cluster cluster, int shard, Shard copy, PendingLoad load) throws IOException {
    ObjectStore retrying = retrying(server.store.orElseThrow(this::noStore), shard);
    Path files = server.directory.resolve("load");
    try {
      var build =
          new LoadBuild(new LoadStore(retrying, cluster.getClusterId(), load.id()), load, shard);
      work.requireRoom(build.minDiskBytes());
      build.run(copy.loads(), files, server.storage, UNTIL_CANCELLED, UNTIL_CANCELLED);
    } catch (DamagedObjectException | InvalidLoadException e) {
      throw new ByssusException(
          ErrorCode.BACKUP_DAMAGED,
          e.getMessage() + "; restore a backup that began after the load, or a later time",
          e);
    }
  }

  private void replayUntilLoad(Cluster cluster, int shard, Shard copy, Instant until)
      throws IOException, InterruptedException {
    TimedReplay replay = new TimedReplay(shard, copy, until, server.room);
    try (Replayer replayer =
        new Replayer(server.kafka, cluster.getLog(), cluster.getShardCount(), 1)) {
      replayer.start(replay);
      replay.await(progress::step);
    }
  }

  private static ShardIdentity identity(Cluster cluster, int shard) {
    LogIdentity wal = cluster.getLog();
    return new ShardIdentity(
        cluster.getClusterId(), wal.getKafkaClusterId(), wal.getTopicId(), shard);
  }

  /** The object that made this restore fail. Thread-safe. */
  Optional<DamagedObject> damagedObject() {
    return damaged;
  }
}
