package io.byssus.changes.database;

import io.byssus.tables.TableName;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;

/** A record of a {@link ChangeStream} that reports its progress. It is ordered with the changes. */
public final class StreamMark extends SourceRecord {
  /** What is reported. */
  public enum Kind {
    /** The first snapshot starts to read a table. */
    SNAPSHOT_BEGINS,
    /** The first snapshot has read all tables. */
    SNAPSHOT_COMPLETE,
    /** The offset has advanced. */
    HEARTBEAT
  }

  private final Kind kind;
  private final TableName table;

  private StreamMark(Map<String, ?> partition, Map<String, ?> offset, Kind kind, TableName table) {
    super(partition, offset, "marks", null, null);
    this.kind = kind;
    this.table = table;
  }

  /**
   * Precedes the first row of each table in the first snapshot. An empty table needs one too.
   *
   * @param offset contains {@link ChangeStream#SNAPSHOT}
   */
  public static StreamMark snapshotBegins(
      Map<String, ?> partition, Map<String, ?> offset, TableName table) {
    return new StreamMark(partition, offset, Kind.SNAPSHOT_BEGINS, table);
  }

  /**
   * Follows the last row of the last table in the first snapshot.
   *
   * @param offset where the changes after the snapshot start; without {@link ChangeStream#SNAPSHOT}
   */
  public static StreamMark snapshotComplete(Map<String, ?> partition, Map<String, ?> offset) {
    return new StreamMark(partition, offset, Kind.SNAPSHOT_COMPLETE, null);
  }

  /** Stores an offset without a change. Each one writes a record to Kafka. */
  public static StreamMark heartbeat(Map<String, ?> partition, Map<String, ?> offset) {
    return new StreamMark(partition, offset, Kind.HEARTBEAT, null);
  }

  /** What is reported. */
  public Kind kind() {
    return kind;
  }

  /** The table whose snapshot begins; null for other kinds. */
  public TableName table() {
    return table;
  }
}
