package io.byssus.sinks.delivery;

import com.google.protobuf.ByteString;

/**
 * A record in the output of a generation's tracker.
 *
 * @param key the row's Kafka key, a JSON object
 * @param snapshot whether a first load, or a snapshot after a schema change, read the row
 * @param body a JSON object; empty for a deletion, and the reason if the row cannot be sent
 */
public record Change(
    ByteString key, Type type, boolean snapshot, ByteString body, long offset, long timeMs) {
  /** What happened to the row. */
  public enum Type {
    CREATED,
    UPDATED,
    DELETED,
    /** The row has no body. */
    TOO_LARGE,
    /** The input record is invalid, possibly also its key. */
    UNREADABLE
  }

  /** A deletion. */
  public static Change deletion(ByteString key, long offset, long timeMs) {
    return new Change(key, Type.DELETED, false, ByteString.EMPTY, offset, timeMs);
  }

  /** Whether the row no longer exists. */
  public boolean deleted() {
    return type == Type.DELETED;
  }

  boolean sendable() {
    return type != Type.TOO_LARGE && type != Type.UNREADABLE;
  }
}
