package io.byssus.controlplane.state;

import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.ShardCatalog;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SkippedNumbers;
import io.byssus.proto.internal.v1.SnapshotCatalog;
import io.byssus.proto.internal.v1.StoreClaim;
import io.byssus.proto.internal.v1.StoredBackup;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The shard snapshots and backups that the cluster refers to. Every other object in the cluster's
 * part of the store is garbage, or an upload in progress. Immutable.
 */
public final class Catalog {
  static final Catalog NONE =
      new Catalog(
          new TreeMap<>(),
          new TreeMap<>(),
          0,
          0,
          SkippedNumbers.getDefaultInstance(),
          StoreClaim.getDefaultInstance());

  private final NavigableMap<Integer, ShardCatalog> shards;
  private final NavigableMap<Long, StoredBackup> backups;
  private final long lastBackup;
  private final long lastStartedMs;
  private final SkippedNumbers skipped;
  private final StoreClaim claim;

  private Catalog(
      NavigableMap<Integer, ShardCatalog> shards,
      NavigableMap<Long, StoredBackup> backups,
      long lastBackup,
      long lastStartedMs,
      SkippedNumbers skipped,
      StoreClaim claim) {
    this.shards = shards;
    this.backups = backups;
    this.lastBackup = lastBackup;
    this.lastStartedMs = lastStartedMs;
    this.skipped = skipped;
    this.claim = claim;
  }

  static Catalog of(ControlSnapshot snapshot) {
    SnapshotCatalog stored = snapshot.getCatalog();
    NavigableMap<Long, StoredBackup> backups = new TreeMap<>();
    stored.getBackupsList().forEach(backup -> backups.put(backup.getNumber(), backup));
    return new Catalog(
            new TreeMap<>(),
            backups,
            stored.getLastBackup(),
            stored.getLastStartedMs(),
            stored.getSkipped(),
            stored.getClaim())
        .withShards(stored.getShardsList());
  }

  void addTo(ControlSnapshot.Builder snapshot) {
    if (!isEmpty()) {
      snapshot.setCatalog(
          SnapshotCatalog.newBuilder()
              .addAllShards(shards.values())
              .addAllBackups(backups.values())
              .setLastBackup(lastBackup)
              .setLastStartedMs(lastStartedMs));
      if (skipped.getLastBackup() != 0) {
        snapshot.getCatalogBuilder().setSkipped(skipped);
      }
    }
    if (!claim.equals(StoreClaim.getDefaultInstance())) {
      snapshot.getCatalogBuilder().setClaim(claim);
    }
  }

  /** The offset in a log at which a replica continues after it has installed a snapshot. */
  public static long offsetIn(int incarnation, ShardSnapshot snapshot) {
    return snapshot.getIncarnation() == incarnation ? snapshot.getNextOffset() : 0;
  }

  boolean isEmpty() {
    return shards.isEmpty() && lastBackup == 0;
  }

  /** A shard's floor and snapshots; without either if it has no snapshot yet. */
  public ShardCatalog shard(int shard) {
    ShardCatalog known = shards.get(shard);
    return known == null ? ShardCatalog.newBuilder().setShard(shard).build() : known;
  }

  /** The snapshot of a shard that was recorded last. */
  public Optional<ShardSnapshot> newest(int shard) {
    ShardCatalog known = shards.get(shard);
    return known == null
        ? Optional.empty()
        : Optional.of(known.getSnapshots(known.getSnapshotsCount() - 1));
  }

  /** The sequence of a shard's newest snapshot; 0 if it has none. */
  public long sequence(int shard) {
    return newest(shard).map(ShardSnapshot::getSequence).orElse(0L);
  }

  /** The sequence that a shard's next snapshot must have. */
  public long nextSequence(int shard) {
    return Math.max(sequence(shard), skipped.getLastSequence()) + 1;
  }

  /**
   * Whether a snapshot is older than the last recovery from a lost majority. The lost members may
   * still delete it, so it neither becomes a floor nor justifies the deletion of other objects.
   */
  public boolean predatesRecovery(long sequence) {
    return sequence <= skipped.getLastSequence();
  }

