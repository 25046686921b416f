package io.byssus.controlplane.backups;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.LogSwitch;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.RestoreClusterRequest;
import io.byssus.proto.admin.v1.RestoreClusterResponse;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.InitClusterCommand;
import io.byssus.proto.internal.v1.RestoreClusterCommand;
import io.byssus.proto.internal.v1.RestorePlan;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.runtime.kafka.Topics;
import io.byssus.snapshots.BackupCopy;
import io.byssus.snapshots.BackupSplit;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.RetryingStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntSupplier;
import org.apache.kafka.common.KafkaException;

/**
 * Initialises a cluster from a backup. The objects are copied under a new cluster id, so that the
 * new cluster never deletes those of the old one, which may still be running. The cluster is
 * initialised only when every object has arrived with the right hash, so a failure changes nothing.
 *
 * <p>A {@link RestorePlan} in the Raft state lets every leader continue the copy, and gives all
 * attempts the same cluster id. The objects in the store are the only record of progress.
 */
final class ClusterRestore {
  private final LeaderTerm term;
  private final StoreConfig storeConfig;
  private final ObjectStore store;
  private final LogProvisioner kafka;
  private final Path buffer;
  private final IntSupplier commonFormat;
  private volatile Optional<RestoreJob> job = Optional.empty();

  /**
   * Prepares for requests.
   *
   * @param buffer a local directory for the objects that are being copied
   * @param commonFormat the highest cluster format that every process supports
   */
  ClusterRestore(
      LeaderTerm term,
      StoreConfig storeConfig,
      ObjectStore store,
      LogProvisioner kafka,
      Path buffer,
      IntSupplier commonFormat) {
    this.term = term;
    this.storeConfig = storeConfig;
    this.store = store;
    this.kafka = kafka;
    this.buffer = buffer;
    this.commonFormat = commonFormat;
  }

  /** Starts a restore or joins an equal one, and returns its progress. */
  synchronized RestoreClusterResponse poll(RestoreClusterRequest request) {
    if (request.getRequestId().length() < 16) {
      throw ByssusException.invalid("request_id", "must be a random UUID");
    }
    RestoreClusterRequest wanted = request.toBuilder().clearRequestId().build();
    // Derived, so that no caller can name a cluster.
    UUID caller =
        UUID.nameUUIDFromBytes(
            ("restore " + request.getRequestId()).getBytes(StandardCharsets.UTF_8));
    ControlPlaneState state = term.state();
    String clusterId =
        state
            .restore()
            .map(plan -> plan.getCluster().getClusterId())
            .or(() -> job.map(running -> running.clusterId))
            .orElse(caller.toString());
    RestoreClusterResponse.Builder response =
        RestoreClusterResponse.newBuilder().setClusterId(clusterId);
    ClusterImage image = state.image();
    if (image.cluster().isPresent()) {
      if (!image.clusterId().equals(clusterId)
          || state.restore().filter(plan -> !plan.getRequest().equals(wanted)).isPresent()) {
        throw LogSwitch.alreadyInitialised();
      }
      state.restore().ifPresent(plan -> response.setLogReplay(plan.getLogReplay()));
      OperationProgress ready = new ReplicaReports(image, term.reports()).ready();
      return response
          .setAlreadyRestored(!clusterId.equals(caller.toString()))
          .setDone(ready.getDone() == ready.getTotal())
          .setProgress(
              image.shards().isEmpty() ? ready.toBuilder().setStep(awaited(image)).build() : ready)
          .build();
    }
    RestoreJob current = job.orElse(null);
    if (current == null || !current.request.equals(wanted) || !current.join(caller)) {
      current = new RestoreJob(wanted, clusterId);
      current.join(caller);
    }
    Optional<ByssusException> failure = current.failure();
    job = failure.isPresent() ? Optional.empty() : Optional.of(current);
    if (failure.isPresent()) {
      throw failure.get();
    }
    return response.setProgress(current.progress()).build();
  }

  private static String awaited(ClusterImage image) {
    return image.logReady()
        ? "waiting for %d servers to register"
            .formatted(image.cluster().orElseThrow().getExpectedServers())
        : "creating the log";
  }

