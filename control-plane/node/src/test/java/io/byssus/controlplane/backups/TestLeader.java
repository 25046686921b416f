package io.byssus.controlplane.backups;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import com.google.common.collect.ObjectArrays;
import io.byssus.clustermap.Lineage;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.Decision;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.BackupFinding;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.AssignShardsCommand;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.CreateNamespaceCommand;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.InitClusterCommand;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.LogReadyCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.RegisterNodeCommand;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.RestoreClusterCommand;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SnapshotResult;
import io.byssus.proto.internal.v1.SnapshotTask;
import io.byssus.proto.internal.v1.StartBackupCommand;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.SnapshotStore;
import io.byssus.snapshots.SnapshotUpload;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A leader on the real state machine and a directory store. Its cluster has two shards, each on the
 * servers s0 and s1. The test moves the clock, and acts for the servers.
 */
final class TestLeader implements LeaderTerm.Group {
  static final String CLUSTER = "11111111-2222-4333-8444-555555555555";
  static final List<String> SERVERS = List.of("s0", "s1");
  static final BackupConfig CONFIG = BackupConfig.DEFAULT;

  /** Longer than any time that a test skips, so that the servers' reports stay valid. */
  private static final Duration LEASE = Duration.ofDays(3_650);

  final ObjectStore store;

  /** The halted replicas, as SERVER/SHARD. */
  final Set<String> halted = new HashSet<>();

  ControlPlaneState state = ControlPlaneState.initial();
  LeaderTerm leader;
  SnapshotTasks tasks;
  StoreHealth health;
  BackupScheduler scheduler;
  StoreAudit audit;
  StoreFence fence;
  TakeOver takeOver;
  EarlierBackups earlier;
  int failures;
  long appliedPosition;
  private final Path directory;
  private long nowMs = 1_800_000_000_000L;

  TestLeader(Path directory) throws IOException {
    this.directory = directory;
    this.store = store("store");
    newTerm();
    initialise();
  }

  private final class TestClock extends Clock {
    @Override
    public Instant instant() {
      return Instant.ofEpochMilli(nowMs);
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      throw new UnsupportedOperationException();
    }
  }

  @Override
  public ControlPlaneState state() {
    return state;
  }

  @Override
  public ByssusException notLeader() {
    return new ByssusException(ErrorCode.NOT_LEADER, "the term has ended");
  }

  @Override
  public ControlPlaneState commit(long term, ControlCommand command) {
    Decision decision = ControlPlaneStateMachine.decide(state, command);
    if (decision instanceof Decision.Rejected rejected) {
      throw rejected.reason();
    }
    state = ControlPlaneStateMachine.replay(state, decision.changes());
    return state;
  }

  private void initialise() {
    leader.submit(
        ControlCommand.newBuilder()
            .setInitCluster(
                InitClusterCommand.newBuilder()
                    .setClusterId(CLUSTER)
                    .setClusterName("places")
                    .setShardCount(2)
                    .setReplicationFactor(2)
                    .setLogFormatVersion(Formats.HIGHEST)));
    place();
    leader.submit(
        ControlCommand.newBuilder()
            .setCreateNamespace(
                CreateNamespaceCommand.newBuilder()
                    .setSpec(NamespaceSpec.newBuilder().setName("films"))));
  }

  /** Continues as a new cluster that is initialised from another one's newest backup. */
  void restoreFrom(TestLeader source, String clusterId) throws IOException {
    BackupStore backups = new BackupStore(source.store, source.state.image().clusterId());
    BackupFile file = backups.read(backups.numbers().last());
    state = ControlPlaneState.initial();
    newTerm();
    leader.submit(
        ControlCommand.newBuilder()
            .setRestoreCluster(
                RestoreClusterCommand.newBuilder()
                    .setCluster(
                        InitClusterCommand.newBuilder()
                            .setClusterId(clusterId)
                            .setClusterName("restored")
                            .setShardCount(2)
                            .setReplicationFactor(2)
                            .setLogFormatVersion(Formats.HIGHEST))
                    .setIncarnation(2)
                    .setSourceStore(source.store.url())
                    .setBackup(file.getBackup())
                    .setState(file.getState())));
    place();
    withLog();
  }

