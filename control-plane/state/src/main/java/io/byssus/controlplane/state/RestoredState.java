package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The namespaces and definitions with which a cluster starts from a backup. Pure.
 *
 * <p>The backup's control state is newer than its shard snapshots. It therefore lists every
 * namespace that has records in them, but a namespace that a definition completed after the backup
 * began may lack records. Such a namespace is not served.
 */
final class RestoredState {
  private RestoredState() {}

  /**
   * The changes that load a backup's state. Exactly one map change must precede them.
   *
   * @param empty the new cluster's state, without namespaces and definitions
   */
  static Changes of(
      ControlPlaneState empty, ControlSnapshot backup, long backupStartedMs, long nowMs) {
    Definitions stored = Definitions.of(backup);
    DefinitionDraft draft = new DefinitionDraft(stored, nowMs, 0);
    for (DefinitionKey key : stored.entries().keySet()) {
      revertSwitch(draft, key, stored.get(key).orElseThrow(), backupStartedMs);
      draft.change(key, generation -> restore(generation, backupStartedMs, nowMs));
    }
    Collection<StoredDefinition> restored = draft.entries().values();
    List<StoredDefinition> definitions = new ArrayList<>(restored);
    definitions.addAll(
        Definitions.reserveUpTo(stored.lastGeneration() + DefinitionRecovery.SKIPPED_GENERATIONS));
    long revision = empty.image().revision() + 1;
    return new Changes(
        namespaces(
            ReplacedBackups.restored(backup.getMap().getNamespacesList(), backupStartedMs, nowMs),
            ServedNames.byNamespace(restored),
            revision,
            nowMs),
        definitions,
        List.of());
  }

  /** Takes a definition's names from a generation that was completed during the backup. */
  private static void revertSwitch(
      DefinitionDraft draft, DefinitionKey key, StoredDefinition stored, long backupStartedMs) {
    int wanted = Definitions.wanted(stored).map(Generation::getNumber).orElse(0);
    List<Generation> incomplete =
        stored.getGenerationsList().stream()
            .filter(generation -> generation.getNamespacesCount() > 0)
            .filter(g -> lateNames(g, backupStartedMs).size() == g.getNamespacesCount())
            .toList();
    // The wanted generation is not given up, because a rebuild needs its text.
    draft.giveUp(key, g -> incomplete.contains(g) && g.getNumber() != wanted);
    if (incomplete.stream().noneMatch(g -> g.getState() == GenerationState.SERVING)) {
      return;
    }
    draft.change(key, wanted, generation -> generation.setState(GenerationState.BUILDING));
    Optional<Generation> previous =
        stored.getGenerationsList().stream()
            .filter(g -> g.getState() == GenerationState.KEPT && !incomplete.contains(g))
            .findFirst();
    previous.ifPresent(generation -> draft.point(key, generation.getNumber()));
  }

  private static List<String> lateNames(Generation generation, long backupStartedMs) {
    return generation.getFirstServedMsMap().entrySet().stream()
        .filter(served -> served.getValue() >= backupStartedMs)
        .map(Map.Entry::getKey)
        .toList();
  }

  private static void restore(Generation.Builder generation, long backupStartedMs, long nowMs) {
    generation.setFrozen(true);
    for (String name : lateNames(generation.build(), backupStartedMs)) {
      generation.removeNamespaces(name).removeFirstServedMs(name);
    }
    if (generation.getState() == GenerationState.KEPT) {
      generation.setKeptUntilMs(nowMs + Math.max(0, generation.getKeptUntilMs() - backupStartedMs));
    }
  }

  /**
   * Every namespace, in any state. Servers remove the records of DROPPING and DROPPED ones from the
   * restored shards. The map always lists the highest id ever given, so no id is reused.
   *
   * @param revision the map's revision before these changes
   */
  private static List<MapChange> namespaces(
      List<NamespaceEntry> backup, Map<String, String> servedAs, long revision, long nowMs) {
    // In the order of deletion, which decides what an undelete by name brings back.
    List<NamespaceEntry> entries = new ArrayList<>(backup);
    entries.sort(Comparator.comparingLong(NamespaceEntry::getDeletedRevision));
    List<MapChange> changes = new ArrayList<>();
    for (NamespaceEntry entry : entries) {
      long own = revision + changes.size() + 1;
      NamespaceEntry.Builder restored =
          entry.toBuilder()
              .setDeletedRevision(entry.getDeletedRevision() == 0 ? 0 : own)
              .setDroppingRevision(entry.getDroppingRevision() == 0 ? 0 : own);
      if (ClusterImage.isActive(entry)) {
        restored.setServedAs(servedAs.getOrDefault(entry.getRules().getName(), ""));
      } else if (entry.getState() == NamespaceState.DELETED) {
        restored.setUndeleteUntilMs(nowMs + entry.getUndeleteUntilMs() - entry.getDeletedMs());
      }
      changes.add(MapChange.newBuilder().setNamespace(restored).build());
    }
    return changes;
  }
}