  /** Whether a recovery from a lost majority skipped a backup's number, and did not find it. */
  public boolean isSkipped(long backup) {
    return backup >= skipped.getFirstBackup()
        && backup <= skipped.getLastBackup()
        && !backups.containsKey(backup);
  }

  /** Whether a shard's newest snapshot is recent enough for a backup. */
  public boolean covers(int shard, long backup) {
    return newest(shard).map(ShardSnapshot::getBackup).orElse(0L) >= backup;
  }

  /** The snapshots of a shard whose objects must be kept, newest first. */
  public List<ShardSnapshot> referenced(int shard) {
    NavigableMap<Long, ShardSnapshot> bySequence = new TreeMap<>();
    shard(shard).getSnapshotsList().forEach(each -> bySequence.put(each.getSequence(), each));
    for (StoredBackup backup : backups.values()) {
      if (backup.getCompletedMs() != 0) {
        bySequence.put(backup.getSnapshots(shard).getSequence(), backup.getSnapshots(shard));
      }
    }
    return List.copyOf(bySequence.descendingMap().values());
  }

  /** All backups, oldest first. */
  public Collection<StoredBackup> backups() {
    return Collections.unmodifiableCollection(backups.values());
  }

  /** The backup with a number. */
  public Optional<StoredBackup> backup(long number) {
    return Optional.ofNullable(backups.get(number));
  }

  /** The newest backup whose file is in the store. */
  public Optional<StoredBackup> lastStored() {
    return backups.descendingMap().values().stream().filter(StoredBackup::getStored).findFirst();
  }

  /** The number of the newest backup that was started; 0 if there was none. */
  public long lastBackup() {
    return lastBackup;
  }

  /** When the schedule's current period began; 0 if a backup is due at once. */
  public long lastStartedMs() {
    return lastStartedMs;
  }

  /** The cluster's latest claim to its folder in the store; sequence 0 if it has made none. */
  public StoreClaim claim() {
    return claim;
  }

  Catalog withClaim(StoreClaim next) {
    return new Catalog(shards, backups, lastBackup, lastStartedMs, skipped, next);
  }

  Catalog withShards(Collection<ShardCatalog> changed) {
    NavigableMap<Integer, ShardCatalog> next = new TreeMap<>(shards);
    changed.forEach(shard -> next.put(shard.getShard(), shard));
    return new Catalog(next, backups, lastBackup, lastStartedMs, skipped, claim);
  }

  /** Returns the catalog of a new log that continues from one snapshot of every shard. */
  Catalog withOrigins(List<ShardSnapshot> origins) {
    return new Catalog(new TreeMap<>(), backups, lastBackup, 0, skipped, claim)
        .withShards(
            origins.stream()
                .map(
                    origin ->
                        ShardCatalog.newBuilder()
                            .setShard(origin.getShard())
                            .addSnapshots(origin)
                            .build())
                .toList());
  }

  Catalog withBackup(StoredBackup backup) {
    NavigableMap<Long, StoredBackup> next = new TreeMap<>(backups);
    next.put(backup.getNumber(), backup);
    return backup.getNumber() > lastBackup
        ? new Catalog(shards, next, backup.getNumber(), backup.getStartedMs(), skipped, claim)
        : new Catalog(shards, next, lastBackup, lastStartedMs, skipped, claim);
  }

  Catalog withoutBackups(Predicate<StoredBackup> removed) {
    NavigableMap<Long, StoredBackup> next = new TreeMap<>(backups);
    next.values().removeIf(removed);
    return new Catalog(shards, next, lastBackup, lastStartedMs, skipped, claim);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Catalog that
        && shards.equals(that.shards)
        && backups.equals(that.backups)
        && lastBackup == that.lastBackup
        && lastStartedMs == that.lastStartedMs
        && skipped.equals(that.skipped)
        && claim.equals(that.claim);
  }

  @Override
  public int hashCode() {
    return Objects.hash(shards, backups, lastBackup, lastStartedMs, skipped, claim);
  }
}
