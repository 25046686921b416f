package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.internal.v1.NamePeriod;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.Replacement;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Which namespaces of a bulk replace a backup can restore. A backup contains the writes that were
 * acknowledged before it began, so it may lack records of a load that was committed later. Pure.
 */
public final class ReplacedBackups {
  private ReplacedBackups() {}

  /** Whether a running backup may have to restore the namespace, so that it must not be dropped. */
  public static boolean isNeeded(ControlPlaneState state, int namespaceId) {
    return state
        .image()
        .namespace(namespaceId)
        .filter(
            entry ->
                state.catalog().backups().stream()
                    .anyMatch(each -> !each.getStored() && isFallback(entry, each.getStartedMs())))
        .isPresent();
  }

  /** Whether the namespace had a name at a time, apart from its deletion. */
  static boolean hadName(NamespaceEntry entry, String name, long timeMs) {
    if (!entry.hasReplacement()) {
      return entry.getRules().getName().equals(name) && entry.getCreatedMs() <= timeMs;
    }
    return entry.getReplacement().getName().equals(name)
        && entry.getReplacement().getPeriodsList().stream()
            .filter(period -> period.getFromMs() <= timeMs)
            .anyMatch(period -> period.getUntilMs() == 0 || timeMs < period.getUntilMs());
  }

  /**
   * The namespaces of a backup, by id. A name that an incomplete namespace took during the backup
   * returns to its predecessor, and incomplete namespaces are deleted.
   */
  static List<NamespaceEntry> restored(List<NamespaceEntry> entries, long startedMs, long nowMs) {
    NameSwap swap = new NameSwap(1, nowMs, 0);
    Map<Integer, NamespaceEntry> restored = new TreeMap<>();
    entries.forEach(entry -> put(restored, entry));
    for (NamespaceEntry entry : entries) {
      if (isComplete(entry, startedMs) || !hasRecords(entry)) {
        continue;
      }
      NamespaceEntry incomplete = entry;
      if (!Replacements.isKept(entry)) {
        fallback(entries, entry, startedMs)
            .ifPresent(previous -> put(restored, swap.named(previous, entry)));
        incomplete = swap.replaced(entry);
      }
      put(restored, swap.deleted(incomplete));
    }
    return restored.values().stream().map(entry -> restarted(entry, nowMs)).toList();
  }

  private static Optional<NamespaceEntry> fallback(
      List<NamespaceEntry> entries, NamespaceEntry current, long startedMs) {
    return entries.stream()
        .filter(entry -> Replacements.isKeptBeside(entry, current))
        .filter(entry -> isFallback(entry, startedMs) && hasRecords(entry))
        .max(Comparator.comparingLong(entry -> entry.getReplacement().getRoleRevision()));
  }

  /** Whether the namespace is complete in the backup, and lost its name after the backup began. */
  private static boolean isFallback(NamespaceEntry entry, long startedMs) {
    return entry.getReplacement().getRole() == Replacement.Role.PREVIOUS
        && isComplete(entry, startedMs)
        && entry.getReplacement().getRoleMs() >= startedMs;
  }

  static boolean isComplete(NamespaceEntry entry, long startedMs) {
    List<NamePeriod> periods = entry.getReplacement().getPeriodsList();
    return !Replacements.isLoaded(entry)
        || (!periods.isEmpty() && periods.get(0).getFromMs() < startedMs);
  }

  static boolean hasRecords(NamespaceEntry entry) {
    return ClusterImage.isActive(entry) || entry.getState() == NamespaceState.DELETED;
  }

  /** Restarts the rollback period. The old cluster's revisions mean nothing in the new one. */
  private static NamespaceEntry restarted(NamespaceEntry entry, long nowMs) {
    if (!entry.hasReplacement()) {
      return entry;
    }
    NamespaceEntry.Builder restarted = entry.toBuilder();
    Replacement.Builder replacement = restarted.getReplacementBuilder().clearRoleRevision();
    if (Replacements.isKept(entry)) {
      replacement.setDeleteAtMs(nowMs + replacement.getDeleteAtMs() - replacement.getRoleMs());
    }
    return restarted.build();
  }

  private static void put(Map<Integer, NamespaceEntry> entries, NamespaceEntry entry) {
    entries.put(entry.getRules().getNamespaceId(), entry);
  }
}
