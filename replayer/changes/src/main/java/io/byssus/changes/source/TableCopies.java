package io.byssus.changes.source;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.database.DatabaseException;
import io.byssus.changes.database.LogPosition;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.tables.RowKey;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.TableName;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots of single tables while the binlog is followed, one after the other.
 *
 * <p>A copy is of one position of the binlog. Its rows are given out once every change before that
 * position was, and a row that has changed since is left to the binlog. So no reader sees a row go
 * back. A task that dies leaves its copies to its successor, which begins them anew. For one
 * thread.
 */
final class TableCopies implements AutoCloseable {
  /**
   * A copy that is due.
   *
   * @param request what was asked for
   * @param mark committed with its end, so that it is due no more
   */
  record Due(TableName table, SnapshotRequest request, Position mark) {}

  private static final Logger log = LoggerFactory.getLogger(TableCopies.class);
  private static final int ROWS = 4_000;
  private static final int MOST_BYTES = 4 << 20;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** How often a table is looked for: it may be in a part of the binlog that is still to come. */
  private static final int MOST_UNKNOWN = 60;

  /** Above it the copy begins anew: some 100 bytes each. */
  private static final int MOST_CHANGED = 1_000_000;

  private final ChangeStream database;
  private final TableTopics topics;
  private final TopicRecords out;
  private final CaptureStatus status;
  private final LongSupplier clock;
  private final Queue<Due> due = new ArrayDeque<>();
  private final Set<RowKey> changed = new HashSet<>();
  private final Set<TableName> seen = new HashSet<>();
  private TableCopy copy;
  private RowFormat format;
  private List<Long> begin;
  private LogPosition newest;
  private int unknown;
  private long notBefore = System.nanoTime();

  /**
   * None is due.
   *
   * @param clock milliseconds since 1970 UTC, for when rows were read
   */
  TableCopies(
      ChangeStream database,
      TableTopics topics,
      TopicRecords out,
      CaptureStatus status,
      LongSupplier clock) {
    this.clock = clock;
    this.database = database;
    this.topics = topics;
    this.out = out;
    this.status = status;
  }

  void add(Due more) {
    due.add(more);
  }

  /** Takes note that the binlog has brought a table: where it is unknown, it is gone again. */
  void seen(TableName table) {
    seen.add(table);
  }

  /** Takes note of a change that the binlog brought. */
  void changed(TableName table, RowKey key, LogPosition position) {
    newest = position;
    if (copy != null && table.equals(due.element().table)) {
      changed.add(key);
    }
  }

  /** Takes note that a table was emptied, and the rows of its copy with it. */
  void truncated(TableName table) {
    if (copy != null && table.equals(due.element().table)) {
      again("it was emptied");
    }
  }

  /**
   * Adds rows, and the end where there are no more.
   *
   * @param taken how many records were taken from the binlog's queue before
   * @param position where the binlog is to be followed from
   */
  void poll(int taken, Position position, List<SourceRecord> records) {
    if (due.isEmpty() || System.nanoTime() < notBefore) {
      return;
    }
    try {
      if (copy == null) {
        open(due.element(), records);
      } else if (copy.isReached(taken)) {
        if (copy.isOutdated() || changed.size() > MOST_CHANGED) {
          again("it changed too much meanwhile");
        } else {
          rows(due.element(), position, records);
        }
      }
    } catch (DatabaseException e) {
      if (e.kind() == DatabaseException.Kind.LOGIN_REFUSED) {
        // The password may have changed, which only a new task reads.
        throw new ConnectException("the database refuses the user: " + e.getMessage(), e);
      }
      if (e.kind() == DatabaseException.Kind.NOT_ALLOWED) {
        // Others must not wait for it.
        status.leftOut(due.element().table, notAllowed(due.element().table));
        giveUp(records);
      } else {
        again(e.getMessage());
      }
    }
  }

  private String notAllowed(TableName table) {
    return "its rows may not be read; GRANT SELECT, then: byssus changes snapshot "
        + topics.source()
        + " --table "
        + table;
  }

  private void open(Due next, List<SourceRecord> records) throws DatabaseException {
    Optional<TableCopy> opened =
        next.request.watermark().isEmpty()
            ? database.copy(
                next.table, next.request.partitionKeys().stream().map(RowKey::firstColumn).toList())
            : database.emptyCopy(next.table);
    if (opened.isEmpty()) {
      if (seen.contains(next.table)) {
        giveUp(records);
      } else if (++unknown < MOST_UNKNOWN) {
        again("its columns are unknown yet");
      } else {
        status.leftOut(next.table, "a snapshot of it was asked for, and there is no such table");
        giveUp(records);
      }
      return;
    }
    copy = opened.get();
    status.mended(next.table, notAllowed(next.table));
    if (copy.keySchema() == null) {
      status.leftOut(next.table, DatabaseCheck.NO_KEY);
      giveUp(records);
      return;
    }
    // The binlog is sent before the database shows what it holds.
    if (newest != null && newest.compareTo(copy.position()) > 0) {
      again("the binlog is ahead of it");
      return;
    }
    begin = topics.ends(next.table);
    format = out.format(next.table, copy.keySchema(), copy.envelopeSchema());
    status.progress("snapshot of " + next.table);
  }

  private void rows(Due now, Position position, List<SourceRecord> records)
      throws DatabaseException {
    long millis = clock.getAsLong();
    var origin = RowFormat.Origin.ofCopy(now.table, copy.position(), millis);
    int bytes = 0;
    for (int i = 0; i < ROWS && bytes < MOST_BYTES; i++) {
      Row row = copy.next();
      if (row == null) {
        end(now, position, records);
        TopicRecords.commit(now.mark, records);
        done();
        return;
      }
      if (!changed.contains(format.rowKey(row.key()))) {
        var change = new RowFormat.Change("r", null, row.columns(), origin, millis);
        bytes += out.row(now.table, format, row.key(), change, position, records);
      }
    }
  }

  private void end(Due now, Position position, List<SourceRecord> records) {
    SnapshotRequest request = now.request;
    if (request.watermark().isEmpty()) {
      out.endOfSnapshot(now.table, begin, request.partitionKeys(), position, records);
    } else {
      out.watermark(now.table, request.watermark(), position, records);
    }
  }

  private void giveUp(List<SourceRecord> records) {
    out.position(due.element().mark, records);
    done();
  }

  private void done() {
    due.remove();
    closeCopy();
    unknown = 0;
    status.progress(CaptureStatus.FOLLOWING);
  }

  private void again(String why) {
    log.info("the snapshot of {} begins anew: {}", due.element().table, why);
    closeCopy();
    notBefore = System.nanoTime() + RETRY_NANOS;
  }

  private void closeCopy() {
    changed.clear();
    if (copy != null) {
      try {
        copy.close();
      } catch (DatabaseException e) {
        log.info("the connection of a snapshot was not closed: {}", e.getMessage());
      }
      copy = null;
    }
  }

  @Override
  public void close() {
    closeCopy();
  }
}
