package io.byssus.changes.database;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.keys.TableName;
import io.byssus.tables.StaleColumns;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * A record of a {@link ChangeStream} that concerns a whole table. It is ordered with the changes.
 * Its offset may lie before the cause; a stream that resumes there repeats the notice.
 */
public final class TableNotice extends SourceRecord {
  /** What happened to the table. */
  public enum Kind {
    /** All rows were deleted. */
    TRUNCATED,
    /** The table no longer exists under this name. */
    GONE,
    /** The definition or the rows may have changed; the table must be checked and read again. */
    REDEFINED,
    /** The definition has changed, but no captured value has; the table must only be checked. */
    ALTERED,
    /** Rows may have changed without row events, in a way that can recur at any rate. */
    SUSPECT,
    /**
     * Logged changes were {@linkplain #skipped skipped}; another notice has the table read again.
     */
    SKIPPED,
    /** The log may lack changes of the table; another notice has it read again. */
    INTERRUPTED
  }

  private final Kind kind;
  private final TableName table;
  private final List<String> partitionKeys;
  private final String reason;
  private final LogPosition position;
  private StaleColumns stale = StaleColumns.ALL;
  private SkippedChanges skipped;
  private long millis;

  /**
   * Creates a notice.
   *
   * @param reason the cause, for users
   * @param position a copy of the table includes the cause if it is not before this position
   */
  public TableNotice(
      Map<String, ?> partition,
      Map<String, ?> offset,
      Kind kind,
      TableName table,
      String reason,
      LogPosition position) {
    this(partition, offset, kind, table, List.of(), reason, position);
  }

  /** Creates a notice that has {@link #partitionKeys}. */
  public TableNotice(
      Map<String, ?> partition,
      Map<String, ?> offset,
      Kind kind,
      TableName table,
      List<String> partitionKeys,
      String reason,
      LogPosition position) {
    super(partition, offset, "notices", null, null);
    this.kind = kind;
    this.table = table;
    this.partitionKeys = List.copyOf(partitionKeys);
    this.reason = reason;
    this.position = position;
  }

  /** Limits a {@code REDEFINED} notice to some columns, and returns it. */
  public TableNotice limitedTo(StaleColumns columns) {
    stale = columns;
    return this;
  }

  /** Sets the commit time of a truncation, and returns the notice. */
  public TableNotice at(long commitMillis) {
    millis = commitMillis;
    return this;
  }

  /** See {@link #at}; 0 if it is unknown. */
  public long millis() {
    return millis;
  }

  /** What a {@code REDEFINED} notice makes stale. */
  public StaleColumns stale() {
    return stale;
  }

  /** Adds the period whose changes the stream could not read, and returns the notice. */
  public TableNotice skipping(long fromMillis, long toMillis) {
    skipped =
        new SkippedChanges(fromMillis, toMillis, table + " was read again, because " + reason);
    return this;
  }

  /** See {@link #skipping}. */
  public Optional<SkippedChanges> skipped() {
    return Optional.ofNullable(skipped);
  }

  /** What happened. */
  public Kind kind() {
    return kind;
  }

  /** The affected table. */
  public TableName table() {
    return table;
  }

  /** The partition keys of the suspect rows; empty if the notice concerns all rows. */
  public List<String> partitionKeys() {
    return partitionKeys;
  }

  /** The cause, for users. */
  public String reason() {
    return reason;
  }

  /** Where the stream had read to. */
  public LogPosition position() {
    return position;
  }
}
