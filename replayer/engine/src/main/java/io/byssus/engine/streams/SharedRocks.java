package io.byssus.engine.streams;

import java.util.Map;
import org.apache.kafka.streams.state.RocksDBConfigSetter;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBufferManager;

/** One cache and one budget of write buffers for all stores of a process. */
public final class SharedRocks implements RocksDBConfigSetter {
  private static final long CACHE_BYTES = 96L << 20;

  /** Few threads use the cache. Small shards would each be filled by a few write buffers. */
  private static final int CACHE_SHARD_BITS = 2;

  /** The part of the cache in which data blocks do not displace indexes and filters. */
  private static final double INDEX_SHARE = 0.25;

  /**
   * Part of the cache. Beyond it RocksDB flushes the store that writes, not the idle ones that hold
   * the memory, so it must leave room after several definitions have gone idle.
   */
  private static final long BUFFER_BYTES = 64L << 20;

  private static final long STORE_BUFFER_BYTES = 4L << 20;

  /**
   * A store takes its buffer in such pieces, the first at once. The usual eighth of a buffer for
   * each of 160 stores is more than all may have together, and every write would flush.
   */
  private static final long PIECE_BYTES = 32L << 10;

  /** Made with the first store: a replayer without such applications needs none of it. */
  private static final class Shared {
    static final Cache CACHE;
    static final WriteBufferManager BUFFERS;

    static {
      RocksDB.loadLibrary();
      CACHE = new LRUCache(CACHE_BYTES, CACHE_SHARD_BITS, false, INDEX_SHARE);
      BUFFERS = new WriteBufferManager(BUFFER_BYTES, CACHE);
    }
  }

  @Override
  public void setConfig(String store, Options options, Map<String, Object> configs) {
    var table = (BlockBasedTableConfig) options.tableFormatConfig();
    table.setBlockCache(Shared.CACHE);
    table.setCacheIndexAndFilterBlocks(true);
    // Unpartitioned, the filter of a large file has megabytes, which every cache miss reads again.
    table.setIndexType(IndexType.kTwoLevelIndexSearch);
    table.setPartitionFilters(true);
    table.setPinTopLevelIndexAndFilter(true);
    options.setTableFormatConfig(table);
    // Most lookups are of absent keys. Kafka Streams would omit the filters of the oldest files.
    options.setOptimizeFiltersForHits(false);
    options.setWriteBufferManager(Shared.BUFFERS);
    options.setWriteBufferSize(STORE_BUFFER_BYTES);
    options.setMaxWriteBufferNumber(2);
    options.setArenaBlockSize(PIECE_BYTES);
  }

  /** What is shared stays open. */
  @Override
  public void close(String store, Options options) {}
}
