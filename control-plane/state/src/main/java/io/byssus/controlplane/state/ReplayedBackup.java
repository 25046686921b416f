package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.NamePeriod;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.log.v1.NamespaceRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adjusts a backup's control state to shards that also contain the log after the backup. Names and
 * definitions remain the backup's. Does no I/O. See {@code
 * ops/decisions/0064-a-restore-replays-the-log.md}.
 */
public final class ReplayedBackup {
  private static final int MAX_NAMED = 50;

  private final BackupFile.Builder file;
  private final NavigableMap<Integer, NamespaceRules> logged = new TreeMap<>();
  private final NavigableSet<Integer> dropped = new TreeSet<>();
  private final List<String> leftOut = new ArrayList<>();
  private final List<String> undeleted = new ArrayList<>();
  private final List<String> changed = new ArrayList<>();
  private final List<String> renamed = new ArrayList<>();

  /**
   * Combines a backup with the tails of its shards.
   *
   * @param complete whether every shard has a tail that reaches the log's end
   */
  public ReplayedBackup(BackupFile backup, Collection<TailNamespaces> tails, boolean complete) {
    file = backup.toBuilder();
    for (TailNamespaces tail : tails) {
      tail.rules.values().forEach(rules -> TailNamespaces.keepNewer(logged, rules));
      dropped.addAll(tail.dropped);
    }
    if (complete) {
      file.getBackupBuilder().setStartedMs(completeBeforeMs(backup));
    }
    ClusterMap.Builder map = file.getStateBuilder().getMapBuilder();
    map.getNamespacesBuilderList().stream()
        .filter(entry -> ReplacedBackups.hasRecords(entry.build()))
        .forEach(this::update);
    dropNew(map, backup.getState().getNextNamespaceId());
  }

  /**
   * The namespaces that took their name before this time are complete after a complete replay. That
   * includes the switches during the backup, up to the first load from files: its records are not
   * in the log, and a snapshot can precede its mark.
   */
  private static long completeBeforeMs(BackupFile backup) {
    long startedMs = backup.getBackup().getStartedMs();
    return backup.getState().getMap().getNamespacesList().stream()
        .filter(entry -> Replacements.isFromFiles(entry) && ReplacedBackups.hasRecords(entry))
        .flatMap(entry -> entry.getReplacement().getPeriodsList().stream().limit(1))
        .map(NamePeriod::getFromMs)
        .filter(switchedMs -> switchedMs >= startedMs)
        .reduce(Math.max(startedMs, lastSwitchMs(backup.getState()) + 1), Math::min);
  }

  /** The backup to restore. Its snapshots are unchanged. */
  public BackupFile file() {
    return file.build();
  }

  /**
   * One sentence for each kind of namespace that differs from the old cluster's or the backup's.
   */
  public List<String> notes() {
    return Stream.of(
            note("were created or loaded after the backup, and are left out", leftOut),
            note(
                "were deleted after the backup, and are restored with their last records",
                undeleted),
            note("were changed after the backup, and have the newest settings in the log", changed),
            note(
                "were switched by a replace or rollback after the backup, which is undone",
                renamed))
        .flatMap(List::stream)
        .toList();
  }

  /** A shard ignores rules whose version is not above its own, so the map must not be behind. */
  private void update(NamespaceEntry.Builder entry) {
    NamespaceRules before = entry.getRules();
    NamespaceRules newest = logged.getOrDefault(before.getNamespaceId(), before);
    if (!ReplacedBackups.isComplete(entry.build(), file.getBackup().getStartedMs())) {
      leftOut.add(describe(before));
    }
    if (Replacements.isStaging(entry.build())) {
      return;
    }
    if (dropped.contains(before.getNamespaceId()) && ClusterImage.isActive(entry.build())) {
      undeleted.add(describe(before));
    }
    if (newest.getVersion() > before.getVersion()) {
      entry.setRules(newest.toBuilder().setName(before.getName()));
      if (!newest.getName().equals(before.getName())) {
        renamed.add(describe(before));
      }
      if (!settings(entry.getRules()).equals(settings(before))) {
        changed.add(describe(before));
      }
    }
  }

  private static NamespaceRules settings(NamespaceRules rules) {
    return rules.toBuilder().clearVersion().clearRetiredVersion().clearWatchedVersion().build();
  }

  /** Servers remove the records of the new namespaces, and no later namespace gets their ids. */
  private void dropNew(ClusterMap.Builder map, int firstNewId) {
    int lastId = dropped.isEmpty() ? firstNewId : Math.max(firstNewId, dropped.last());
    for (NamespaceRules rules : logged.tailMap(firstNewId).values()) {
      lastId = Math.max(lastId, rules.getNamespaceId());
      map.addNamespacesBuilder()
          .setRules(rules)
          .setState(NamespaceState.DROPPING)
          .setDeletedRevision(map.getRevision() + 1)
          .setDroppingRevision(map.getRevision() + 1);
      if (!dropped.contains(rules.getNamespaceId())) {
        leftOut.add(describe(rules));
      }
    }
    // Clients may also hold the id of a namespace that has no record in the tails.
    map.addNamespaces(RecoveredState.skipIdsAfter(lastId));
  }

  private static long lastSwitchMs(ControlSnapshot state) {
    Stream<Long> served =
        state.getDefinitionsList().stream()
            .flatMap(definition -> definition.getGenerationsList().stream())
            .flatMap(generation -> generation.getFirstServedMsMap().values().stream());
    Stream<Long> replaced =
        state.getMap().getNamespacesList().stream()
            .flatMap(entry -> entry.getReplacement().getPeriodsList().stream())
            .map(NamePeriod::getFromMs);
    return Stream.concat(served, replaced).reduce(0L, Math::max);
  }

  private static String describe(NamespaceRules rules) {
    return "%s (id %d)".formatted(rules.getName(), rules.getNamespaceId());
  }

  private static List<String> note(String fate, List<String> names) {
    if (names.isEmpty()) {
      return List.of();
    }
    // Users' namespaces come before generated ones.
    String shown =
        Stream.concat(
                names.stream().filter(name -> !name.startsWith("_")),
                names.stream().filter(name -> name.startsWith("_")))
            .limit(MAX_NAMED)
            .collect(Collectors.joining(", "));
    String more = names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "";
    return List.of("These namespaces %s: %s%s.".formatted(fate, shown, more));
  }
}
