package io.byssus.client;

import io.byssus.client.calls.Calls;
import io.byssus.client.calls.Cancellations;
import io.byssus.client.internal.Blocking;
import io.byssus.client.internal.reads.ChangeReads;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.model.Position;
import io.byssus.proto.kv.v1.ReadChangesResponse;
import io.byssus.proto.kv.v1.ReadChunkResponse;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.TailChangesResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the changes of a namespace that has a change retention, shard by shard. From {@link
 * Namespace#changes()}; thread-safe. Requires the permission {@code read} on the namespace.
 *
 * <p>Only effective changes are returned: failed conditions, duplicates, losing versions and
 * deletes of absent records have none. Every replica returns the same changes.
 *
 * <p>To copy a shard and then follow it, take its {@link #position}. For each chunk of {@link
 * #scan}, apply the changes up to the chunk's position, then the chunk. After the last chunk,
 * continue with {@link #read}. A chunk omits expired records, so a later {@code EXPIRE} change may
 * name a record that was never copied.
 *
 * <p>Calls fail with a {@link RefusedException} that has one of these codes:
 *
 * <ul>
 *   <li>{@code CHANGES_LOST}: changes after the position are no longer available, because they are
 *       older than the retention, the retention was switched off, or the log was replaced. Copy the
 *       shard again.
 *   <li>{@code CHANGES_NOT_RETAINED}: the namespace has no change retention.
 *   <li>{@code NAMESPACE_CHANGED}: the name now belongs to another namespace, or a restore has
 *       added shards.
 * </ul>
 */
public final class NamespaceChanges {
  private static final Logger log = LoggerFactory.getLogger(NamespaceChanges.class);

  private final Calls calls;
  private final ChangeReads reads;

  /** The number of shards can change only with the incarnation. */
  private volatile int checkedIncarnation = 1;

  NamespaceChanges(Calls calls, ChangeReads reads) {
    this.calls = calls;
    this.reads = reads;
  }

  /** The id of the namespace. Store it with positions: they are valid for this id only. */
  public int namespaceId() {
    return reads.namespace().id();
  }

  /** The number of shards, which are numbered from 0. */
  public int shardCount() {
    return reads.namespace().shardCount();
  }

  /** Returns a position that includes every acknowledged write. All later changes are retained. */
  public Position position(int shard) {
    long position = Blocking.read(reads.position(shard)).getPosition();
    if (Position.incarnation(position) > checkedIncarnation) {
      int shards = Blocking.read(reads.path().resolve(reads.name())).shardCount();
      if (shards != shardCount()) {
        throw new RefusedException(
            ErrorCode.NAMESPACE_CHANGED,
            "the cluster now has %d shards instead of %d; call changes() again, and copy all shards"
                .formatted(shards, shardCount()),
            null);
      }
      checkedIncarnation = Position.incarnation(position);
    }
    return Position.of(position);
  }

  /** Reads a chunk of about 1 MiB; see {@link #scan(int, Optional, Position, int)}. */
  public RecordChunk scan(int shard, Optional<Key> after, Position atLeast) {
    return scan(shard, after, atLeast, Limits.DEFAULT_CHUNK_BYTES);
  }

  /**
   * Reads the next records of a shard, all at one position.
   *
   * @param after the key after which to read, which need not exist; empty: from the first record
   * @param atLeast the lowest position at which the records may be read
   * @param maxBytes the chunk ends with the record that reaches this size: at most 2 MiB
   */
  public RecordChunk scan(int shard, Optional<Key> after, Position atLeast, int maxBytes) {
    ReadChunkResponse chunk = Blocking.read(reads.chunk(shard, after, atLeast, maxBytes));
    ReadContext context =
        ReadContext.newBuilder().setShard(shard).setPosition(chunk.getPosition()).build();
    return new RecordChunk(
        chunk.getRecordsList().stream()
            .map(
                found ->
                    new StoredRecord(
                        key(found.getKey()),
                        found.getRecord().getValue(),
                        found.getRecord().getVersion(),
                        found.getRecord().getExpiresMs(),
                        context))
            .toList(),
        Position.of(chunk.getPosition()),
        chunk.hasNext() ? Optional.of(key(chunk.getNext())) : Optional.empty());
  }

  /** Reads about 1 MiB of changes; see {@link #readAsync(int, Position, Duration, int)}. */
  public ChangePage read(int shard, Position after, Duration wait) {
    return page(Blocking.read(reads.changes(shard, after, wait, Limits.DEFAULT_CHUNK_BYTES)));
  }

  /** Reads about 1 MiB of changes; see {@link #readAsync(int, Position, Duration, int)}. */
  public CompletableFuture<ChangePage> readAsync(int shard, Position after, Duration wait) {
    return readAsync(shard, after, wait, Limits.DEFAULT_CHUNK_BYTES);
  }

  /**
   * Reads the changes after a position. Cancelling the future ends the read.
   *
   * @param wait how long to wait if there is no change yet: at most 5 s. The time is added to the
   *     client's read deadline
   * @param maxBytes the page ends with the position whose changes reach this size: at most 2 MiB
   */
  public CompletableFuture<ChangePage> readAsync(
      int shard, Position after, Duration wait, int maxBytes) {
    CompletableFuture<ReadChangesResponse> read = reads.changes(shard, after, wait, maxBytes);
    CompletableFuture<ChangePage> page = calls.onCallbackExecutor(read, NamespaceChanges::page);
    Cancellations.passOn(page, failure -> read.cancel(false));
    return page;
  }

  /**
   * Passes the new changes of all shards to a listener, on the calling thread, until the listener
   * returns false. This is meant for inspection: if the stream breaks, it continues with new
   * changes and skips those in between. The listener receives an empty list whenever the stream
   * begins. Shards that cannot be read are retried, and logged as a warning.
   *
   * @param partitionKeyPrefix selects the records; empty: all
   */
  public void tail(byte[] partitionKeyPrefix, Predicate<List<RecordChange>> listener) {
    try (var stream = reads.tail(partitionKeyPrefix)) {
      List<Integer> delayed = List.of();
      for (var next = stream.next(); next.isPresent(); next = stream.next()) {
        TailChangesResponse response = next.get();
        if (response.hasDelayed()) {
          List<Integer> shards = response.getDelayed().getShardsList();
          if (!shards.equals(delayed)) {
            log.warn(
                "Delayed shards of a tail changed: namespace={} shards={}", reads.name(), shards);
          }
          delayed = shards;
        } else if (!listener.test(
            response.getChangesList().stream().map(RecordChange::new).toList())) {
          return;
        }
      }
    } catch (InterruptedException e) {
      throw Blocking.interrupted(e);
    }
  }

  private static ChangePage page(ReadChangesResponse response) {
    return new ChangePage(
        response.getChangesList().stream().map(RecordChange::new).toList(),
        Position.of(response.getPosition()),
        response.getCaughtUp());
  }

  private static Key key(io.byssus.proto.kv.v1.Key key) {
    return Key.of(key.getPartitionKey(), key.getSortKey());
  }
}
