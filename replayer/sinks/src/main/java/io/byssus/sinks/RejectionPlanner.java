package io.byssus.sinks;

import com.google.common.base.Ticker;
import com.google.common.cache.CacheBuilder;
import io.byssus.engine.feed.RowChange;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** Decides when {@link OutageGuard} may probe a table, and blame its rows. Thread-safe. */
final class RejectionPlanner {
  /** Ordinary retries come first, because a probe reads every partition of the table. */
  private static final Duration PROBE_DELAY = Duration.ofSeconds(2);

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

  /** How long the last rows of a table wait for further changes, which could show an outage. */
  static final Duration LAST_ROW_DELAY = Duration.ofSeconds(20);

  /** A repair can take effect key by key, so the first accepted row does not show its end. */
  static final Duration RECOVERY_DELAY = Duration.ofSeconds(10);

  /** Much longer than the pause between the retries of a batch. */
  private static final Duration FORGET_AFTER = Duration.ofMinutes(1);

  private static final int MAX_ROWS = 100_000;

  private final Ticker ticker;
  private final Map<TableRow, Rejection> rejections;
  private final Map<TableName, Health> tables = new HashMap<>();

  private record TableRow(TableName table, RowKey key) {}

  /** The latest rejected change of a row, and when the target began to reject it and the row. */
  private record Rejection(long offset, long changeSinceNanos, long rowSinceNanos) {}

  private static final class Health {
    boolean outage;
    long probeAtNanos;
    long blameAtNanos;

    Health(long nowNanos) {
      probeAtNanos = nowNanos;
      blameAtNanos = nowNanos;
    }
  }

  RejectionPlanner(Ticker ticker) {
    this.ticker = ticker;
    this.rejections =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(MAX_ROWS)
            .expireAfterAccess(FORGET_AFTER)
            .ticker(ticker)
            .<TableRow, Rejection>build()
            .asMap();
  }

  /** Records the result of a write. */
  synchronized void written(TableName table, List<RowChange> accepted, List<RowChange> rejected) {
    for (RowChange row : rejections.isEmpty() ? List.<RowChange>of() : accepted) {
      var key = new TableRow(table, row.key());
      Rejection earlier = rejections.get(key);
      if (earlier != null && earlier.offset <= row.offset()) {
        rejections.remove(key);
        if (earlier.offset == row.offset()) {
          recover(health(table));
        }
      }
    }
    for (RowChange row : rejected) {
      rejections.merge(
          new TableRow(table, row.key()),
          new Rejection(row.offset(), ticker.read(), ticker.read()),
          (first, last) ->
              first.offset >= last.offset
                  ? first
                  : new Rejection(last.offset, last.changeSinceNanos, first.rowSinceNanos));
    }
  }

  synchronized boolean mayProbe(TableName table, List<RowChange> rejected) {
    return ages(table, rejected, Rejection::rowSinceNanos)
            .anyMatch(age -> age >= PROBE_DELAY.toNanos())
        && ticker.read() - health(table).probeAtNanos >= 0;
  }

  /** Whether a probe may also use rows that are older than the rejected ones. */
  synchronized boolean mayProbeOlderRows(TableName table, List<RowChange> rejected) {
    return ages(table, rejected, Rejection::changeSinceNanos)
        .allMatch(age -> age >= LAST_ROW_DELAY.toNanos());
  }

  /**
   * Records that a probe found no row that the target accepts.
   *
   * @param outage whether the target has rejected several rows
   */
  synchronized void probeFailed(TableName table, boolean outage) {
    Health health = health(table);
    health.outage |= outage;
    health.probeAtNanos = ticker.read() + PROBE_INTERVAL.toNanos();
  }

  /** Records that the target accepts a row, and returns whether rejected rows may be blamed. */
  synchronized boolean mayBlame(TableName table) {
    Health health = health(table);
    if (health.outage) {
      recover(health);
    }
    return ticker.read() - health.blameAtNanos >= 0;
  }

  private void recover(Health health) {
    health.outage = false;
    health.blameAtNanos = ticker.read() + RECOVERY_DELAY.toNanos();
  }

  private LongStream ages(TableName table, List<RowChange> rows, ToLongFunction<Rejection> since) {
    return rows.stream()
        .map(row -> rejections.get(new TableRow(table, row.key())))
        .mapToLong(
            rejection -> rejection == null ? 0 : ticker.read() - since.applyAsLong(rejection));
  }

  private Health health(TableName table) {
    return tables.computeIfAbsent(table, first -> new Health(ticker.read()));
  }
}
