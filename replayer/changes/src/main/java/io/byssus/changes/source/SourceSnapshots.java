package io.byssus.changes.source;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.LogEnd;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.keys.TableName;
import io.byssus.tables.origin.DatabaseException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a request for all tables by one request for each, so that the stream keeps its position.
 *
 * <p>The request first waits until the stream has passed the end of the database's log. The list of
 * tables is then current, and the log was readable. If the stream cannot get there, the task may
 * abandon the position instead; see decision 0055. Not thread-safe.
 */
final class SourceSnapshots {
  private static final Logger log = LoggerFactory.getLogger(SourceSnapshots.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final LogEnd REACHED = new LogEnd(List.of(), taken -> true);

  private final ChangeStream stream;
  private final DueCopies due;
  private final TopicRecords out;
  private final CaptureStatus status;
  private final Supplier<Collection<TableName>> unlogged;
  private final LongFunction<Position> mark;
  private final LongSupplier nanos;

  /** The end that the log had after the requests up to {@link #covered}; null if none waits. */
  private LogEnd end;

  private long covered;
  private long retryAt;

  /**
   * Creates the expansion for one stream.
   *
   * @param unlogged queries tables that the stream may not have reported
   * @param mark the position to commit once all requests before an offset are carried out
   */
  SourceSnapshots(
      ChangeStream stream,
      DueCopies due,
      TopicRecords out,
      CaptureStatus status,
      Supplier<Collection<TableName>> unlogged,
      LongFunction<Position> mark,
      LongSupplier nanos) {
    this.stream = stream;
    this.due = due;
    this.out = out;
    this.status = status;
    this.unlogged = unlogged;
    this.mark = mark;
    this.nanos = nanos;
    retryAt = nanos.getAsLong();
  }

  /** Whether a request is waiting for the stream. */
  boolean isWaiting() {
    return due.lastOfAll().isPresent();
  }

  /**
   * Adds the requests for the tables, once they are due.
   *
   * @param taken how many records were taken from the stream since the last call
   */
  void poll(int taken, Position position, List<SourceRecord> records) {
    boolean found = end == null && findEnd();
    if (end == null || !end.isReached().test(found ? 0 : taken)) {
      return;
    }
    end = null;
    List<TableName> tables =
        Stream.concat(status.existing().stream(), unlogged.get().stream())
            .distinct()
            .filter(table -> !status.isLeftOut(table))
            .sorted(Comparator.comparing(TableName::toString))
            .toList();
    for (TableName table : tables) {
      if (due.expect(table)) {
        out.request(table, RequestReader.ALL, position, records);
      }
    }
    finish(covered, position, records);
  }

  private boolean findEnd() {
    if (!isWaiting() || nanos.getAsLong() - retryAt < 0) {
      return false;
    }
    covered = due.lastOfAll().orElseThrow();
    try {
      end = stream.end().orElse(REACHED);
      return true;
    } catch (DatabaseException e) {
      log.warn("The snapshot of all tables waits, because a query failed: {}", e.getMessage());
      retryAt = nanos.getAsLong() + RETRY_NANOS;
      return false;
    }
  }

  /** Ends the waiting requests, because a new stream has just requested all tables. */
  void loaded(Position position, List<SourceRecord> records) {
    due.lastOfAll().ifPresent(last -> finish(last, position, records));
  }

  private void finish(long last, Position position, List<SourceRecord> records) {
    out.position(position, records);
    out.position(mark.apply(due.doneAll(last)), records);
  }
}
