package io.byssus.controlplane.backups;

import io.byssus.controlplane.state.Catalog;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SnapshotFile;
import io.byssus.proto.internal.v1.SnapshotManifest;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.SnapshotStore;
import io.byssus.snapshots.StoreGuard;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the store with the catalog: finds damaged snapshots, and deletes objects that the
 * catalog does not refer to. For one thread.
 *
 * <p>An unreferenced object is never referenced again, so a deposed leader with an old catalog does
 * no harm, provided that it spares later sequences and has read its newest manifest.
 */
final class StoreAudit {
  private static final Logger log = LoggerFactory.getLogger(StoreAudit.class);
  private static final Duration PERIOD = Duration.ofHours(1);
  private static final String GARBAGE = "garbage collection";

  private final ObjectStore store;
  private final StoreHealth health;
  private final StoreGuard guard;
  private final LongSupplier nanos;
  private final long periodNanos;
  private final long retryNanos;
  private final Map<Integer, Audit> shards = new HashMap<>();
  private final Map<Long, Long> fileReadNanos = new HashMap<>();
  private Optional<Audit> files = Optional.empty();
  private volatile boolean catalogIsCurrent;

  /** When an audit ran, and the snapshots or backups that it saw. */
  private record Audit(long nanos, List<Long> numbers) {}

  StoreAudit(
      ObjectStore store,
      StoreHealth health,
      StoreGuard guard,
      BackupConfig config,
      LongSupplier nanos) {
    this.guard = guard;
    this.store = store;
    this.health = health;
    this.nanos = nanos;
    this.periodNanos = config.everyOrAtMost(PERIOD).toNanos();
    this.retryNanos = config.everyOrAtMost(Duration.ofSeconds(10)).toNanos();
  }

  /**
   * Checks, until it has succeeded once, that the store has no later backup than the catalog. A
   * control plane that was restored from an old copy would overwrite and delete such backups. Any
   * thread may call this.
   *
   * @param current returns the catalog, as of after the store was listed
   */
  void requireCurrentCatalog(String clusterId, Supplier<Catalog> current) throws IOException {
    if (catalogIsCurrent) {
      return;
    }
    BackupStore backups = new BackupStore(store, clusterId);
    NavigableSet<Long> numbers = backups.numbers();
    Catalog catalog = current.get();
    Optional<Long> unknown =
        numbers.descendingSet().stream()
            .filter(number -> number > catalog.lastBackup() || catalog.isSkipped(number))
            .findFirst();
    if (unknown.isPresent()) {
      throw new IOException(
          ("the control plane's state is older than backup %s, so nothing is backed up or trimmed."
                  + " Start the members on their newest data, recover one with force-new-group,"
                  + " or run 'byssus admin init --from-backup'. If the file is damaged, delete it")
              .formatted(backups.url(unknown.get())));
    }
    catalogIsCurrent = true;
  }

  /** Checks the backups' files, and deletes the files of removed backups, if that is due. */
  void auditFiles(ControlPlaneState state) throws IOException {
    Catalog catalog = state.catalog();
    List<Long> stored =
        catalog.backups().stream()
            .filter(StoredBackup::getStored)
            .map(StoredBackup::getNumber)
            .toList();
    if (!isDue(files.orElse(null), stored, periodNanos)) {
      return;
    }
    BackupStore backups = new BackupStore(store, state.image().clusterId());
    delete(
        backups.numbers().headSet(catalog.lastBackup(), true).stream()
            .filter(number -> catalog.backup(number).isEmpty())
            .toList(),
        backups::delete);
    long now = nanos.getAsLong();
    fileReadNanos.values().removeIf(read -> now - read >= periodNanos);
    for (long number : stored) {
      if (!fileReadNanos.containsKey(number)) {
        try {
          backups.read(number);
          health.backupReadable(number);
        } catch (DamagedObjectException e) {
          health.backupDamaged(number, e.getMessage());
        }
        fileReadNanos.put(number, now);
      }
    }
    files = Optional.of(new Audit(nanos.getAsLong(), stored));
  }

  private <T> void delete(Collection<T> garbage, StoreHealth.Deletion<T> deletion)
      throws IOException {
    if (!garbage.isEmpty()) {
      guard.requireOwnership();
      health.deleteAll(GARBAGE, garbage, deletion);
    }
  }

  /** Whether a shard's snapshots have changed, or its last audit is old or was contradicted. */
  boolean isDue(Catalog catalog, int shard) {
    return isDue(
        shards.get(shard),
        sequences(catalog.referenced(shard)),
        health.isSuspect(shard) ? retryNanos : periodNanos);
  }

  private boolean isDue(Audit last, List<Long> numbers, long afterNanos) {
    return last == null
        || !last.numbers.equals(numbers)
        || nanos.getAsLong() - last.nanos >= afterNanos;
  }

  private static List<Long> sequences(List<ShardSnapshot> snapshots) {
    return snapshots.stream().map(ShardSnapshot::getSequence).toList();
  }

  /** A foreign object counts as newer than every snapshot. */
  private static long sequenceOf(String object) {
    return SnapshotStore.sequenceOf(object).orElse(Long.MAX_VALUE);
  }

  /** Audits a shard; {@link StoreHealth} receives the result. */
  void audit(ControlPlaneState state, int shard) throws IOException {
    SnapshotStore objects = new SnapshotStore(store, state.image().clusterId(), shard);
    List<ShardSnapshot> referenced = state.catalog().referenced(shard);
    long newest = state.catalog().sequence(shard);
    Map<String, Long> listing = new HashMap<>(referenced.isEmpty() ? Map.of() : objects.list());
    for (String corrupt : health.beginAudit(shard, listing.keySet())) {
      listing.put(SnapshotStore.damageMarkOf(corrupt), 0L);
      try {
        objects.markDamaged(corrupt);
        health.marked(shard, corrupt);
      } catch (IOException e) {
        log.warn("Failed to mark a damaged object; the next audit retries: {}", e.getMessage());
      }
    }
    Set<String> garbage = new HashSet<>(listing.keySet());
    garbage.removeIf(object -> sequenceOf(object) > newest);
    NavigableMap<Long, String> problems = new TreeMap<>();
    boolean newestRead = false;
    for (ShardSnapshot snapshot : referenced) {
      garbage.remove(SnapshotStore.manifestOf(snapshot));
      boolean read = false;
      try {
        SnapshotManifest manifest = objects.manifest(snapshot);
        read = true;
        newestRead |= snapshot.getSequence() == newest;
        for (SnapshotFile file : manifest.getFilesList()) {
          garbage.remove(file.getObject());
          garbage.remove(SnapshotStore.damageMarkOf(file.getObject()));
        }
        objects.requireComplete(manifest, listing);
      } catch (DamagedObjectException e) {
        problems.put(snapshot.getSequence(), e.getMessage());
      }
      if (!read) {
        // The manifest can be repaired from a copy, and may name any object that is not newer.
        garbage.removeIf(object -> sequenceOf(object) <= snapshot.getSequence());
      }
    }
    health.audited(shard, problems);
    if (newestRead && !state.catalog().predatesRecovery(newest)) {
      delete(garbage, objects::delete);
    }
    shards.put(shard, new Audit(nanos.getAsLong(), sequences(referenced)));
  }
}
