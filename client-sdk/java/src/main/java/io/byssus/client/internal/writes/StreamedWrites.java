package io.byssus.client.internal.writes;

import io.byssus.client.ByssusClientException;
import io.byssus.client.WriteListener;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.CallbackWait;
import io.byssus.client.calls.Calls;
import io.byssus.client.internal.Blocking;
import io.byssus.client.internal.WriteTerms;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Submits the writes of one {@link io.byssus.client.StreamedWriter}, and calls their listeners in
 * batches on the callback executor. A write keeps its place until its listener has returned.
 *
 * <p>A writer accepts thousands of writes at once, and a quota or a popular record may let only a
 * hundred a second pass. Without a fixed deadline, each success therefore restarts the time of the
 * writes that are still queuing. A timeout suspends this until those writes have ended; otherwise
 * the writes that wait for an unavailable shard would time out one after another.
 *
 * <p>That time grows with the latency of recent successes, as TCP's retransmission timeout does. An
 * overloaded cluster thus slows the writer down, and the outage of a fast one is reported promptly.
 */
public final class StreamedWrites {
  private static final int LATENCY_FACTOR = 8;
  private static final int MAX_DEADLINES = 6;
  private static final long DISK_NOTICE_NANOS = Duration.ofMinutes(1).toNanos();

  private final WriterLoop loop;
  private final Calls calls;
  private final WriteTarget target;
  private final WriteTerms terms;
  private final long deadlineNanos;
  private final boolean fixedDeadline;
  private final Optional<Consumer<String>> onDiskFull;
  private final OpenWrites open;

  /** Until this time, no write times out, because disks were full. Written by the loop's thread. */
  private volatile long diskWaitEnd;

  /** When {@link #onDiskFull} may be called next. Confined to the loop's thread. */
  private long nextDiskNotice;

  /** When a write last succeeded. Confined to the loop's thread after construction. */
  private long acknowledgedAt;

  /** How long writes may queue after the last success. Written by the loop's thread. */
  private volatile long timeoutNanos;

  /** When a success last set {@link #timeoutNanos}. Confined like {@link #acknowledgedAt}. */
  private long timeoutSetAt;

  /** Until this time, a success postpones no deadline. Confined like {@link #acknowledgedAt}. */
  private long suspendedUntil;

  /** The periods with unreported writes, oldest first, and the current one. Guarded by itself. */
  private final ArrayDeque<Period> periods = new ArrayDeque<>(List.of(new Period(0)));

  /** The failure of a write, once any has failed. */
  private volatile ByssusClientException failure;

  /** The writes that were submitted between two flushes. */
  private final class Period implements Outcomes {
    private final long ordinal;
    private int unreported;

    Period(long ordinal) {
      this.ordinal = ordinal;
    }

    StreamedWrites owner() {
      return StreamedWrites.this;
    }

    @Override
    public void acknowledged(long firstSentAt, long now) {
      if (!fixedDeadline && now - suspendedUntil >= 0) {
        acknowledgedAt = now;
        adaptTimeout(now - firstSentAt, now);
      }
    }

    @Override
    public void timedOut(long now) {
      suspendedUntil = now + graceNanos();
    }

    @Override
    public boolean diskFull(String message, long now) {
      if (onDiskFull.isEmpty()) {
        return false;
      }
      diskWaitEnd = now + deadlineNanos;
      if (now - nextDiskNotice >= 0) {
        nextDiskNotice = now + DISK_NOTICE_NANOS;
        calls.callBack(() -> onDiskFull.get().accept(message));
      }
      return true;
    }

    @Override
    public long graceNanos() {
      return 2 * timeoutNanos;
    }

    @Override
    public long postpone(long deadline) {
      long later = acknowledgedAt + timeoutNanos;
      long end = fixedDeadline || later - deadline < 0 ? deadline : later;
      return diskWaitEnd - end > 0 ? diskWaitEnd : end;
    }