  /** Records a log, without which a change of the cluster's entry removes the shards. */
  TestLeader withLog() {
    leader.submit(
        ControlCommand.newBuilder()
            .setLogReady(
                LogReadyCommand.newBuilder().setLog(LogIdentity.newBuilder().setTopic("wal"))));
    return this;
  }

  private void place() {
    for (String server : SERVERS) {
      Node.Builder node =
          Node.newBuilder()
              .setNodeId(server)
              .setInstanceId(server)
              .setRole(NodeRole.SERVER)
              .setAddress("127.0.0.1:7401");
      leader.submit(
          ControlCommand.newBuilder()
              .setRegisterNode(RegisterNodeCommand.newBuilder().setNode(node)));
    }
    AssignShardsCommand.Builder shards = AssignShardsCommand.newBuilder();
    shards.addShardsBuilder().setShard(0).addAllReplicas(SERVERS);
    shards.addShardsBuilder().setShard(1).addAllReplicas(SERVERS);
    leader.submit(ControlCommand.newBuilder().setAssignShards(shards));
  }

  /** Opens a store in a folder of the test's directory. */
  ObjectStore store(String name) throws IOException {
    return StoreConfig.of(Files.createDirectories(directory.resolve(name)).toUri().toString())
        .open();
  }

  /** Continues as a newly elected leader, which has only the replicated state. */
  void newTerm() {
    leader =
        new LeaderTerm(
            1,
            this,
            new HaltSwitch(),
            LEASE,
            new TestClock(),
            () -> TimeUnit.MILLISECONDS.toNanos(nowMs));
    tasks = new SnapshotTasks(leader, CONFIG, () -> failures++);
    health = new StoreHealth();
    fence = new StoreFence(leader, CONFIG, store, health);
    scheduler = new BackupScheduler(leader, CONFIG, store, tasks, health, fence);
    audit = new StoreAudit(store, health, fence, CONFIG, leader::nanos);
    takeOver = new TakeOver(leader, StoreConfig.of(store.url()), fence);
    earlier = new EarlierBackups(leader, StoreConfig.of(store.url()), fence);
  }

  /** Runs the loops of the claims and of the take-over in some clusters, for a time. */
  static void run(Duration time, TestLeader... clusters) throws IOException {
    Duration tick = Duration.ofSeconds(1);
    for (long i = 0; i < time.dividedBy(tick); i++) {
      for (TestLeader each : clusters) {
        each.fence.turn(
            each.state,
            state -> each.audit.requireCurrentCatalog(state.image().clusterId(), state::catalog));
        each.takeOver.turn(each.state);
        each.advance(tick);
      }
    }
  }

  /** Runs 'byssus admin take-over' to its end, while some other clusters run. */
  Operation takeOver(boolean originalIsGone, TestLeader... running) throws IOException {
    Map<String, String> arguments = Map.of("original_is_gone", Boolean.toString(originalIsGone));
    long id = earlier.start(OperationKind.TAKE_OVER.with(arguments)).getId();
    run(TakeOver.WATCH.multipliedBy(2), ObjectArrays.concat(this, running));
    return operation(id);
  }

  /** Starts another cluster on the same store, with a copy of this one's state and clock. */
  TestLeader copy() throws IOException {
    TestLeader copy = new TestLeader(directory);
    copy.state = ControlPlaneState.of(state.toSnapshot());
    copy.nowMs = nowMs;
    copy.newTerm();
    return copy;
  }

  /** The findings of the backup status by kind. They need neither Kafka nor the null parts. */
  Map<String, BackupFinding> findings() {
    var trimmer = new LogTrimmer(leader, CONFIG, null, health);
    var work =
        new StoreWork(
            tasks, health, scheduler, audit, null, null, null, fence, takeOver, earlier, null,
            null);
    var status = new BackupStatus(state, CONFIG, trimmer).withStore(store, work, trimmer, nowMs);
    return Maps.uniqueIndex(status.getFindingsList(), BackupFinding::getKind);
  }

