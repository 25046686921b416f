package io.byssus.views.pipeline;

import io.byssus.keys.RowKey;

/**
 * Documents that are still to be found: those above the rows that refer to one, after some of them.
 *
 * @param node the {@link JoinNode} of the row
 * @param row its key
 * @param after where to go on among the rows that refer to it
 */
public record ReferencePage(int node, RowKey row, String after) {
  /** The first page of the same row. */
  ReferencePage first() {
    return new ReferencePage(node, row, "");
  }
}
