package io.byssus.storage;

import io.byssus.storage.SpaceReclaimer.Key;
import io.byssus.storage.SpaceReclaimer.Kind;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loads from files of an open {@link Shard}. {@link Shard#apply} stops before the mark of a
 * pending load with LOAD_NOT_BUILT until its files are added; the shard can then continue.
 * Thread-safe.
 */
public final class ShardLoads {
  private static final Logger log = LoggerFactory.getLogger(ShardLoads.class);

  /** A partitioned shard has files for each namespace, and reads slow down unless all stay open. */
  private static final int FILES_PER_NAMESPACE = 4;

  private static final int MAX_NAMESPACES = 256;

  private final ShardStore store;
  private final UseCount uses;
  private final SpaceReclaimer reclaimer;
  private final LoadApplier applier;
  private final BuiltLoads built;
  private final Supplier<Set<Integer>> namespaces;
  private final int maxNamespaces;
  private List<PendingLoad> swept;

  ShardLoads(
      ShardStore store,
      UseCount uses,
      NodeStorage node,
      LoadApplier applier,
      Supplier<Set<Integer>> namespaces) {
    this.store = store;
    this.uses = uses;
    this.reclaimer = node.reclaimer();
    this.applier = applier;
    this.built = store.ingestion().built();
    this.swept = pending();
    int tables = node.config().openTables();
    this.maxNamespaces =
        tables < 0 ? MAX_NAMESPACES : Math.min(MAX_NAMESPACES, tables / FILES_PER_NAMESPACE);
    this.namespaces = namespaces;
    try {
      built.retain(this::pending);
      for (PendingLoad load : pending()) {
        built.read(load);
      }
    } catch (IOException e) {
      throw new ReplayHaltedException(
          HaltReason.STORAGE_FAILED, "the files of loads cannot be read: " + e, e);
    }
    if (built.wasUsed()) {
      store.ingestion().adjustLimits(true);
    }
  }

  /** The loads that await their mark or drop. */
  public List<PendingLoad> pending() {
    return applier.pending();
  }

  /** The load at whose mark the shard has stopped. */
  public Optional<PendingLoad> awaited() {
    return applier.awaited();
  }

  /** The size of a load's files; empty unless they are complete and synced. */
  public Optional<Long> builtBytes(PendingLoad load) {
    return built.known(load).map(BuiltLoad::bytes);
  }

  /** Whether the shard cuts its files between namespaces, without which a load is rewritten. */
  public boolean isPartitioned() {
    return store.ingestion().isPartitioned();
  }

  /**
   * Whether to call {@link #partitionAtNextOpen} and open the shard again: for its first load, or
   * because it has come to hold too many namespaces for the partitioner.
   */
  public boolean needsRepartitioning() {
    return hasFewNamespaces() ? !isPartitioned() && !pending().isEmpty() : isPartitioned();
  }

  private boolean hasFewNamespaces() {
    return namespaces.get().size() <= maxNamespaces;
  }

  /**
   * Makes the shard partitioned from its next opening on, or not if it has too many namespaces.
   * Releases before format 5 cannot read a shard that was ever partitioned.
   */
  public void partitionAtNextOpen() throws IOException {
    store.ingestion().partitionAtNextOpen(hasFewNamespaces());
  }

  /** Splits the files that span a load's namespace. Cancelled if the shard closes first. */
  public CompletableFuture<Void> split(PendingLoad load) {
    return uses.during(
        () ->
            reclaimer.request(
                new Key(store, Kind.SPLIT, load.id()),
                () -> true,
                options -> store.ingestion().split(load.id(), options)));
  }

  /** Moves the directory of a {@link LoadBuilder} into the shard, on the same file system. */
  public void add(PendingLoad load, Path finished) throws IOException {
    uses.require();
    try {
      // Otherwise a crash could lose the pending load, and opening would delete its files.
      store.flush();
      built.add(load, finished);
      if (!pending().contains(load)) {
        sweep();
      }
    } finally {
      uses.end();
    }
  }

  /** Lets a copy that is restored pass the marks of some namespaces, which then stay empty. */
  public void ignore(IntPredicate namespaceIds) {
    applier.ignore(namespaceIds);
  }

  /** Deletes the files of the loads that a batch has ended. For the applying thread. */
  void committed() {
    if (!swept.equals(pending())) {
      swept = pending();
      sweep();
    }
  }

  /** The next opening repeats a sweep that fails or is cancelled. */
  private void sweep() {
    CompletableFuture<Void> unused =
        reclaimer.request(
            new Key(store, Kind.BUILT_FILES, 0),
            () -> true,
            options -> {
              try {
                built.retain(this::pending);
              } catch (IOException e) {
                log.warn("Failed to delete the files of a load that has ended", e);
              }
            });
  }
}
