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
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.runtime.kafka.Topics;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.SnapshotStore;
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
 */
final class ClusterRestore {
  private final LeaderTerm term;
  private final StoreConfig storeConfig;
  private final ObjectStore store;
  private final LogProvisioner kafka;
  private final Path buffer;
  private final IntSupplier commonFormat;
  private volatile Optional<Job> job = Optional.empty();

  private static final class Job {
    final RestoreClusterRequest request;
    final String clusterId;
    volatile OperationProgress progress =
        OperationProgress.newBuilder().setStep("reading the backup").build();
    volatile Optional<ByssusException> failure = Optional.empty();

    Job(RestoreClusterRequest request, String clusterId) {
      this.request = request;
      this.clusterId = clusterId;
    }
  }

  /**
   * Prepares for requests.
   *
   * @param buffer a local file that holds one object at a time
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
    Optional<Job> joined = job.filter(running -> running.request.equals(wanted));
    // Derived, so that a new leader continues the same copy, and no caller can name a cluster.
    byte[] name = ("restore " + request.getRequestId()).getBytes(StandardCharsets.UTF_8);
    String clusterId =
        joined.map(running -> running.clusterId).orElse(UUID.nameUUIDFromBytes(name).toString());
    RestoreClusterResponse.Builder response =
        RestoreClusterResponse.newBuilder().setClusterId(clusterId);
    ClusterImage image = term.state().image();
    if (image.cluster().isPresent()) {
      if (!image.clusterId().equals(clusterId)) {
        throw LogSwitch.alreadyInitialised();
      }
      OperationProgress ready = new ReplicaReports(image, term.reports()).ready();
      return response
          .setDone(ready.getDone() == ready.getTotal())
          .setProgress(
              image.shards().isEmpty() ? ready.toBuilder().setStep(awaited(image)).build() : ready)
          .build();
    }
    Job current = joined.orElseGet(() -> new Job(wanted, clusterId));
    Optional<ByssusException> failure = current.failure;
    job = failure.isPresent() ? Optional.empty() : Optional.of(current);
    if (failure.isPresent()) {
      throw failure.get();
    }
    return response.setProgress(current.progress).build();
  }

  private static String awaited(ClusterImage image) {
    return image.logReady()
        ? "waiting for %d servers to register"
            .formatted(image.cluster().orElseThrow().getExpectedServers())
        : "creating the log";
  }

  void turn(ControlPlaneState state) throws InterruptedException {
    Optional<Job> due =
        job.filter(each -> each.failure.isEmpty() && state.image().cluster().isEmpty());
    if (due.isEmpty()) {
      return;
    }
    try {
      run(due.get());
    } catch (ByssusException e) {
      due.get().failure = Optional.of(e);
    } catch (DamagedObjectException e) {
      fail(due.get(), ErrorCode.BACKUP_DAMAGED, e, "restore another backup");
    } catch (IOException e) {
      fail(due.get(), ErrorCode.STORE_UNAVAILABLE, e, "check the URL and the store, and try again");
    } catch (KafkaException e) {
      fail(due.get(), ErrorCode.LOG_UNAVAILABLE, e, "check Kafka, and try again");
    } catch (RuntimeException e) {
      fail(due.get(), ErrorCode.INTERNAL_FAULT, e, "the control plane's log has the details");
      throw e;
    }
  }

  private void fail(Job failed, ErrorCode code, Exception cause, String advice) {
    String leftOver =
        failed.progress.getTotal() == 0
            ? ""
            : " (the partial copy %s/%s can be deleted)".formatted(store.url(), failed.clusterId);
    failed.failure =
        Optional.of(
            new ByssusException(
                code,
                "the cluster is not initialised: %s; %s%s"
                    .formatted(cause.getMessage(), advice, leftOver),
                cause));
  }

  private void run(Job running) throws IOException, InterruptedException {
    BackupUrl url = BackupUrl.parse(running.request.getBackupUrl());
    try (ObjectStore opened = storeConfig.withUrl(url.store()).open()) {
      BackupStore source = url.backupsIn(opened, "backup_url");
      NavigableSet<Long> numbers = source.numbers();
      if (!numbers.contains(url.number().orElse(numbers.last()))) {
        throw ByssusException.invalid(
            "backup_url", "must name an existing backup; that cluster has the backups " + numbers);
      }
      BackupFile file = source.read(url.number().orElse(numbers.last()));
      RestoreClusterCommand.Builder command =
          RestoreClusterCommand.newBuilder()
              .setCluster(examine(running, file.getState().getMap().getCluster()))
              .setIncarnation(lastIncarnation(source, opened, store) + 1)
              .setBackup(file.getBackup())
              .setState(file.getState());
      ControlCommand.Builder restore = ControlCommand.newBuilder().setRestoreCluster(command);
      term.requireAccepted(restore);
      copy(running, source, file.getBackup().getSnapshotsList());
      term.submit(restore);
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
  private InitClusterCommand examine(Job running, Cluster old) throws InterruptedException {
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
            .setShardCount(old.getShardCount())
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

  private void copy(Job running, BackupStore source, List<ShardSnapshot> snapshots)
      throws IOException {
    running.progress =
        OperationProgress.newBuilder()
            .setStep("copying the backup")
            .setUnit("bytes")
            .setTotal(snapshots.stream().mapToLong(ShardSnapshot::getBytes).sum())
            .build();
    Progress observer =
        bytes -> {
          if (!term.isActive() || job.orElse(null) != running) {
            throw new ByssusException(ErrorCode.NOT_LEADER, "the restore no longer runs here");
          }
          running.progress =
              running.progress.toBuilder().setDone(running.progress.getDone() + bytes).build();
        };
    for (ShardSnapshot snapshot : snapshots) {
      SnapshotStore target = new SnapshotStore(store, running.clusterId, snapshot.getShard());
      source.shard(snapshot.getShard()).copyTo(target, snapshot, buffer, observer);
    }
  }
}
