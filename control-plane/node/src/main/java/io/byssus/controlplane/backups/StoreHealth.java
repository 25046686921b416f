package io.byssus.controlplane.backups;

import io.byssus.controlplane.state.Catalog;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StoredBackup;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The faults of the object store that were detected since this leader was elected. Thread-safe. */
final class StoreHealth {
  private static final Logger log = LoggerFactory.getLogger(StoreHealth.class);
  private static final int MAX_CORRUPT_PER_SHARD = 1_000;

  private final Map<Integer, Set<String>> corrupt = new HashMap<>();
  private final Set<Integer> suspects = new HashSet<>();
  private final Map<Integer, NavigableMap<Long, String>> damaged = new TreeMap<>();
  private final Map<String, String> outages = new TreeMap<>();
  private final Map<Long, String> damagedFiles = new HashMap<>();
  private long damagedBackup;
  private String backupDamage = "";

  interface Deletion<T> {
    void delete(T object) throws IOException;
  }

  /** Notes an object that could not be used, so that its shard is audited. */
  synchronized void reported(int shard, String object, boolean isCorrupt) {
    Set<String> known = corrupt.computeIfAbsent(shard, key -> new HashSet<>());
    if (!isCorrupt || (known.size() < MAX_CORRUPT_PER_SHARD && known.add(object))) {
      suspects.add(shard);
    }
  }

  synchronized boolean isSuspect(int shard) {
    return suspects.contains(shard);
  }

  /** Begins an audit, and returns the objects that have the wrong content and no mark yet. */
  synchronized Set<String> beginAudit(int shard, Set<String> existing) {
    suspects.remove(shard);
    Set<String> known = corrupt.getOrDefault(shard, new HashSet<>());
    known.retainAll(existing);
    return Set.copyOf(known);
  }

  /** Notes that the store now records an object's damage, for this leader and later ones. */
  synchronized void marked(int shard, String object) {
    corrupt.get(shard).remove(object);
  }

  /** Stores the result of an audit: the problem of each damaged snapshot, by its sequence. */
  synchronized void audited(int shard, NavigableMap<Long, String> problems) {
    NavigableMap<Long, String> before =
        problems.isEmpty() ? damaged.remove(shard) : damaged.put(shard, problems);
    if (!problems.isEmpty() && (before == null || !before.containsKey(problems.lastKey()))) {
      log.error("A snapshot is damaged: shard={} {}", shard, problems.lastEntry().getValue());
    }
  }

  synchronized boolean isDamaged(ShardSnapshot snapshot) {
    Map<Long, String> problems = damaged.get(snapshot.getShard());
    return problems != null && problems.containsKey(snapshot.getSequence());
  }

  /** The problem of each shard's newest damaged snapshot. */
  synchronized Map<Integer, String> damage() {
    Map<Integer, String> newest = new TreeMap<>();
    damaged.forEach((shard, problems) -> newest.put(shard, problems.lastEntry().getValue()));
    return newest;
  }

  /** Notes that a backup's own file is missing or damaged, or could not be written. */
  synchronized void backupDamaged(long number, String problem) {
    damagedFiles.put(number, problem);
    if (number > damagedBackup) {
      log.error("Backup {} cannot be restored: {}", number, problem);
      damagedBackup = number;
      backupDamage = problem;
    }
  }

  /** Notes that a backup's own file was read. */
  synchronized void backupReadable(long number) {
    damagedFiles.remove(number);
  }

  /** Why a stored backup cannot be restored; empty if no problem is known. */
  synchronized Optional<String> problem(StoredBackup backup) {
    return Optional.ofNullable(damagedFiles.get(backup.getNumber()))
        .or(
            () ->
                backup.getSnapshotsList().stream()
                    .filter(this::isDamaged)
                    .map(each -> damaged.get(each.getShard()).get(each.getSequence()))
                    .findFirst())
        .filter(problem -> backup.getStored());
  }

  /** A store that refuses deletes is reported, but does not stop the caller's other work. */
  <T> void deleteAll(String kind, Collection<T> garbage, Deletion<T> deletion) {
    try {
      for (T object : garbage) {
        deletion.delete(object);
        available(kind);
      }
    } catch (IOException e) {
      unavailable(kind, e);
    }
  }

  /** The problem of a backup that no later complete backup has replaced. */
  synchronized Optional<String> backupDamage(Catalog catalog) {
    long lastStored = catalog.lastStored().map(StoredBackup::getNumber).orElse(1L);
    return damagedBackup >= lastStored ? Optional.of(backupDamage) : Optional.empty();
  }

  /** Notes that a loop's turn failed. A store may allow the calls of one loop and not another's. */
  synchronized void unavailable(String loop, IOException failure) {
    if (outages.put(loop, String.valueOf(failure.getMessage())) == null) {
      log.warn("A call to the object store failed; will retry: {}", failure.getMessage());
    }
  }

  synchronized void available(String loop) {
    outages.remove(loop);
  }

  /** Why a call to the store fails; empty if none does. */
  synchronized Optional<String> outage() {
    return outages.values().stream().findFirst();
  }
}
