package io.byssus.engine.tracking;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import java.util.Optional;

/**
 * A change of a row's output, as a {@link RowTracker} reports it.
 *
 * @param key the Kafka key of the row's records
 * @param before the row's last output; empty if it had none. It has no bytes unless the tracker
 *     {@linkplain RowProjection#keepsOutput keeps outputs}
 * @param after the new output; empty if the row has none any more
 * @param timeMs the commit time of a captured change, the time of an expiry, and otherwise the
 *     record's timestamp. It never decreases for one row
 * @param offset the offset of the record that caused the change
 * @param beforeMs the time of the change that produced {@code before}; meaningless without that
 */
public record TrackedChange(
    ByteString key,
    RowKey row,
    Optional<ByteString> before,
    Optional<ByteString> after,
    Cause cause,
    long timeMs,
    long offset,
    long beforeMs) {
  /** Why an output changed. */
  public enum Cause {
    /** The row was inserted, updated or deleted, according to the log or to a later snapshot. */
    CHANGE,
    /** The row belongs to a first load, or to a snapshot after its table's schema changed. */
    SNAPSHOT,
    /** The table was truncated, or a snapshot did not find the row. */
    SWEEP,
    /** The row expired. */
    EXPIRY
  }
}
