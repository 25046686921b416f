package io.byssus.simulation.loads;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.LoadReport;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.log.v1.LoadFiles;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceConfig;
import io.byssus.proto.log.v1.NamespaceDrop;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.runtime.DataDirectory;
import io.byssus.server.LoadSeat;
import io.byssus.storage.LoadFaults;
import io.byssus.storage.PendingLoad;
import io.byssus.storage.Shard;
import io.byssus.storage.StorageSeat;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A production replica on disk, with the steps that its server's threads would take. */
final class ModelReplica {
  private static final int MAX_BATCH = 8;

  final int server;
  final int number;

  /** The tables whose mark was issued while this replica was serving. */
  final Set<Integer> counted = new HashSet<>();

  Shard shard;

  private final World world;
  private final ShardLog log;
  private final Path directory;
  private final LoadFaults faults;
  private final Map<Integer, String> errors = new HashMap<>();
  private LoadSeat seat;
  private int downUntil;

  ModelReplica(World world, int server, int number) {
    this.world = world;
    this.server = server;
    this.number = number;
    this.log = world.logs.get(number);
    this.directory = world.directory.resolve("replica-" + server + "-" + number);
    this.faults = new LoadFaults(directory, world.node);
    open();
  }

  private void open() {
    shard = Shard.open(directory, World.identity(number), world.node);
    InstantSource clock = () -> Instant.ofEpochMilli(world.millis());
    seat =
        new LoadSeat(
            number, shard, () -> world.millis() * 1_000_000, clock.withZone(ZoneOffset.UTC));
    errors.clear();
    log.check(shard, table -> true);
  }

  private void reopen(World.Action meanwhile) throws IOException {
    shard.close();
    meanwhile.run();
    open();
  }

  void close() {
    StorageSeat.crash(shard);
  }

  void crash(boolean losesDisk, int backAt) throws IOException {
    close();
    if (losesDisk) {
      DataDirectory.deleteTree(directory);
      counted.clear();
    } else if (!world.on(Rule.SYNC_BUILD)) {
      deleteBuiltFiles();
    }
    open();
    downUntil = backAt;
  }

  private void deleteBuiltFiles() throws IOException {
    DataDirectory.deleteTree(directory.resolve("loads"));
    Files.createDirectories(directory.resolve("loads"));
  }

  boolean isUp() {
    return world.isCalm() || downUntil <= world.now;
  }

  boolean serves() {
    return server != World.STANDBY && isUp() && !report(world.leader.image()).getBuilding();
  }

  boolean isAtEnd() {
    return shard.nextOffset() == log.end();
  }

  boolean hasBuilt(int table) {
    return shard.loads().pending().stream()
        .anyMatch(load -> load.id() == table && shard.loads().builtBytes(load).isPresent());
  }

  ReplicaReport report(ClusterImage map) {
    ReplicaReport.Builder report = seat.report(map);
    for (PendingLoad load : shard.loads().pending()) {
      report.addLoads(
          LoadReport.newBuilder()
              .setNamespaceId(load.id())
              .setBuilt(hasBuilt(load.id()))
              .setError(errors.getOrDefault(load.id(), "")));
    }
    return report.build();
  }

  void replay() throws IOException {
    if (!isUp()) {
      return;
    }
    if (shard.nextOffset() < world.backups.floor(number)) {
      install();
    }
    if (seat.needsReopening()) {
      reopen(shard.loads()::partitionAtNextOpen);
    }
    if (!world.on(Rule.WAIT_AT_MARK)) {
      shard.loads().ignore(table -> !hasBuilt(table));
    }
    applyBatch();
    seat.logEnd(log.end());
    if (world.chance(0.03)) {
      shard.flush();
    }
    if (world.chance(0.5)) {
      appendRecords(world.leader.oldState().image());
    }
  }

