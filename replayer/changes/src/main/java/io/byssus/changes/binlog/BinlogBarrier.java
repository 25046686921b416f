package io.byssus.changes.binlog;

import io.debezium.connector.base.ChangeEventQueueMetrics;

/** Determines when the task has taken all changes before a position from Debezium's queue. */
final class BinlogBarrier {
  private final BinlogPosition position;
  private final BinlogProgress progress;
  private final ChangeEventQueueMetrics queue;

  /** How many queued records precede the position; negative until the stream has passed it. */
  private int before = -1;

  BinlogBarrier(BinlogPosition position, BinlogProgress progress, ChangeEventQueueMetrics queue) {
    this.position = position;
    this.progress = progress;
    this.queue = queue;
  }

  /** Whether it is reached, after the task has taken this many records since the last call. */
  boolean isReached(int taken) {
    if (before > 0) {
      before = Math.max(0, before - taken);
    } else if (before < 0 && progress.isPast(position)) {
      before = queue.totalCapacity() - queue.remainingCapacity();
    }
    // After a reset, the queue discards the changes that it was about to return.
    return before == 0 && !progress.isCutOff();
  }
}
