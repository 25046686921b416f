package io.byssus.sinks.delivery;

import io.byssus.sinks.delivery.HandoverPlanner.Gap;
import io.byssus.sinks.delivery.ModelTable.Generation;
import io.byssus.sinks.delivery.ModelTable.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * The states of rows that a sink without {@code replay} may miss at a handover. The manual lists
 * them under "Switches and snapshots". A gap excuses only that state, and only until the receiver
 * gets a later one.
 */
final class DocumentedGaps {
  private final ModelTable table;
  private final List<Long> commitsMs;
  private final List<Row> missable = new ArrayList<>();
  private final List<Gap> warnings = new ArrayList<>();

  DocumentedGaps(ModelTable table, List<Long> commitsMs) {
    this.table = table;
    this.commitsMs = commitsMs;
  }

  /** Records a stored warning. */
  void warned(Gap period) {
    warnings.add(period);
  }

  /** Whether a stored warning names the time of a change. */
  boolean isInWarnedPeriod(Row row) {
    long commitMs = row.version() == 0 ? 0 : commitsMs.get(table.changes.indexOf(row));
    return warnings.stream().anyMatch(it -> it.fromMs() <= commitMs && commitMs <= it.toMs());
  }

  /**
   * Records whether a row's latest state may be missed, when the offsets of a handover are taken.
   *
   * @param since the number of changes that both generations had read when the handover began
   * @param comparable whether only the source was rebuilt, and the shapes are equal
   * @param abandoned whether the old generation was left before it had read its input
   */
  void handedOver(
      int key, Generation from, Generation to, int since, boolean comparable, boolean abandoned) {
    List<Row> during = table.changesOf(key, since);
    List<Row> skippedByOld = during.stream().filter(from.skipped::contains).toList();
    List<Row> skippedByNew = during.stream().filter(to.skipped::contains).toList();
    boolean hadCommonCut = table.hasMarks && from.source.equals(to.source) && !abandoned;
    boolean skippedDifferently =
        !hadCommonCut
            && during.size() >= 3
            && !skippedByOld.isEmpty()
            && !skippedByNew.isEmpty()
            && !skippedByOld.equals(skippedByNew);
    // This includes a row that returned to its first-load state while the new generation lagged.
    boolean unreadAndInFirstLoad =
        abandoned
            && to.hasOnlyLoaded(key)
            && table.changesOf(key, from.read).stream().anyMatch(this::isInWarnedPeriod);
    if (!comparable && (skippedDifferently || unreadAndInFirstLoad)) {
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
