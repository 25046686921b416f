package io.byssus.changes.binlog;

import com.google.common.collect.Lists;
import io.byssus.changes.database.ColumnNotice;
import io.byssus.changes.database.CommitMark;
import io.byssus.changes.database.SkippedRows;
import io.byssus.changes.database.TableNotice;
import io.byssus.keys.TableName;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.StaleColumns;
import io.debezium.connector.binlog.BinlogChangeRecordEmitter;
import io.debezium.connector.binlog.BinlogOffsetContext;
import io.debezium.connector.mariadb.MariaDbOffsetContext;
import io.debezium.connector.mariadb.MariaDbPartition;
import io.debezium.data.Envelope.Operation;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import java.io.Serializable;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Puts changes and notices into the queue, each with the offset at which a new task resumes. An
 * offset names the start of a transaction, and how many of its events and rows were emitted.
 */
final class ChangeOutput {
  private final ExactSources.Parts parts;
  private final MariaDbPartition partition;
  private final MariaDbOffsetContext offset;
  private final Set<TableId> suspects = new HashSet<>();
  private final SkippedRows skipped = new SkippedRows();
  private String eventFile;
  private long eventStart;
  private int eventIndex;
  private Instant eventTime;
  private boolean noticed;
  private boolean unmarked;

  ChangeOutput(ExactSources.Parts parts, MariaDbPartition partition, MariaDbOffsetContext offset) {
    this.parts = parts;
    this.partition = partition;
    this.offset = offset;
  }

  /** Returns a position in the file that is being read. */
  BinlogPosition position(long bytes) {
    return new BinlogPosition(offset.getSource().binlogFilename(), bytes);
  }

  /** Names the current event, for users. */
  String where() {
    return offset.getSource().binlogFilename() + ":" + offset.getSource().binlogPosition();
  }

  /** Makes an event of the open transaction the origin of what follows. */
  void at(RawEvent event) {
    suspects.clear();
    eventFile = offset.getSource().binlogFilename();

    eventIndex = event.index();
    eventTime = Instant.ofEpochMilli(event.millis());
    if (event.start() > 0) {
      offset.setEventPosition(event.start(), event.end() - event.start());
    }
    eventStart = offset.getSource().binlogPosition();
    offset.setInitialSkips(eventIndex, 0);
  }

  /**
   * Emits the change of a row.
   *
   * @param before null for an insert
   * @param after null for a delete
   * @param row the index of the row in its event
   * @param done how many rows of the event a task that resumes after this change skips
   */
  void row(TableId table, Serializable[] before, Serializable[] after, int row, int done)
      throws InterruptedException {
    unmarked = true;
    offset.getSource().setRowNumber(row);
    offset.setInitialSkips(eventIndex, done);
    offset.event(table, eventTime);
    Operation operation =
        before == null ? Operation.CREATE : after == null ? Operation.DELETE : Operation.UPDATE;
    try {
      parts
          .dispatcher()
          .dispatchDataChangeEvent(
              partition,
              table,
              new BinlogChangeRecordEmitter<>(
                  partition, offset, parts.clock(), operation, before, after, parts.config()));
    } catch (ConnectException e) {
      if (e.getCause() instanceof InterruptedException interrupted) {
        throw interrupted;
      }
      throw e;
    }
  }

  void notice(TableNotice.Kind kind, TableId table, String reason) throws InterruptedException {
    notice(kind, table, List.of(), StaleColumns.ALL, reason);
  }

  private void notice(
      TableNotice.Kind kind, TableId table, List<String> keys, StaleColumns stale, String reason)
      throws InterruptedException {
    enqueue(newNotice(kind, table, keys, reason).limitedTo(stale));
  }

  private TableNotice newNotice(
      TableNotice.Kind kind, TableId table, List<String> keys, String reason) {
    noticed = true;
    unmarked = true;
    return new TableNotice(
        partition.getSourcePartition(),
        offset.getOffset(),
        kind,
        new TableName(table.catalog(), table.table()),
        keys,
        reason,
        eventFile == null ? position(0) : new BinlogPosition(eventFile, eventStart));
  }

