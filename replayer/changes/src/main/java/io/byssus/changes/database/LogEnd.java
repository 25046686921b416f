package io.byssus.changes.database;

import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The end of a database's log at one moment.
 *
 * @param positions the end in each notation that users may write it in
 * @param isReached whether the stream has returned all earlier changes. It must be called after
 *     every poll, with the number of records that the stream has returned since the last call.
 * @param address confirms that the server which reported the end is still the source's database
 */
public record LogEnd(
    List<String> positions, IntPredicate isReached, Optional<AddressCheck> address) {
  /** The end of a log whose server cannot be replaced. */
  public LogEnd(List<String> positions, IntPredicate isReached) {
    this(positions, isReached, Optional.empty());
  }
}
