package io.byssus.changes.source;

import com.google.common.collect.Sets;
import io.byssus.changes.database.ColumnNotice;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.DebeziumStream;
import io.byssus.changes.database.LogPosition;
import io.byssus.changes.database.RowChange;
import io.byssus.changes.database.RowFormat;
import io.byssus.changes.database.TableNotice;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.keys.TableName;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.tables.StaleColumns;
import java.time.Clock;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Writes what a stream reports about tables: changed rows, and notices. A table that cannot be read
 * keeps its rows; see {@link TableHolds}. Not thread-safe.
 */
final class TableEvents {
  private final Database server;
  private final TopicRecords out;
  private final TableCopies copies;
  private final DueCopies due;
  private final CaptureStatus status;
  private final Clock clock;
  private final WithheldTables withheld;
  private final MissedChanges missed;
  private final TableHolds holds;
  private boolean resumed;
  private final Map<TableName, RowFormat> formats = new HashMap<>();

  /** Creates the writer of one stream. */
  TableEvents(
      Database server,
      TopicRecords out,
      TableCopies copies,
      DueCopies due,
      CaptureStatus status,
      Clock clock,
      WithheldTables withheld,
      MissedChanges missed,
      TableHolds holds) {
    this.server = server;
    this.out = out;
    this.copies = copies;
    this.due = due;
    this.status = status;
    this.clock = clock;
    this.withheld = withheld;
    this.missed = missed;
    this.holds = holds;
  }

  /**
   * Reports the tables that have a topic, and cannot be read at the start. Only the first call has
   * an effect.
   */
  void resume(Supplier<Set<TableName>> withTopics, Position position, List<SourceRecord> records) {
    if (resumed) {
      return;
    }
    resumed = true;
    List<TableName> shadows = withheld.takeSkipped();
    for (TableName table : shadows) {
      out.truncated(table, 0, position, records);
      out.interrupted(table, true, position, records);
    }
    Set<TableName> earlier = Sets.difference(withTopics.get(), Set.copyOf(shadows));
    Set<TableName> unlisted = Sets.difference(earlier, status.selectedTables());
    if (!unlisted.isEmpty()) {
      server.dropped(unlisted).forEach(table -> status.exists(table, false));
    }
    earlier.stream()
        .filter(table -> holds.cause(table).isPresent())
        .forEach(table -> interrupt(table, position, records));
  }

  private void interrupt(TableName table, Position position, List<SourceRecord> records) {
    out.interrupted(table, due.isSuspect(table), position, records);
    if (holds.cause(table).equals(Optional.of(Code.HIDDEN_VALUES))) {
      // Redis and search indexes cannot refuse reads, and a later reader must not load these rows.
      out.truncated(table, 0, position, records);
    }
  }

  /**
   * Requests the tables of a new stream.
   *
   * @param earlier the tables that have a topic
   */
  void started(
      Collection<TableName> found,
      Set<TableName> earlier,
      Position position,
      List<SourceRecord> records) {
    missed.started(earlier, position, records);
    found.forEach(table -> status.exists(table, true));
    copies.load(
        found.stream()
            .filter(table -> !status.isLeftOut(table))
            .sorted(Comparator.comparing(TableName::toString))
            .toList(),
        position,
        records);
  }

  /**
   * Reports that the log may omit changes, and reads all tables again. Their requests follow the
   * one for all tables, and so wait for the end of the log too.
   *
   * @param earlier the tables that have a topic
   */
  void omitted(
      String cause, Set<TableName> earlier, Position position, List<SourceRecord> records) {
    missed.omitted(cause, earlier, position, records);
    for (TableName table : status.capturedTables()) {
      copies.suspect(table, StaleColumns.ALL, cause, false, position, records);
    }
  }

  /** Adds the change of a row. */
  void change(RowChange change, Position position, List<SourceRecord> records) {
    copies.passed(change.position());
    if (!status.isLeftOut(change.table())) {
      Change written = Change.of(change, clock.millis(), copies::schemaDigest);
      add(written, change.lacking(), position, records);
    }
  }

