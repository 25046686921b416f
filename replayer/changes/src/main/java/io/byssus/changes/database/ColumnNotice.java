package io.byssus.changes.database;

import io.byssus.keys.TableName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * A record of a {@link ChangeStream} about the columns of a table. It precedes every row that has
 * these columns, also the rows of a {@link TableCopy}. It has no offset, and may be repeated.
 */
public final class ColumnNotice extends SourceRecord {
  /** What the stream has found. */
  public sealed interface Event {}

  /**
   * All columns of a selected table, including the hidden ones.
   *
   * @param id identifies the table across renames; empty if the database has no such identifier
   * @param names if there is an id, a column keeps its index when it is renamed, and a dropped
   *     column has an empty name
   */
  public record Columns(String id, List<String> names) implements Event {}

  /**
   * A statement has renamed or dropped columns. The table need not be selected.
   *
   * @param newNames the new name for each old one; empty for a dropped column
   */
  public record Renamed(Map<String, String> newNames) implements Event {}

  /** A selected table with these columns was created from the result of a query. */
  public record CreatedFromQuery(List<String> names) implements Event {}

  private final TableName table;
  private final Event event;

  /** Creates a notice in the source partition of a stream. */
  public ColumnNotice(Map<String, ?> partition, TableName table, Event event) {
    super(partition, new HashMap<>(), "columns", null, null);
    this.table = table;
    this.event = event;
  }

  /** The affected table. */
  public TableName table() {
    return table;
  }

  /** What the stream has found. */
  public Event event() {
    return event;
  }
}
