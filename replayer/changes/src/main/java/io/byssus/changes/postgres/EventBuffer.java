package io.byssus.changes.postgres;

import io.byssus.changes.postgres.Pgoutput.Event;
import io.byssus.changes.postgres.WalReader.DivergedException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The events that were received but not yet processed, because they are invisible or were read
 * ahead. Not thread-safe.
 */
final class EventBuffer {
  private static final long LOOK_AHEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(30);
  private static final int FULL_BYTES = 1 << 20;

  private final WalReader reader;
  private List<Event> events = new ArrayList<>();
  private long emptyAtBytes;
  private boolean invisible;

  EventBuffer(WalReader reader) {
    this.reader = reader;
  }

  boolean isEmpty() {
    return events.isEmpty();
  }

  /** Removes and returns all events if queries can see their transactions, and otherwise none. */
  List<Event> takeVisible(Session session) throws SQLException, DivergedException {
    // Newer events could keep the batch invisible forever.
    if (!invisible) {
      read();
    }
    invisible = !events.isEmpty() && !areVisible(session);
    if (invisible) {
      return List.of();
    }
    List<Event> taken = events;
    events = new ArrayList<>();
    return taken;
  }

  /** Returns false if the buffer is full. */
  private boolean read() throws SQLException, DivergedException {
    emptyAtBytes = events.isEmpty() ? reader.bytes() : emptyAtBytes;
    if (reader.bytes() - emptyAtBytes >= FULL_BYTES) {
      return false;
    }
    events.addAll(reader.read());
    return true;
  }

  /** Tries for a short time to receive all transactions before an LSN. */
  void lookAhead(long lsn) throws SQLException, DivergedException {
    long start = System.nanoTime();
    boolean room = !invisible;
    while (room && reader.position() < lsn && System.nanoTime() - start < LOOK_AHEAD_NANOS) {
      room = read();
    }
  }

  /** Whether an unprocessed event before an LSN may meet a condition. */
  boolean mayContain(long lsn, Predicate<Event> condition) {
    return reader.position() < lsn
        || events.stream().filter(event -> event.transaction().lsn() < lsn).anyMatch(condition);
  }

  private boolean areVisible(Session session) throws SQLException {
    // The text is xmin:xmax:running,running. The WAL has the lower 32 bits of these IDs.
    String[] snapshot =
        session.quickly(() -> session.text("SELECT pg_current_snapshot()")).split("[:,]", 0);
    int next = (int) Long.parseLong(snapshot[1]);
    var running = new HashSet<Integer>();
    for (int i = 2; i < snapshot.length; i++) {
      running.add((int) Long.parseLong(snapshot[i]));
    }
    return events.stream()
        .mapToInt(event -> event.transaction().xid())
        .allMatch(xid -> xid - next < 0 && !running.contains(xid));
  }
}
