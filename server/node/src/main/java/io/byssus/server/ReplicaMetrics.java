package io.byssus.server;

import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.runtime.Meters;
import io.byssus.storage.ApplyCounts;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.rowcache.RowCache;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** The meters of a server's replicas, by shard, and of what they share. */
final class ReplicaMetrics {
  private final MeterRegistry registry;
  private final Counter damages;
  private final Map<Integer, Meters> meters = new ConcurrentHashMap<>();

  ReplicaMetrics(MeterRegistry registry, NodeStorage storage) {
    this.registry = registry;
    this.damages =
        Counter.builder("byssus.storage.damages")
            .description(
                "How often a damaged file has taken a replica of this server out of service")
            .register(registry);
    Gauge.builder("byssus.storage.memtable.bytes", storage, NodeStorage::memtableBytes)
        .description(
            "Bytes of applied writes that are not yet flushed to disk, across all replicas")
        .register(registry);
    Gauge.builder("byssus.storage.block.cache.bytes", storage, NodeStorage::blockCacheBytes)
        .description("Bytes in the block cache")
        .register(registry);
    lookUps(storage, "found", RowCache::hits);
    lookUps(storage, "missing", RowCache::misses);
  }

  private void lookUps(NodeStorage storage, String result, ToDoubleFunction<RowCache> count) {
    FunctionCounter.builder("byssus.storage.row.cache.lookups", storage.rowCache(), count)
        .description("Lookups in the cache of recently read records, by result")
        .tag("result", result)
        .register(registry);
  }

  void add(Replica replica) {
    Meters added = new Meters(registry, "shard", Integer.toString(replica.shard()));
    added.gauge(
        "byssus.replica.applied.offset",
        "The offset after the last applied record",
        () -> replica.shardIfOpen().map(Shard::nextOffset).orElse(0L));
    added.gauge(
        "byssus.replica.end.offset", "The last known end offset of the log", replica::endOffset);
    added.gauge(
        "byssus.replica.lag.records", "The replica's lag, in log records", replica::lagRecords);
    added.gauge(
        "byssus.replica.age.seconds",
        "Time since the replica was last known to be caught up",
        () -> replica.ageMillis() / 1_000.0);
    added.gauge(
        "byssus.replica.halted",
        "1 if the replica has halted",
        () -> replica.state() == ReplicaState.HALTED ? 1 : 0);
    added.gauge(
        "byssus.replica.damaged",
        "1 if the replica has a damaged file, until its rebuild begins",
        () -> replica.halt.isDamage() ? 1 : 0);
    replica.halt.onDamage(damages::increment);
    added.gauge(
        "byssus.replica.dead.letters",
        "Undecodable records waiting to be copied to the dead-letter topic",
        () -> replica.shardIfOpen().map(shard -> shard.deadLetters().size()).orElse(0));
    countApplied(added, replica, "write", ApplyCounts::writes);
    countApplied(added, replica, "duplicate", ApplyCounts::duplicates);
    countApplied(added, replica, "below-floor", ApplyCounts::belowFloor);
    countApplied(added, replica, "expired", ApplyCounts::expired);
    countApplied(added, replica, "undecodable", ApplyCounts::undecodable);
    countApplied(added, replica, "other", ApplyCounts::other);
    meters.put(replica.shard(), added);
  }

  void remove(Replica replica) {
    Meters gone = meters.remove(replica.shard());
    if (gone != null) {
      gone.close();
    }
  }

  private static void countApplied(
      Meters meters, Replica replica, String fate, ToLongFunction<ApplyCounts> value) {
    meters.counter(
        "byssus.replica.applied",
        "Writes and other log records applied, by outcome",
        () -> replica.shardIfOpen().map(Shard::counts).map(value::applyAsLong).orElse(0L),
        "fate",
        fate);
  }
}
