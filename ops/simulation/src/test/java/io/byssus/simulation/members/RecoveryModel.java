package io.byssus.simulation.members;

import static io.byssus.simulation.members.States.check;

import io.byssus.controlplane.state.Catalog;
import io.byssus.controlplane.state.ChangeHistory;
import io.byssus.controlplane.state.Changes;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.LogSwitch;
import io.byssus.controlplane.state.RecoveredState;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ChangeBackupCommand;
import io.byssus.proto.internal.v1.ChangeBackupCommand.Step;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.CreateNamespaceCommand;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.proto.internal.v1.RaiseFloorsCommand;
import io.byssus.proto.internal.v1.RecordSnapshotsCommand;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StartBackupCommand;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.proto.internal.v1.SwitchLogCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A cluster creates namespaces, takes backups, trims its log and replaces it. Then it continues
 * from a random earlier state, while the last leader's garbage collection may still be running.
 */
final class RecoveryModel {
  private final RandomGenerator random;
  private final Set<Rule> off;
  private final List<Changes> raftLog = new ArrayList<>();
  private final List<ControlPlaneState> history = new ArrayList<>(List.of(States.READY));
  private ControlPlaneState state = States.READY;

  // The store. Each snapshot uploads one object, and can reuse those of its base.
  private final NavigableMap<Long, BackupFile> files = new TreeMap<>();
  private final Map<String, Long> objects = new HashMap<>();
  private final Map<String, Set<String>> manifests = new HashMap<>();

  private final Set<Long> keptBackups = new HashSet<>();
  private final Map<Integer, String> usedIds = new HashMap<>();
  private final Map<Integer, String> origins = new HashMap<>();
  private final List<ShardSnapshot> uploaded = new ArrayList<>();
  private long logStart;
  private long logEnd;
  private int names;

  RecoveryModel(RandomGenerator random, Set<Rule> off) {
    this.random = random;
    this.off = off;
  }

  void run() {
    for (int step = random.nextInt(20, 120); step > 0; step--) {
      step();
    }
    ControlPlaneState lastLeader = state;
    recover();
    // The operator must repeat a recovery that read the wrong store.
    if (!off.contains(Rule.SKIPPED_BACKUP_STOPS)
        && !off.contains(Rule.ADOPT_BACKUPS)
        && files.keySet().stream().anyMatch(state.catalog()::isSkipped)) {
      adopt(new RecoveredState(state, new ChangeHistory(1, state.image().revision())), true);
    }
    int lateCollection = random.nextInt(60);
    for (int step = 0; step < 60; step++) {
      step();
      if (step == lateCollection) {
        collectObjects(lastLeader.catalog());
      }
      checkInvariants();
    }
  }

  private void recover() {
    int last = raftLog.size();
    int applied =
        random.nextBoolean()
            ? last - random.nextInt(Math.min(last, 6) + 1)
            : random.nextInt(last + 1);
    ControlPlaneState survivor = States.READY;
    ChangeHistory changes = new ChangeHistory(1_000, survivor.image().revision());
    // A deposed leader has entries that the group never committed.
    int end = applied + (random.nextBoolean() ? 0 : random.nextInt(5));
    for (int i = 0; i < end; i++) {
      Changes next =
          i < applied
              ? raftLog.get(i)
              : States.decide(
                  survivor, random.nextBoolean() ? namespace() : record(upload(survivor)));
      survivor = ControlPlaneStateMachine.replay(survivor, next);
      changes.add(survivor.image().revision(), next.map());
    }
    if (off.contains(Rule.COMMITTED_MAP_WINS)) {
      changes.restart(survivor.image().revision());
    }
    RecoveredState recovered = new RecoveredState(survivor, changes);
    // The nodes that are up can lack the last changes, but all follow the current log.
    ControlPlaneState seen = history.get(last - random.nextInt(Math.min(last, 3) + 1));
    if (incarnation(seen) != incarnation(state)) {
      seen = state;
    }
    if (!off.contains(Rule.ADOPT_MAP)) {
      recovered.offer(seen.image().toMap(), Policy.getDefaultInstance());
    }
    ControlSnapshot own = survivor.toSnapshot();
    adopt(
        recovered,
        !off.contains(Rule.ADOPT_BACKUPS)
            && (off.contains(Rule.SKIP_SEQUENCES) || random.nextInt(8) != 0));
    ControlSnapshot.Builder next = state.toSnapshot().toBuilder();
    if (off.contains(Rule.SKIP_SEQUENCES)) {
      next.getCatalogBuilder().getSkippedBuilder().clearLastSequence();
    }
    if (off.contains(Rule.SAME_LOG_ONLY)) {
      next.getCatalogBuilder().clearShards().addAllShards(own.getCatalog().getShardsList());
    }
    if (off.contains(Rule.SKIP_IDS)) {
      next.setNextNamespaceId(next.getMap().getNamespacesCount());
    }
    state = ControlPlaneState.of(next.build());
    seen.image()
        .namespaces()
        .forEach(
            entry ->
                check(
                    state.image().namespace(entry.getRules().getName()).isPresent(),
                    "a namespace vanished"));
  }

