package io.byssus.sinks.delivery;

import io.byssus.sinks.delivery.ModelTable.Generation;
import io.byssus.sinks.delivery.ModelTable.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * The states of rows that a sink without {@code replay} may miss at a handover, as listed under
 * "Switches and snapshots" in the manual. A gap excuses only that state, and only until the
 * receiver gets a later one.
 */
final class DocumentedGaps {
  private final ModelTable table;
  private final List<Row> missable = new ArrayList<>();

  DocumentedGaps(ModelTable table) {
    this.table = table;
  }

  /**
   * Records the gap of a key, if any, when the offsets of a handover have been taken.
   *
   * @param since the number of changes that both generations had read when the handover began
   * @param abandoned whether the old generation was left before it had read its input
   */
  void handedOver(int key, Generation from, Generation to, int since, boolean abandoned) {
    List<Row> during = table.changesOf(key, since);
    List<Row> skippedByOld = during.stream().filter(from.skipped::contains).toList();
    List<Row> skippedByNew = during.stream().filter(to.skipped::contains).toList();
    boolean skippedDifferently =
        during.size() >= 3
            && !skippedByOld.isEmpty()
            && !skippedByNew.isEmpty()
            && !skippedByOld.equals(skippedByNew);
    // This includes a row that returned to its first-load state while the new generation lagged.
    boolean unreadAndInFirstLoad =
        abandoned && !table.changesOf(key, from.read).isEmpty() && to.hasOnlyLoaded(key);
    if (skippedDifferently || unreadAndInFirstLoad) {
      missable.add(to.last[key]);
    }
  }

  /** Whether a receiver, whose last request had this version, may lack a row's current value. */
  boolean excuses(Row current, long receivedVersion) {
    return missable.stream()
        .anyMatch(
            missed ->
                missed.key() == current.key()
                    && missed.value() == current.value()
                    && missed.version() > receivedVersion);
  }
}
