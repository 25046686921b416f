package io.byssus.signals.values;

import io.byssus.signals.spec.SignalKey;

/**
 * A row of an Aggregate's table.
 *
 * @param values a JSON object
 * @param untilMs the first time at which an event enters or leaves a window; {@link #FOREVER} for
 *     an aggregate over a table
 */
public record AggregateRow(String values, long untilMs) {
  public static final long FOREVER = Long.MAX_VALUE;

  private static final String UNTIL = ",\"until\":\"";
  private static final int UNTIL_LENGTH = UNTIL.length() + SignalKey.time(0).length() + 2;

  /** Splits the result of {@link #toJson}. It does not parse, so that no number loses a digit. */
  public static AggregateRow read(String json) {
    int start = json.length() - UNTIL_LENGTH;
    return json.startsWith(UNTIL, start) && json.endsWith("Z\"}")
        ? new AggregateRow(
            json.substring(0, start) + "}",
            SignalKey.timeMs(json.substring(start + UNTIL.length())))
        : new AggregateRow(json, FOREVER);
  }

  /** The values, with {@code until} as the last field. */
  public String toJson() {
    return untilMs == FOREVER
        ? values
        : values.substring(0, values.length() - 1) + UNTIL + SignalKey.time(untilMs) + "\"}";
  }

  /** Whether the values are those of windows that end at a time, given no further events. */
  public boolean isCurrentAt(long timeMs) {
    return timeMs < untilMs;
  }
}
