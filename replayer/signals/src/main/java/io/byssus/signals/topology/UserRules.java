package io.byssus.signals.topology;

import io.byssus.signals.spec.SignalKey;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * What follows from the events of a user. A pure function of the events and the time: so it makes
 * no difference in which order events arrive, how late, and how often.
 */
interface UserRules {
  /**
   * One row of the results.
   *
   * @param table which of the definition's tables
   * @param user whose it is
   * @param at its sort key
   */
  record RowName(int table, String user, String at) {
    /** The row of a single event in the first table. */
    static RowName of(String user, KeptEvent event) {
      return new RowName(0, user, SignalKey.at(event.timeMs(), event.id()));
    }
  }

  /** Events from one place in a list up to another, which is excluded. */
  record Span(int from, int to) {
    <T> List<T> of(List<T> events) {
      return events.subList(from, to);
    }
  }

  /**
   * The results of some events, as JSON objects by their rows.
   *
   * @param user whose the events are, or what else they are kept by
   * @param nowMs the time; the smallest number while it is not known
   */
  Map<RowName, String> results(String user, List<KeptEvent> events, long nowMs);

  /** The events on which those results depend that the event at a place has a part in. */
  Span concerned(List<KeptEvent> events, int place);

  /**
   * When the results of some events change next by time alone, after {@code nowMs}; the largest
   * number: never.
   */
  long due(List<KeptEvent> events, long nowMs);

  /** The order of events; those that are equal in it are one event. */
  default Comparator<KeptEvent> order() {
    return KeptEvent.ORDER;
  }

  /** How many events are kept of a user; older ones, and their results, are deleted. */
  default int mostEvents() {
    return Integer.MAX_VALUE;
  }

  /**
   * Up to which time another event would need the oldest ones to come to the right results; the
   * largest number: those behind them need them.
   *
   * @param count how many are the oldest; at least one, and not all
   */
  long concernedUntil(List<KeptEvent> events, int count);

  /** Whether an event makes no difference between two others, if no more come between them. */
  default boolean isNeedless(KeptEvent before, KeptEvent event, KeptEvent after) {
    return false;
  }

  /** Those around a place between which nowhere lies more than a time. */
  static Span chain(List<KeptEvent> events, int place, long gapMs) {
    int from = place;
    while (from > 0 && events.get(from).timeMs() - events.get(from - 1).timeMs() <= gapMs) {
      from--;
    }
    int to = place + 1;
    while (to < events.size() && events.get(to).timeMs() - events.get(to - 1).timeMs() <= gapMs) {
      to++;
    }
    return new Span(from, to);
  }

  /** Those that lie at most a time before or after the event at a place. */
  static Span around(List<KeptEvent> events, int place, long timeMs) {
    long middle = events.get(place).timeMs();
    int from = place;
    while (from > 0 && middle - events.get(from - 1).timeMs() <= timeMs) {
      from--;
    }
    int to = place + 1;
    while (to < events.size() && events.get(to).timeMs() - middle <= timeMs) {
      to++;
    }
    return new Span(from, to);
  }
}
