package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Pools;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardCopy;
import io.byssus.storage.ShardIdentity;
import io.byssus.wal.ElapsedClock;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import io.byssus.wal.Replayer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes replicas as the cluster map says. Follows one map at a time, on the caller's
 * thread.
 *
 * <p>A replica that is assigned elsewhere is closed and its data stays for a while: see {@link
 * KeptCopies}. A replica that cannot follow the log from its own data waits for the {@link
 * SnapshotInstaller}.
 */
final class ReplicaHost implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ReplicaHost.class);

  private final String nodeId;
  private final String instanceId;
  private final Path shards;
  private final NodeStorage storage;
  private final KafkaClients kafka;
  private final int applyThreads;
  private final ReplicaMetrics metrics;
  private final KeptCopies keptCopies;
  private final StorageRetries retries;
  final Rescues rescues;
  private final Optional<SnapshotInstaller> installer;
  private final Set<Replica> flushed = ConcurrentHashMap.newKeySet();
  private final Rebuilds rebuilds;
  private final Map<Integer, Replica> replicas = new ConcurrentSkipListMap<>();
  private volatile Set<Integer> standby = Set.of();
  private volatile Set<Integer> outvoted = Set.of();
  private final List<PendingShards> loops = new CopyOnWriteArrayList<>();
  private final PendingShards unsettled = watch();
  private Map<Integer, ShardAssignment> mine = Map.of();
  private ClusterImage followed;
  private LogIdentity identity;
  private Replayer replayer;
  private volatile boolean closed;

  ReplicaHost(
      String nodeId,
      String instanceId,
      Path shards,
      NodeStorage storage,
      KafkaClients kafka,
      int applyThreads,
      ReplicaMetrics metrics,
      Optional<SnapshotInstaller> installer) {
    this.nodeId = nodeId;
    this.instanceId = instanceId;
    this.shards = shards;
    this.storage = storage;
    this.kafka = kafka;
    this.applyThreads = applyThreads;
    this.metrics = metrics;
    this.installer = installer;
    this.rebuilds = new Rebuilds(shards, unsettled::add);
    this.keptCopies = new KeptCopies(shards, ElapsedClock.OF_PROCESS);
    this.rescues = new Rescues(shards, storage);
    this.retries = new StorageRetries(shards, rescues, ElapsedClock.OF_PROCESS);
  }

  String nodeId() {
    return nodeId;
  }

  /** The copies of shards that are assigned elsewhere. */
  KeptCopies keptCopies() {
    return keptCopies;
  }

  /** The control plane's orders to build replicas again. */
  Rebuilds rebuilds() {
    return rebuilds;
  }

  /** Brings the replicas in line with a map. */
  synchronized void follow(ClusterImage map) {
    if (closed || !map.logReady()) {
      return;
    }
    Cluster cluster = map.cluster().orElseThrow();
    if (replayer == null) {
      identity = cluster.getLog();
      replayer = new Replayer(kafka, identity, cluster.getShardCount(), applyThreads);
    } else if (!identity.equals(cluster.getLog())) {
      throw new IllegalStateException(
          "the cluster's log changed from "
              + identity.getTopicId()
              + " to "
              + cluster.getLog().getTopicId()
              + "; restart this server");
    }
    if (map != followed) {
      mine = assignments(map);
      List.copyOf(replicas.keySet()).stream()
          .filter(number -> !mine.containsKey(number))
          .forEach(this::drop);
      standby = numbers(mine, assignment -> assignment.getStandbyList().contains(nodeId));
      outvoted = numbers(mine, assignment -> Pools.isOutvoted(assignment, nodeId));
      mine.keySet().forEach(this::changed);
      followed = map;
    }
    unsettled.visit(number -> mine.containsKey(number) && !hold(mine.get(number), map));
    try {
      keptCopies.deleteOld();
    } catch (IOException e) {
      throw new UncheckedIOException("Failed to delete an unused replica", e);
    }
  }

  private static Set<Integer> numbers(
      Map<Integer, ShardAssignment> all, Predicate<ShardAssignment> which) {
    return all.values().stream()
        .filter(which)
        .map(ShardAssignment::getShard)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Whether readers of earlier releases must not learn of a replica, because they would use it. */
  boolean isRestricted(ReplicaReport report) {
    return report.getStandby() || outvoted.contains(report.getShard());
  }

  /** What the map gives to this very node: another that has taken its id holds the replicas now. */
  private Map<Integer, ShardAssignment> assignments(ClusterImage map) {
    boolean ours = map.node(nodeId).map(Node::getInstanceId).orElse("").equals(instanceId);
    return map.shards().stream()
        .filter(shard -> ours && Pools.holders(shard).contains(nodeId))
        .collect(Collectors.toMap(ShardAssignment::getShard, shard -> shard));
  }

  /** Returns whether the replica is settled: it needs nothing until it changes. */
  private boolean hold(ShardAssignment assignment, ClusterImage map) {
    int number = assignment.getShard();
    Replica held = replicas.get(number);
    Optional<Rebuilds.Order> rebuild = rebuilds.due(number);
    boolean discards = held != null && rebuild.isPresent();
    // Closing the replica cancels a download whose result is not taken.
    Optional<SnapshotInstaller.Result> result =
        installer.filter(each -> !discards).flatMap(each -> each.result(number));
    if (held == null) {
      open(assignment, map, true, () -> keptCopies.held(number));
    } else if (discards) {
      open(assignment, map, true, () -> rebuild.get().setAside(directory(number)));
      rebuilds.started(number, rebuild.get());
    } else if (result.isPresent() && result.get().failure().isEmpty()) {
      open(assignment, map, false, result.get().install());
    } else if (result.isPresent() && held.state() == ReplicaState.OPENING) {
      // The log may still reach back far enough; otherwise the replica halts and is retried.
      open(assignment, map, false, () -> {});
    } else if (rebuilds.takeDiscard(number) && held.state() == ReplicaState.HALTED) {
      open(assignment, map, true, () -> ShardDirectories.setAside(directory(number)));
    } else if (retries.isDue(held, map)) {
      open(assignment, map, true, () -> rescues.startIfWanted(identity(map, number), map));
    } else if (held.loads.needReopening(
        Pools.holders(assignment).indexOf(nodeId), held.halt.isFinal(), System.nanoTime())) {
      open(assignment, map, false, held.open().loads()::partitionAtNextOpen);
    } else {
      held.epoch(assignment.getEpoch());
      held.halt.noteWithheld(rebuilds.withheld(number));
      result.flatMap(SnapshotInstaller.Result::failure).ifPresent(why -> why.halt(held));
      installer.ifPresent(
          each -> each.retryIfNeeded(held, identity(map, number), incarnation(map)));
      flushOnceCaughtUp(held);
      return held.state() == ReplicaState.CAUGHT_UP
          && flushed.contains(held)
          && !held.loads.mayNeedReopening();
    }
    return false;
  }

  /**
   * Replaces a shard's replica by a newly opened one.
   *
   * @param mayWait whether a replica without data of this log first asks for a snapshot
   * @param prepare changes the shard's directory while no replica has it open
   */
  private void open(
      ShardAssignment assignment,
      ClusterImage map,
      boolean mayWait,
      SnapshotInstaller.Step prepare) {
    int number = assignment.getShard();
    Optional.ofNullable(replicas.get(number)).ifPresent(this::end);
    Replica replica =
        new Replica(
            number,
            assignment.getEpoch(),
            ElapsedClock.OF_PROCESS,
            Clock.systemUTC(),
            () -> changed(number));
    replicas.put(number, replica);
    metrics.add(replica);
    changed(number);
    Optional<SnapshotInstaller> asked = installer.filter(each -> mayWait);
    try {
      prepare.run();
      Path directory = Files.createDirectories(directory(number));
      if (asked.isPresent() && asked.get().mayHelp(map) && !ShardCopy.exists(directory)) {
        asked.get().request(replica, identity(map, number), incarnation(map));
        return;
      }
      replica.opened(Shard.open(directory, identity(map, number), incarnation(map), storage));
      rescues.opened(replica);
      changed(number);
      replayer.start(replica);
    } catch (ReplayHaltedException e) {
      if (asked.isPresent() && e.reason() == HaltReason.LOG_NOT_OURS && incarnation(map) > 1) {
        asked.get().request(replica, identity(map, number), incarnation(map));
      } else {
        replica.halted(e.reason(), e.getMessage());
      }
    } catch (IOException | RuntimeException e) {
      log.error("Failed to open a replica: shard={}", number, e);
      replica.halted(HaltReason.STORAGE_FAILED, String.valueOf(e));
    }
  }

  private Path directory(int number) {
    return shards.resolve(Integer.toString(number));
  }

  private ShardIdentity identity(ClusterImage map, int number) {
    return new ShardIdentity(
        map.clusterId(), identity.getKafkaClusterId(), identity.getTopicId(), number);
  }

  private static int incarnation(ClusterImage map) {
    return Math.max(1, map.cluster().orElseThrow().getIncarnation());
  }

  /** Once the log is trimmed, a move must not remove the last copy that is durable. */
  private void flushOnceCaughtUp(Replica replica) {
    if (!flushed.contains(replica) && replica.state() == ReplicaState.CAUGHT_UP) {
      try {
        replica.open().flush();
        flushed.add(replica);
        ShardDirectories.deleteDamaged(directory(replica.shard()));
      } catch (ReplayHaltedException e) {
        replica.halted(e.reason(), e.getMessage());
      }
    }
  }

  private void drop(int number) {
    log.info("Closed a replica that was reassigned: shard={}", number);
    Replica gone = replicas.get(number);
    boolean whole = gone.isWhole();
    end(gone);
    replicas.remove(number);
    changed(number);
    keptCopies.left(number, whole);
  }

  private void end(Replica replica) {
    replayer.stop(replica.shard()).join();
    metrics.remove(replica);
    flushed.remove(replica);
    rescues.end(replica.shard());
    installer.ifPresent(each -> each.cancel(replica.shard()));
    try {
      replica.close();
    } catch (ReplayHaltedException e) {
      // The database is closed, and the log still has whatever was not flushed.
      log.warn(
          "Failed to flush a replica to disk while closing it: shard={} {}",
          replica.shard(),
          e.getMessage());
    }
  }

  /**
   * A replica, to read from.
   *
   * @throws ByssusException SHARD_NOT_HERE
   */
  Replica replica(int number) {
    Replica replica = replicas.get(number);
    if (replica == null || closed) {
      throw new ByssusException(
          ErrorCode.SHARD_NOT_HERE, "server " + nodeId + " holds no replica of shard " + number);
    }
    return replica;
  }

  /** Registers a loop, which starts with all replicas. */
  PendingShards watch() {
    var pending = new PendingShards();
    loops.add(pending);
    replicas.keySet().forEach(pending::add);
    return pending;
  }

  private void changed(int number) {
    loops.forEach(pending -> pending.add(number));
  }

  Optional<Replica> find(int number) {
    return Optional.ofNullable(replicas.get(number));
  }

  /** Whether a shard is held. */
  boolean holds(int shard) {
    return replicas.containsKey(shard);
  }

  /** All replicas, by shard. */
  Collection<Replica> replicas() {
    return replicas.values();
  }

  /** Whether a replica is being opened. One that waits for a snapshot counts as being built. */
  boolean isOpening() {
    return unsettled.peek().stream()
        .flatMap(number -> find(number).stream())
        .filter(replica -> replica.state() == ReplicaState.OPENING)
        .anyMatch(replica -> installer.filter(each -> each.worksOn(replica.shard())).isEmpty());
  }

  /** What others are told of the replicas. */
  List<ReplicaReport> reports() {
    return replicas.values().stream().flatMap(replica -> report(replica).stream()).toList();
  }

  /** Empty if the replica has just been closed. */
  Optional<ReplicaReport> report(Replica replica) {
    try {
      ReplicaReport.Builder report =
          replica.report().toBuilder().setFlushPending(!flushed.contains(replica));
      report.setStandby(standby.contains(replica.shard()));
      installer.ifPresent(each -> each.describe(report));
      rebuilds.describe(replica, report);
      return Optional.of(report.build());
    } catch (ByssusException e) {
      log.debug("Failed to report replica status: shard={}", replica.shard(), e);
      return Optional.empty();
    }
  }

  /** The log's identity, once a map has told it. */
  synchronized Optional<LogIdentity> logIdentity() {
    return Optional.ofNullable(identity);
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (replayer != null) {
      replayer.close();
      replicas.values().forEach(this::end);
    }
  }
}
