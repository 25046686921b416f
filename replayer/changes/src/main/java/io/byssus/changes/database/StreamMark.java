package io.byssus.changes.database;

import io.byssus.keys.TableName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.source.SourceRecord;

/** A record of a {@link ChangeStream} that reports its progress. It is ordered with the changes. */
public final class StreamMark extends SourceRecord {
  private final List<TableName> tables;
  private String omission;

  private StreamMark(Map<String, ?> partition, Map<String, ?> offset, List<TableName> tables) {
    super(partition, offset, "marks", null, null);
    this.tables = tables;
  }

  /**
   * Reports that a stream without a stored offset has found its start. It precedes all changes.
   *
   * @param offset where the changes start; without {@link ChangeStream#SNAPSHOT}
   * @param tables the tables whose rows must be copied
   */
  public static StreamMark started(
      Map<String, ?> partition, Map<String, ?> offset, Collection<TableName> tables) {
    return new StreamMark(partition, offset, List.copyOf(tables));
  }

  /** Stores an offset without a change. Each one writes a record to Kafka. */
  public static StreamMark heartbeat(Map<String, ?> partition, Map<String, ?> offset) {
    return new StreamMark(partition, offset, null);
  }

  /**
   * Reports that the stream continues, but that the log may omit some of the changes until now.
   *
   * @param reason the cause, for users
   */
  public static StreamMark incomplete(
      Map<String, ?> partition, Map<String, ?> offset, String reason) {
    StreamMark mark = heartbeat(partition, offset);
    mark.omission = reason;
    return mark;
  }

  /** The reason of an {@link #incomplete} mark. */
  public Optional<String> omission() {
    return Optional.ofNullable(omission);
  }

  /** The tables of a stream that has started; empty for a heartbeat. */
  public Optional<List<TableName>> started() {
    return Optional.ofNullable(tables);
  }
}
