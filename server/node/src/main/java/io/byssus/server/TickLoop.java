package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.runtime.ServiceLoop;
import io.byssus.storage.Shard;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the thread that keeps shards going to which nobody writes. Ten times a second it looks at
 * the changed or due replicas that are caught up: where something is due to expire by this server's
 * clock and not by the shard clock, which only records of the log move, it appends a tick; where
 * the shard holds a namespace that the map wants gone, it appends a drop. It also appends the rules
 * of {@link PendingRules}. See {@link MarkPace} for who does it of the replicas of one shard. What
 * the log does not take is tried again a second later.
 */
final class TickLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(TickLoop.class);
  private static final Duration PERIOD = Duration.ofMillis(100);

  private final ReplicaHost host;
  private final PendingShards pending;
  private final Supplier<ClusterImage> map;
  private final MarkAppender marks;
  private final Clock clock;
  private final LongSupplier nanoTime;
  private final RandomGenerator random;
  private final Map<Integer, Paces> shards = new HashMap<>();
  private final ServiceLoop loop =
      ServiceLoop.named("ticks").initialDelay(PERIOD).interval(PERIOD).build(this::step);

  /** By shard, when something expires next, and a lower bound of these times. */
  private final Map<Integer, Long> dueMillis = new HashMap<>();

  private long firstDueMillis = Long.MAX_VALUE;
  private ClusterImage image;
  private PendingRules pendingRules;

  private record Paces(MarkPace tick, MarkPace drop, MarkPace rules, MarkPace files) {
    Paces(RandomGenerator random) {
      this(new MarkPace(random), new MarkPace(random), new MarkPace(random), new MarkPace(random));
    }
  }

  /**
   * A loop that has not begun; see {@link #start}.
   *
   * @param clock this server's own clock
   * @param nanoTime what marks are kept apart by
   */
  TickLoop(
      ReplicaHost host,
      Supplier<ClusterImage> map,
      MarkAppender marks,
      Clock clock,
      LongSupplier nanoTime,
      RandomGenerator random) {
    this.host = host;
    this.pending = host.watch();
    this.map = map;
    this.marks = marks;
    this.clock = clock;
    this.nanoTime = nanoTime;
    this.random = random;
  }

  TickLoop start() {
    loop.start();
    return this;
  }

  void step() {
    ClusterImage current = map.get();
    if (current != image) {
      image = current;
      pendingRules = new PendingRules(image);
      host.replicas().forEach(replica -> pending.add(replica.shard()));
    }
    long now = clock.millis();
    if (now >= firstDueMillis) {
      firstDueMillis = Long.MAX_VALUE;
      dueMillis.forEach(
          (shard, due) -> {
            if (due <= now) {
              pending.add(shard);
            } else {
              firstDueMillis = Math.min(firstDueMillis, due);
            }
          });
    }
    pending.visit(
        shard -> {
          dueMillis.remove(shard);
          return host.find(shard).map(this::look).orElse(false);
        });
  }

  /** Returns whether the replica must be visited again even if it does not change. */
  private boolean look(Replica replica) {
    int shard = replica.shard();
    boolean removing = replica.shardIfOpen().map(Shard::hasExpiredRecords).orElse(false);
    Paces paces = shards.computeIfAbsent(shard, number -> new Paces(random));
    boolean caughtUp = replica.state() == ReplicaState.CAUGHT_UP;
    long now = nanoTime.getAsLong();
    if (paces.tick.isTime(caughtUp ? due(replica) : OptionalLong.empty(), now)) {
      append("tick", shard, () -> marks.tick(shard));
    }
    List<Integer> undropped = caughtUp ? UndroppedNamespaces.of(image, replica) : List.of();
    OptionalLong toDrop = undropped.stream().mapToLong(id -> id).findFirst();
    if (paces.drop.isTime(toDrop, now)) {
      int namespaceId = undropped.get(0);
      log.info(
          "Removing the records of a deleted namespace from a shard: shard={} namespace={}",
          shard,
          namespaceId);
      append("drop", shard, () -> marks.drop(shard, namespaceId));
    }
    List<NamespaceRules> missing = caughtUp ? pendingRules.of(replica) : List.of();
    if (paces.rules.isTime(missing.stream().mapToLong(NamespaceRules::getNamespaceId).min(), now)) {
      missing.forEach(rules -> append("config", shard, () -> marks.config(shard, rules)));
    }
    List<NamespaceEntry> loads = caughtUp ? pendingRules.unannounced(replica) : List.of();
    OptionalLong load = loads.stream().mapToLong(entry -> entry.getRules().getNamespaceId()).min();
    if (paces.files.isTime(load, now)) {
      loads.forEach(staging -> append("load", shard, () -> marks.loadFiles(shard, staging)));
    }
    return !caughtUp || removing || !undropped.isEmpty() || !missing.isEmpty() || !loads.isEmpty();
  }

  /** The moment that this server's clock has reached and the shard clock has not, if any. */
  private OptionalLong due(Replica replica) {
    OptionalLong due =
        replica.shardIfOpen().map(open -> open.nextDueMillis()).orElse(OptionalLong.empty());
    if (due.isPresent()) {
      dueMillis.put(replica.shard(), due.getAsLong());
      firstDueMillis = Math.min(firstDueMillis, due.getAsLong());
    }
    return due.isPresent() && due.getAsLong() <= clock.millis() ? due : OptionalLong.empty();
  }

  private static void append(String kind, int shard, Supplier<CompletableFuture<Long>> mark) {
    try {
      mark.get()
          .exceptionally(
              failure -> {
                log.debug(
                    "Failed to append an internal record to the log: kind={} shard={}",
                    kind,
                    shard,
                    failure);
                return null;
              });
    } catch (ByssusException e) {
      log.debug("Failed to append an internal record to the log: kind={} shard={}", kind, shard, e);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
