package io.byssus.fakes;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.wal.LogClock;
import io.byssus.wal.LogEntry;
import io.byssus.wal.Wal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The log in memory, for tests: keeps the same promises as {@code KafkaWal}, and can be told to be
 * away.
 *
 * <p>While it holds its answers, records are appended and their futures stay open until {@link
 * #release}.
 */
public final class InMemoryWal implements Wal {
  private final List<List<LogEntry>> shards = new ArrayList<>();
  private final List<Runnable> held = new ArrayList<>();
  private final LongSupplier clockMillis;
  private final LogClock clock;
  private boolean available = true;
  private boolean holding;

  /** An empty log whose broker and writers have the given clock. */
  public InMemoryWal(int shardCount, LongSupplier clockMillis) {
    this(shardCount, clockMillis, clockMillis);
  }

  /**
   * An empty log.
   *
   * @param clockMillis the broker's clock
   * @param writerMillis the clock of the machine that appends
   */
  public InMemoryWal(int shardCount, LongSupplier clockMillis, LongSupplier writerMillis) {
    for (int shard = 0; shard < shardCount; shard++) {
      shards.add(new ArrayList<>());
    }
    this.clockMillis = clockMillis;
    AtomicLong passedNanos = new AtomicLong(-LogClock.SETTLING_NANOS);
    this.clock = new LogClock(writerMillis, () -> System.nanoTime() + passedNanos.get());
    // As if it had answered for long, so that a test need not wait until its time is taken.
    clock.answered(clockMillis.getAsLong() - NANOSECONDS.toMillis(LogClock.SETTLING_NANOS));
    passedNanos.set(0);
    clock.settled();
    clock.knewAllShards(0);
  }

  @Override
  public CompletableFuture<Long> append(int shard, LogRecord record) {
    CompletableFuture<Long> result = new CompletableFuture<>();
    Runnable answer;
    synchronized (this) {
      if (!available) {
        result.completeExceptionally(
            new ByssusException(
                ErrorCode.LOG_UNAVAILABLE, "the log of shard " + shard + " is unavailable"));
        return result;
      }
      List<LogEntry> entries = shards.get(shard);
      long offset = entries.size();
      long appendMillis = clockMillis.getAsLong();
      entries.add(new LogEntry(offset, 0, appendMillis, record.toByteArray()));
      answer =
          () -> {
            clock.answered(appendMillis);
            result.complete(offset);
          };
      if (holding) {
        held.add(answer);
        return result;
      }
    }
    answer.run();
    return result;
  }

  @Override
  public CompletableFuture<Void> firstLook() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public LogClock clock() {
    return clock;
  }

  @Override
  public synchronized void readTimes() {
    if (available) {
      shards.forEach(shard -> shard.forEach(entry -> clock.holds(entry.appendTimeMillis())));
      clock.knewAllShards(0);
    }
  }

  /** Appends bytes as they are: what a faulty or foreign writer would leave. */
  public synchronized long appendRaw(int shard, byte[] bytes) {
    List<LogEntry> entries = shards.get(shard);
    entries.add(new LogEntry(entries.size(), 0, clockMillis.getAsLong(), bytes));
    return entries.size() - 1L;
  }

  /** A shard's entries from an offset on. */
  public synchronized List<LogEntry> read(int shard, long fromOffset) {
    List<LogEntry> entries = shards.get(shard);
    return List.copyOf(entries.subList((int) Math.min(fromOffset, entries.size()), entries.size()));
  }

  /** Whether records are taken. */
  public synchronized void setAvailable(boolean available) {
    this.available = available;
  }

  /** From now on appends records without answering. */
  public synchronized void hold() {
    holding = true;
  }

  /** Answers for all records appended while holding, and stops holding. */
  public void release() {
    List<Runnable> answers;
    synchronized (this) {
      holding = false;
      answers = List.copyOf(held);
      held.clear();
    }
    answers.forEach(Runnable::run);
  }

  @Override
  public void close() {
    setAvailable(false);
  }
}
