package io.byssus.signals.state;

import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.Section.Entry;
import io.byssus.signals.state.Step.Result;
import io.byssus.signals.state.Step.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Computes the intervals in which a user is a member of a segment.
 *
 * <p>An interval is a run of consecutive {@link #ENTER} events, each less than {@code lasts} after
 * the one before. So a new event affects only the intervals of its two neighbours.
 */
public final class SegmentRules extends Rules {
  /** The kind of an event that makes its user a member. */
  public static final int ENTER = 0;

  /** The kind of an event that ends the membership. */
  public static final int EXIT = 1;

  // The result tables.
  private static final int INTERVALS_TABLE = 0;
  private static final int MEMBERS_TABLE = 1;
  private static final int MOVES_TABLE = 2;

  /** The positions of all events. */
  private static final int EVENTS = 0;

  /** From the position of an interval's first event to its end. */
  private static final int INTERVALS = 1;

  /** The same for intervals that an exit ends at their start; they have no results. */
  private static final int EMPTY_INTERVALS = 2;

  /** The value of {@link KeyState#counter} while only the moves of past intervals were sent. */
  private static final long CATCHING_UP = 1;

  private static final byte[] NO_VALUE = {};

  private final long lastsMs;

  /** How long after an event a later one can continue its interval, unless that is still open. */
  private final long reachMs;

  private final Retention retention;

  /** Returns the error value that replaces a user's membership; null if there is none. */
  private final Function<KeyState, String> error;

  /** The end is excluded. */
  @SuppressWarnings("ArrayRecordComponent") // Intervals are never compared.
  private record Interval(byte[] first, long endMs) {
    static Interval of(Entry entry) {
      return entry == null ? null : new Interval(entry.key(), Keys.number(entry.value()));
    }

    long startMs() {
      return Keys.number(first);
    }

    Section section(KeyState state) {
      return state.section(startMs() == endMs ? EMPTY_INTERVALS : INTERVALS);
    }
  }

  /** The rules of a segment. */
  public SegmentRules(SegmentSpec spec) {
    this(spec, state -> null);
  }

  SegmentRules(SegmentSpec spec, Function<KeyState, String> error) {
    this.error = error;
    this.lastsMs = spec.lasts().toMillis();
    this.reachMs = spec.followsRows() ? 0 : lastsMs;
    this.retention = Retention.of(spec);
  }

  @Override
  void add(KeyState state, KeptEvent event, Step step) {
    Section events = state.section(EVENTS);
    byte[] position = event.position();
    byte[] previous = key(events.floor(position));
    if (Arrays.equals(previous, position)) {
      return;
    }
    byte[] next = key(events.ceiling(position));
    events.put(position, NO_VALUE);
    relink(state, previous, Arrays.asList(position, next), null, step);
    retention.schedule(event.timeMs() + reachMs, step);
  }

  @Override
  void retract(KeyState state, KeptEvent event, Step step) {
    Section events = state.section(EVENTS);
    byte[] position = event.position();
    if (events.get(position) != null) {
      events.delete(position);
      List<byte[]> next = Collections.singletonList(key(events.ceiling(position)));
      Interval own = enters(position) ? containing(state, position) : null;
      relink(state, key(events.floor(position)), next, own, step);
    }
  }

  /**
   * Computes the intervals of consecutive events again.
   *
   * @param previous the event before the change, or null
   * @param changed the added event if there is one, and then the event after the change, or null
   * @param retracted the interval of the retracted event, or null
   */
  private void relink(
      KeyState state, byte[] previous, List<byte[]> changed, Interval retracted, Step step) {
    byte[] next = changed.get(changed.size() - 1);

    Interval left = enters(previous) ? containing(state, previous) : null;
    Interval right = enters(next) ? containing(state, next) : null;
    List<Interval> intervals = new ArrayList<>();
    byte[] first = left == null ? null : left.first();
    byte[] last = previous;
    for (byte[] following : changed) {
      long expiresMs = first == null ? Long.MIN_VALUE : Keys.number(last) + lastsMs;
      boolean inTime = following != null && Keys.number(following) < expiresMs;
      if (!inTime || !enters(following)) {
        if (first != null) {
          intervals.add(new Interval(first, inTime ? Keys.number(following) : expiresMs));
        }
        first = enters(following) ? following : null;
      }
      last = following;
    }
    if (right != null) {
      intervals.add(new Interval(first, right.endMs()));
    }
    replace(state, Arrays.asList(left, retracted, right), intervals, step);
  }

  private void replace(KeyState state, List<Interval> old, List<Interval> intervals, Step step) {
    Map<Row, Result> sent = membership(state);
    for (Interval interval : old) {
      if (interval != null) {
        addResults(state, interval, sent);
        interval.section(state).delete(interval.first());
      }
    }
    intervals.forEach(one -> one.section(state).put(one.first(), Keys.of(one.endMs())));
    Map<Row, Result> wanted = membership(state);
    for (Interval interval : intervals) {
      addResults(state, interval, wanted);
      if (!isCurrent(state)) {
        step.dueAt(Long.MIN_VALUE);
      } else if (interval.endMs() > state.reachedMs) {
        step.dueAt(interval.endMs());
      }
    }
    step.replace(sent, wanted);
  }

  @Override
  void advance(KeyState state, long nowMs, Step step) {
    if (nowMs == Long.MIN_VALUE) {
      step.dueAt(Long.MIN_VALUE);
      return;
    }
    if (sendMoves(state, nowMs, step)) {
      expire(state, nowMs, step);
    }
  }

  /** Returns false if the budget did not suffice. */
  private boolean sendMoves(KeyState state, long nowMs, Step step) {
    Map<Row, Result> sent = membership(state);
    boolean current = isCurrent(state);
    long fromMs = state.reachedMs;
    Section intervals = state.section(INTERVALS);
    Entry before = intervals.floor(Keys.of(fromMs));
    boolean done = true;
    for (Entry entry : intervals.range(before == null ? Keys.FIRST : before.key(), Keys.LAST)) {
      Interval interval = Interval.of(entry);
      if (interval.endMs() <= fromMs) {
        continue;
      }
      boolean ended = interval.endMs() <= nowMs;
      if (ended && step.mustYield()) {
        done = false;
        break;
      }
      if (!current) {
        addMove(state, interval.startMs(), "entered", step.results());
      }
      if (ended) {
        addMove(state, interval.endMs(), "left", step.results());
        state.reachedMs = interval.endMs();
        step.spend(0);
      } else {
        step.dueAt(interval.endMs());
        if (current) {
          break;
        }
      }
    }
    state.reachedMs = done ? nowMs : state.reachedMs;
    state.counter = done || current ? 0 : CATCHING_UP;
    step.replace(sent, membership(state));
    return done;
  }

  private void expire(KeyState state, long nowMs, Step step) {
    if (!retention.appliesAt(nowMs)) {
      return;
    }
    // An event is needed while a later one can continue its interval, or the interval is.
    long horizonMs = retention.horizon(nowMs) - reachMs;
    byte[] end = Keys.of(horizonMs);
    Interval last = Interval.of(state.section(INTERVALS).floor(end));
    boolean needed = last != null && last.endMs() >= horizonMs;
    // Events go first: each remaining ENTER must have its interval.
    for (int section : new int[] {EVENTS, EMPTY_INTERVALS, INTERVALS}) {
      state.section(section).deleteBefore(needed ? last.first() : end, step);
    }
    Entry oldest = state.section(EVENTS).first();
    if (oldest != null) {
      retention.schedule((needed ? last.endMs() : oldest.timeMs()) + reachMs, step);
    }
  }

  /** The time of the oldest event that has not expired; {@link Step#NEVER} if there is none. */
  long oldestMs(KeyState state) {
    Entry oldest = state.section(EVENTS).first();
    return oldest == null ? Step.NEVER : oldest.timeMs();
  }

  @Override
  void withdraw(KeyState state, long forgottenMs, Step step) {
    step.delete(Row.of(MEMBERS_TABLE, state.key, ""));
  }

  /** The row's events are in the order of their ids as text, which the new ids preserve. */
  @Override
  void replayRow(KeyState state, List<KeptEvent> events, Step step) {
    for (int i = 0; i < events.size(); i++) {
      KeptEvent event = events.get(i);
      String id = state.isNew() ? String.valueOf(i) : event.id();
      add(state, new KeptEvent(event.timeMs(), id, event.kind(), ""), step);
    }
  }

  /** Whether the membership and all moves were sent, which requires a known time. */
  private static boolean isCurrent(KeyState state) {
    return state.reachedMs != Long.MIN_VALUE && state.counter != CATCHING_UP;
  }

  /** The user's row in the table of members, if there is one. */
  Map<Row, Result> membership(KeyState state) {
    Map<Row, Result> results = new LinkedHashMap<>();
    String unknown = error.apply(state);
    if (unknown != null) {
      results.put(Row.of(MEMBERS_TABLE, state.key, ""), new Result(unknown, Step.NEVER));
      return results;
    }
    Interval last =
        isCurrent(state) ? Interval.of(state.section(INTERVALS).floor(Keys.LAST)) : null;
    if (last != null && last.endMs() > state.reachedMs) {
      String since = SignalKey.time(last.startMs());
      String json =
          "{\"since\":\"" + since + "\",\"until\":\"" + SignalKey.time(last.endMs()) + "\"}";
      results.put(Row.of(MEMBERS_TABLE, state.key, ""), new Result(json, Step.NEVER));
    }
    return results;
  }

  private static void addResults(KeyState state, Interval interval, Map<Row, Result> results) {
    if (interval.startMs() == interval.endMs()) {
      return;
    }
    results.put(
        Row.of(INTERVALS_TABLE, state.key, SignalKey.time(interval.startMs())),
        new Result("{\"end\":\"" + SignalKey.time(interval.endMs()) + "\"}", interval.endMs()));
    boolean ended = interval.endMs() <= state.reachedMs;
    if (ended || isCurrent(state)) {
      addMove(state, interval.startMs(), "entered", results);
    }
    if (ended) {
      addMove(state, interval.endMs(), "left", results);
    }
  }

  private static void addMove(KeyState state, long timeMs, String move, Map<Row, Result> results) {
    results.put(
        Row.of(MOVES_TABLE, state.key, SignalKey.at(timeMs, move)),
        new Result("{\"move\":\"" + move + "\"}", Step.NEVER));
  }

  private static Interval containing(KeyState state, byte[] enter) {
    Entry filled = state.section(INTERVALS).floor(enter);
    Entry empty = state.section(EMPTY_INTERVALS).floor(enter);
    boolean isEmpty = filled == null || (empty != null && Keys.less(filled.key(), empty.key()));
    return Interval.of(isEmpty ? empty : filled);
  }

  private static boolean enters(byte[] position) {
    return position != null && position[position.length - 1] == ENTER;
  }

  private static byte[] key(Entry entry) {
    return entry == null ? null : entry.key();
  }
}
