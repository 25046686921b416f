package io.byssus.changes.database;

import io.byssus.tables.origin.DatabaseException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of an SQL table that reads one chunk at a time into memory, in key order. It holds no lock
 * and no read view between chunks, so a slow Kafka or a stalled task cannot block the database.
 *
 * <p>The rows after the key (a, b) are read by two queries: those with this a and a greater b, then
 * those with a greater a. Each is one range of the key's index, which is not true of the combined
 * condition in every database.
 */
public abstract class ChunkedCopy implements TableCopy {
  private static final Logger log = LoggerFactory.getLogger(ChunkedCopy.class);
  private static final int FIRST_CHUNK_ROWS = 1_024;
  private static final int MAX_CHUNK_BYTES = 4 << 20;
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(1);

  /** The drivers' sockets time out after a minute. */
  private static final Duration MAX_TIMEOUT = Duration.ofSeconds(50);

  /** The result of a query. */
  protected interface Rows {
    /** Returns the next row, or null after the last. */
    Row next() throws SQLException;

    /** The key of the last row, in a form that {@link ChunkedCopy#query} compares exactly. */
    List<String> key();
  }

  private final CopyRequest request;
  private final Deque<Row> held = new ArrayDeque<>();
  private LogPosition position;
  private String order = "";
  private List<String> lastRead = List.of();
  private String cursor;
  private long heldBytes;
  private boolean complete;
  private int limit = FIRST_CHUNK_ROWS;
  private Duration timeout = MIN_TIMEOUT;

  protected ChunkedCopy(CopyRequest request) {
    this.request = request;
    cursor = request.cursor();
    List<String> parts = TextLists.decode(cursor);
    if (!parts.isEmpty()) {
      order = parts.get(0);
      lastRead = parts.subList(1, parts.size());
    }
  }

  /** Describes the current order of the key. A key of one order is meaningless in another. */
  protected abstract String order() throws SQLException;

  /** Prepares the queries of a chunk, each of which the server ends after the timeout. */
  protected abstract void begin(Duration timeout) throws SQLException, DatabaseException;

  /**
   * Selects rows in key order.
   *
   * @param after the first columns of a key. A row must equal all but the last of them, and follow
   *     the last. If it is empty, the rows start with the first.
   */
  protected abstract Rows query(List<String> after, int limit) throws SQLException;

  /** Releases the locks of a chunk, by disconnecting if its last query was not read to the end. */
  protected abstract void end(boolean interrupted) throws SQLException;

  /** Returns a position that follows every change that queries have seen. */
  protected abstract LogPosition mark() throws SQLException;

  /** Whether the server has ended a query because of the timeout. */
  protected abstract boolean isTimeout(SQLException e);

  /** Classifies a driver's exception. */
  protected abstract DatabaseException failure(SQLException e);

  /** Completes the opening at a position that contains all changes that the stream has returned. */
  protected final void start(LogPosition opened) throws SQLException {
    position = opened;
    complete = request.isEmpty();
    if (!complete) {
      checkOrder();
    }
  }

  /** Starts again with the first row if the order has changed, and then returns false. */
  private boolean checkOrder() throws SQLException {
    String now = order();
    if (now.equals(order)) {
      return true;
    }
    order = now;
    lastRead = List.of();
    complete = false;
    held.clear();
    return false;
  }

  @Override
  public final void read() throws DatabaseException {
    int rows = Math.min(limit, request.rate().available());
    if (complete || !held.isEmpty() || rows == 0) {
      return;
    }
    try {
      long started = System.nanoTime();
      begin(timeout);
      boolean whole = fill(rows, started + timeout.toNanos());
      end(!whole);
      request.rate().consume(held.size());
      resize(whole, Duration.ofNanos(System.nanoTime() - started));
      if (checkOrder()) {
        position = mark();
      }
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  /** Returns false if the size or the deadline has ended the chunk in the middle of a query. */
  private boolean fill(int rows, long deadline) throws SQLException {
    List<String> from = lastRead;
    heldBytes = 0;
    try {
      for (int columns = from.size(); ; columns--) {
        Rows result = query(from.subList(0, columns), rows - held.size());
        for (Row row = result.next(); row != null; row = result.next()) {
          held.add(row);
          heldBytes += row.columns().length;
          lastRead = result.key();
          if (heldBytes > MAX_CHUNK_BYTES
              || (held.size() > 1 && System.nanoTime() - deadline > 0)) {
            return false;
          }
        }
        complete = columns <= 1 && held.size() < rows;
        if (complete || held.size() == rows) {
          return true;
        }
      }
    } catch (SQLException e) {
      if (!isTimeout(e) || (held.isEmpty() && timeout.equals(MAX_TIMEOUT))) {
        throw e;
      }
      return false;
    }
  }

  /** Aims at chunks that take a quarter of the timeout and three quarters of the size. */
  private void resize(boolean whole, Duration elapsed) {
    if (!whole && held.isEmpty()) {
      // The server sorts the table or skips deleted rows. Fewer rows would not take less time.
      timeout = Collections.min(List.of(timeout.multipliedBy(2), MAX_TIMEOUT));
      log.warn(
          "The snapshot of {} received no row in time, and now allows {} s for each chunk",
          request.table(),
          timeout.toSeconds());
      return;
    }
    boolean slowStart = timeout.compareTo(MIN_TIMEOUT) > 0;
    double bySize = 0.75 * MAX_CHUNK_BYTES / Math.max(1, heldBytes);
    double byTime = slowStart ? bySize : 0.25 * timeout.toNanos() / Math.max(1, elapsed.toNanos());
    double growth = Math.min(8, Math.min(bySize, Math.max(0.5, byTime)));
    // A slow network makes every chunk slow, so the time alone does not shrink a chunk further.
    int floor = whole && bySize > 1 ? Math.min(limit, FIRST_CHUNK_ROWS) : 1;
    limit = (int) Math.max(floor, Math.min(SnapshotRate.MAX_CHUNK_ROWS, held.size() * growth));
    if (slowStart && elapsed.multipliedBy(4).compareTo(timeout) < 0) {
      timeout = Collections.max(List.of(timeout.dividedBy(2), MIN_TIMEOUT));
    }
  }

  @Override
  public final LogPosition position() {
    return position;
  }

  @Override
  public final boolean isNextReady() {
    return complete || !held.isEmpty();
  }

  @Override
  public final Row next() {
    Row row = held.poll();
    if (row != null && held.isEmpty()) {
      cursor = TextLists.encode(Stream.concat(Stream.of(order), lastRead.stream()).toList());
    }
    return row;
  }

  @Override
  public final String cursor() {
    return cursor;
  }
}
