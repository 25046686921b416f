package io.byssus.engine.feed;

/**
 * A row that was not written.
 *
 * @param row the row
 * @param why names what is wrong with it, and the limit
 * @param byTarget whether an outside system rejected it. The cause may then be that system's state
 *     instead of the row, which {@code OutageGuard} determines
 */
public record RefusedRow(RowChange row, String why, boolean byTarget) {
  /** A row that can never be written, whatever the state of the target. */
  public RefusedRow(RowChange row, String why) {
    this(row, why, false);
  }
}
