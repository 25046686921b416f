package io.byssus.changes.database;

import io.byssus.keys.TableName;
import io.byssus.tables.LoggedRow;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.source.SourceRecord;

/** A record of a {@link ChangeStream} with one changed row, or one row of a streamed copy. */
public final class RowChange extends SourceRecord {
  /** What happened to the row. */
  public enum Op {
    /** The row was inserted. */
    CREATE,
    /** The row was replaced, or was written and may have existed. */
    UPDATE,
    /** The row was deleted. */
    DELETE,
    /** A snapshot read the row. */
    READ
  }

  private final TableName table;
  private final Op op;
  private final Row row;
  private final byte[] before;
  private final LogPosition position;
  private final long millis;
  private boolean reread;
  private LoggedRow logged;
  private Set<String> lacking = Set.of();

  /**
   * Creates a change.
   *
   * @param offset where a stream resumes after this record
   * @param row its columns are null for a delete, and only then
   * @param before the previous row as JSON; null if there was none or it is unknown
   * @param millis when the change was made, in milliseconds since 1970 UTC
   */
  public RowChange(
      Map<String, ?> partition,
      Map<String, ?> offset,
      TableName table,
      Op op,
      Row row,
      byte[] before,
      LogPosition position,
      long millis) {
    super(partition, offset, "rows", null, null);
    if ((op == Op.DELETE) != (row.columns() == null)) {
      throw new IllegalArgumentException("a row has no columns if and only if it is deleted");
    }
    this.table = table;
    this.op = op;
    this.row = row;
    this.before = before;
    this.position = position;
    this.millis = millis;
  }

  /** Sets {@link #isReread} and {@link #logged}, and returns this change. */
  public RowChange reread(boolean later, LoggedRow loggedRow) {
    reread = later;
    logged = loggedRow;
    return this;
  }

  /** Sets {@link #lacking()}, and returns this change. */
  public RowChange lacking(Set<String> columns) {
    lacking = columns;
    return this;
  }

  /** The columns that the table's last {@link ColumnNotice} has, and that it lacked here. */
  public Set<String> lacking() {
    return lacking;
  }

  /** The row according to the log, if {@link #row} may be newer; otherwise null. */
  public LoggedRow logged() {
    return logged;
  }

  /** Whether the row can be that of a commit after {@link #millis}. */
  public boolean isReread() {
    return reread;
  }

  /** The row's table. */
  public TableName table() {
    return table;
  }

  /** What happened. */
  public Op op() {
    return op;
  }

  /** The row after the change. */
  public Row row() {
    return row;
  }

  /** The previous row as JSON, or null. */
  public byte[] before() {
    return before;
  }

  /** The position of the change in the database's log. */
  public LogPosition position() {
    return position;
  }

  /** When the change was made, in milliseconds since 1970 UTC. */
  public long millis() {
    return millis;
  }
}
