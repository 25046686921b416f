package io.byssus.signals.state;

import io.byssus.engine.streams.Timers;
import io.byssus.signals.spec.SignalKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The output and the budget of one update of one key.
 *
 * <p>A Kafka transaction must end within seconds, but one event can affect a million entries. Such
 * work stops when the budget is spent, stores its position, and continues from the key's timer.
 */
public final class Step {
  /** The due time of a timer that is not set, and the anchor of a result that does not expire. */
  public static final long NEVER = Timers.NEVER;

  /** The due time of work that continues even while the partition's time is unknown. */
  static final long AT_ONCE = 0;

  private static final int BYTES_PER_UNIT = 1 << 10;
  private static final int CEL_STEPS_PER_UNIT = 100;

  /** Even a step without a budget reads no more than this into memory. */
  private static final int MAX_CAPACITY = 8 << 10;

  /** The key's unfinished scan, which {@link PartitionState} keeps between the steps of timers. */
  JoinedValue.Scan scan;

  /** The commit that caused the step; null unless an Aggregate keeps the versions of its event. */
  Commit commit;

  /** Whether {@link #scan} is kept. */
  boolean mayScan;

  /** How many of the pending ranges of a {@link Backlog} this step has visited to their end. */
  int endedPasses;

  /** The time up to which the key's timers must fire before its results reflect the event. */
  long deferredMs = Long.MIN_VALUE;

  private final Map<Row, Result> results = new LinkedHashMap<>();
  private final List<Row> evictions = new ArrayList<>();
  private final List<Problem> problems = new ArrayList<>();
  private final int capacity;
  private long timestampMs;
  private long dueMs = NEVER;
  private int budget;

  /**
   * Identifies a result.
   *
   * @param table the index of its table in the definition
   */
  public record Row(int table, SignalKey key) {
    static Row of(int table, String user, String at) {
      return new Row(table, new SignalKey(user, at));
    }
  }

  /**
   * The value of a result.
   *
   * @param anchorMs the time from which {@code keepFor} counts, or {@link #NEVER}
   */
  public record Result(String json, long anchorMs) {}

  /** An event for the dead letters. */
  public record Problem(String key, KeptEvent event, String why) {}

  Step(int budget, long timestampMs) {
    this.budget = budget;
    this.capacity = Math.min(budget, MAX_CAPACITY);
    this.timestampMs = timestampMs;
  }

  /** The results that changed; a null value is a deletion. */
  public Map<Row, Result> results() {
    return results;
  }

  /** The results to delete after {@link #results}, without retracting them from their readers. */
  public List<Row> evictions() {
    return evictions;
  }

  /** The dead letters. */
  public List<Problem> problems() {
    return problems;
  }

  /** The Kafka timestamp of the output. */
  public long timestampMs() {
    return timestampMs;
  }

  void put(Row row, Result result) {
    results.put(row, result);
  }

  void delete(Row row) {
    results.put(row, null);
  }

  void evict(Row row) {
    evictions.add(row);
  }

  /** Outputs the difference between the results that were sent and those that are right now. */
  void replace(Map<Row, Result> sent, Map<Row, Result> wanted) {
    sent.keySet().stream().filter(row -> !wanted.containsKey(row)).forEach(this::delete);
    wanted.forEach(
        (row, result) -> {
          if (!result.equals(sent.get(row))) {
            results.put(row, result);
          }
        });
  }

  void report(String key, KeptEvent event, String why) {
    problems.add(new Problem(key, event, why));
  }

  void raiseTimestamp(long timeMs) {
    timestampMs = Math.max(timestampMs, timeMs);
  }

  /** Requests a call of {@link Rules#advance} once the partition has reached a time. */
  void dueAt(long timeMs) {
    dueMs = Math.min(dueMs, Math.max(AT_ONCE + 1, timeMs));
  }

  /** Requests a call of {@link Rules#advance} as soon as possible. */
  void continueLater() {
    dueMs = AT_ONCE;
  }

  long dueMs() {
    return dueMs;
  }

  /** Accounts for the work on one entry of this size. */
  void spend(int bytes) {
    budget -= 1 + bytes / BYTES_PER_UNIT;
  }

  /** As {@link #spend}, unless it {@link #mustYield}; returns whether it has spent. */
  boolean trySpend(int bytes) {
    if (mustYield()) {
      return false;
    }
    spend(bytes);
    return true;
  }

  /** Accounts for the steps of a CEL expression. */
  void spendOnExpression(long steps) {
    budget -= (int) (steps / CEL_STEPS_PER_UNIT);
  }

  /** Spends the rest of the budget. */
  void end() {
    budget = Math.min(budget, 0);
  }

  /** How much of a budget one piece of work may need if it cannot be interrupted. */
  int capacity() {
    return capacity;
  }

  int remaining() {
    return budget;
  }

  /** Whether the budget is spent. Call it only if work remains: it schedules the continuation. */
  boolean mustYield() {
    if (budget <= 0) {
      continueLater();
    }
    return budget <= 0;
  }
}
