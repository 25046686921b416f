package io.byssus.signals.topology;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonValues;
import io.byssus.signals.spec.SignalSpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Signals of events to which others are joined. Each event has one signal, which is sent again when
 * another event joins it later.
 */
record JoinRules(SignalValue value, long withinMs, boolean unmatched) implements UserRules {
  /** An event that makes a signal. */
  static final int EVENT = 0;

  /** An event that is joined to others. */
  static final int JOINED = 1;

  private static final int MOST_EVENT_BYTES = 16 << 10;
  private static final String USER = "user";

  /** What is kept of an event. */
  static String valueOf(ReadEvent event) throws BadEventException {
    byte[] json =
        JsonValues.write(
            Map.of(USER, event.user(), "event", event.variables().get(CelExpression.EVENT)));
    if (json.length > MOST_EVENT_BYTES) {
      throw new BadEventException(
          "it has "
              + json.length
              + " bytes; events of more than "
              + MOST_EVENT_BYTES
              + " cannot be joined: have a Signal keep what you need, and join that");
    }
    // One that is too deep to be read again would fail all that it is joined to.
    JsonValues.readWrapped(json);
    return new String(json, StandardCharsets.UTF_8);
  }

  @Override
  public Map<RowName, String> results(String by, List<KeptEvent> events, long nowMs) {
    Map<RowName, String> results = new HashMap<>();
    for (int i = 0; i < events.size(); i++) {
      KeptEvent event = events.get(i);
      if (event.kind() == EVENT) {
        List<Object> joined = new ArrayList<>();
        for (KeptEvent other : UserRules.around(events, i, withinMs).of(events)) {
          if (other.kind() == JOINED) {
            joined.add(read(other).get("event"));
          }
        }
        if (unmatched || !joined.isEmpty()) {
          Map<String, Object> kept = read(event);
          results.put(RowName.of((String) kept.get(USER), event), json(kept.get("event"), joined));
        }
      }
    }
    return results;
  }

  /** Events of several users may be kept together, and an id is one of its user. */
  @Override
  public Comparator<KeptEvent> order() {
    return KeptEvent.ORDER.thenComparing(event -> (String) read(event).get(USER));
  }

  private static Map<String, Object> read(KeptEvent event) {
    return JsonValues.readWrapped(event.value().getBytes(StandardCharsets.UTF_8));
  }

  /** Two events that are fine each for itself may come to nothing together. */
  private String json(Object event, List<Object> joined) {
    try {
      return value.json(Map.of(CelExpression.EVENT, event, SignalSpec.JOINED, joined));
    } catch (BadEventException | IllegalArgumentException e) {
      return new String(
          JsonValues.write(Map.of("problem", e.getMessage())), StandardCharsets.UTF_8);
    }
  }

  /**
   * An event has a part in the signals that lie within the time; what those depend on lies within
   * twice the time.
   */
  @Override
  public Span concerned(List<KeptEvent> events, int place) {
    return UserRules.around(events, place, 2 * withinMs);
  }

  @Override
  public long due(List<KeptEvent> events, long nowMs) {
    return Long.MAX_VALUE;
  }

  /** An event has a part in signals within the time, which need what lies within it of them. */
  @Override
  public long concernedUntil(List<KeptEvent> events, int count) {
    return events.get(count - 1).timeMs() + 2 * withinMs;
  }
}
