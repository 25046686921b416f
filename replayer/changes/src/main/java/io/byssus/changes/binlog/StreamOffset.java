package io.byssus.changes.binlog;

import io.debezium.connector.mariadb.MariaDbOffsetContext;
import io.debezium.pipeline.source.snapshot.incremental.SignalBasedIncrementalSnapshotContext;
import java.util.Map;

/**
 * The offset of the binlog reader. The offset of a change names the start of its transaction, so it
 * also names the transaction's end and GTID: a server that lacks only this transaction must not
 * pass for one that has everything captured.
 */
final class StreamOffset extends MariaDbOffsetContext {
  /** The key of the position in the file up to which the open transaction was read. */
  static final String READ_TO = "byssus_read_to";

  /** The key of the open transaction's GTID. */
  static final String GTID = "byssus_gtid";

  private long readTo;

  /** Continues from a stored offset or from the end of the first snapshot. */
  StreamOffset(MariaDbOffsetContext from) {
    super(
        null,
        false,
        from.getTransactionContext(),
        new SignalBasedIncrementalSnapshotContext<>(),
        from.getSource());
    setBinlogStartPoint(from.getSource().binlogFilename(), from.getSource().binlogPosition());
    setInitialSkips(from.eventsToSkipUponRestart(), from.rowsToSkipUponRestart());
    setCompletedGtidSet(from.gtidSet());
  }

  /** Records the end of an event of the open transaction; 0 if the event has none. */
  void read(long end) {
    readTo = Math.max(readTo, end);
  }

  @Override
  public void setBinlogStartPoint(String file, long position) {
    super.setBinlogStartPoint(file, position);
    readTo = 0;
  }

  @Override
  public void commitTransaction() {
    super.commitTransaction();
    readTo = 0;
  }

  @Override
  public Map<String, ?> getOffset() {
    // Debezium creates a HashMap for each call.
    @SuppressWarnings("unchecked")
    Map<String, Object> offset = (Map<String, Object>) super.getOffset();
    if (readTo > 0) {
      offset.put(READ_TO, readTo);
      if (getSource().getCurrentGtid() != null) {
        offset.put(GTID, getSource().getCurrentGtid());
      }
    }
    return offset;
  }
}
