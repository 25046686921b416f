package io.byssus.changes.namespace;

import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.LogPosition;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.SnapshotRate;
import io.byssus.changes.database.TableCopy;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.NamespaceChanges;
import io.byssus.client.RecordChunk;
import io.byssus.client.StoredRecord;
import io.byssus.clustermap.Backoff;
import io.byssus.keys.RowKey;
import io.byssus.model.Limits;
import io.byssus.model.Position;
import io.byssus.model.ShardHash;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads a namespace, or some of its partition keys, one chunk at a time. {@link NamespaceStream}
 * emits each chunk at its position among the changes of its shard. Not thread-safe.
 */
final class NamespaceCopy implements TableCopy {
  /** Records of one shard, exactly as they were at a position. */
  record Chunk(int shard, Position position, List<StoredRecord> records) {}

  /** A shard, or one partition key in it. */
  private record Range(int shard, Optional<Key> only) {}

  static final int CHUNK_BYTES = 256 << 10;

  /** Smaller, because a chunk extends beyond the requested partition key. */
  private static final int KEY_CHUNK_BYTES = 16 << 10;

  private static final HexFormat HEX = HexFormat.of();

  private final NamespaceChanges namespace;
  private final ShardFollower follower;
  private final Queue<Range> ranges;
  private final boolean withRows;
  private final SnapshotRate rate;
  private final Backoff backoff = ClusterErrors.backoff();
  private Optional<Key> after = Optional.empty();
  private String cursor;
  private Chunk pending;
  private boolean failing;
  private long retryAt;

  /** A copy without rows is complete after all changes that were acknowledged before now. */
  NamespaceCopy(NamespaceChanges namespace, ShardFollower follower, CopyRequest request) {
    this.namespace = namespace;
    this.follower = follower;
    rate = request.rate();
    withRows = !request.isEmpty();
    cursor = request.cursor();
    Stream<Range> selected =
        request.firstKeys() == null || !withRows
            ? allShards(namespace)
            : request.firstKeys().stream()
                .flatMap(text -> KeyText.parse(text).stream())
                .filter(key -> key.length > 0 && key.length <= Limits.MAX_KEY_BYTES)
                .map(key -> new Range(shard(namespace, key), Optional.of(Key.of(key))));
    if (!cursor.isEmpty()) {
      String[] parts = cursor.split(",", -1);
      selected = selected.skip(Integer.parseInt(parts[0]));
      if (parts.length > 1) {
        after = Optional.of(Key.of(HEX.parseHex(parts[1]), HEX.parseHex(parts[2])));
      }
    }
    ranges = new ArrayDeque<>(selected.toList());
  }

  static int shard(NamespaceChanges namespace, byte[] partitionKey) {
    return ShardHash.shard(namespace.namespaceId(), partitionKey, namespace.shardCount());
  }

  private static Stream<Range> allShards(NamespaceChanges namespace) {
    return IntStream.range(0, namespace.shardCount())
        .mapToObj(shard -> new Range(shard, Optional.empty()));
  }

  /** Whether a chunk is due, and none is waiting to be emitted. */
  boolean canRead() {
    return pending == null
        && !ranges.isEmpty()
        && !(failing && System.nanoTime() - retryAt < 0)
        && (!withRows || rate.available() > 0);
  }

  /** Reads the next chunk, if one is due. */
  void readChunk() {
    if (!canRead()) {
      return;
    }
    try {
      pending = read(ranges.element());
      rate.consume(pending.records.size());
      failing = false;
      backoff.reset();
      follower.advanceTo(pending.shard, pending.position);
    } catch (ByssusClientException e) {
      ClusterErrors.requireTransient(e);
      failing = true;
      retryAt = System.nanoTime() + backoff.nextNanos();
    }
  }

  private Chunk read(Range range) {
    if (!withRows) {
      var end = new Chunk(range.shard, namespace.position(range.shard), List.of());
      ranges.remove();
      return end;
    }
    RecordChunk chunk =
        namespace.scan(
            range.shard,
            after.or(() -> range.only.flatMap(NamespaceCopy::justBefore)),
            follower.position(range.shard),
            range.only.isPresent() ? KEY_CHUNK_BYTES : CHUNK_BYTES);
    after = chunk.next().filter(next -> compare(next, range) <= 0);
    if (after.isEmpty()) {
      ranges.remove();
    }
    return new Chunk(
        range.shard,
        chunk.position(),
        chunk.records().stream().filter(record -> compare(record.key(), range) == 0).toList());
  }

  private static int compare(Key key, Range range) {
    return range
        .only
        .map(only -> Arrays.compareUnsigned(key.partitionKey(), only.partitionKey()))
        .orElse(0);
  }

  /** A key below a partition key with few keys, if any, in between; empty if none is below. */
  private static Optional<Key> justBefore(Key key) {
    byte[] lower = key.partitionKey();
    int last = lower.length - 1;
    if (lower[last] == 0) {
      return last == 0 ? Optional.empty() : Optional.of(Key.of(Arrays.copyOf(lower, last)));
    }
    lower[last]--;
    lower = Arrays.copyOf(lower, Math.min(lower.length + 1, Limits.MAX_KEY_BYTES));
    Arrays.fill(lower, last + 1, lower.length, (byte) 0xFF);
    return Optional.of(Key.of(lower));
  }

  /** The chunk that has been read and not emitted. */
  Optional<Chunk> pending() {
    return Optional.ofNullable(pending);
  }

  /** Records that the pending chunk has been emitted. */
  void emitted() {
    pending = null;
    if (!ranges.isEmpty()) {
      cursor =
          ranges.element().shard
              + after
                  .map(
                      k -> "," + HEX.formatHex(k.partitionKey()) + "," + HEX.formatHex(k.sortKey()))
                  .orElse("");
    }
  }

  @Override
  public String cursor() {
    return cursor;
  }

  boolean isComplete() {
    return pending == null && ranges.isEmpty();
  }

  /** Whether the last read has failed. */
  boolean isFailing() {
    return failing;
  }

  @Override
  public LogPosition position() {
    return new ShardPosition(0, follower.position(0), false);
  }

  @Override
  public LogPosition position(RowKey missing) {
    String text = RowKey.firstColumn(missing.partitionKey());
    int shard = shard(namespace, KeyText.parse(text).orElseThrow());
    return new ShardPosition(shard, follower.position(shard), false);
  }

  @Override
  public boolean hasKey() {
    return true;
  }

  /** All namespaces have the same key columns, and no others are declared. */
  @Override
  public String schema() {
    return "";
  }

  @Override
  public boolean isStreamed() {
    return true;
  }

  @Override
  public boolean isReached(int taken) {
    return isComplete();
  }

  @Override
  public boolean isOutdated() {
    return false;
  }

  @Override
  public Row next() {
    return null;
  }

  @Override
  public void close() {
    ranges.clear();
    pending = null;
    failing = false;
  }
}
