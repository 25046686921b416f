package io.byssus.server;

import static java.util.stream.Collectors.toMap;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.DiskUsage;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Replacement;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.WatchReplicasResponse;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.runtime.ServiceLoop;
import io.byssus.storage.Shard;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tells dispatchers how the replicas stand: all of them every second, those that changed five times
 * a second. A watcher that does not take what it is sent misses steps and no more.
 */
final class ReplicaFeed implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(200);
  private static final int PERIODS_BETWEEN_ALL = 5;

  private final ReplicaHost host;
  private final Supplier<ClusterImage> map;
  private final Supplier<DiskUsage> disk;
  private final PendingShards pending;
  private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
  private final ServiceLoop loop;
  private int period;
  private long sentRevision;

  ReplicaFeed(ReplicaHost host, Supplier<ClusterImage> map, Supplier<DiskUsage> disk) {
    this.map = map;
    this.disk = disk;
    this.host = host;
    this.pending = host.watch();
    this.loop =
        ServiceLoop.named("replica-feed")
            .initialDelay(PERIOD)
            .interval(PERIOD)
            .build(this::tick)
            .start();
  }

  /** Takes on a watcher, within its call's handler. */
  void add(ServerCallStreamObserver<WatchReplicasResponse> caller, boolean withStandby) {
    Watcher watcher =
        new Watcher(caller, host.nodeId(), withStandby ? report -> false : host::isRestricted);
    caller.setOnCancelHandler(() -> watchers.remove(watcher));
    watchers.add(watcher);
    List<ReplicaReport> reports = host.reports();
    watcher.send(serverState(reports, retiredVersions(map.get())), reports, Set.of(), true);
  }

  private void tick() {
    boolean all = ++period % PERIODS_BETWEEN_ALL == 0;
    if (watchers.isEmpty()) {
      return;
    }
    if (all) {
      host.replicas().forEach(replica -> pending.add(replica.shard()));
    }
    List<ReplicaReport> reports = new ArrayList<>();
    Set<Integer> visited = new HashSet<>();
    pending.visit(
        shard -> {
          visited.add(shard);
          Optional<ReplicaReport> report = host.find(shard).flatMap(host::report);
          report.ifPresent(reports::add);
          return report.isPresent() && report.get().getState() != ReplicaState.CAUGHT_UP;
        });
    ClusterImage image = map.get();
    Map<Integer, Long> retired =
        all || image.revision() != sentRevision ? retiredVersions(image) : Map.of();
    sentRevision = image.revision();
    if (all || !visited.isEmpty() || !retired.isEmpty()) {
      // After the reports: a replica that is reported as fresh has its times reported.
      WatchReplicasResponse times = serverState(reports, retired);
      watchers.forEach(watcher -> watcher.send(times, reports, visited, all));
    }
  }

  private static Map<Integer, Long> retiredVersions(ClusterImage image) {
    return image.namespaces().stream()
        .filter(entry -> entry.getReplacement().getRole() == Replacement.Role.PREVIOUS)
        .map(NamespaceEntry::getRules)
        .collect(toMap(NamespaceRules::getNamespaceId, NamespaceRules::getRetiredVersion));
  }

  /**
   * The times, the disk's room and the replaced tables.
   *
   * @param reports include every replica that is not caught up
   */
  private WatchReplicasResponse serverState(
      List<ReplicaReport> reports, Map<Integer, Long> retired) {
    WatchReplicasResponse.Builder state = times(host).toBuilder().putAllRetiredVersions(retired);
    DiskUsage usage = disk.get();
    if (usage.hasWritableBytes()) {
      state.setWritableBytes(usage.getWritableBytes());
    }
    reports.stream()
        .filter(report -> report.getLagRecords() > 0 && !report.getBuilding())
        .filter(report -> report.getState() != ReplicaState.HALTED)
        .mapToLong(ReplicaReport::getBehindMs)
        .max()
        .ifPresent(state::setBehindMs);
    return state.build();
  }

  /** The times that the replicas hold, and nothing else. */
  static WatchReplicasResponse times(ReplicaHost host) {
    long shardClock = 0;
    long logTime = 0;
    for (Replica replica : host.replicas()) {
      shardClock = Math.max(shardClock, replica.shardIfOpen().map(Shard::clockMillis).orElse(0L));
      logTime = Math.max(logTime, replica.logTimeMillis());
    }
    return WatchReplicasResponse.newBuilder()
        .setShardClockMs(shardClock)
        .setLogTimeMs(logTime)
        .build();
  }

  @Override
  public void close() {
    loop.close();
    watchers.forEach(Watcher::end);
  }

  /** One dispatcher's stream, and the last reports sent on it. */
  private static final class Watcher {
    private final ServerCallStreamObserver<WatchReplicasResponse> caller;
    private final String nodeId;
    private final Map<Integer, ReplicaReport> sent = new HashMap<>();
    private final Predicate<ReplicaReport> hidden;
    private boolean ended;

    Watcher(
        ServerCallStreamObserver<WatchReplicasResponse> caller,
        String nodeId,
        Predicate<ReplicaReport> hidden) {
      this.hidden = hidden;
      this.nodeId = nodeId;
      this.caller = caller;
    }

    synchronized void send(
        WatchReplicasResponse times,
        List<ReplicaReport> reports,
        Set<Integer> visited,
        boolean all) {
      if (ended || caller.isCancelled() || !caller.isReady()) {
        return;
      }
      WatchReplicasResponse.Builder step = times.toBuilder().setNodeId(nodeId);
      Set<Integer> removed = new HashSet<>(all ? sent.keySet() : visited);
      removed.retainAll(sent.keySet());
      for (ReplicaReport report : reports) {
        if (hidden.test(report)) {
          continue;
        }
        removed.remove(report.getShard());
        ReplicaReport before = sent.put(report.getShard(), report);
        if (all || before == null || changed(before, report)) {
          step.addReplicas(report);
        }
      }
      sent.keySet().removeAll(removed);
      step.addAllRemoved(removed);
      if (step.getReplicasCount() > 0
          || step.getRemovedCount() > 0
          || step.getRetiredVersionsCount() > 0
          || all) {
        caller.onNext(step.build());
      }
    }

    private static boolean changed(ReplicaReport before, ReplicaReport now) {
      return before.getState() != now.getState()
          || before.getAppliedPosition() != now.getAppliedPosition()
          || before.getStandby() != now.getStandby()
          || before.getEpoch() != now.getEpoch();
    }

    synchronized void end() {
      if (!ended && !caller.isCancelled()) {
        caller.onCompleted();
      }
      ended = true;
    }
  }
}
