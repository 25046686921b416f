package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.runtime.ServiceLoop;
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
 * the replicas that are caught up: where something is due to expire by this server's clock and not
 * by the shard clock, which only records of the log move, it appends a tick; where the shard holds
 * a namespace that the map wants gone, it appends a drop. It also appends the rules of {@link
 * PendingRules}. See {@link MarkPace} for who does it of the replicas of one shard. What the log
 * does not take is tried again a second later.
 */
final class TickLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(TickLoop.class);
  private static final Duration PERIOD = Duration.ofMillis(100);

  private final ReplicaHost host;
  private final Supplier<ClusterImage> map;
  private final MarkAppender marks;
  private final Clock clock;
  private final LongSupplier nanoTime;
  private final RandomGenerator random;
  private final Map<Integer, Paces> shards = new HashMap<>();
  private final ServiceLoop loop =
      ServiceLoop.named("ticks").initialDelay(PERIOD).interval(PERIOD).build(this::step);

  private record Paces(MarkPace tick, MarkPace drop, MarkPace rules) {}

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

  /** Looks at every replica once. */
  void step() {
    ClusterImage image = map.get();
    shards.keySet().removeIf(shard -> !host.holds(shard));
    PendingRules pendingRules = new PendingRules(image);
    for (Replica replica : host.replicas()) {
      look(replica, image, pendingRules);
    }
  }

  private void look(Replica replica, ClusterImage image, PendingRules pendingRules) {
    int shard = replica.shard();
    Paces paces =
        shards.computeIfAbsent(
            shard,
            number -> new Paces(new MarkPace(random), new MarkPace(random), new MarkPace(random)));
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
    List<NamespaceRules> pending = caughtUp ? pendingRules.of(replica) : List.of();
    if (paces.rules.isTime(pending.stream().mapToLong(NamespaceRules::getNamespaceId).min(), now)) {
      pending.forEach(rules -> append("config", shard, () -> marks.config(shard, rules)));
    }
  }

  /** The moment that this server's clock has reached and the shard clock has not, if any. */
  private OptionalLong due(Replica replica) {
    OptionalLong due =
        replica.shardIfOpen().map(open -> open.nextDueMillis()).orElse(OptionalLong.empty());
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
