package io.byssus.changes.source;

import io.byssus.changes.source.DueCopies.Due;
import io.byssus.keys.TableName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Ranks the requests for snapshots. Requests of equal rank are served in the order of their
 * arrival. Not thread-safe.
 */
final class CopyOrder {
  private final CopyProgress progress;

  /** The tables whose copy has yielded to another whole table, the earliest first. */
  private final List<TableName> yielded = new ArrayList<>();

  private final Set<TableName> preferred = new HashSet<>();

  CopyOrder(CopyProgress progress) {
    this.progress = progress;
  }

  /** Lets a table that a reader needs precede the others until the first snapshot has ended. */
  void prefer(TableName table) {
    if (progress.isLoading()) {
      preferred.add(table);
    }
  }

  private boolean isPreferred(TableName table) {
    return progress.isLoading() && preferred.contains(table);
  }

  /** Cascades can recur without end, and get their turns from {@link DueCopies#endTurn}. */
  private boolean isPreferred(Due due) {
    return !due.cascade() && isPreferred(due.table());
  }

  /** Whether a request must interrupt the copy of another table. */
  boolean preempts(Due waiting, TableName running) {
    return isPreferred(waiting) && !isPreferred(running);
  }

  /** Moves a table behind those that have not yielded since. */
  void yielded(TableName table) {
    yielded.remove(table);
    yielded.add(table);
  }

  /** Records that the copy of a whole table has ended. */
  void done(TableName table) {
    yielded.remove(table);
  }

  /** Sorts the request that is served next first. */
  Comparator<Due> ranking() {
    return Comparator.<Due, Boolean>comparing(due -> !isPreferred(due))
        .thenComparingInt(due -> yielded.indexOf(due.table()));
  }
}
