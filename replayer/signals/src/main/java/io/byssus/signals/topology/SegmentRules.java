package io.byssus.signals.topology;

import io.byssus.signals.spec.SignalKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Who is a member of a segment, and from when until when. */
record SegmentRules(long lastsMs) implements UserRules {
  /** An event that makes its user a member. */
  static final int ENTER = 0;

  /** An event that ends that. */
  static final int EXIT = 1;

  /** The tables: times of membership, members now, and their coming and going as events. */
  static final int INTERVALS = 0;

  static final int MEMBERS = 1;
  static final int MOVES = 2;

  /** The end is excluded. */
  private record Interval(long startMs, long endMs) {}

  private List<Interval> intervals(List<KeptEvent> events) {
    List<Interval> intervals = new ArrayList<>();
    for (KeptEvent event : events) {
      int last = intervals.size() - 1;
      boolean member = last >= 0 && event.timeMs() < intervals.get(last).endMs();
      if (event.kind() == ENTER) {
        long end = event.timeMs() + lastsMs;
        if (member) {
          intervals.set(last, new Interval(intervals.get(last).startMs(), end));
        } else {
          intervals.add(new Interval(event.timeMs(), end));
        }
      } else if (member) {
        Interval ended = new Interval(intervals.get(last).startMs(), event.timeMs());
        if (ended.startMs() == ended.endMs()) {
          intervals.remove(last);
        } else {
          intervals.set(last, ended);
        }
      }
    }
    return intervals;
  }

  @Override
  public Map<RowName, String> results(String user, List<KeptEvent> events, long nowMs) {
    Map<RowName, String> results = new HashMap<>();
    for (Interval interval : intervals(events)) {
      String start = SignalKey.time(interval.startMs());
      String end = SignalKey.time(interval.endMs());
      results.put(new RowName(INTERVALS, user, start), "{\"end\":\"" + end + "\"}");
      if (nowMs == Long.MIN_VALUE) {
        // Who is a member now is not known before it is known when now is.
        continue;
      }
      results.put(new RowName(MOVES, user, start + "/entered"), "{\"move\":\"entered\"}");
      if (interval.endMs() <= nowMs) {
        results.put(new RowName(MOVES, user, end + "/left"), "{\"move\":\"left\"}");
      } else {
        results.put(
            new RowName(MEMBERS, user, ""),
            "{\"since\":\"" + start + "\",\"until\":\"" + end + "\"}");
      }
    }
    return results;
  }

  /** Whether a user is a member now follows from the last events. */
  @Override
  public Span concerned(List<KeptEvent> events, int place) {
    return new Span(UserRules.chain(events, place, lastsMs).from(), events.size());
  }

  @Override
  public long due(List<KeptEvent> events, long nowMs) {
    if (nowMs == Long.MIN_VALUE) {
      return 0;
    }
    return intervals(events).stream()
        .mapToLong(Interval::endMs)
        .filter(end -> end > nowMs)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  @Override
  public long concernedUntil(List<KeptEvent> events, int count) {
    KeptEvent last = events.get(count - 1);
    long until = last.kind() == ENTER ? last.timeMs() + lastsMs : last.timeMs();
    return events.get(count).timeMs() > until ? until : Long.MAX_VALUE;
  }

  /** Who is a member all the time from one event to another needs none between them. */
  @Override
  public boolean isNeedless(KeptEvent before, KeptEvent event, KeptEvent after) {
    return before.kind() == ENTER
        && event.kind() == ENTER
        && after.timeMs() < before.timeMs() + lastsMs;
  }
}
