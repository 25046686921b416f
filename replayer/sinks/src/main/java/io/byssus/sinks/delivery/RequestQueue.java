package io.byssus.sinks.delivery;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.byssus.clustermap.Backoff;
import io.byssus.sinks.delivery.Lane.Row;
import io.byssus.sinks.delivery.ReceiverState.Condition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.random.RandomGenerator;

/**
 * Selects the row that gets the next request slot, and pauses all requests if the receiver asks for
 * that. Retries leave one slot free, and get at most about half of the time while other rows wait,
 * so keys whose requests time out do not stop the others. Not thread-safe.
 */
final class RequestQueue {
  /** Between half of this and all of it passes between two requests after status 410. */
  private static final Duration GONE_INTERVAL = Duration.ofMinutes(1);

  private final int concurrency;
  private final Backoff throttle;
  private final Backoff gone;
  private final Queue<Row> fresh = new ArrayDeque<>();
  private final Queue<Row> due = new ArrayDeque<>();
  private final Queue<Row> delayed = new PriorityQueue<>(Comparator.comparingLong(r -> r.retryMs));
  private int requests;
  private int retries;
  private long freshFirstUntilMs;
  private long pausedUntilMs;

  /** Never {@link Condition#DOWN}, which causes no pause. */
  private Condition condition = Condition.AVAILABLE;

  private long conditionMs;
  private String reason = "";

  RequestQueue(int concurrency, RandomGenerator random) {
    this.concurrency = concurrency;
    this.throttle = new Backoff(RetryPlanner.FIRST_DELAY, RetryPlanner.MAX_DELAY, random);
    this.gone = new Backoff(GONE_INTERVAL, GONE_INTERVAL, random);
  }

  void add(Row row) {
    (row.retry == null ? fresh : due).add(row);
  }

  /** Adds a row at its {@link Row#retryMs}. */
  void delay(Row row) {
    delayed.add(row);
  }

  /** Removes a delayed row; returns false if the row is not delayed. */
  boolean withdraw(Row row) {
    return delayed.remove(row);
  }

  /** Ends the delays that the receiver has not asked for. */
  void retryAll(long nowMs) {
    delayed.removeIf(row -> row.retry.notBeforeMs <= nowMs && due.add(row));
  }

  /** Drops all rows. Requests in flight must still be reported as {@link #ended}. */
  void clear() {
    List.of(fresh, due, delayed).forEach(Queue::clear);
  }

  boolean isIdle() {
    return requests == 0;
  }

  int failingKeys() {
    return due.size() + delayed.size() + retries;
  }

  boolean hasSlot(long nowMs) {
    return nowMs >= pausedUntilMs && requests < (condition == Condition.GONE ? 1 : concurrency);
  }

  /** Removes the next row that may be sent now. */
  Optional<Row> poll(long nowMs) {
    while (!delayed.isEmpty() && delayed.peek().retryMs <= nowMs) {
      due.add(delayed.remove());
    }
    if (!hasSlot(nowMs)) {
      return Optional.empty();
    }
    boolean freshFirst = nowMs < freshFirstUntilMs || condition != Condition.AVAILABLE;
    boolean mayRetry = !due.isEmpty() && retries < Math.max(1, concurrency - 1);
    return Optional.ofNullable((mayRetry && (fresh.isEmpty() || !freshFirst) ? due : fresh).poll());
  }

  Task start(Lane.Item item, long nowMs) {
    var task = new Task(Task.Step.SEND, item, Outcome.DONE, nowMs);
    requests++;
    retries += task.retry ? 1 : 0;
    return task;
  }

  void ended(Task task) {
    requests--;
    retries -= task.retry ? 1 : 0;
  }

  void accepted(Task task) {
    throttle.reset();
    if (task.startMs > conditionMs) {
      condition = Condition.AVAILABLE;
    }
  }

  /**
   * Pauses all requests if the failure calls for that.
   *
   * @param singledOut whether the failure concerns only its key, unless it has an explicit delay
   */
  void failed(Task task, Outcome.Failed failure, boolean singledOut, long nowMs) {
    if (task.retry) {
      freshFirstUntilMs = Math.max(freshFirstUntilMs, nowMs + (nowMs - task.startMs));
    }
    Outcome.Kind kind = failure.kind();
    if (condition == Condition.GONE || (kind == Outcome.Kind.GONE && !singledOut)) {
      pause(Condition.GONE, gone, failure, nowMs);
    } else if (kind == Outcome.Kind.THROTTLED || (kind == Outcome.Kind.OVERLOADED && !singledOut)) {
      pause(Condition.THROTTLED, throttle, failure, nowMs);
    } else if (condition == Condition.AVAILABLE || nowMs >= pausedUntilMs) {
      condition = Condition.AVAILABLE;
      reason = failure.reason();
    }
  }

  private void pause(Condition cause, Backoff backoff, Outcome.Failed failure, long nowMs) {
    long delayMs = Math.min(failure.retryAfterMs(), RetryPlanner.MAX_RETRY_AFTER_MS);
    // The requests that were in flight together lengthen the pause only once.
    if (nowMs >= pausedUntilMs || cause == Condition.GONE) {
      delayMs = Math.max(delayMs, NANOSECONDS.toMillis(backoff.nextNanos()));
    }
    pausedUntilMs = Math.max(pausedUntilMs, nowMs + delayMs);
    condition = cause;
    conditionMs = nowMs;
    reason = failure.reason();
  }

  /** The receiver's state, given whether all recent requests have failed. */
  ReceiverState state(boolean down) {
    if (condition != Condition.AVAILABLE) {
      return new ReceiverState(condition, reason, pausedUntilMs);
    }
    return down ? new ReceiverState(Condition.DOWN, reason, 0) : ReceiverState.AVAILABLE;
  }
}