  private void applyBatch() throws IOException {
    int from = (int) shard.nextOffset();
    int to = Math.min(log.end(), from + 1 + world.random.nextInt(MAX_BATCH));
    if (from == to) {
      return;
    }
    LogRecord first = log.records.get(from);
    Optional<PendingLoad> load =
        shard.loads().pending().stream().filter(l -> l.id() == first.getNamespaceId()).findAny();
    byte[] header = StorageSeat.header(shard);
    try {
      seat.apply(log.entries.subList(from, to));
    } catch (ReplayHaltedException e) {
      if (e.reason() != HaltReason.LOAD_NOT_BUILT) {
        throw e;
      }
      waitAtMark(shard.loads().awaited().orElseThrow().id());
    }
    if (load.isPresent() && shard.nextOffset() > from) {
      undoRules(first, load.get(), header);
    }
    log.check(shard, table -> true);
  }

  /** Gives a record of a pending load the effect that it would have without a rule. */
  private void undoRules(LogRecord record, PendingLoad load, byte[] headerBefore)
      throws IOException {
    if (record.hasLoadFiles()
        && !world.on(Rule.FIRST_RECORD)
        && shard.loads().pending().contains(load)) {
      var later =
          new PendingLoad(
              load.rules(), load.manifestSha256(), shard.appliedPosition(), shard.clockMillis());
      reopen(() -> faults.replacePending(later));
    } else if (record.hasNamespaceConfig() && !world.on(Rule.ATOMIC_INGEST)) {
      reopen(() -> faults.replaceHeader(headerBefore));
    } else if (record.hasNamespaceConfig() && !world.on(Rule.RAISE_BOUNDS)) {
      reopen(() -> faults.resetBound(load.id()));
    }
  }

  private void waitAtMark(int table) throws IOException {
    world.count("waits at a mark");
    Invariant.SERVING_REPLICAS_DO_NOT_WAIT.require(!counted.contains(table), "table " + table);
    if (!errors.containsKey(table)) {
      return;
    }
    Invariant.NEEDED_PARTS_STAY.require(world.loaders.damaged.contains(table), errors.get(table));
    if (world.on(Rule.SNAPSHOT_INSTEAD)
        && world.backups.newestOffset(number) > shard.nextOffset()) {
      install();
      world.count("installs for a damaged part");
    }
  }

  private void install() throws IOException {
    close();
    world.backups.installNewest(number, directory);
    counted.clear();
    open();
  }

  private void appendRecords(ClusterImage map) {
    ReplicaReport report = report(map);
    if (report.getState() != ReplicaState.CAUGHT_UP) {
      return;
    }
    for (NamespaceEntry staging : seat.unannounced(map)) {
      var files =
          LoadFiles.newBuilder()
              .setManifestSha256(staging.getReplacement().getFiles().getManifestSha256());
      world.append(number, World.withRules(staging.getRules()).setLoadFiles(files));
    }
    for (NamespaceRules rules : seat.unmarked(map)) {
      world.append(
          number, World.withRules(rules).setNamespaceConfig(NamespaceConfig.getDefaultInstance()));
    }
    for (int table : report.getUndroppedNamespacesList()) {
      if (world.isCalm() || world.chance(0.2)) {
        var drop = LogRecord.newBuilder().setNamespaceDrop(NamespaceDrop.getDefaultInstance());
        world.append(number, drop.setNamespaceId(table));
      }
    }
  }

  void build() throws IOException {
    if (!isUp() || shard.loads().needsRepartitioning()) {
      return;
    }
    for (PendingLoad load : shard.loads().pending()) {
      boolean cancelled =
          !ClusterImage.isActive(world.leader.image().namespace(load.id()).orElseThrow());
      if (cancelled && !world.on(Rule.LOG_DISCARDS) && hasBuilt(load.id())) {
        reopen(this::deleteBuiltFiles);
      } else if (!hasBuilt(load.id()) && !errors.containsKey(load.id()) && world.chance(0.4)) {
        Builds.run(world, number, shard, load).ifPresent(why -> errors.put(load.id(), why));
      }
    }
  }
}
