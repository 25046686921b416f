package io.byssus.server;

import io.byssus.clustermap.Pools;
import io.byssus.runtime.DirectMemory;
import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.config.DataSize;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.node.NodeConfig;
import io.byssus.snapshots.StoreConfig;
import io.byssus.storage.StorageConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a server.
 *
 * @param process its addresses
 * @param nodeId its name in the cluster; the data directory belongs to it
 * @param labels such as zone and rack; replicas of one shard are spread over zones
 * @param data where it keeps its replicas
 * @param controlPlane the members of the control plane
 * @param kafka the log
 * @param storage what all its replicas may use together
 * @param applyThreads how many replicas are applied at once
 * @param store the object store for snapshots
 * @param pool its pool; empty for the default pool, which needs no new cluster format
 * @param minFreeDisk the free space at which writes are refused; empty for the default
 */
public record ServerConfig(
    ProcessConfig process,
    String nodeId,
    Map<String, String> labels,
    Path data,
    List<HostPort> controlPlane,
    KafkaClients kafka,
    StorageConfig storage,
    int applyThreads,
    Optional<StoreConfig> store,
    String pool,
    Optional<DataSize> minFreeDisk)
    implements NodeConfig {
  /** How many replicas are applied at once where the configuration does not say. */
  public static final int USUAL_APPLY_THREADS = 2;

  private static final HostPort LISTEN = new HostPort("127.0.0.1", 7401);
  private static final HostPort METRICS = new HostPort("127.0.0.1", 9401);

  /** Takes copies. */
  public ServerConfig {
    labels = Map.copyOf(labels);
    controlPlane = List.copyOf(controlPlane);
    pool = pool.equals(Pools.DEFAULT) ? "" : pool;
  }

  /** Reads a configuration file. */
  public static ServerConfig read(Section file) {
    return new ServerConfig(
        ProcessConfig.read(file, LISTEN, METRICS),
        file.string("node-id").about("the name of this process, unique in the cluster").required(),
        file.properties("labels")
            .about(
                "key-value labels that describe this node; the replicas of a shard are spread over"
                    + " servers with different values of the label zone")
            .orElse(Map.of()),
        file.path("data").about("the directory for shard data").required(),
        NodeConfig.readControlPlane(file),
        NodeConfig.readKafka(file),
        file.optionalSection("storage", ServerConfig::readStorage).orElse(StorageConfig.DEFAULT),
        file.integer("apply-threads", 1, 256)
            .about("the number of threads that apply log records to this server's replicas")
            .orElse(USUAL_APPLY_THREADS),
        StoreConfig.read(file),
        NodeConfig.readPool(
            file,
            "the pool of servers that this server belongs to, by default the pool named default;"
                + " it cannot change while the server holds replicas"),
        file.size("min-free-disk", new DataSize(0), DataSize.ofGib(1 << 20))
            .about(
                "a shard refuses writes that add data if all of its replicas have less free disk"
                    + " space than this; by default a tenth of the disk, at most 1GiB")
            .optional());
  }

  private static StorageConfig readStorage(Section storage) {
    StorageConfig fallback = StorageConfig.DEFAULT;
    return new StorageConfig(
        storage
            .size("block-cache", DataSize.ofMib(1), DataSize.ofGib(1_024))
            .about("the size of the cache of blocks read from disk")
            .orElse(new DataSize(fallback.blockCacheBytes()))
            .bytes(),
        storage
            .size("row-cache", DataSize.ofMib(0), DataSize.ofGib(1_024))
            .about("the size of the cache of recently read records; 0 disables it")
            .check(
                size -> size.bytes() <= DirectMemory.maxBytes() / 2,
                "at most half of the JVM's MaxDirectMemorySize, because the cache uses direct"
                    + " memory")
            .orElse(new DataSize(fallback.rowCacheBytes()))
            .bytes(),
        storage
            .size("memtables", DataSize.ofMib(4), DataSize.ofGib(256))
            .about(
                "the memory, shared by all shards, for writes that are applied but not yet flushed"
                    + " to disk")
            .orElse(new DataSize(fallback.memtableBytes()))
            .bytes(),
        storage
            .duration("flush-after", Duration.ofSeconds(1), Duration.ofHours(1))
            .about(
                "the longest time that a shard keeps applied writes in memory before flushing them"
                    + " to disk")
            .orElse(fallback.flushAfter()),
        storage
            .duration("flush-idle-after", Duration.ofSeconds(1), Duration.ofHours(1))
            .about(
                "a shard with at least 1 MiB of unflushed writes is flushed to disk once it has"
                    + " received no writes for this long")
            .orElse(fallback.flushIdleAfter()),
        storage
            .integer("open-tables", 20, 1_000_000)
            .about(
                "the maximum number of data files that each shard keeps open, by default derived"
                    + " from the process's limit on open files (ulimit -n)")
            .orElse(fallback.openTables()));
  }
}
