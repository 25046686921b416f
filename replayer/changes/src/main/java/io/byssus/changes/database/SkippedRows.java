package io.byssus.changes.database;

import io.byssus.keys.TableName;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Groups the logged changes that a stream skips into periods. A stream skips a table's changes
 * until it reaches the moment at which it has read the table's definition. Not thread-safe.
 */
public final class SkippedRows {
  /** Covers the time until a stream has read the definition again. */
  private static final long MARGIN_MILLIS = 10_000;

  private final Map<TableName, Long> reportedUntil = new HashMap<>();

  /** Returns the end of a new period for a skipped change; empty if a reported one covers it. */
  public OptionalLong skip(TableName table, long commitMillis) {
    if (commitMillis < reportedUntil.getOrDefault(table, 0L)) {
      return OptionalLong.empty();
    }
    long end = periodEnd(commitMillis);
    reportedUntil.put(table, end);
    return OptionalLong.of(end);
  }

  /** Makes the table's next skipped change start a period, which precedes its next snapshot. */
  public void redefined(TableName table) {
    reportedUntil.remove(table);
  }

  /** The end of a period that starts with a change which is skipped now. */
  public static long periodEnd(long commitMillis) {
    return Math.max(commitMillis, Clock.systemUTC().millis()) + MARGIN_MILLIS;
  }
}