  private void adopt(RecoveredState recovered, boolean rightStore) {
    List<BackupFile> found = rightStore ? List.copyOf(files.values()) : List.of();
    state =
        ControlPlaneState.of(
            recovered.build(
                States.member(0, 1),
                0,
                found.stream().map(BackupFile::getBackup).toList(),
                found.stream().reduce((a, b) -> b),
                1));
  }

  private void step() {
    logEnd += random.nextInt(3);
    switch (random.nextInt(12)) {
      case 0, 1 -> {
        int id = state.nextNamespaceId();
        commit(namespace());
        check(usedIds.put(id, "n" + names) == null, "a namespace id was reused");
      }
      case 2, 3 -> {
        var start = StartBackupCommand.newBuilder().setScheduled(true).setKeepMs(1_000);
        commit(ControlCommand.newBuilder().setStartBackup(start));
      }
      case 4, 5 -> {
        ShardSnapshot snapshot = upload(state);
        if (isComplete(snapshot)) {
          commit(record(snapshot));
        }
      }
      case 6, 7, 8 -> List.copyOf(state.catalog().backups()).forEach(this::advance);
      case 9 -> trim();
      case 10 -> {
        files
            .headMap(state.catalog().lastBackup(), true)
            .keySet()
            .removeIf(number -> state.catalog().backup(number).isEmpty());
        collectObjects(state.catalog());
      }
      default -> switchLog();
    }
  }

  private void commit(ControlCommand.Builder command) {
    Changes changes = States.decide(state, command);
    state = ControlPlaneStateMachine.replay(state, changes);
    raftLog.add(changes);
    history.add(state);
  }

  private ControlCommand.Builder namespace() {
    NamespaceSpec spec = NamespaceSpec.newBuilder().setName("n" + ++names).build();
    return ControlCommand.newBuilder()
        .setCreateNamespace(CreateNamespaceCommand.newBuilder().setSpec(spec));
  }

  private static ControlCommand.Builder record(ShardSnapshot snapshot) {
    return ControlCommand.newBuilder()
        .setRecordSnapshots(RecordSnapshotsCommand.newBuilder().addSnapshots(snapshot));
  }

  private static int incarnation(ControlPlaneState of) {
    return LogSwitch.incarnation(of.image().cluster().orElseThrow());
  }

  private ShardSnapshot upload(ControlPlaneState leader) {
    long sequence = leader.catalog().nextSequence(0);
    String folder = "s" + manifests.size();
    Set<String> manifest = new HashSet<>(Set.of(folder));
    leader
        .catalog()
        .newest(0)
        .filter(
            base -> base.getSequence() + 1 == sequence && isComplete(base) && random.nextBoolean())
        .ifPresent(base -> manifest.addAll(manifests.get(base.getFolder())));
    manifests.put(folder, manifest);
    objects.put(folder, sequence);
    ShardSnapshot snapshot =
        ShardSnapshot.newBuilder()
            .setFolder(folder)
            .setSequence(sequence)
            .setIncarnation(incarnation(leader))
            .setNextOffset(logEnd)
            .setBackup(leader.catalog().lastBackup())
            .build();
    uploaded.add(snapshot);
    return snapshot;
  }

  private boolean isComplete(ShardSnapshot snapshot) {
    return objects.keySet().containsAll(manifests.get(snapshot.getFolder()));
  }

