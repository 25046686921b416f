package io.byssus.engine.feed;

import java.util.List;

/**
 * Changes of rows of one partition.
 *
 * @param latest the last change of each row, in no order
 * @param earlier the changes of the same rows before it, for who must know every state that a row
 *     has had
 */
public record RowChanges(List<RowChange> latest, List<RowChange> earlier) {
  public RowChanges {
    latest = List.copyOf(latest);
    earlier = List.copyOf(earlier);
  }

  /** Of rows that have each changed once. */
  public RowChanges(List<RowChange> latest) {
    this(latest, List.of());
  }
}
