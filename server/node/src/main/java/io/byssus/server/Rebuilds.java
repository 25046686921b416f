package io.byssus.server;

import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.storage.FlushMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control plane's orders to set replicas aside and build them again, which {@link ReplicaHost}
 * carries out. Thread-safe.
 */
final class Rebuilds {
  private static final Logger log = LoggerFactory.getLogger(Rebuilds.class);

  private final Path shards;
  private final IntConsumer ordered;
  private final Set<Integer> discarded = ConcurrentHashMap.newKeySet();
  private final Map<Integer, Long> started = new ConcurrentHashMap<>();
  private volatile HeartbeatResponse last = HeartbeatResponse.getDefaultInstance();

  /** A rebuild-replica operation. Only an automatic one has checked that no write is lost. */
  record Order(long operation, boolean automatic) {
    void setAside(Path directory) throws IOException {
      if (automatic) {
        ShardDirectories.keepDamaged(directory);
      } else {
        ShardDirectories.setAside(directory);
      }
    }
  }

  /** {@code ordered} receives the shards for which an order has arrived. */
  Rebuilds(Path shards, IntConsumer ordered) {
    this.shards = shards;
    this.ordered = ordered;
  }

  void answered(HeartbeatResponse response) {
    last = response;
    discarded.retainAll(response.getDiscardedReplicasList());
    discarded.addAll(response.getDiscardedReplicasList());
    response.getRebuildsMap().keySet().forEach(ordered::accept);
    response.getDiscardedReplicasList().forEach(ordered::accept);
  }

  /** The order for a shard, unless it was carried out. */
  Optional<Order> due(int shard) {
    HeartbeatResponse response = last;
    return Optional.ofNullable(response.getRebuildsMap().get(shard))
        .filter(operation -> !operation.equals(started.get(shard)))
        .map(id -> new Order(id, response.getAutomaticRebuildsList().contains(shard)));
  }

  void started(int shard, Order order) {
    started.put(shard, order.operation());
  }

  /**
   * By shard, the last operation. Call it before {@link ReplicaHost#reports}, which must be newer.
   */
  Map<Integer, Long> started() {
    return Map.copyOf(started);
  }

  /** Whether a recovery of the log has discarded a shard's halted replica since the last call. */
  boolean takeDiscard(int shard) {
    return discarded.remove(shard);
  }

  /** Why the control plane does not rebuild a shard's damaged replica. */
  Optional<String> withheld(int shard) {
    return Optional.ofNullable(last.getWithheldRebuildsMap().get(shard));
  }

  /** Reports how far a replica was that is too damaged to open: a rebuild must get as far. */
  void describe(Replica replica, ReplicaReport.Builder report) {
    if (!replica.halt.isDamage() || replica.shardIfOpen().isPresent()) {
      return;
    }
    try {
      FlushMark.read(shards.resolve(Integer.toString(replica.shard())))
          .ifPresent(
              mark ->
                  report.setAppliedPosition(mark.position()).setLeaderEpoch(mark.leaderEpoch()));
    } catch (IOException e) {
      log.debug("The position of a damaged replica is unknown: shard={}", replica.shard(), e);
    }
  }
}
