package io.byssus.storage;

import com.google.common.collect.Sets;
import io.byssus.storage.SpaceReclaimer.Key;
import io.byssus.storage.SpaceReclaimer.Kind;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Options;

/**
 * Frees the space of a closed shard that cannot reach the drop of a namespace, because the records
 * before it do not fit on the disk.
 *
 * <p>The rescue <em>discards</em> such a namespace: it deletes the records and leaves a mark, under
 * which the applier stores no further ones. The drop removes the mark, and the shard then equals
 * the other replicas. See {@code ops/decisions/0108-disk-space.md}.
 */
public final class ShardRescue {
  private final Path directory;
  private final ShardIdentity identity;
  private final NodeStorage node;
  private final Set<Integer> doomed;
  private final Set<Integer> compacted;
  private volatile boolean discarded;

  /**
   * A rescue that has not started.
   *
   * @param doomed the namespaces whose deletion can no longer be undone
   * @param compacted the namespaces to compact afterwards; 0 stands for all
   */
  public ShardRescue(
      Path directory,
      ShardIdentity identity,
      NodeStorage node,
      Set<Integer> doomed,
      Set<Integer> compacted) {
    this.directory = directory;
    this.identity = identity;
    this.node = node;
    this.doomed = Set.copyOf(doomed);
    this.compacted = Set.copyOf(compacted);
  }

  /**
   * Queues the rescue. Nothing else may open the shard until it has ended or is cancelled.
   *
   * @param runner runs the work, and may provide free space for that time
   */
  public CompletableFuture<Void> start(Consumer<Runnable> runner) {
    return node.reclaimer()
        .request(
            new Key(this, Kind.RESCUE, 0),
            () -> true,
            options -> runner.accept(() -> run(options)));
  }

  /** Whether the namespaces are durably discarded, even if a later step has failed. */
  public boolean hasDiscarded() {
    return discarded;
  }

  /** Cancels the rescue, and waits until it no longer uses the directory. */
  public void cancel() {
    node.reclaimer().cancel(this);
  }

  private void run(CompactRangeOptions compaction) {
    try (Options options =
            new Options(node.options(StoreIngestion.isPartitioned(directory)))
                .setCreateIfMissing(false)
                .setDisableAutoCompactions(true);
        ShardStore store = new ShardStore(directory, node, options)) {
      if (!Arrays.equals(identity.encode(), store.get(ShardKeys.IDENTITY))) {
        throw new ReplayHaltedException(
            HaltReason.LOG_NOT_OURS, "the data in " + directory + " is not that of " + identity);
      }
      // Otherwise the next flush would reset the position in the FlushMark.
      byte[] header = store.get(ShardKeys.HEADER);
      store.files().written(header == null ? ShardHeader.EMPTY : ShardHeader.decode(header));
      discard(store);
      store.compactor().remove(doomed, compaction);
      compacted.forEach(id -> store.compactor().compact(id, compaction));
    }
  }

  /** A namespace that the shard does not know is marked too, because the backlog may create it. */
  private void discard(ShardStore store) {
    Set<Integer> done =
        Sets.union(
            NamespaceTable.ids(store, ShardKeys.DROPPED_PREFIX),
            NamespaceTable.ids(store, ShardKeys.DISCARDED_PREFIX));
    ShardBatch batch = new ShardBatch(store);
    for (int id : Sets.difference(doomed, done)) {
      batch.put(ShardKeys.discarded(id), new byte[0]);
      if (store.get(ShardKeys.rules(id)) != null) {
        ShardKeys.prefixesOf(id).forEach(from -> batch.deleteRange(from, ShardKeys.endOf(from)));
        batch.delete(ShardKeys.window(id));
      }
    }
    batch.write();
    store.flush();
    discarded = true;
    deleteBuiltLoads(store);
  }

  private void deleteBuiltLoads(ShardStore store) {
    List<PendingLoad> kept =
        LoadApplier.stored(store).stream().filter(load -> !doomed.contains(load.id())).toList();
    try {
      store.ingestion().built().retain(() -> kept);
    } catch (IOException e) {
      throw new ReplayHaltedException(
          HaltReason.STORAGE_FAILED, "the files of loads cannot be deleted: " + e, e);
    }
  }
}
