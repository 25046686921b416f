package io.byssus.dispatcher.writes;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.replicas.ReplicaBoard;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.proto.internal.v1.WatchReplicasResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks which servers have room for more writes. Servers report their room directly, so this works
 * without the control plane.
 *
 * <p>A report does not include the writes that are in flight or that the server has yet to apply,
 * and a fast writer could fill a disk with those alone. So this class counts the bytes that the
 * dispatcher admits, and turns each report into a limit for that count: the bytes that the report
 * includes, plus this dispatcher's share of the room. One count serves all shards, which errs
 * toward an early, brief refusal. See decision 0108. Thread-safe.
 */
public final class FullDisks {
  /** A replica that reports no lag may not have fetched the writes of this last period. */
  private static final long UNSEEN_MILLIS = 1_000;

  private static final long SAMPLE_MILLIS = 100;
  private static final int MAX_SAMPLES = 1_024;

  /** A write can take more space than its size, for example with a change history. */
  private static final int AMPLIFICATION = 2;

  private static final long FULL = Long.MIN_VALUE;

  private final Supplier<ClusterImage> map;
  private final ReplicaBoard board;
  private final LongSupplier nanoTime;
  private final AtomicLong admitted = new AtomicLong();
  private final AtomicLong logged = new AtomicLong();

  /** By server, the value of {@link #admitted} at which it has no room. */
  private final Map<String, Long> limits = new ConcurrentHashMap<>();

  private volatile long lowestLimit = Long.MAX_VALUE;

  // Guarded by this.
  private final NavigableMap<Long, Long> loggedByMillis = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));
  private long nextSampleMillis = Long.MIN_VALUE;
  private long dispatchers;

  /** Every server has room until it reports otherwise. */
  public FullDisks(Supplier<ClusterImage> map, ReplicaBoard board, LongSupplier nanoTime) {
    this.map = map;
    this.board = board;
    this.nanoTime = nanoTime;
  }

  /** Takes a server's report. Does not block. */
  public synchronized void heard(WatchReplicasResponse report) {
    long now = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    if (now >= nextSampleMillis) {
      nextSampleMillis = now + SAMPLE_MILLIS;
      sample(now);
    }
    if (!report.hasWritableBytes()) {
      limits.remove(report.getNodeId());
      return;
    }
    Map.Entry<Long, Long> applied =
        loggedByMillis.floorEntry(now - report.getBehindMs() - UNSEEN_MILLIS);
    long share = Math.max(1, report.getWritableBytes() / AMPLIFICATION / dispatchers);
    long limit = report.getWritableBytes() == 0 ? FULL : applied.getValue() + share;
    limits.put(report.getNodeId(), limit);
    lowestLimit = Math.min(lowestLimit, limit);
  }

  private void sample(long now) {
    long bytes = logged.get();
    if (bytes != loggedByMillis.lastEntry().getValue()) {
      loggedByMillis.put(now, bytes);
    }
    if (loggedByMillis.size() > MAX_SAMPLES) {
      loggedByMillis.pollFirstEntry();
      loggedByMillis.put(Long.MIN_VALUE, loggedByMillis.pollFirstEntry().getValue());
    }
    ClusterImage image = map.get();
    dispatchers =
        Math.max(
            1,
            image.nodes().stream()
                .filter(node -> node.getRole() == NodeRole.DISPATCHER && node.getUp())
                .count());
    limits.keySet().removeIf(server -> image.node(server).isEmpty());
    lowestLimit = limits.values().stream().reduce(Long.MAX_VALUE, Math::min);
  }

  /** Whether every server has room, so that a write's shard does not matter. */
  boolean allHaveRoom() {
    return admitted.get() < lowestLimit;
  }

  /** The servers for whose disks a shard refuses writes now; empty if it accepts them. */
  List<String> refusing(ShardAssignment shard) {
    return refusing(shard, admitted.get());
  }

  /** Whether a shard refuses writes until space is freed, and not only those of a burst. */
  public boolean isFull(ShardAssignment shard) {
    return !refusing(shard, FULL).isEmpty();
  }

  private List<String> refusing(ShardAssignment shard, long count) {
    List<String> servers = new ArrayList<>();
    for (String server : shard.getReplicasList()) {
      long limit = limits.getOrDefault(server, Long.MAX_VALUE);
      ReplicaBoard.Standing replica = board.standing(server, shard.getShard());
      // The room of a replica that is down, halted or being built keeps no shard readable.
      boolean serves = replica.reporting() && replica.serves();
      if (serves && count < limit) {
        return List.of();
      } else if (serves || limit == FULL) {
        servers.add(server);
      }
    }
    return servers;
  }

  void admit(int bytes) {
    admitted.addAndGet(bytes);
  }

  /** Ends a write that was passed to {@link #admit}. */
  void ended(int bytes, boolean reachedLog) {
    if (reachedLog) {
      logged.addAndGet(bytes);
    } else {
      admitted.addAndGet(-bytes);
    }
  }
}
