package io.byssus.changes.source;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.LogPosition;
import io.byssus.changes.database.SnapshotRate;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.database.TableNotice;
import io.byssus.changes.source.DueCopies.Due;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.origin.DatabaseException;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots of tables while the stream continues, one table at a time.
 *
 * <p>Each chunk of a copy has a position in the stream. Its rows are emitted after every change
 * before that position, and a row that has changed since the copy was opened is left to the stream.
 * So no reader sees a row go back. A table that becomes suspect after its copy was started is
 * copied once more. Requests are stored in a topic, and {@link CopyProgress} with the stream's
 * offset, so a new task continues unfinished copies. Not thread-safe.
 */
final class TableCopies implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(TableCopies.class);

  private final ChangeStream database;
  private final TableTopics topics;
  private final TopicKeys published;
  private final TopicRecords out;
  private final CaptureStatus status;
  private final CopyErrors errors;
  private final LongSupplier clock;
  private final LongFunction<Position> mark;
  private final CopyProgress progress;
  private final SnapshotRate rate;
  private final DueCopies due;

  /** The tables whose first snapshot has neither ended nor failed. */
  private final Set<TableName> loading = new HashSet<>();

  private Due current;
  private List<Due> satisfied;
  private TableCopy copy;
  private CopyWriter writer;
  private List<Long> begin;
  private LogPosition newest;
  private boolean following;
  private long missingTables;

  /**
   * Starts without requests.
   *
   * @param clock milliseconds since 1970 UTC, for when rows were read
   * @param mark the position to commit once all requests before an offset are carried out
   */
  TableCopies(
      ChangeStream database,
      TableTopics topics,
      TopicKeys published,
      TopicRecords out,
      CaptureStatus status,
      DueCopies due,
      SnapshotRate rate,
      LongSupplier clock,
      LongFunction<Position> mark) {
    this.database = database;
    this.topics = topics;
    this.published = published;
    this.out = out;
    this.status = status;
    errors = new CopyErrors(status);
    this.due = due;
    progress = due.progress();
    this.rate = rate;
    this.clock = clock;
    this.mark = mark;
  }

  void add(Due more) {
    boolean reads =
        (more.isWholeTable() || more.deletesRows()) && !progress.isFinished(more.next());
    if (reads && more.isWholeTable() && progress.isLoading() && !following) {
      loading.add(more.table());
    } else if (reads && !more.key().equals(RequestReader.ALL) && !due.isSuspect(more.table())) {
      status.suspect(more.table(), "a snapshot of it was requested");
    }
    due.add(more);
  }

  /**
   * Requests the first snapshot of a stream's tables. Their topics are created first, because a
   * sink is ready when every topic has the end of a snapshot.
   */
  void load(List<TableName> tables, Position position, List<SourceRecord> records) {
    progress.loading(true);
    topics.create(tables, done -> status.creatingTopics(done, tables.size()));
    for (TableName table : tables) {
      loading.add(table);
      if (due.need(table, StaleColumns.ALL, false)) {
        out.request(table, RequestReader.OWN, position, records);
      }
    }
  }

  /**
   * Marks a table as suspect until it has been read again.
   *
   * @param mayRecur whether the cause can recur at any rate
   */
  void suspect(
      TableName table,
      StaleColumns stale,
      String reason,
      boolean mayRecur,
      Position position,
      List<SourceRecord> records) {
    if (!loading.contains(table) || !due.isNeeded(table)) {
      status.suspect(table, reason);
    }
    if (due.need(table, stale, mayRecur)) {
      out.request(table, RequestReader.OWN, position, records);
    }
  }

  /** Requests the rows of a {@code SUSPECT} notice. */
  void suspect(TableNotice notice, Position position, List<SourceRecord> records) {
    TableName table = notice.table();
    var request = new SnapshotRequest(Optional.of(table), notice.partitionKeys());
    if (!request.partitionKeys().isEmpty() && due.needRows(table, request)) {
      status.suspect(table, notice.reason());
      out.cascade(request, position, records);
    } else {
      suspect(table, StaleColumns.ALL, notice.reason(), true, position, records);
    }
  }

  /** Takes note of the position of the latest record from the stream. */
  void passed(LogPosition position) {
    newest = position;
  }

  /** Takes note of a change from the stream. */
  void changed(TableName table, RowKey key) {
    if (isCopying(table)) {
      try {
        writer.changed(key);
      } catch (IOException e) {
        failed(CopyErrors.ofDisk(e));
      }
    }
  }

  /** Takes note that all rows of a table are gone or redefined, those of its copy too. */
  void outdated(TableName table) {
    if (isCopying(table)) {
      restart("the table was emptied or redefined");
    }
    due.discard(table);
  }

  /** The digest of the open copy's schema. */
  String schemaDigest() {
    return writer.schemaDigest();
  }

  /** How many snapshots were skipped because of DDL that the stream may not have reached. */
  long missingTables() {
    return missingTables;
  }

  private boolean isCopying(TableName table) {
    return copy != null && table.equals(current.table());
  }

  /**
   * Opens the next copy, if none is open. All earlier records must have been written to Kafka, so
   * that the end of the snapshot removes the rows among them that no longer exist.
   *
   * @param position where the stream resumes
   */
  void open(Position position, List<SourceRecord> records) {
    following = true;
    status.loading(loading.size());
    if (loading.isEmpty() && progress.isLoading()) {
      progress.loading(false);
      status.progress(CaptureStatus.FOLLOWING);
      out.position(position, records);
    }
    Optional<Due> next = copy == null ? due.next() : Optional.empty();
    if (next.isEmpty()) {
      return;
    }
    current = next.get();
    satisfied = due.start(current);
    TableName table = current.table();
    if (status.isLeftOut(table)) {
      out.watermarkOfUncaptured(table, current.request(), position, records);
      skip(position, records);
      return;
    }
    Optional<CopyProgress.Copy> resumed = progress.of(current);
    List<String> keys =
        satisfied.stream().flatMap(d -> d.request().partitionKeys().stream()).distinct().toList();
    try {
      List<String> firstKeys =
          current.isWholeTable() ? null : keys.stream().map(RowKey::firstColumn).toList();
      String cursor = resumed.map(CopyProgress.Copy::cursor).orElse("");
      copy = database.copy(new CopyRequest(table, firstKeys, cursor, rate)).orElse(null);
    } catch (DatabaseException e) {
      failed(e);
      return;
    }
    if (copy == null || !copy.hasKey()) {
      missingTables++;
      // The stream reports the end of a table whose definition it still has.
      if (!database.isKnown(table)) {
        status.exists(table, copy != null);
        out.interrupted(table, true, position, records);
        out.watermarkOfUncaptured(table, current.request(), position, records);
      }
      log.info(
          "Skipping the snapshot of {}: the table does not exist or has no primary key", table);
      skip(position, records);
    } else if (newest != null && newest.compareTo(copy.position()) > 0) {
      // The database sends a change before queries can see it.
      again("capture has already read changes that are newer than the snapshot", 0);
    } else {
      List<Long> ends = topics.ends(table);
      begin = resumed.map(CopyProgress.Copy::begin).orElse(ends);
      var earlier = mayRemove() ? new CopyWriter.Earlier(published, keys, begin, ends) : null;
      writer = new CopyWriter(table, copy, out, earlier);
      status.progress("snapshot of " + table);
    }
  }

  /** Whether the topic may have rows that the table lacks. DDL on some columns removes none. */
  private boolean mayRemove() {
    return !current.isWatermark()
        && due.cause(satisfied).all()
        && begin.stream().anyMatch(offset -> offset > 0);
  }

  /**
   * Adds rows of the open copy, and the end if there are no more.
   *
   * @param taken how many records were taken from the stream since the last call
   * @param position where the stream resumes
   */
  void poll(int taken, Position position, List<SourceRecord> records) {
    if (copy == null) {
      return;
    }
    if (!writer.deletes() && mayRemove()) {
      // A further cause has joined a migration. The next copy continues at the cursor.
      close();
      return;
    }
    try {
      if (copy.isReached(taken)) {
        if (copy.isOutdated()) {
          restart("the table was redefined");
          return;
        }
        if (writer.write(clock.getAsLong(), position, records)) {
          end(position, records);
          return;
        }
      }
      boolean canYield = current.isWholeTable() && writer.isIndexing() && !copy.isStreamed();
      if ((saveProgress(position, records) || canYield) && due.endTurn()) {
        charge();
        close();
      } else {
        // The stream can reach this chunk while Kafka commits the previous one.
        copy.read();
      }
    } catch (DatabaseException e) {
      failed(e);
    } catch (IOException e) {
      failed(CopyErrors.ofDisk(e));
    } catch (IllegalArgumentException | IllegalStateException e) {
      failed(new DatabaseException(DatabaseException.Kind.OTHER, e));
    }
  }

  /** Returns whether the copy of a whole table has a new cursor. */
  private boolean saveProgress(Position position, List<SourceRecord> records) {
    long lastRequest = satisfied.get(satisfied.size() - 1).next();
    if (!current.isWholeTable()
        || !progress.advance(current.table(), lastRequest, begin, copy.cursor())) {
      return false;
    }
    out.position(position, records);
    due.advanced(current.table());
    status.advanced(current.table());
    return true;
  }

  private void charge() {
    if (current.isWholeTable() && !loading.contains(current.table())) {
      due.charge(current.table(), writer.rows());
    }
  }

  private void end(Position position, List<SourceRecord> records) {
    SnapshotRequest request = current.request();
    charge();
    if (current.deletesRows()) {
      skip(position, records);
    } else if (current.isWatermark() && !current.cascade() && due.isSuspect(current.table())) {
      // The watermark must follow the copies that earlier commits need, but not later ones.
      out.cascade(request, position, records);
      skip(position, records);
    } else {
      StaleColumns cause = due.cause(satisfied);
      if (current.isWatermark()) {
        out.watermark(current.table(), request.watermark(), position, records);
      } else if (!cause.all()) {
        out.endOfMigration(current.table(), begin, cause, schemaDigest(), position, records);
      } else {
        out.endOfSnapshot(
            current.table(), begin, request.partitionKeys(), schemaDigest(), position, records);
      }
      TopicRecords.commit(done(), records);
    }
  }

  private void skip(Position position, List<SourceRecord> records) {
    out.position(position, records);
    out.position(done(), records);
  }

  /** Ends the current request, and returns the position that records this. */
  private Position done() {
    close();
    errors.succeeded(current.table());
    if (current.isWholeTable()) {
      loading.remove(current.table());
    }
    long nextRequest = due.done(satisfied);
    if ((current.isWholeTable() || current.deletesRows()) && !due.isSuspect(current.table())) {
      status.trusted(current.table());
    }
    return mark.apply(nextRequest);
  }

  private void failed(DatabaseException e) {
    long lostRows = writer == null || progress.covers(current) ? 0 : writer.rows();
    int failures = again(CaptureFault.text(e), lostRows);
    // One table must not keep the source from becoming ready. Its sinks still wait for it.
    if (errors.failed(current.table(), e, failures) && loading.remove(current.table())) {
      status.suspect(current.table(), "its first snapshot failed: " + CaptureFault.text(e));
    }
  }

  /** Discards a copy that the stream has made obsolete. */
  private void restart(String why) {
    due.discard(current.table());
    again(why, 0);
    errors.restarted(current.table(), why);
  }

  private int again(String why, long lostRows) {
    log.info("Interrupting the snapshot of {}: {}", current.table(), why);
    close();
    return due.retry(current, lostRows);
  }

  /** Closes the open copy, if there is one. */
  @Override
  public void close() {
    if (copy != null) {
      try (CopyWriter _ = writer) {
        copy.close();
      } catch (DatabaseException e) {
        log.info("Failed to close a snapshot: {}", e.getMessage());
      }
      copy = null;
      writer = null;
      status.progress(CaptureStatus.FOLLOWING);
    }
  }
}
