package io.byssus.changes.postgres;

import io.byssus.changes.postgres.Pgoutput.Event;
import io.byssus.changes.postgres.Pgoutput.Transaction;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/**
 * Receives the changes after an offset from a replication slot.
 *
 * <p>It starts at the slot's confirmed position, which may lie before the offset, and compares the
 * transactions in between with the offset. A server that was restored from a copy of its files has
 * the same history and the same slot, and differs only there.
 *
 * <p>Not thread-safe, except for {@link #keepAlive}. The monitor guards the driver's stream.
 */
final class WalReader {
  private static final int MAX_EVENTS = 8192;
  private static final int MAX_BYTES = 4 << 20;
  private static final int MAX_BUFFERED_BYTES = 32 << 20;
  private static final int TIMEOUT_SECONDS = 60;
  private static final long STATUS_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The server's WAL is not the one that the offset refers to. */
  static final class DivergedException extends Exception {
    private static final long serialVersionUID = 1;

    DivergedException(String reason) {
      super(reason);
    }
  }

  private final Connection connection;
  private final PGReplicationStream stream;
  private final WalOffset start;
  private final Pgoutput decoder = new Pgoutput();
  private boolean expectsLast;
  private long position;
  private long confirmed;
  private long received;
  private long statusAt = System.nanoTime();
  private boolean polled;

  /** Starts streaming, which ends when the caller closes the connection. */
  WalReader(
      Connection connection,
      ReplicationSlot slot,
      String publication,
      Session session,
      WalOffset start)
      throws SQLException, DivergedException {
    this.connection = connection;
    this.start = start;
    position = start.lsn();
    slot.release(session);
    slot.enableFailover(session, connection);
    TruncatingInput.install(connection, WireFormat.PGOUTPUT);
    stream =
        connection
            .unwrap(PGConnection.class)
            .getReplicationAPI()
            .replicationStream()
            .logical()
            .withSlotName(slot.name())
            .withSlotOption("proto_version", 1)
            // The driver puts the value between apostrophes without escaping it.
            .withSlotOption("publication_names", Session.identifier(publication).replace("'", "''"))
            .withStatusInterval(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            // The driver would confirm positions that Kafka has not committed.
            .withAutomaticFlush(false)
            .start();
    // Another client could move the slot until now.
    String obstacle = slot.obstacle(session, start).orElse(null);
    if (obstacle != null) {
      throw new DivergedException(obstacle);
    }
    expectsLast = slot.state(session).orElseThrow().confirmed() <= start.lastLsn();
  }

  /** The ID of the server process that sends the changes. */
  int process() throws SQLException {
    return connection.unwrap(PGConnection.class).getBackendPID();
  }

  /** All transactions that committed before this LSN were returned completely. */
  long position() {
    return position;
  }

  /** The size of all messages that were read. */
  long bytes() {
    return received;
  }

  /** Whether the transactions up to the first offset were compared, and may be confirmed. */
  boolean isVerified() {
    return !expectsLast && (position > start.lsn() || start.changes() > 0);
  }

  /** Returns the changes that have arrived, without waiting for more. */
  List<Event> read() throws SQLException, DivergedException {
    List<Event> events = new ArrayList<>();
    int bytes = 0;
    while (events.size() < MAX_EVENTS && bytes < MAX_BYTES) {
      ByteBuffer message = receive();
      if (message == null) {
        if (decoder.transaction() == null) {
          // A keepalive message reports how far the server has decoded.
          advance(lastReceived());
        }
        break;
      }
      received += message.remaining();
      bytes += message.remaining();
      boolean begins = decoder.transaction() == null;
      decoder.decode(message, event -> add(event, events));
      if (decoder.transaction() == null) {
        advance(decoder.end());
      } else if (begins) {
        begin(decoder.transaction());
      }
    }
    return events;
  }

  private synchronized long lastReceived() {
    return stream.getLastReceiveLSN().asLong();
  }

  private synchronized ByteBuffer receive() throws SQLException {
    long began = System.nanoTime();
    ByteBuffer message = stream.readPending();
    // The driver ignores a timeout within a message, and would continue in the middle of it.
    if (message == null && System.nanoTime() - began >= TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
      throw new SQLException("the replication connection timed out", "08006");
    }
    return message;
  }

  /**
   * Returns the error with which the server has ended the stream, if that explains a disconnect.
   * Otherwise, returns the argument. The reader is unusable afterwards.
   */
  SQLException cause(SQLException failure) {
    try {
      // The error follows whatever the sockets have buffered.
      for (long bytes = 0; Session.isDisconnect(failure) && bytes < MAX_BUFFERED_BYTES; ) {
        ByteBuffer message = receive();
        bytes += message == null ? MAX_BUFFERED_BYTES : message.remaining();
      }
      return failure;
    } catch (SQLException e) {
      return Session.isDisconnect(e) || Session.state(e).isEmpty() ? failure : e;
    }
  }

  private void add(Event event, List<Event> events) {
    long lsn = event.transaction().lsn();
    if (lsn > start.lsn() || (lsn == start.lsn() && event.index() >= start.changes())) {
      events.add(event);
    }
  }

  private void begin(Transaction transaction) throws DivergedException {
    if (transaction.lsn() == start.lastLsn() && transaction.micros() == start.lastMicros()) {
      expectsLast = false;
    } else if (transaction.lsn() >= start.lastLsn()
        && (expectsLast || transaction.lsn() < start.lsn())) {
      throw diverged();
    }
  }

  private void advance(long lsn) throws DivergedException {
    if (lsn > position) {
      if (expectsLast) {
        throw diverged();
      }
      position = lsn;
    }
  }

  private static DivergedException diverged() {
    return new DivergedException(
        "the WAL differs from the captured transactions; the server was restored");
  }

  /**
   * Lets the server remove the WAL before an LSN, and keeps the connection alive.
   *
   * @param lsn committed in Kafka; 0 if nothing is yet
   */
  synchronized void confirm(long lsn) throws SQLException {
    polled = true;
    if (lsn > confirmed || System.nanoTime() - statusAt > STATUS_NANOS) {
      confirmed = Math.max(confirmed, lsn);
      stream.setFlushedLSN(LogSequenceNumber.valueOf(confirmed));
      stream.setAppliedLSN(LogSequenceNumber.valueOf(confirmed));
      stream.forceUpdateStatus();
      statusAt = System.nanoTime();
    }
  }

  /** Repeats the last status and returns true, unless {@link #confirm} ran since the last call. */
  synchronized boolean keepAlive() throws SQLException {
    boolean idle = !polled;
    polled = false;
    if (idle) {
      stream.forceUpdateStatus();
    }
    return idle;
  }
}
