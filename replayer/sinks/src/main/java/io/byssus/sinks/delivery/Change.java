package io.byssus.sinks.delivery;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;

/**
 * A record in the output of a generation's tracker.
 *
 * @param key the row's Kafka key, a JSON object
 * @param row identifies the row, also if a migration renames its key columns or changes their type
 * @param snapshot whether a first load, or a snapshot after a schema change, read the row
 * @param body a JSON object; empty for a deletion, and the reason if the row cannot be sent
 * @param retyped whether a handover has replaced the type that the tracker gave it
 */
public record Change(
    ByteString key,
    ByteString row,
    Type type,
    boolean snapshot,
    ByteString body,
    long offset,
    long timeMs,
    Position position,
    boolean retyped) {
  /**
   * Orders the changes of a row across generations. Each number is 0 if it is unknown.
   *
   * @param input increases with the offset of the input record that caused the change
   * @param log increases with the commit's position in the log of a SQL database
   * @param server identifies that log, if each server of the database has its own
   */
  public record Position(long input, long log, long server) {
    public static final Position UNKNOWN = new Position(0, 0, 0);
  }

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

  /** A change of the row with this Kafka key. */
  public Change(
      ByteString key, Type type, boolean snapshot, ByteString body, long offset, long timeMs) {
    this(key, rowOf(key), type, snapshot, body, offset, timeMs, Position.UNKNOWN, false);
  }

  Change as(Type other) {
    return new Change(
        key, row, other, snapshot, body, offset, timeMs, position, retyped || other != type);
  }

  /** This change with a position. */
  public Change at(Position known) {
    return new Change(key, row, type, snapshot, body, offset, timeMs, known, retyped);
  }

  /** The {@link RowKey} of a Kafka key as text. An invalid key stands for itself. */
  static ByteString rowOf(ByteString key) {
    if (key.isEmpty() || key.byteAt(0) != '{') {
      return key;
    }
    try {
      RowKey row = ((TableRecord.Deleted) TableRecordReader.read(key.toByteArray(), null)).key();
      return ByteString.copyFromUtf8(
          "/" + RowKey.escaped(row.partitionKey()) + "/" + row.sortKey());
    } catch (IllegalArgumentException unreadable) {
      return key;
    }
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
