package io.byssus.controlplane.backups;

import com.google.common.collect.Lists;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.namespaces.PartCollector;
import io.byssus.controlplane.shards.ShardPlacement;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.LogSwitch;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.PoolReadiness;
import io.byssus.controlplane.state.RestoreRules;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.GetBackupStatusResponse;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.FindSnapshotsRequest;
import io.byssus.proto.internal.v1.FindSnapshotsResponse;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.runtime.Await;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Runs the leader's work with the object store, each kind on a thread of its own, so that a long
 * verification or a slow audit delays neither backups nor a recovery. Without a store it only
 * measures the log.
 */
public final class BackupTask implements LeaderTask {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

  private final LeaderTerm term;
  private final BackupConfig config;
  private final Optional<ObjectStore> store;
  private final StoreHealth health = new StoreHealth();
  private final LogTrimmer trimmer;
  private final Optional<StoreWork> work;

  private interface Turn {
    void run(ControlPlaneState state) throws IOException, InterruptedException;
  }

  /**
   * Creates the task.
   *
   * @param store the store of {@code config}, which stays open after the term
   * @param buffer a local directory for the objects that a restore is copying
   * @param commonFormat the highest cluster format that every process supports
   */
  public BackupTask(
      LeaderTerm term,
      BackupConfig config,
      Optional<ObjectStore> store,
      LogProvisioner kafka,
      Path buffer,
      IntSupplier commonFormat,
      BackupMetrics metrics) {
    this.term = term;
    this.config = config;
    this.store = store;
    this.trimmer = new LogTrimmer(term, config, kafka, health);
    SnapshotTasks tasks = new SnapshotTasks(term, config, metrics::snapshotFailed);
    this.work =
        store.map(
            opened -> {
              StoreConfig settings = config.store().orElseThrow();
              StoreFence fence = new StoreFence(term, config, opened, health);
              return new StoreWork(
                  tasks,
                  health,
                  new BackupScheduler(term, config, opened, tasks, health, fence),
                  new StoreAudit(opened, health, fence, config, term::nanos),
                  new BackupVerifier(term, opened, settings, health),
                  new LogRecovery(term, opened, kafka, tasks),
                  new ClusterRestore(term, settings, opened, kafka, buffer, commonFormat),
                  fence,
                  new TakeOver(term, settings, fence),
                  new EarlierBackups(term, settings, fence),
                  new EarlierBackupList(settings, term::nanos),
                  new PartCollector(opened, fence, term::nanos));
            });
  }

  @Override
  public List<Loop> loops() {
    Loop trimming = loop("log-trimmer", state -> state.image().logReady(), this::trim);
    return store.isEmpty()
        ? List.of(trimming)
        : List.of(
            trimming,
            loop("store-claims", StoreWork::isReady, this::claim),
            loop("backups", this::holdsStore, this::schedule),
            loop("backup-verifier", StoreWork::isReady, state -> work().verifier().turn(state)),
            loop("load-parts", this::holdsStore, state -> work().parts().turn(state)),
            loop("recovery", state -> true, this::recover),
            loop("ancestors", StoreWork::isReady, this::changeAncestors),
            loop("earlier-backups", state -> true, state -> work().earlierList().turn(state)));
  }

  private void claim(ControlPlaneState state) throws IOException {
    work().fence().turn(state, this::requireCurrentCatalog);
  }

  private boolean holdsStore(ControlPlaneState state) {
    return StoreWork.isReady(state) && work.filter(each -> each.fence().holds(state)).isPresent();
  }

  /** Whether this leader may be about to find that the cluster is a clone. */
  public boolean mayBeClone(ControlPlaneState state) {
    return work.filter(each -> each.fence().mayBeClone(state)).isPresent();
  }

  /** Why the cluster is fenced; empty if it is not. */
  Optional<String> fenced(ControlPlaneState state) {
    return work.flatMap(each -> each.fence().reason(state));
  }

  /** On one thread, so that a deletion does not run between the steps of a take-over. */
  private void changeAncestors(ControlPlaneState state) {
    work().takeOver().turn(state);
    if (holdsStore(state)) {
      work().earlier().turn(state);
    }
  }

  private void schedule(ControlPlaneState state) throws IOException {
    requireCurrentCatalog(state);
    work().scheduler().turn(state);
  }

  void requireCurrentCatalog(ControlPlaneState state) throws IOException {
    work().audit().requireCurrentCatalog(state.image().clusterId(), () -> term.state().catalog());
  }

  private void trim(ControlPlaneState state) throws IOException {
    boolean trims = holdsStore(state);
    trimmer.trimAndMeasure(state, trims);
    if (trims) {
      requireCurrentCatalog(state);
      trimmer.raiseFloors(state, work().audit(), term.task(ShardPlacement.class));
    }
  }

  private void recover(ControlPlaneState state) throws InterruptedException {
    if (!StoreWork.isReady(state)) {
      work().restore().turn(state);
    } else if (OperationKind.RECOVER_LOG.running(state).isEmpty()
        ? fenced(state).isEmpty()
        : holdsStore(state)) {
      // A clone must not seal the original's log, and a store outage must not keep a log sealed.
      work().recovery().turn(state);
    }
  }

