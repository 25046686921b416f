package io.byssus.signals.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.streams.Keys;
import io.byssus.expressions.JsonValues;
import io.byssus.model.XxHash64;
import io.byssus.signals.spec.IdOrder;
import io.byssus.signals.spec.SignalKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A record of an Aggregate's namespace of items: an event, or one version of a row. It counts at
 * the times after {@code sinceMs}, up to and including {@code untilMs}.
 *
 * @param timeMs the event's time; 0 over a table
 * @param sinceMs the time of its commit; {@link #ALWAYS} for an event that has no versions
 * @param untilMs the time of the commit that ended it; {@link #CURRENT} if there is none
 * @param snapshot whether a snapshot found the row, so that its earlier versions are unknown
 */
public record ItemVersion(
    long timeMs, String id, SessionInputs inputs, long sinceMs, long untilMs, boolean snapshot) {
  public static final long ALWAYS = Long.MIN_VALUE;
  public static final long CURRENT = Long.MAX_VALUE;

  /** Begins the sort keys of ended versions, which reads of current values therefore skip. */
  public static final String ENDED = "~";

  /** An event that has no versions. */
  public static ItemVersion ofEvent(long timeMs, String id, SessionInputs inputs) {
    return new ItemVersion(timeMs, id, inputs, ALWAYS, CURRENT, false);
  }

  /** Reads a record. */
  public static ItemVersion read(String sortKey, byte[] value) {
    Map<String, Object> fields = JsonValues.readObject(value);
    boolean ended = sortKey.startsWith(ENDED);
    List<?> lines = (List<?>) fields.get("inputs");
    return new ItemVersion(
        SignalKey.timeMs(ended ? sortKey.substring(ENDED.length()) : sortKey),
        ended ? (String) fields.get("id") : SignalKey.id(sortKey),
        new SessionInputs(lines.stream().map(String.class::cast).toList()),
        (Long) fields.getOrDefault("since", ALWAYS),
        (Long) fields.getOrDefault("until", CURRENT),
        fields.containsKey("snapshot"));
  }

  /** The sort key of a version that has ended. It has a hash of the id, so that it stays short. */
  public static String endedKey(long timeMs, String id, long untilMs) {
    return ENDED
        + SignalKey.at(
            timeMs, untilMs + "/" + Long.toHexString(XxHash64.hash(id.getBytes(UTF_8), 0)));
  }

  public String sortKey() {
    return untilMs == CURRENT ? SignalKey.at(timeMs, id) : endedKey(timeMs, id, untilMs);
  }

  /** The record's value. The inputs are strings, so that no number loses a digit. */
  public String toJson() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("inputs", inputs.lines());
    if (sinceMs != ALWAYS) {
      fields.put("since", sinceMs);
    }
    if (untilMs != CURRENT) {
      fields.put("until", untilMs);
      fields.put("id", id);
    }
    if (snapshot) {
      fields.put("snapshot", true);
    }
    return JsonValues.Written.of(fields).json();
  }

  /** Returns this version with other commit times. */
  public ItemVersion during(long fromMs, long toMs) {
    return new ItemVersion(timeMs, id, inputs, fromMs, toMs, snapshot);
  }

  /** Identifies the event, and has the order of events. */
  byte[] position() {
    return Keys.concat(Keys.of(timeMs), IdOrder.key(id));
  }
}