  private void advance(StoredBackup backup) {
    long number = backup.getNumber();
    if (backup.getCompletedMs() == 0) {
      change(number, Step.COMPLETE);
    } else if (!backup.getStored() && isComplete(backup.getSnapshots(0))) {
      StoredBackup stored = backup.toBuilder().setStored(true).build();
      files.put(
          number, BackupFile.newBuilder().setBackup(stored).setState(state.toBackup()).build());
      keptBackups.add(number);
      change(number, Step.STORED);
    } else if (random.nextInt(6) == 0
        && number < state.catalog().lastStored().map(StoredBackup::getNumber).orElse(0L)) {
      keptBackups.remove(number);
      change(number, Step.REMOVE);
    }
  }

  private void change(long number, Step step) {
    commit(
        ControlCommand.newBuilder()
            .setChangeBackup(ChangeBackupCommand.newBuilder().setNumber(number).setStep(step)));
  }

  private void trim() {
    List<ShardSnapshot> listed = state.catalog().shard(0).getSnapshotsList();
    if (!listed.isEmpty()) {
      ShardSnapshot floor = listed.get(random.nextInt(listed.size()));
      if (isComplete(floor) && floor.getNextOffset() >= logStart) {
        var raise = RaiseFloorsCommand.newBuilder().setIncarnation(incarnation(state));
        long skipped = state.toSnapshot().getCatalog().getSkipped().getLastSequence();
        setSkipped(off.contains(Rule.NEW_SNAPSHOT_FIRST) ? 0 : skipped);
        commit(
            ControlCommand.newBuilder().setRaiseFloors(raise.putSequences(0, floor.getSequence())));
        setSkipped(skipped);
      }
    }
    long floor = state.catalog().shard(0).getFloor();
    logStart = floor <= logEnd ? Math.max(logStart, floor) : logStart;
  }

  private void setSkipped(long lastSequence) {
    ControlSnapshot.Builder next = state.toSnapshot().toBuilder();
    next.getCatalogBuilder().getSkippedBuilder().setLastSequence(lastSequence);
    state = ControlPlaneState.of(next.build());
  }

  private void collectObjects(Catalog catalog) {
    if (catalog.newest(0).filter(newest -> objects.containsKey(newest.getFolder())).isEmpty()) {
      return;
    }
    if (catalog.predatesRecovery(catalog.sequence(0)) && !off.contains(Rule.NEW_SNAPSHOT_FIRST)) {
      return;
    }
    Set<String> referenced = new HashSet<>();
    catalog
        .referenced(0)
        .forEach(snapshot -> referenced.addAll(manifests.get(snapshot.getFolder())));
    objects
        .entrySet()
        .removeIf(o -> o.getValue() <= catalog.sequence(0) && !referenced.contains(o.getKey()));
  }

  private void switchLog() {
    Optional<ShardSnapshot> origin = state.catalog().newest(0).filter(this::isComplete);
    if (origin.isEmpty() || random.nextInt(4) != 0) {
      return;
    }
    int next = incarnation(state) + 1;
    commit(
        ControlCommand.newBuilder()
            .setSwitchLog(
                SwitchLogCommand.newBuilder()
                    .setIncarnation(next)
                    .setLog(LogIdentity.newBuilder().setTopic("wal." + next))
                    .addOrigins(origin.get().getSequence())
                    .addEpochs(state.image().shard(0).orElseThrow().getEpoch())));
    origins.put(next, origin.get().getFolder());
    logStart = 0;
    logEnd = 0;
  }

  private void checkInvariants() {
    for (long number : keptBackups) {
      check(files.containsKey(number), "a backup was deleted");
      check(isComplete(files.get(number).getBackup().getSnapshots(0)), "a backup is incomplete");
    }
    int incarnation = incarnation(state);
    for (ShardSnapshot snapshot : state.catalog().shard(0).getSnapshotsList()) {
      check(
          snapshot.getIncarnation() == incarnation
              || snapshot.getFolder().equals(origins.get(incarnation)),
          "a snapshot of another log is listed");
    }
    check(
        logStart == 0
            || uploaded.stream()
                .filter(
                    each ->
                        each.getIncarnation() == incarnation && each.getNextOffset() >= logStart)
                .anyMatch(this::isComplete),
        "the log was trimmed beyond every snapshot");
  }
}
