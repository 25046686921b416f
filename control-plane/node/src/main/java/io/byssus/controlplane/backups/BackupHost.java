package io.byssus.controlplane.backups;

import com.google.common.collect.Lists;
import io.byssus.controlplane.log.LogProvisioner;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.LogSwitch;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.controlplane.state.PoolReadiness;
import io.byssus.controlplane.state.RestoreRules;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.GetBackupStatusResponse;
import io.byssus.proto.internal.v1.FindSnapshotsRequest;
import io.byssus.proto.internal.v1.FindSnapshotsResponse;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import io.byssus.runtime.Await;
import io.byssus.runtime.ServiceLoop;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import io.grpc.BindableService;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the leader's work with the object store, each kind on a thread of its own, so that a long
 * verification or a slow audit delays neither backups nor a recovery. Without a store it only
 * measures the log.
 */
public final class BackupHost implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(BackupHost.class);
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

  private final Leader leader;
  private final BackupConfig config;
  private final LogProvisioner kafka;
  private final Path buffer;
  private final Optional<ObjectStore> store;
  private final BackupMetrics metrics;
  private final List<ServiceLoop> loops = new ArrayList<>();
  private volatile LogTrimmer trimmer;
  private volatile Optional<BackupTerm> term = Optional.empty();

  private interface Turn {
    void run(ControlPlaneState state) throws IOException, InterruptedException;
  }

  /**
   * Creates the host without starting it.
   *
   * @param buffer a local file for one object at a time
   */
  public BackupHost(
      Leader leader,
      BackupConfig config,
      LogProvisioner kafka,
      Path buffer,
      MeterRegistry registry) {
    this.leader = leader;
    this.config = config;
    this.kafka = kafka;
    this.buffer = buffer;
    this.store = config.store().map(StoreConfig::open);
    this.metrics = new BackupMetrics(registry);
    begin();
    metrics.register(leader, store.isPresent(), () -> trimmer, () -> term.map(BackupTerm::health));
  }

  /** Forgets everything; call it when this member becomes the leader. */
  public void begin() {
    StoreHealth health = new StoreHealth();
    trimmer = new LogTrimmer(leader, config, kafka, health);
    term = store.map(opened -> newTerm(opened, config.store().orElseThrow(), health));
  }

  private BackupTerm newTerm(ObjectStore opened, StoreConfig settings, StoreHealth health) {
    SnapshotTasks tasks = new SnapshotTasks(leader, config, metrics::snapshotFailed);
    return new BackupTerm(
        tasks,
        health,
        new BackupScheduler(leader, config, opened, tasks, health),
        new StoreAudit(opened, health, config, leader.nanos()),
        new BackupVerifier(leader, opened, settings.bytesPerSecond(), health),
        new LogRecovery(leader, opened, kafka, tasks),
        new ClusterRestore(leader, settings, opened, kafka, buffer));
  }

  /** Starts the threads. */
  public void start() {
    start("log-trimmer", state -> state.image().logReady(), this::trim);
    if (store.isPresent()) {
      start("backups", BackupTerm::isReady, this::schedule);
      start("backup-verifier", BackupTerm::isReady, state -> term().verifier().turn(state));
      start("recovery", state -> true, this::recover);
    }
  }

  private void schedule(ControlPlaneState state) throws IOException {
    requireCurrentCatalog(state);
    term().scheduler().turn(state);
  }

  void requireCurrentCatalog(ControlPlaneState state) throws IOException {
    term()
        .audit()
        .requireCurrentCatalog(state.image().clusterId(), () -> leader.required().get().catalog());
  }

  private void trim(ControlPlaneState state) throws IOException {
    boolean trims = store.isPresent() && BackupTerm.isReady(state);
    LogTrimmer current = trimmer;
    current.trimAndMeasure(state, trims);
    if (trims) {
      requireCurrentCatalog(state);
      current.raiseFloors(state, term().audit());
    }
  }

  private void recover(ControlPlaneState state) throws InterruptedException {
    if (BackupTerm.isReady(state)) {
      term().recovery().turn(state);
    } else {
      term().restore().turn(state);
    }
  }

  private void start(String name, Predicate<ControlPlaneState> ready, Turn turn) {
    loops.add(ServiceLoop.named(name).interval(PAUSE).build(() -> step(name, ready, turn)).start());
  }

  private void step(String name, Predicate<ControlPlaneState> ready, Turn turn)
      throws InterruptedException {
    Optional<ControlPlaneState> state = leader.leading().get().filter(ready);
    if (state.isEmpty()) {
      return;
    }
    try {
      turn.run(state.get());
      term.ifPresent(current -> current.health().available(name));
    } catch (ByssusException e) {
      // Leadership was lost, or the state has changed since the turn began.
      log.info("A step of {} was not completed and will be retried: {}", name, e.getMessage());
      Await.pause(PAUSE_AFTER_FAILURE);
    } catch (IOException e) {
      term().health().unavailable(name, e);
      Await.pause(PAUSE_AFTER_FAILURE);
    }
  }

  /**
   * The work of the current term.
   *
   * @throws ByssusException NO_STORE
   */
  BackupTerm term() {
    return term.orElseThrow(
        () ->
            new ByssusException(
                ErrorCode.NO_STORE,
                "the cluster has no object store; set store.url on the control plane and on every"
                    + " server, and restart them"));
  }

  BackupStore backups(ControlPlaneState state) {
    term();
    return new BackupStore(store.orElseThrow(), state.image().clusterId());
  }

  GetBackupStatusResponse status(ControlPlaneState state) {
    BackupStatus status = new BackupStatus(state, config, trimmer);
    return store
        .map(opened -> status.withStore(opened, term(), trimmer, leader.clock().millis()))
        .orElseGet(status::withoutStore);
  }

  /** The public API. */
  public BindableService service(Duration generationGrace) {
    return new BackupService(leader, config, this, generationGrace);
  }

  /** Takes what a server's heartbeat reports of snapshots, and adds its work to the response. */
  public void exchange(
      ControlPlaneState state, HeartbeatRequest heartbeat, HeartbeatResponse.Builder response) {
    term.ifPresent(
        current -> {
          String server = heartbeat.getNodeId();
          heartbeat.getDamagedObjectsList().stream()
              .filter(damaged -> state.image().shard(damaged.getShard()).isPresent())
              .forEach(
                  each ->
                      current
                          .health()
                          .reported(each.getShard(), each.getObject(), each.getCorrupt()));
          response
              .addAllSnapshotTasks(
                  current.tasks().exchange(server, heartbeat.getSnapshotResultsList()))
              .addAllDiscardedReplicas(current.recovery().discarded(state, server));
        });
  }

  /** Returns the snapshots from which a server builds a replica, or restores a namespace. */
  public FindSnapshotsResponse find(FindSnapshotsRequest request) {
    ControlPlaneState state = leader.required().get();
    FindSnapshotsResponse.Builder response =
        FindSnapshotsResponse.newBuilder()
            .setIncarnation(state.image().cluster().map(LogSwitch::incarnation).orElse(0));
    if (request.getOperation() == 0) {
      Lists.reverse(state.catalog().shard(request.getShard()).getSnapshotsList()).stream()
          .filter(snapshot -> term.map(each -> each.recovery().isUsable(snapshot)).orElse(true))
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
    return new PoolReadiness(state, leader.reports().get())
        .withholds(snapshot.getShard(), snapshot.getServer());
  }

  /** Returns an operation with its progress, if it runs here. */
  public Operation withProgress(ControlPlaneState state, Operation operation) {
    if (operation.getState() != OperationState.RUNNING) {
      return operation;
    }
    return term.map(
            current ->
                switch (OperationKind.of(operation)) {
                  case BACKUP -> current.scheduler().progress(state, operation);
                  case VERIFY_BACKUP -> current.verifier().progress(operation);
                  case RECOVER_LOG -> current.recovery().progress(operation);
                  default -> operation.getProgress();
                })
        .map(progress -> operation.toBuilder().setProgress(progress).build())
        .orElse(operation);
  }

  @Override
  public void close() {
    loops.forEach(ServiceLoop::close);
    store.ifPresent(ObjectStore::close);
  }
}
