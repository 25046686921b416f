package io.byssus.client;

import io.byssus.model.Position;
import java.util.List;

/**
 * All changes of a namespace in one shard between two positions.
 *
 * @param changes the changes, in log order
 * @param position the last position covered, after which the next read continues. Never below the
 *     requested position, and it advances without changes too
 * @param caughtUp whether the replica had no further changes
 */
public record ChangePage(List<RecordChange> changes, Position position, boolean caughtUp) {
  /** Copies the list. */
  public ChangePage {
    changes = List.copyOf(changes);
  }
}