  private Loop loop(String name, Predicate<ControlPlaneState> ready, Turn turn) {
    return new Loop(
        name,
        Duration.ZERO,
        PAUSE,
        state -> {
          try {
            if (ready.test(state)) {
              turn.run(state);
              health.available(name);
            }
          } catch (IOException e) {
            health.unavailable(name, e);
            Await.pause(PAUSE_AFTER_FAILURE);
          }
        });
  }

  LogTrimmer trimmer() {
    return trimmer;
  }

  StoreHealth health() {
    return health;
  }

  /**
   * The work with the store.
   *
   * @throws ByssusException NO_STORE
   */
  StoreWork work() {
    return work.orElseThrow(
        () ->
            new ByssusException(
                ErrorCode.NO_STORE,
                "the cluster has no object store; set store.url on the control plane and on every"
                    + " server, and restart them"));
  }

  BackupStore backups(ControlPlaneState state) {
    work();
    return new BackupStore(store.orElseThrow(), state.image().clusterId());
  }

  GetBackupStatusResponse status(ControlPlaneState state) {
    BackupStatus status = new BackupStatus(state, config, trimmer);
    return store
        .map(opened -> status.withStore(opened, work(), trimmer, term.millis()))
        .orElseGet(status::withoutStore);
  }

  /** Reads what a server reports of snapshots, and adds its work to the response. */
  @Override
  public void heartbeat(Heartbeat beat) {
    if (work.isEmpty() || beat.node().getRole() != NodeRole.SERVER) {
      return;
    }
    String server = beat.node().getNodeId();
    HeartbeatRequest request = beat.request();
    request.getDamagedObjectsList().stream()
        .filter(damaged -> beat.state().image().shard(damaged.getShard()).isPresent())
        .forEach(each -> health.reported(each.getShard(), each.getObject(), each.getCorrupt()));
    if (holdsStore(beat.state())) {
      beat.response()
          .addAllSnapshotTasks(work().tasks().exchange(server, request.getSnapshotResultsList()))
          .addAllDiscardedReplicas(work().recovery().discarded(beat.state(), server));
    }
  }

  /** Returns the snapshots from which a server builds a replica, or restores a namespace. */
  public FindSnapshotsResponse find(FindSnapshotsRequest request) {
    ControlPlaneState state = term.state();
    FindSnapshotsResponse.Builder response =
        FindSnapshotsResponse.newBuilder()
            .setIncarnation(state.image().cluster().map(LogSwitch::incarnation).orElse(0));
    if (request.getOperation() == 0) {
      Lists.reverse(state.catalog().shard(request.getShard()).getSnapshotsList()).stream()
          .filter(snapshot -> work.map(each -> each.recovery().isUsable(snapshot)).orElse(true))
          .filter(snapshot -> !isWithheld(state, snapshot))
          .forEach(response::addSnapshots);
      return response.build();
    }
    Operation restore =
        OperationKind.RESTORE_NAMESPACE.running(state).stream()
            .filter(operation -> operation.getId() == request.getOperation())
            .filter(operation -> state.image().shard(request.getShard()).isPresent())
            .findFirst()
            .orElseThrow(
                () ->
                    new ByssusException(
                        ErrorCode.NOT_FOUND_IN_CLUSTER,
                        "operation " + request.getOperation() + " is not restoring that shard"));
    RestoreRules.snapshot(state.catalog(), restore, request.getShard())
        .ifPresent(response::addSnapshots);
    return response.build();
  }

  /** No replica is built from a snapshot that may be wrong, while another server can upload one. */
  private boolean isWithheld(ControlPlaneState state, ShardSnapshot snapshot) {
    return new PoolReadiness(state, term.reports())
        .withholds(snapshot.getShard(), snapshot.getServer());
  }

  @Override
  public Optional<OperationProgress> progress(ControlPlaneState state, Operation operation) {
    return switch (OperationKind.of(operation)) {
      case BACKUP ->
          waiting(state).or(() -> work.map(each -> each.scheduler().progress(state, operation)));
      case DELETE_BACKUP ->
          waiting(state).or(() -> work.map(each -> each.earlier().progress(operation)));
      case TAKE_OVER ->
          waiting(state)
              .filter(step -> fenced(state).isEmpty())
              .or(() -> work.map(each -> each.takeOver().progress(operation)));
      case VERIFY_BACKUP -> work.map(each -> each.verifier().progress(operation));
      case RECOVER_LOG ->
          waiting(state).or(() -> work.map(each -> each.recovery().progress(operation)));
      default -> Optional.empty();
    };
  }

  /** The progress of an operation that waits for this leader's claim to the store. */
  private Optional<OperationProgress> waiting(ControlPlaneState state) {
    return work.filter(each -> !holdsStore(state))
        .map(each -> fenced(state).or(health::outage).orElse("the leader is claiming it"))
        .map(
            why -> OperationProgress.newBuilder().setStep("waiting for the store: " + why).build());
  }
}