  void truncated(TableId table, String reason) throws InterruptedException {
    enqueue(
        newNotice(TableNotice.Kind.TRUNCATED, table, List.of(), reason)
            .at(eventTime.toEpochMilli()));
  }

  /** Reports that the rows of the current event are skipped. */
  void skipped(TableId table, String reason) throws InterruptedException {
    long from = eventTime.toEpochMilli();
    OptionalLong to = skipped.skip(new TableName(table.catalog(), table.table()), from);
    if (to.isPresent()) {
      enqueue(
          newNotice(TableNotice.Kind.SKIPPED, table, List.of(), reason)
              .skipping(from, to.getAsLong()));
    }
  }

  void redefined(TableId table, StaleColumns stale, String reason) throws InterruptedException {
    skipped.redefined(new TableName(table.catalog(), table.table()));
    notice(TableNotice.Kind.REDEFINED, table, List.of(), stale, reason);
  }

  /** Reports the columns of a table, before any row that has them. */
  void columns(Table table) throws InterruptedException {
    columns(table.id(), new ColumnNotice.Columns("", table.retrieveColumnNames()));
  }

  void columns(TableId table, ColumnNotice.Event event) throws InterruptedException {
    enqueue(new ColumnNotice(partition(), new TableName(table.catalog(), table.table()), event));
  }

  /** Reports that rows may have changed without events; once per table and event. */
  void suspect(TableId table, String reason) throws InterruptedException {
    if (suspects.add(table)) {
      notice(TableNotice.Kind.SUSPECT, table, reason);
    }
  }

  /** As {@link #suspect}, for the rows with these partition keys. */
  void suspectRows(TableId table, List<String> keys, String reason) throws InterruptedException {
    for (List<String> some : Lists.partition(keys, SnapshotRequest.MAX_KEYS)) {
      notice(TableNotice.Kind.SUSPECT, table, some, StaleColumns.ALL, reason);
    }
  }

  /** Converts the binlog's values of a key column to their text in keys. */
  Function<Object, String> keyText(Column column) {
    return parts.schema().keyText(column);
  }

  /** Moves the offset past the transaction that ends with this event. */
  @SuppressWarnings("deprecation") // Debezium has no other way to emit a heartbeat only if due.
  void commit(RawEvent last) throws InterruptedException {
    at(last);
    offset.commitTransaction();
    if (noticed) {
      // Otherwise each restart would repeat the notice until the next change.
      heartbeat();
    } else {
      parts.dispatcher().dispatchHeartbeatEvent(partition, offset);
    }
  }

  /** Reports that no transaction is open. */
  void markCommit() throws InterruptedException {
    if (unmarked) {
      unmarked = false;
      enqueue(new CommitMark(partition(), offset()));
    }
  }

  /** Emits the current offset. */
  void heartbeat() throws InterruptedException {
    noticed = false;
    parts.dispatcher().alwaysDispatchHeartbeatEvent(partition, offset);
  }

  /** Stores a value in Kafka Connect's offsets, atomically with the records before it. */
  void store(Map<String, ?> key, Map<String, ?> value) throws InterruptedException {
    enqueue(new SourceRecord(key, new HashMap<>(value), "state", null, null));
  }

  Map<String, ?> partition() {
    return partition.getSourcePartition();
  }

  Map<String, ?> offset() {
    return offset.getOffset();
  }

  /** The first offset after the current event. */
  Map<String, ?> nextOffset() {
    Map<String, Object> next = new HashMap<>(offset.getOffset());
    next.put(BinlogOffsetContext.EVENTS_TO_SKIP_OFFSET_KEY, offset.eventsToSkipUponRestart() + 1);
    return next;
  }

  private void enqueue(SourceRecord record) throws InterruptedException {
    parts.queue().enqueue(new DataChangeEvent(record));
  }
}
