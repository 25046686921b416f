package io.byssus.views.pipeline;

import io.byssus.keys.RowKey;

/**
 * That a row refers to another.
 *
 * @param link by which columns
 * @param order where the referring row stands among those that refer to the same
 * @param target the key of the row that it refers to
 */
public record Reference(Link link, String order, RowKey target) {
  /** The row that it refers to. */
  public RowId row() {
    return new RowId(link.to(), target);
  }

  /** As it stands in a {@link MirroredRow}. */
  public String text() {
    return link.text(order, target);
  }
}
