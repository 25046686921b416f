package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.google.common.base.Throwables;
import java.net.SocketException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Knows how far the binlog has been read, and its changes put into the queue, and whether it is
 * still read. Thread-safe.
 */
final class BinlogProgress extends BinaryLogClient.AbstractLifecycleListener {
  private volatile BinlogPosition reached;
  private volatile boolean disconnected;
  private volatile boolean failed;
  private volatile boolean cutOff;
  private final BooleanSupplier discards;

  /** {@code discards} returns whether the reader has failed, and so queues no further events. */
  BinlogProgress(BooleanSupplier discards) {
    this.discards = discards;
  }

  /** Whether everything before a position is in the queue, or was taken from it. */
  boolean isPast(BinlogPosition position) {
    return Optional.ofNullable(reached).filter(r -> r.compareTo(position) >= 0).isPresent()
        && !discards.getAsBoolean();
  }

  /** Whether nothing more will come; to be asked while the queue, which makes it wait, is empty. */
  boolean hasEnded() {
    return cutOff || (disconnected && !failed);
  }

  /** Whether the connection was reset or has timed out. */
  boolean isCutOff() {
    return cutOff;
  }

  /** Debezium has registered its listener by then, so that it sees each event before this does. */
  @Override
  public void onConnect(BinaryLogClient binlog) {
    if (binlog.getGtidSet() == null && binlog.getBinlogFilename() != null) {
      // An idle server sends no event with a position before its first heartbeat.
      reached = new BinlogPosition(binlog.getBinlogFilename(), binlog.getBinlogPosition());
    }
    binlog.registerEventListener(
        event -> {
          long next = ((EventHeaderV4) event.getHeader()).getNextPosition();
          // Events that the server makes up when a reader connects have none.
          if (next > 0 && binlog.getBinlogFilename() != null) {
            reached = new BinlogPosition(binlog.getBinlogFilename(), next);
          }
        });
  }

  /** Debezium reports it, and says why. */
  @Override
  public void onCommunicationFailure(BinaryLogClient binlog, Exception failure) {
    failed = true;
    cutOff =
        Throwables.getCausalChain(failure).stream().anyMatch(SocketException.class::isInstance);
  }

  @Override
  public void onDisconnect(BinaryLogClient binlog) {
    disconnected = true;
  }
}
