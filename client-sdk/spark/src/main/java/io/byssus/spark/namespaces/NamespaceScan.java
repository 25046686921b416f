package io.byssus.spark.namespaces;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceChanges;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.ScanCursor;
import io.byssus.client.StoredRecord;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Reads a namespace, each shard by a task of its own and from a replica that is caught up.
 *
 * @param keys if present, only these partition keys are read
 */
record NamespaceScan(NamespaceOptions where, Optional<List<UTF8String>> keys)
    implements Scan, Batch {
  /** Each task opens a client, which costs more than scanning a few small partition keys. */
  private static final int MIN_KEYS_PER_TASK = 16;

  /** Includes every write acknowledged before: the task's client has written nothing itself. */
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  private record Shard(int namespaceId, int number, int count) implements InputPartition {}

  private record Keys(int namespaceId, List<UTF8String> keys) implements InputPartition {}

  @Override
  public StructType readSchema() {
    return NamespaceSource.COLUMNS;
  }

  @Override
  public String description() {
    return "byssus "
        + where.namespace()
        + keys.map(some -> ", partition keys: " + some.size()).orElse("");
  }

  @Override
  public ColumnarSupportMode columnarSupportMode() {
    return ColumnarSupportMode.UNSUPPORTED;
  }

  @Override
  public Batch toBatch() {
    return this;
  }

  @Override
  public InputPartition[] planInputPartitions() {
    try (ByssusClient client = where.connect()) {
      // An unknown namespace is named here, once, not by every task.
      NamespaceChanges resolved = client.namespace(where.namespace()).changes();
      int shards = resolved.shardCount();
      // Every task reads this namespace, even if a bulk replace gives its name to another.
      int id = resolved.namespaceId();
      if (keys.isPresent()) {
        return split(id, keys.get(), shards);
      }
      return IntStream.range(0, shards)
          .mapToObj(shard -> new Shard(id, shard, shards))
          .toArray(InputPartition[]::new);
    }
  }

  private static InputPartition[] split(int namespaceId, List<UTF8String> keys, int maxTasks) {
    int size = Math.max(MIN_KEYS_PER_TASK, (keys.size() + maxTasks - 1) / maxTasks);
    return IntStream.iterate(0, from -> from < keys.size(), from -> from + size)
        .mapToObj(from -> keys.subList(from, Math.min(keys.size(), from + size)))
        .map(some -> new Keys(namespaceId, List.copyOf(some)))
        .toArray(InputPartition[]::new);
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return new Readers(where);
  }

  private record Readers(NamespaceOptions where) implements PartitionReaderFactory {
    @Override
    public PartitionReader<InternalRow> createReader(InputPartition partition) {
      return partition instanceof Keys some
          ? new KeyReader(where, some)
          : new ShardReader(where, (Shard) partition);
    }
  }

  private static final class ShardReader implements PartitionReader<InternalRow> {
    private final ByssusClient client;
    private final ScanAllCursor records;

    ShardReader(NamespaceOptions where, Shard shard) {
      client = where.connect();
      try {
        if (client.namespace(where.namespace()).shardCount() != shard.count()) {
          throw new IllegalStateException(
              "the cluster's number of shards has changed since the query was planned; run it"
                  + " again");
        }
      } catch (RuntimeException e) {
        client.close();
        throw e;
      }
      records =
          client
              .namespace(where.namespace())
              .scanAll(
                  ScanAll.defaults().withShards(List.of(shard.number())),
                  LATEST.withNamespaceId(shard.namespaceId()));
    }

    @Override
    public boolean next() {
      return records.hasNext();
    }

    @Override
    public InternalRow get() {
      return row(records.next());
    }

    @Override
    public void close() {
      records.close();
      client.close();
    }
  }

  private static final class KeyReader implements PartitionReader<InternalRow> {
    private final ByssusClient client;
    private final Namespace namespace;
    private final Iterator<UTF8String> keys;
    private final ReadOptions options;
    private ScanCursor records;

    KeyReader(NamespaceOptions where, Keys part) {
      this.client = where.connect();
      this.namespace = client.namespace(where.namespace());
      this.keys = part.keys().iterator();
      this.options = LATEST.withNamespaceId(part.namespaceId());
    }

    @Override
    public boolean next() {
      while (records == null || !records.hasNext()) {
        closeCursor();
        if (!keys.hasNext()) {
          return false;
        }
        records = namespace.scan(io.byssus.client.Scan.of(keys.next().getBytes()), options);
      }
      return true;
    }

    @Override
    public InternalRow get() {
      return row(records.next());
    }

    private void closeCursor() {
      if (records != null) {
        records.close();
        records = null;
      }
    }

    @Override
    public void close() {
      closeCursor();
      client.close();
    }
  }

  private static InternalRow row(StoredRecord record) {
    Key key = record.key();
    return new GenericInternalRow(
        new Object[] {
          UTF8String.fromBytes(key.partitionKey()),
          UTF8String.fromBytes(key.sortKey()),
          UTF8String.fromBytes(record.value()),
          record.version()
        });
  }
}