  boolean holds() {
    return fence.holds(state);
  }

  Lineage lineage() {
    return Lineage.of(state.image());
  }

  void advance(Duration time) {
    nowMs += time.toMillis();
  }

  void turn() throws IOException {
    for (String server : SERVERS) {
      leader
          .leases()
          .grant(
              HeartbeatRequest.newBuilder()
                  .setNodeId(server)
                  .setInstanceId(server)
                  .setMapRevision(state.image().revision())
                  .addAllReplicas(List.of(replica(server, 0), replica(server, 1)))
                  .build(),
              leader.nanos());
    }
    scheduler.turn(state);
  }

  /** Audits whatever is due, as the trimmer does. */
  void auditDue() throws IOException {
    audit.auditFiles(state);
    for (int shard = 0; shard < 2; shard++) {
      if (audit.isDue(state.catalog(), shard)) {
        audit.audit(state, shard);
      }
    }
  }

  /** Starts a backup as 'byssus backup create' does, and returns its operation's id. */
  long requestBackup() {
    leader.submit(
        ControlCommand.newBuilder()
            .setStartBackup(StartBackupCommand.newBuilder().setKeepMs(CONFIG.keep().toMillis())));
    return state.operations().last();
  }

  Operation operation(long id) {
    return state.operations().get(id).orElseThrow();
  }

  List<SnapshotTask> tasksOf(String server) {
    return tasks.exchange(server, List.of());
  }

  /** Requests the snapshots that are due, has them uploaded, and records them. */
  void round(String... contents) throws IOException {
    turn();
    for (String server : SERVERS) {
      for (SnapshotTask task : tasksOf(server)) {
        report(server, task, upload(store, task, contents));
      }
    }
    turn();
  }

  /** Uploads one data file per content, and reuses the objects of the task's base. */
  ShardSnapshot upload(ObjectStore target, SnapshotTask task, String... contents)
      throws IOException {
    SnapshotStore objects = new SnapshotStore(target, CLUSTER, task.getShard());
    SnapshotUpload upload = new SnapshotUpload(objects, task.getSequence());
    if (task.hasBase()) {
      upload.reuse(objects.manifest(task.getBase()));
    }
    for (String content : contents) {
      Path file = Files.writeString(directory.resolve(content + ".sst"), content);
      upload.add(file, SnapshotUpload.hash(file, Progress.NONE), true);
    }
    return upload
        .finish()
        .setShard(task.getShard())
        .setBackup(task.getBackup())
        .setIncarnation(1)
        .setNextOffset(10 * task.getSequence())
        .setScrubbedMs(nowMs)
        .build();
  }

  void report(String server, SnapshotTask task, ShardSnapshot snapshot) {
    tasks.exchange(server, List.of(result(task).setSnapshot(snapshot).build()));
  }

  static SnapshotResult.Builder result(SnapshotTask task) {
    return SnapshotResult.newBuilder().setTask(task.getId()).setShard(task.getShard());
  }

  SnapshotStore objects(int shard) {
    return new SnapshotStore(store, CLUSTER, shard);
  }

  BackupStore files() {
    return new BackupStore(store, CLUSTER);
  }

  ShardSnapshot newest(int shard) {
    return state.catalog().newest(shard).orElseThrow();
  }

  /** The numbers of the catalog's backups whose files are stored. */
  List<Long> stored() {
    return state.catalog().backups().stream()
        .filter(StoredBackup::getStored)
        .map(StoredBackup::getNumber)
        .toList();
  }

  private ReplicaReport replica(String server, int shard) {
    return ReplicaReport.newBuilder()
        .setShard(shard)
        .setEpoch(1)
        .setAppliedPosition(appliedPosition)
        .setState(
            halted.contains(server + "/" + shard) ? ReplicaState.HALTED : ReplicaState.CAUGHT_UP)
        .build();
  }

  static void assertContains(String expected, String text) {
    assertTrue(
        text != null && text.contains(expected), () -> "expected '" + expected + "' in: " + text);
  }
}