  /** Adds the change in one of Debezium's envelopes. */
  void change(
      SourceRecord record, DebeziumStream stream, Position position, List<SourceRecord> records) {
    var value = (Struct) record.value();
    Struct source = value.getStruct("source");
    var table = new TableName(source.getString("db"), source.getString("table"));
    LogPosition logged = stream.position(source);
    copies.passed(logged);
    if (!(record.key() instanceof Struct key) || status.isLeftOut(table)) {
      return;
    }
    try {
      RowFormat format = format(table, record);
      add(
          new Change(
              value.getString("op"),
              format.columns(value.getStruct("before")),
              format.row(key, value.getStruct("after")),
              new Change.Source(table, logged, source.getInt64("ts_ms")),
              value.getInt64("ts_ms")),
          Set.of(),
          position,
          records);
    } catch (KafkaException e) {
      throw e;
    } catch (RuntimeException e) {
      String reason = "a row cannot be written as JSON: " + CaptureFault.text(e);
      copies.suspect(table, StaleColumns.ALL, reason, true, position, records);
    }
  }

  private RowFormat format(TableName table, SourceRecord record) {
    RowFormat format = formats.get(table);
    if (format == null || !format.isOf(record.valueSchema())) {
      format = new RowFormat(record.keySchema(), record.valueSchema());
      formats.put(table, format);
    }
    return format;
  }

  private void add(
      Change change, Set<String> lacking, Position position, List<SourceRecord> records) {
    out.row(change, lacking, position, records);
    if (!change.source().snapshot()) {
      status.timed(change.source().millis(), change.millis());
    }
    copies.changed(change.source().table(), change.row().key());
  }

  /** Acts on a notice. */
  void notice(TableNotice notice, Position position, List<SourceRecord> records) {
    TableName table = notice.table();
    copies.passed(notice.position());
    if (notice.kind() != TableNotice.Kind.SKIPPED || hasConsumers(table)) {
      notice.skipped().ifPresent(gap -> missed.add(gap, List.of(table), position, records));
    }
    switch (notice.kind()) {
      case TRUNCATED -> {
        copies.outdated(table);
        out.truncated(table, notice.millis(), position, records);
      }
      case GONE -> {
        copies.outdated(table);
        status.forget(table);
        status.exists(table, false);
        withheld.guard().gone(table);
        interrupt(table, position, records);
      }
      case REDEFINED -> redefined(table, notice.stale(), notice.reason(), position, records);
      case ALTERED -> {
        // A longer key can exceed the limit, and a dropped column can remove an obstacle.
        if (status.isLeftOut(table) || server.check(table).isPresent()) {
          redefined(table, StaleColumns.ALL, notice.reason(), position, records);
        }
      }
      case SKIPPED -> {}
      case INTERRUPTED -> out.interrupted(table, false, position, records);
      case SUSPECT -> {
        if (!status.isLeftOut(table)) {
          copies.suspect(notice, position, records);
        }
      }
    }
  }

  /** A table without a topic starts with its first snapshot anyway. */
  private boolean hasConsumers(TableName table) {
    return !status.isLeftOut(table) && out.hasTopic(table);
  }

  /** Records the columns of a table, and withholds or releases tables if those require that. */
  void columns(ColumnNotice notice, Position position, List<SourceRecord> records) {
    List<TableName> affected = withheld.guard().apply(notice.table(), notice.event());
    if (notice.event() instanceof ColumnNotice.Columns columns) {
      boolean isWithheld = withheld.guard().obstacle(notice.table()).isPresent();
      holds.columns().define(notice.table(), columns.names(), isWithheld);
      holds.columns().awaited(notice.table(), due.stale(notice.table()));
    }
    affected.forEach(
        table -> redefined(table, StaleColumns.ALL, "its columns have changed", position, records));
  }

  private void redefined(
      TableName table,
      StaleColumns stale,
      String reason,
      Position position,
      List<SourceRecord> records) {
    Optional<String> obstacle = withheld.guard().obstacle(table).or(() -> server.check(table));
    StaleColumns lacking = status.isLeftOut(table) ? StaleColumns.ALL : stale;
    status.exists(table, true);
    copies.outdated(table);
    status.forget(table);
    holds.columns().awaited(table, StaleColumns.ALL);
    if (obstacle.isPresent()) {
      status.leftOut(table, obstacle.get());
      interrupt(table, position, records);
    } else {
      // A table that returns is withheld again only when its columns are reported.
      if (withheld.guard().doubtful(table).isEmpty()) {
        holds.columns().released(table);
      }
      copies.suspect(table, lacking, reason, false, position, records);
    }
  }
}
