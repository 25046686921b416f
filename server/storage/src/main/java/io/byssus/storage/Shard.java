package io.byssus.storage;

import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import io.byssus.model.Position;
import io.byssus.proto.internal.v1.WriteOutcome;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.wal.HaltReason;
import io.byssus.wal.LogEntry;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * One shard on disk. One thread at a time applies; any number read meanwhile.
 *
 * <p>Two positions are published. {@link #appliedPosition} is what every read sees at least. {@link
 * #ceilingPosition} is what no read that has ended has seen more than: it moves before a batch is
 * written, the other one after. A session token takes the ceiling, read after the data: a token
 * below what its client has seen would let the client go back in time at another replica.
 *
 * <p>Reads treat records as absent that have expired by the shard clock. They read the clock before
 * the store: in the other order, a record that was renewed in between would be found in its old
 * state and treated as expired.
 */
public final class Shard implements AutoCloseable {
  private final NodeStorage node;
  private final ShardStore store;
  private final ShardApplier applier;
  private final DeadLetters deadLetters;
  private final ShardSpace space;
  private final ShardLoads loads;
  private final WriterKeys writerKeys;

  private final UseCount uses = new UseCount();
  // Held by whoever changes the shard: a batch is applied, or a little of what has ended is
  // removed.
  private final ReentrantLock changing = new ReentrantLock(true);
  // The shard is closed, or a failed apply left a partial batch that must never be written.
  private volatile boolean spoiled;
  private volatile ShardHeader applied;
  private volatile Set<Integer> namespaces;
  private volatile long ceiling;

  private Shard(NodeStorage node, ShardStore store, ShardIdentity identity) {
    this.node = node;
    this.store = store;
    byte[] header = store.get(ShardKeys.HEADER);
    this.applied = header == null ? ShardHeader.EMPTY : ShardHeader.decode(header);
    this.ceiling = applied.position();
    store.atEnd().load(store.get(ShardKeys.AT_END));
    this.deadLetters = new DeadLetters(store);
    if (store.ingestion().isPartitioned()) {
      WriterKeys.pad(store);
    }
    this.writerKeys = WriterKeys.of(store);
    this.applier = new ShardApplier(store, node, identity, applied, deadLetters);
    this.namespaces = applier.namespaces();
    this.space = new ShardSpace(store, uses, node, this::namespaces);

    this.loads = new ShardLoads(store, uses, node, applier.loads(), this::namespaces);
    store.files().opened(applied);
    node.opened(this, store);
  }

  /**
   * Opens a shard, creating it where the directory holds none, or the unused one of a log that the
   * same cluster had before.
   *
   * @throws ReplayHaltedException LOG_NOT_OURS if the data came from another log; STORAGE_FAILED;
   *     FILE_DAMAGED
   */
  public static Shard open(Path directory, ShardIdentity identity, NodeStorage node) {
    return open(directory, identity, 1, node);
  }

  /** Opens a shard of a log's incarnation. After the first, even an unused shard is kept. */
  public static Shard open(
      Path directory, ShardIdentity identity, int incarnation, NodeStorage node) {
    ShardStore store = identity.open(directory, node, incarnation == 1);
    try {
      return new Shard(node, store, identity);
    } catch (RuntimeException e) {
      store.close();
      throw StoreDamage.asHalt(e);
    }
  }

  /** The offset of the next log record to apply. */
  public long nextOffset() {
    return applied.nextOffset();
  }

  /** The leader epoch of the last log record applied; −1 where there is none. */
  public int leaderEpoch() {
    return applied.leaderEpoch();
  }

  /** The log's incarnation; 0 before the log's first record. */
  public int incarnation() {
    return applied.incarnation();
  }

  /** The shard clock, milliseconds since 1970 UTC. */
  public long clockMillis() {
    return applied.clockMillis();
  }

  /**
   * When the shard was last known to hold everything that stood in the log, milliseconds since 1970
   * UTC by this machine's clock; 0: it never did, and is being built. Of data of a release that did
   * not save it, the shard clock, which is not later.
   */
  public long lastAtEndMillis() {
    return store.atEnd().millis().orElse(applied.clockMillis());
  }

  /**
   * Notes that everything that stood in the log at a moment is applied. Saved with the next flush.
   */
  public void atEnd(long millis) {
    store.atEnd().set(millis);
  }

  /**
   * The position that every read from now on sees at least; {@link Position#NONE} where nothing is
   * applied.
   */
  public long appliedPosition() {
    return applied.position();
  }

  /** The position that no read that has ended has seen more than. */
  public long ceilingPosition() {
    return ceiling;
  }

  /**
   * Applies the next entries of the log and publishes the position behind them. One thread at a
   * time.
   *
   * @throws ReplayHaltedException where the shard must not go on; what came before the entry at
   *     fault is applied
   */
  public void apply(List<LogEntry> entries) {
    uses.require();
    changing.lock();
    boolean whole = false;
    long beginNanos = System.nanoTime();
    try {
      if (spoiled) {
        throw new ReplayHaltedException(
            HaltReason.STORAGE_FAILED, "the shard must be reopened before it can continue");
      }
      Iterator<LogEntry> rest = entries.iterator();
      Optional<ReplayHaltedException> halt;
      do {
        halt = applier.applyBatch(rest);
        ShardHeader next = applier.header();
        ceiling = next.position();
        applier.commit();
        space.dropped(namespaces, applier.namespaces());
        loads.committed();
        namespaces = applier.namespaces();
        applied = next;
        store.files().written(next);
      } while (halt.isEmpty() && (applier.holdsEntry() || rest.hasNext()));
      if (node.removing()) {
        applier.remover().removeEndedInStep(System.nanoTime() - beginNanos);
      }
      whole = true;
      if (halt.isPresent()) {
        throw halt.get();
      }
    } catch (ByssusException e) {
      throw StoreDamage.asHalt(e);
    } finally {
      spoiled |= !whole;
      node.changed(this);
      changing.unlock();
      uses.end();
    }
  }

  /**
   * Takes some of what has ended by the shard clock off the disk: for the shard that has nothing to
   * apply. Gives way where something is applied, which removes by itself.
   *
   * @return whether there is more, and nobody to give way to
   */
  boolean removeEnded(long nanos) {
    if (!hasExpiredRecords() || !uses.begin()) {
      return false;
    }
    try {
      if (!changing.tryLock()) {
        return false;
      }
      try {
        return !spoiled && applier.remover().removeEnded(nanos) && !changing.hasQueuedThreads();
      } finally {
        changing.unlock();
      }
    } finally {
      uses.end();
    }
  }

  /** Whether expired records await removal, which can change {@link #nextDueMillis}. */
  public boolean hasExpiredRecords() {
    return !spoiled && applier.expiry().hasBacklog();
  }

  /** The ids of the namespaces that the shard has heard of and not dropped. */
  public Set<Integer> namespaces() {
    return namespaces;
  }

  /** The marks of a namespace, from memory. They may include the batch that is being applied. */
  public NameMarks marks(int namespaceId) {
    return applier.marks(namespaceId);
  }

  /**
   * The next moment after the shard clock at which a record or a tombstone ends, milliseconds since
   * 1970 UTC. May name a moment at which nothing ends any more, because it was replaced; once the
   * shard clock has passed it, it names another. The tombstone that an expired record turns into
   * counts from the removal on. Retained changes that are due count too, even before the clock.
   */
  public OptionalLong nextDueMillis() {
    return applier.nextDueMillis();
  }

  /** The changes of the namespaces that have a change retention. */
  public ChangeReader changes() {
    return new ChangeReader(store, uses, applier.changes());
  }

  /** Reads one record. */
  public Optional<StoredRecord> get(int namespaceId, ByteString partitionKey, ByteString sortKey) {
    long clock = clockMillis();
    byte[] key = ShardKeys.record(namespaceId, partitionKey, sortKey);
    return uses.during(() -> RecordReader.get(store, key, clock));
  }

  /** Reads one record without ever waiting for the disk. */
  public MemoryRead getFromMemory(int namespaceId, ByteString partitionKey, ByteString sortKey) {
    long clock = clockMillis();
    byte[] key = ShardKeys.record(namespaceId, partitionKey, sortKey);
    return uses.during(() -> RecordReader.getFromMemory(store, key, clock));
  }

  /**
   * Reads one record as it was under the newest version that is not above a version: absent where
   * that version is a deletion, has expired or is not kept any more.
   */
  public Optional<StoredRecord> get(
      int namespaceId, ByteString partitionKey, ByteString sortKey, long atVersion) {
    long clock = clockMillis();
    byte[] key = ShardKeys.record(namespaceId, partitionKey, sortKey);
    return uses.during(() -> RecordReader.get(store, key, atVersion, clock));
  }

  /**
   * Lists the versions of a record that can still be read, deletions included. Where the conflict
   * rule is VERSION, a deletion that is remembered is listed also where one version is kept.
   */
  public VersionList listVersions(
      int namespaceId, ByteString partitionKey, ByteString sortKey, VersionRange range) {
    long clock = clockMillis();
    byte[] key = ShardKeys.record(namespaceId, partitionKey, sortKey);
    return uses.during(() -> RecordReader.list(store, key, range, clock));
  }

  /** Walks over records of one partition key. Not a snapshot of what is applied while it walks. */
  public ShardScan scan(int namespaceId, ByteString partitionKey, SortKeyRange range) {
    return scan(range.place(namespaceId, partitionKey));
  }

  /**
   * Walks over all records of a namespace, ordered by partition key and sort key.
   *
   * @param after goes on behind this record, which need not be there; absent: from the first
   */
  public ShardScan scanNamespace(int namespaceId, Optional<RecordKey> after) {
    return scan(ScanPlace.inNamespace(namespaceId, after));
  }

  /** Goes on where an earlier scan stood, with what is there now. */
  public ShardScan scan(ScanPlace place) {
    long clock = clockMillis();
    return uses.handOver(() -> new ShardScan(store, place, uses, clock));
  }

  /** Measures and frees the shard's disk space. */
  public ShardSpace space() {
    return space;
  }

  /** The shard's loads from files. */
  public ShardLoads loads() {
    return loads;
  }

  /** Everything that the shard holds now. */
  public ShardDump dump() {
    return uses.handOver(() -> new ShardDump(store, uses));
  }

  /**
   * What became of the write under a stamp, as far as the shard remembers: see {@link
   * WriteOutcome}. A write to a namespace that was dropped before it is OUTCOME_NOT_APPLIED.
   */
  public WriteOutcome outcome(WriterStamp stamp) {
    long clock = clockMillis();
    return uses.during(() -> OutcomeReader.read(store, writerKeys, stamp, clock));
  }

  /** Whether the {@link #outcome} was kept for exactly this stamp. */
  public boolean keepsOutcome(WriterStamp stamp) {
    return uses.during(() -> OutcomeReader.isKept(store, writerKeys, stamp, clockMillis()));
  }

  /** The undecodable records that wait to be copied to the dead-letter topic. */
  public ShardDeadLetters deadLetters() {
    return new ShardDeadLetters(deadLetters, uses);
  }

  /** What was applied since the shard was opened. */
  public ApplyCounts counts() {
    return applier.counts();
  }

  /** The checks for damaged files. */
  public ShardIntegrity integrity() {
    return new ShardIntegrity(store, uses);
  }

  /** Makes everything applied so far durable. */
  public void flush() {
    uses.run(store::flush);
  }

  /**
   * Flushes, and creates a {@link ShardCopy} in a new directory on the same file system. Records
   * may be applied meanwhile, so the copy's position must be read from the copy.
   */
  public void checkpoint(Path directory) throws IOException {
    uses.require();
    try {
      flush();
      store.files().checkpoint(directory);
    } finally {
      uses.end();
    }
  }

  /** Waits for reads and the apply under way, flushes, closes. */
  @Override
  public void close() {
    close(true);
  }

  /** Closes as a crash would: what is not flushed is gone. */
  public void abandon() {
    close(false);
  }

  private void close(boolean flush) {
    if (!uses.close()) {
      return;
    }
    applier.changes().waiters().wakeAll();
    spoiled = true;
    node.closing(this, store);
    try {
      if (flush && store.damage().cause().isEmpty()) {
        store.flush();
      }
    } finally {
      store.close();
    }
  }
}
