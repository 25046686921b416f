package io.byssus.signals.state;

import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.state.Section.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Sessions that end after a gap without events. */
final class SessionRules extends SummaryRules {
  private final long gapMs;

  SessionRules(SessionSpec spec) {
    this(spec, spec.gap().orElseThrow().toMillis());
  }

  private SessionRules(SessionSpec spec, long gapMs) {
    super(spec, gapMs + 1, 0);
    this.gapMs = gapMs;
  }

  @Override
  List<Summary> summariesAt(KeyState state, long timeMs, boolean create, Step step) {
    Section sessions = state.section(SUMMARIES);
    long slackMs = create ? gapMs : 0;
    List<Summary> near = new ArrayList<>();
    for (Entry entry :
        Arrays.asList(sessions.floor(Keys.of(timeMs)), sessions.ceiling(Keys.of(timeMs + 1)))) {
      Summary session = entry == null ? null : read(state, entry);
      if (session != null
          && timeMs >= session.startMs - slackMs
          && timeMs <= session.endMs + slackMs) {
        near.add(session);
      }
    }
    if (!create) {
      return Collections.unmodifiableList(near);
    }
    if (near.isEmpty()) {
      return List.of(create(state, timeMs, timeMs));
    }
    near.stream().filter(old -> old.startMs > timeMs).forEach(old -> step.delete(row(state, old)));
    // The larger session absorbs the smaller, so a count moves at most log2(events) times.
    near.sort(Comparator.comparingLong(session -> -session.count));
    Summary session = near.get(0);
    if (near.size() > 1) {
      remove(state, near.get(1));
      session.merge(near.get(1));
    }
    session.startMs = Math.min(session.startMs, timeMs);
    session.endMs = Math.max(session.endMs, timeMs);
    boolean mergedUncounted =
        near.size() > 1 && near.stream().anyMatch(one -> one.uncounted != null);
    return List.of(mergedUncounted ? recount(state, session, step) : session);
  }

  @Override
  List<Summary> shrink(KeyState state, Summary session, byte[] position, Step step) {
    Section events = state.section(EVENTS);
    Entry previous = events.floor(position);
    Entry next = events.ceiling(position);
    // The session's key must stay within it.
    remove(state, session);
    if (previous == null || previous.timeMs() < session.startMs) {
      if (next.timeMs() > session.startMs) {
        step.delete(row(state, session));
      }
      session.startMs = next.timeMs();
    } else if (next == null || next.timeMs() > session.endMs) {
      session.endMs = previous.timeMs();
    } else if (next.timeMs() - previous.timeMs() > gapMs) {
      Summary later = uncounted(state, next.timeMs(), session.endMs);
      session.endMs = previous.timeMs();
      return List.of(recount(state, session, step), later);
    }
    session.key = Keys.of(session.startMs);
    return List.of(session);
  }
}
