package io.byssus.storage;

import com.google.common.collect.Sets;
import io.byssus.storage.SpaceReclaimer.Key;
import io.byssus.storage.SpaceReclaimer.Kind;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures and frees the disk space of an open {@link Shard}. Thread-safe. */
public final class ShardSpace {
  private static final Logger log = LoggerFactory.getLogger(ShardSpace.class);

  /** An estimate can include a block of the neighbouring namespace, which holds up to one value. */
  public static final long ESTIMATE_ERROR_BYTES = 1_200_000;

  private final ShardStore store;
  private final UseCount uses;
  private final NodeStorage node;
  private final SpaceReclaimer reclaimer;
  private final Supplier<Set<Integer>> namespaces;
  private final Set<Integer> discarded;

  /** The namespaces that were dropped before the shard was opened, and may still have rows. */
  private final Set<Integer> unremoved = ConcurrentHashMap.newKeySet();

  private volatile Consumer<ReplayHaltedException> onFailure =
      failure -> log.error("Failed to free disk space", failure);

  ShardSpace(ShardStore store, UseCount uses, NodeStorage node, Supplier<Set<Integer>> namespaces) {
    this.store = store;
    this.uses = uses;
    this.node = node;
    this.reclaimer = node.reclaimer();
    this.namespaces = namespaces;
    this.discarded = NamespaceTable.ids(store, ShardKeys.DISCARDED_PREFIX);
    unremoved.addAll(NamespaceTable.ids(store, ShardKeys.DROPPED_PREFIX));
  }

  /** Sets what happens if a removal or a requested compaction fails, usually for lack of space. */
  public void onFailure(Consumer<ReplayHaltedException> action) {
    onFailure = action;
  }

  /** About how many records the shard holds. */
  public long recordsEstimate() {
    return uses.during(store.sizes().keys::get);
  }

  /** The bytes of the shard's files. */
  public long diskBytes() {
    return uses.during(store.sizes().diskBytes::get);
  }

  /** The bytes that are applied, but not yet in files. */
  public long unflushedBytes() {
    return uses.during(store.sizes().unflushedBytes::get);
  }

  /** About how much of a namespace the shard holds. */
  public SizeEstimate namespaceSize(int namespaceId) {
    return uses.during(() -> SizeEstimate.ofNamespace(store, namespaceId));
  }

  /** The estimated bytes of each namespace, including dead and unflushed rows. */
  public Map<Integer, Long> bytes(Collection<Integer> namespaceIds) {
    return uses.during(() -> store.sizes().ofNamespaces(namespaceIds));
  }

  /** As {@link #bytes(Collection)}, for a shard that is not open. Writes nothing. */
  public static Map<Integer, Long> bytes(
      Path directory, NodeStorage node, Collection<Integer> namespaceIds) throws IOException {
    StoreDamage damage = new StoreDamage(directory);
    try {
      StoreFiles.checkBeforeOpen(directory, damage);
    } catch (ReplayHaltedException e) {
      throw new IOException(e.getMessage(), e);
    }
    try (RocksDB db = RocksDB.openReadOnly(node.options(), directory.toString())) {
      return new StoreSizes(db, damage).ofNamespaces(namespaceIds);
    } catch (RocksDBException e) {
      throw new IOException(
          "the database in " + directory + " cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * The namespaces that a {@link ShardRescue} has emptied, and whose drop the shard has not applied
   * yet. Until then, the shard lacks records that it should have at its position.
   */
  public Set<Integer> discarded() {
    return Sets.intersection(discarded, namespaces.get());
  }

  /** The namespaces whose drop the shard has applied. */
  public Set<Integer> dropped() {
    return uses.during(() -> NamespaceTable.ids(store, ShardKeys.DROPPED_PREFIX));
  }

  /** Whether each of the namespaces is dropped or discarded, so that nothing of it is stored. */
  public boolean excludes(Set<Integer> namespaceIds) {
    return Sets.union(dropped(), discarded).containsAll(namespaceIds);
  }

  /** Starts to compact a namespace that exceeds its byte quota, at a low priority. */
  public void reclaim(int namespaceId) {
    uses.during(
            () ->
                reclaimer.request(
                    new Key(store, Kind.QUOTA, namespaceId),
                    () -> true,
                    options -> store.compactor().compactNamespace(namespaceId, options)))
        .exceptionally(
            failure -> {
              if (!(failure instanceof CancellationException)) {
                log.error("Failed to compact a namespace: id={}", namespaceId, failure);
              }
              return null;
            });
  }

  /**
   * Frees the space of the deleted, expired and overwritten records of a namespace, or of all if
   * the id is 0. The result is cancelled if the shard closes first.
   */
  public CompletableFuture<Void> compact(int namespaceId) {
    return uses.during(
        () ->
            request(
                Kind.COMPACTION,
                namespaceId,
                options -> {
                  if (node.deferring().remove(store)) {
                    store.compactor().resizeMemtable(node.options().writeBufferSize());
                  }
                  store.compactor().compact(namespaceId, options);
                }));
  }

  /**
   * Lets unflushed writes take all memory of the node's memtables until the next {@link #compact},
   * so that records which a backlog writes and then deletes need no disk space.
   */
  public void deferFlushes() {
    uses.require();
    try {
      // One would take the little free space. The requested compaction enables them again.
      store.compactor().hold(StoreCompactor.Hold.SPACE, true);
      store.compactor().resizeMemtable(node.config().memtableBytes());
      node.deferring().add(store);
    } finally {
      uses.end();
    }
  }

  /** Whether a removal or compaction waits for a reader of an earlier state, such as a dump. */
  public boolean waitsForReader() {
    return reclaimer.isBlocked(store);
  }

  /** The estimated bytes of dropped namespaces whose removal has failed or was interrupted. */
  public long unremovedBytes() {
    long sum = 0;
    for (Map.Entry<Integer, Long> each : bytes(List.copyOf(unremoved)).entrySet()) {
      if (each.getValue() > ESTIMATE_ERROR_BYTES) {
        sum += each.getValue();
      } else {
        unremoved.remove(each.getKey());
      }
    }
    return sum;
  }

  /** Starts to remove the {@link #unremovedBytes}. A failure halts the replica. */
  public CompletableFuture<Void> resumeRemovals() {
    List<Integer> ids = List.copyOf(unremoved);
    unremoved.removeAll(ids);
    return uses.during(() -> remove(ids));
  }

  /** Removes the rows of the namespaces that a batch has just dropped. */
  void dropped(Set<Integer> before, Set<Integer> after) {
    if (!before.equals(after)) {
      CompletableFuture<Void> unused = remove(Sets.difference(before, after));
    }
  }

  private CompletableFuture<Void> remove(Collection<Integer> namespaceIds) {
    StoreCompactor compactor = store.compactor();
    return CompletableFuture.allOf(
        compactor.large(namespaceIds).stream()
            .map(id -> request(Kind.REMOVAL, id, options -> compactor.remove(List.of(id), options)))
            .toArray(CompletableFuture[]::new));
  }

  /** The job waits for older views, such as that of a digest, because they need the dead rows. */
  private CompletableFuture<Void> request(
      Kind kind, int namespaceId, Consumer<CompactRangeOptions> work) {
    long sequence = store.compactor().sequence();
    return reclaimer.request(
        new Key(store, kind, namespaceId),
        () -> !store.compactor().hasViewBefore(sequence),
        options -> {
          try {
            store.compactor().exclusively(() -> work.accept(options));
          } catch (ReplayHaltedException e) {
            onFailure.accept(e);
            throw e;
          }
        });
  }
}
