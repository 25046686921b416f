package io.byssus.server.restore;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.storage.Shard;
import io.byssus.wal.HaltReason;
import io.byssus.wal.LogEntry;
import io.byssus.wal.ReplayTarget;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Replays the log into a copy of a shard, and stops before the first record that was appended after
 * a given time, or at the log's end. The replay must start after that time.
 *
 * <p>The replay begins with the copy's last record, which is checked and not applied. A replica can
 * halt whenever the replayer finds a contradiction, but this replay must not finish before that
 * check, even if the log has no further record.
 */
final class TimedReplay implements ReplayTarget {
  private static final long STEP_PERIOD_MILLIS = 250;

  /** The replayer normally reports the log's end several times per second. */
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final int number;
  private final Shard copy;
  private final Instant until;
  private final LongSupplier room;
  private final long copyEnd;
  private final CountDownLatch ended = new CountDownLatch(1);

  private volatile long nextToRead;
  private volatile long logEnd = -1;
  private volatile long logEndNanos = System.nanoTime();
  private volatile String failure;
  private volatile boolean storageFailed;

  /** The replay ends when the copy has used the disk's {@code room}, in bytes. */
  TimedReplay(int number, Shard copy, Instant until, LongSupplier room) {
    this.room = room;
    this.number = number;
    this.copy = copy;
    this.until = until;
    this.copyEnd = copy.nextOffset();
    this.nextToRead = Math.max(0, copyEnd - 1);
  }

  /**
   * Waits until the copy has the state of the given time, or awaits the files of a load.
   *
   * @param step receives a description of the replay's progress now and then
   * @throws ByssusException LOG_REFUSED if the log does not continue the copy
   * @throws IOException if the disk has no room for the copy, or has failed
   */
  void await(Consumer<String> step) throws IOException, InterruptedException {
    do {
      step.accept(describe());
    } while (!ended.await(STEP_PERIOD_MILLIS, TimeUnit.MILLISECONDS));
    if (failure != null && storageFailed) {
      throw new IOException(failure);
    } else if (failure != null) {
      throw new ByssusException(
          ErrorCode.LOG_REFUSED, "cannot replay the log of shard " + number + ": " + failure);
    }
  }

  private String describe() {
    String action = "replaying the log of shard " + number + " at offset " + nextToRead;
    long silence = System.nanoTime() - logEndNanos;
    return silence < SILENCE_NANOS
        ? action
        : action
            + "; Kafka has been unavailable for "
            + TimeUnit.NANOSECONDS.toSeconds(silence)
            + " s, see the server's log for the cause";
  }

  @Override
  public int shard() {
    return number;
  }

  @Override
  public long nextOffset() {
    return nextToRead;
  }

  @Override
  public int lastLeaderEpoch() {
    return -1;
  }

  @Override
  public void apply(List<LogEntry> entries) {
    int from = 0;
    if (nextToRead < copyEnd) {
      checkLastRecord(entries.get(from++));
    }
    if (ended.getCount() == 0) {
      return;
    }
    int to = from;
    while (to < entries.size() && !isLater(entries.get(to))) {
      to++;
    }
    if (to > from) {
      if (room.getAsLong() <= copy.space().unflushedBytes()) {
        halted(HaltReason.STORAGE_FAILED, "the disk has reached its min-free-disk");
        return;
      }
      copy.apply(entries.subList(from, to));
    }
    nextToRead = copy.nextOffset();
    if (to < entries.size() || isAtLogEnd()) {
      end(null);
    }
  }

  private void checkLastRecord(LogEntry last) {
    int epoch = copy.leaderEpoch();
    if (last.offset() != copyEnd - 1) {
      halted(HaltReason.LOG_GAP, "the log has no record at offset " + (copyEnd - 1));
    } else if (epoch >= 0 && last.leaderEpoch() >= 0 && last.leaderEpoch() != epoch) {
      halted(
          HaltReason.EPOCH_CONTRADICTED,
          ("offset %d has leader epoch %d in the snapshot and %d in the log, so Kafka has lost"
                  + " records")
              .formatted(last.offset(), epoch, last.leaderEpoch()));
    } else if (isLater(last)) {
      end(
          ("the snapshot contains a record of %s, which is after %s; restore a later time, or a"
                  + " backup")
              .formatted(Instant.ofEpochMilli(last.appendTimeMillis()), until));
    }
  }

  private boolean isLater(LogEntry entry) {
    return entry.appendTimeMillis() > until.toEpochMilli();
  }

  private boolean isAtLogEnd() {
    return logEnd >= 0 && nextToRead >= logEnd;
  }

  @Override
  public void logEnd(long endOffset, long askedNanos) {
    logEndNanos = System.nanoTime();
    if (endOffset < copyEnd) {
      end(
          "the log ends at offset %d, but the snapshot ends at offset %d, so Kafka has lost records"
              .formatted(endOffset, copyEnd));
      return;
    }
    logEnd = Math.max(logEnd, endOffset);
    if (isAtLogEnd()) {
      end(null);
    }
  }

  @Override
  public void logRefused(String why) {
    halted(HaltReason.LOG_NOT_OURS, why);
  }

  @Override
  public synchronized void halted(HaltReason reason, String message) {
    storageFailed |= ended.getCount() > 0 && reason == HaltReason.STORAGE_FAILED;
    end(reason == HaltReason.LOAD_NOT_BUILT ? null : reason + ": " + message);
  }

  /** Records the first outcome; null stands for success. */
  private synchronized void end(String why) {
    if (ended.getCount() > 0) {
      failure = why;
      ended.countDown();
    }
  }

  @Override
  public boolean isAwaited() {
    return true;
  }

  @Override
  public void onAwaited(Runnable action) {}

  @Override
  public void logAccepted() {}
}