    @Override
    public void deliver(List<OpenWrite> ended) {
      open.keepUntilDelivered(ended);
      calls.callBack(
          () -> {
            ended.forEach(StreamedWrites.this::report);
            open.delivered(ended);
            reported(ended.size());
          });
    }

    void reported(int writes) {
      synchronized (periods) {
        unreported -= writes;
        while (periods.size() > 1 && periods.getFirst().unreported == 0) {
          periods.removeFirst();
          periods.notifyAll();
        }
      }
    }
  }

  /**
   * Creates the state of a writer.
   *
   * @param terms the terms of every write, except for the deadline
   * @param deadlineNanos how long each write may take
   * @param fixedDeadline whether that includes all the time for which a write is queuing
   * @param onDiskFull if present, the writer waits for disk space and reports that here
   * @param open bounds the writer's writes
   */
  public StreamedWrites(
      WriterLoop loop,
      Calls calls,
      WriteTarget target,
      WriteTerms terms,
      long deadlineNanos,
      boolean fixedDeadline,
      Optional<Consumer<String>> onDiskFull,
      OpenWrites open) {
    this.loop = loop;
    this.calls = calls;
    this.target = target;
    this.terms = terms;
    this.deadlineNanos = deadlineNanos;
    this.fixedDeadline = fixedDeadline;
    this.open = open;
    this.acknowledgedAt = calls.now();
    this.onDiskFull = onDiskFull;
    this.diskWaitEnd = acknowledgedAt;
    this.nextDiskNotice = acknowledgedAt;
    this.suspendedUntil = acknowledgedAt;
    this.timeoutSetAt = acknowledgedAt;
    this.timeoutNanos = deadlineNanos;
  }

  private void adaptTimeout(long latencyNanos, long now) {
    long max = MAX_DEADLINES * deadlineNanos;
    long needed = Math.max(deadlineNanos, Math.min(max, LATENCY_FACTOR * latencyNanos));
    if (needed > timeoutNanos || needed == max || now - timeoutSetAt > max) {
      timeoutNanos = needed;
      timeoutSetAt = now;
    }
  }

  /** Starts a write when it has a place. If it gets none in time, the listener gets OVERLOADED. */
  public void submit(WriteRequest request, WriteListener listener) {
    long deadline = calls.now() + timeoutNanos;
    boolean entered;
    try {
      do {
        entered = open.enter(target, request.bytes(), timeoutNanos);
      } while (!entered && diskWaitEnd - calls.now() > 0);
    } catch (InterruptedException e) {
      throw Blocking.interruptedBeforeSending(e);
    }
    Period period;
    synchronized (periods) {
      period = periods.getLast();
      period.unreported++;
    }
    OpenWrite write =
        new OpenWrite(loop, target, request, terms, deadline, false, period, listener);
    if (entered) {
      loop.submit(write);
      return;
    }
    write.refuse(open.full());
    calls.callBack(
        () -> {
          report(write);
          period.reported(1);
        });
  }

  private void report(OpenWrite write) {
    if (write.failure != null) {
      failure = write.failure;
    }
    write.report();
  }

  /** Records the failure of a write that was never submitted. */
  public void refused(ByssusClientException reason) {
    failure = reason;
  }

  /** The failure of one of the reported writes; empty if none has failed. */
  public Optional<ByssusClientException> failure() {
    return Optional.ofNullable(failure);
  }

  /** Waits until the listeners of all writes that were submitted so far have returned. */
  public void awaitReported() throws InterruptedException {
    synchronized (periods) {
      Period last = periods.getLast();
      periods.add(new Period(last.ordinal + 1));
      last.reported(0);
      while (periods.getFirst().ordinal <= last.ordinal) {
        CallbackWait.run(periods::wait);
      }
    }
  }

  /** Whether the listeners of all submitted writes have returned. */
  public boolean isIdle() {
    synchronized (periods) {
      return periods.stream().allMatch(period -> period.unreported == 0);
    }
  }

  /** Ends the open writes of this writer. */
  public void abort(CallFailure failure) {
    loop.abort(write -> write.outcomes instanceof Period period && period.owner() == this, failure);
  }
}