  void turn(ControlPlaneState state) throws InterruptedException {
    Optional<RestoreJob> due = state.image().cluster().isEmpty() ? due() : Optional.empty();
    if (due.isEmpty()) {
      return;
    }
    try {
      run(due.get());
    } catch (ByssusException e) {
      if (e.code() == ErrorCode.NOT_LEADER || e.code() == ErrorCode.CONTROL_PLANE_UNAVAILABLE) {
        throw e;
      }
      fail(due.get(), e);
    } catch (DamagedObjectException e) {
      fail(
          due.get(),
          ErrorCode.BACKUP_DAMAGED,
          e,
          "try again when the object is readable, or restore another backup");
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException("the member is stopping");
      }
      fail(due.get(), ErrorCode.STORE_UNAVAILABLE, e, "check the URL and the store, and try again");
    } catch (KafkaException e) {
      fail(due.get(), ErrorCode.LOG_UNAVAILABLE, e, "check Kafka, and try again");
    } catch (RuntimeException e) {
      fail(due.get(), ErrorCode.INTERNAL_FAULT, e, "the control plane's log has the details");
      throw e;
    }
  }

  /** The requested restore, or else the one that an earlier leader has left unfinished. */
  private synchronized Optional<RestoreJob> due() {
    if (job.isEmpty()) {
      job =
          activePlan()
              .map(plan -> new RestoreJob(plan.getRequest(), plan.getCluster().getClusterId()));
    }
    return job.filter(each -> each.failure().isEmpty());
  }

  private Optional<RestorePlan> activePlan() {
    return term.state().restore().filter(plan -> !plan.getStopped());
  }

  private void stopPlan() {
    activePlan()
        .ifPresent(
            plan ->
                term.submit(
                    ControlCommand.newBuilder().setPlanRestore(plan.toBuilder().setStopped(true))));
  }

  private void fail(RestoreJob failed, ErrorCode code, Exception cause, String advice) {
    String leftOver =
        term.state().restore().isEmpty()
            ? ""
            : " (the next attempt reuses the partial copy %s/%s)"
                .formatted(store.url(), failed.clusterId);
    fail(
        failed,
        new ByssusException(
            code,
            "the cluster is not initialised: %s; %s%s"
                .formatted(cause.getMessage(), advice, leftOver),
            cause));
  }

  /** The plan stops first, so that no leader continues a restore whose failure was reported. */
  private void fail(RestoreJob failed, ByssusException failure) {
    stopPlan();
    failed.fail(failure);
  }

  private void run(RestoreJob running) throws IOException, InterruptedException {
    RetryingStore.Listener retries =
        (cause, attempts) -> {
          requireCurrent(running);
          running.retrying(cause);
        };
    Optional<RestorePlan> resumed =
        activePlan().filter(plan -> plan.getRequest().equals(running.request));
    RestorePlan plan = resumed.isPresent() ? resumed.get() : plan(running, retries);
    BackupUrl url = BackupUrl.parse(plan.getBackupUrl());
    try (ObjectStore opened = storeConfig.withUrl(url.store()).open()) {
      ObjectStore from = RetryingStore.whileUnavailable(opened, retries);
      ObjectStore to = RetryingStore.whileUnavailable(store, retries);
      BackupStore source = new BackupStore(from, url.clusterId().orElseThrow());
      BackupFile file = source.read(url.number().orElseThrow());
      RestoreClusterCommand.Builder command =
          RestoreClusterCommand.newBuilder()
              .setCluster(plan.getCluster())
              .setIncarnation(lastIncarnation(source, from, to) + 1)
              .setSourceStore(opened.url())
              .setBackup(file.getBackup())
              .setState(file.getState());
      ControlCommand.Builder restore = ControlCommand.newBuilder().setRestoreCluster(command);
      term.requireAccepted(restore);
      List<ShardSnapshot> snapshots = file.getBackup().getSnapshotsList();
      running.start("copying the backup", "bytes", bytes(file.getBackup()));
      var target =
          new BackupSplit(
              new BackupStore(to, plan.getCluster().getClusterId()),
              plan.getCluster().getShardCount() / snapshots.size());
      Progress progress =
          units -> {
            requireCurrent(running);
            running.copied(units);
          };
      BackupCopy.run(source, target, snapshots, buffer, progress);
      TailResult tails =
          new TailCopy(kafka, source, target, file, running, progress).run(buffer, term.millis());
      StoredBackup copied = tails.file().getBackup();
      if (target.factor() > 1) {
        running.start(
            "copying the backup for the added shards",
            "bytes",
            (target.factor() - 1) * bytes(copied));
      }
      List<ShardSnapshot> origins = target.run(copied.getSnapshotsList(), buffer, progress);
      requireCurrent(running);
      term.submit(
          ControlCommand.newBuilder()
              .setPlanRestore(plan.toBuilder().setLogReplay(tails.report())));
      command
          .setBackup(copied.toBuilder().clearSnapshots().addAllSnapshots(origins))
          .setState(tails.file().getState());
      term.submit(restore.setRestoreCluster(command));
    }
  }

  private static long bytes(StoredBackup backup) {
    return backup.getSnapshotsList().stream().mapToLong(ShardSnapshot::getBytes).sum();
  }

  /** Checks a request, and commits its plan. A wrong address of either store fails here. */
  private RestorePlan plan(RestoreJob running, RetryingStore.Listener retries)
      throws IOException, InterruptedException {
    stopPlan();
    BackupUrl url = TailCopy.backupUrl(running.request.getBackupUrl());
    try (ObjectStore opened = storeConfig.withUrl(url.store()).open()) {
      BackupStore source =
          url.backupsIn(RetryingStore.whileThrottled(opened, retries), "backup_url");
      NavigableSet<Long> numbers = source.numbers();
      long number = url.number().orElse(numbers.last());
      if (!numbers.contains(number)) {
        throw ByssusException.invalid(
            "backup_url", "must name an existing backup; that cluster has the backups " + numbers);
      }
      RetryingStore.whileThrottled(store, retries).folders();
      RestorePlan plan =
          RestorePlan.newBuilder()
              .setRequest(running.request)
              .setBackupUrl(source.url(number))
              .setCluster(examine(running, source.read(number).getState().getMap().getCluster()))
              .build();
      term.submit(ControlCommand.newBuilder().setPlanRestore(plan));
      return plan;
    }
  }

  private void requireCurrent(RestoreJob running) {
    if (term.state().image().cluster().isPresent() || job.orElse(null) != running) {
      throw new ByssusException(ErrorCode.NOT_LEADER, "the restore no longer runs here");
    }
  }

  /**
   * Clients may hold positions and versions from a later log, or from an earlier restore. That
   * restore's backups are in the source's store or in this cluster's.
   */
  static int lastIncarnation(BackupStore source, ObjectStore sourceStore, ObjectStore own)
      throws IOException {
    List<BackupStore> clusters = new ArrayList<>(BackupStore.ofAllClusters(sourceStore));
    clusters.addAll(BackupStore.ofAllClusters(own));
    int last = 1;
    for (BackupStore cluster : clusters) {
      int damaged = 0;
      for (long number : cluster.numbers().descendingSet()) {
        try {
          Cluster stored = cluster.read(number).getState().getMap().getCluster();
          last = Math.max(last, LogSwitch.incarnation(stored) + damaged);
          break;
        } catch (IOException e) {
          // Another cluster may run a newer release, or deny access.
          if (cluster.clusterId().equals(source.clusterId())
              && !(e instanceof DamagedObjectException)) {
            throw e;
          }
          // Each replacement of the log is followed by a backup.
          damaged++;
        }
      }
    }
    return last;
  }

  /** Returns the new cluster's settings, after checking that Kafka can hold its log. */
  private InitClusterCommand examine(RestoreJob running, Cluster old) throws InterruptedException {
    int format = commonFormat.getAsInt();
    if (format < Formats.HIGHEST) {
      throw new ByssusException(
          ErrorCode.FORMAT_NOT_RAISED,
          "a process runs an older release or does not respond; upgrade or start it, and try"
              + " again");
    }
    RestoreClusterRequest request = running.request;
    int replicas =
        old.getWantedReplicas() == 0 ? old.getReplicationFactor() : old.getWantedReplicas();
    InitClusterCommand.Builder init =
        InitClusterCommand.newBuilder()
            .setClusterId(running.clusterId)
            .setClusterName(
                request.getClusterName().isEmpty() ? old.getName() : request.getClusterName())
            .setShardCount(BackupSplit.shardCount(request.getShardCount(), old.getShardCount()))
            .setReplicationFactor(
                request.getReplicationFactor() == 0 ? replicas : request.getReplicationFactor())
            .setExpectedServers(request.getExpectedServers())
            .setLogReplicationFactor(request.getLogReplicationFactor())
            .setLogFormatVersion(format);
    Cluster wanted = ControlPlaneStateMachine.wanted(init.build());
    try (Topics topics = kafka.topics(wanted)) {
      Optional<String> taken =
          topics.names().stream()
              .filter(name -> name.startsWith(wanted.getName() + "."))
              .filter(name -> Topics.isInternal(wanted.getName(), name))
              .findFirst();
      if (taken.isPresent()) {
        throw new ByssusException(
            ErrorCode.LOG_REFUSED,
            ("Kafka has the topic %s of a cluster named %s; restore under another cluster name, or"
                    + " use another Kafka cluster")
                .formatted(taken.get(), wanted.getName()));
      }
    }
    return init.setLogReplicationFactor(
            kafka.examine(wanted, request.getLimitLogReplicasToBrokers()))
        .build();
  }
}
